using Microsoft.Extensions.DependencyInjection;
using Microsoft.Playwright;
using OrleansPim.Contracts.Errors;
using OrleansPim.Gateway.ImportExport;
using OrleansPim.Portal.Import;
using OrleansPim.TestKit.Browser;
using OrleansPim.Tests.Browser;
using OrleansPim.Tests.Gateway.EndToEnd;

namespace OrleansPim.Tests.Portal.Items;

/// <summary>Goal: a long import shows its progress, and an interrupted one says so and continues. Method: the silo holds back one of its commits.</summary>
public sealed class ImportProgressTests(ImportGate gate, SharedChromium chromium) : IClassFixture<ImportGate>, IClassFixture<SharedChromium>
{
    private const string Interrupted = "The import of “all.zip” was interrupted";

    [Fact]
    public async Task Running_import_is_shown_without_scripts_and_leaves_no_trace_but_its_items()
    {
        using var owner = await Owner.NewAsync(gate.Host);
        var (archive, stop) = gate.NewArchive();

        var import = SendAsync(owner, "Import", archive);
        await stop.Reached.Task;
        var meanwhile = await owner.Browser.GetAsync("/import");
        stop.Released.SetResult();
        var result = await import;

        Assert.Contains("Importing “all.zip” Importing… 64 items done", meanwhile.Text, StringComparison.Ordinal);
        Assert.Equal("Imported 100 contacts and 1 photo Skipped 1 file. Undo", result.Notice);
        Assert.Contains("Not contacts, events, tasks or photos notes.pdf", result.Text, StringComparison.Ordinal);
        Assert.DoesNotContain("all.zip", (await owner.Browser.GetAsync("/")).Text, StringComparison.Ordinal);
        var undone = await owner.Browser.PressAsync(await owner.Browser.PressAsync(result, "Undo"), "Delete");
        Assert.Empty(await owner.ReadAllAsync(owner.Phone.Contacts));
        Assert.DoesNotMatch("interrupted|notes.pdf", undone.Text + (await owner.Browser.GetAsync("/import")).Text);
    }

    [Fact]
    public async Task Progress_after_a_preview_is_the_part_of_its_items_that_is_done()
    {
        using var owner = await Owner.NewAsync(gate.Host);
        var (archive, stop) = gate.NewArchive();

        var import = owner.Browser.PressAsync(await SendAsync(owner, "Preview", archive), "Import");
        await stop.Reached.Task;
        var meanwhile = await owner.Browser.GetAsync(ImportEndpoints.Progress);
        stop.Released.SetResult();
        await import;

        Assert.Contains("\"percent\":63", meanwhile.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Preview_of_a_large_file_can_be_reloaded_while_it_runs()
    {
        using var owner = await Owner.NewAsync(gate.Host);

        // Bytes after the entries make the archive too large for the regions.
        var archive = Imports.Archive(("a.vcf", Owner.Card("a", "FN:Ida")));
        var address = (await SendAsync(owner, "Preview", [.. archive, .. new byte[KeptFile.MaximumLength], .. archive[^22..]])).Address;
        var stop = gate.HoldNextListing(owner.Phone.Subscriber);

        var first = owner.Browser.GetAsync(address);
        await stop.Reached.Task;
        var reloaded = await owner.Browser.GetAsync(address);
        stop.Released.SetResult();

        Assert.All([await first, reloaded], page => Assert.Contains("Found 1 contact", page.Text, StringComparison.Ordinal));
        Assert.StartsWith("Imported 1 contact", (await owner.Browser.PressAsync(reloaded, "Import 1")).Notice, StringComparison.Ordinal);
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task Interrupted_import_says_so_and_continues_without_another_upload(bool isPreviewed)
    {
        using var owner = await InterruptAsync(isPreviewed);

        var today = await owner.Browser.GetAsync("/");
        var result = await owner.Browser.PressAsync(today, "Continue import");

        Assert.Contains(Interrupted, today.Text, StringComparison.Ordinal);
        Assert.Equal("Imported 36 contacts and 1 photo 64 items were already in your account. Skipped 1 file. Undo", result.Notice);
        Assert.Equal(100, (await owner.ReadAllAsync(owner.Phone.Contacts)).Count);
        Assert.DoesNotContain(Interrupted, (await owner.Browser.GetAsync("/")).Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Interruption_after_the_first_collection_is_reported_and_an_import_of_nothing_new_commits_nothing()
    {
        using var owner = await Owner.NewAsync(gate.Host);
        var (archive, stop) = gate.NewArchive(hasContacts: false);
        stop.Released.SetException(new UnavailableException("No quorum answers."));
        Assert.Equal(503, (await SendAsync(owner, "Import", archive)).Status);
        stop.IsOpen = true;

        var today = await owner.Browser.GetAsync("/");
        Assert.Contains(Interrupted, today.Text, StringComparison.Ordinal);
        Assert.StartsWith("Imported 2 photos", (await owner.Browser.PressAsync(today, "Continue import")).Notice, StringComparison.Ordinal);

        var subscriber = gate.Host.Client.Operator.Subscriber(owner.Phone.Subscriber);
        var before = await subscriber.GetStandingAsync(TestContext.Current.CancellationToken);
        await SendAsync(owner, "Import", archive);
        Assert.Equal(before.Sequence, (await subscriber.GetStandingAsync(TestContext.Current.CancellationToken)).Sequence);
    }

    [Fact]
    public async Task Google_task_at_the_subscribers_midnight_has_no_time()
    {
        using var owner = await Owner.NewAsync(gate.Host);
        var tasks = """{"kind":"tasks#taskLists","items":[{"items":[{"id":"1","title":"Bins","due":"2041-05-07T22:00:00Z"}]}]}""";

        var preview = await SendAsync(owner, "Preview", Imports.Archive(("Tasks.json", tasks)));

        Assert.Matches("8 May 2041(?!, 00:00)", preview.Text);
    }

    [Fact]
    public async Task Confirmation_has_the_whole_name_of_a_file_with_a_long_path()
    {
        using var owner = await Owner.NewAsync(gate.Host);

        var result = await SendAsync(owner, "Import", Imports.Archive(($"../{new string('a', 40)}/IMG_4013.jpg", "x")));

        Assert.Contains("Could not import: IMG_4013.jpg.", result.Notice, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Interruption_outlives_the_temporary_file_until_it_is_dismissed()
    {
        using var owner = await InterruptAsync(isPreviewed: false);
        gate.Host.Services.GetRequiredService<ArchiveSpools>().Dispose();

        var page = await owner.Browser.GetAsync("/import");

        Assert.Contains($"{Interrupted} Only part of the file was imported. To continue, import the same file again", page.Text, StringComparison.Ordinal);
        Assert.DoesNotContain(Interrupted, (await owner.Browser.PressAsync(page, "Dismiss")).Text, StringComparison.Ordinal);
    }

    [Fact, Trait("Category", "Slow")]
    public async Task Browser_shows_progress_with_disabled_buttons_and_the_import_outlives_its_tab()
    {
        using var owner = await Owner.NewAsync(gate.Host);
        var (archive, stop) = gate.NewArchive();
        var user = new PointerUser(await chromium.OpenAsync(Screen.Desktop), Screen.Desktop);
        var (page, address) = (user.Page, new Uri(gate.Host.Address, "/import"));
        await user.GoAsync(address);
        await user.SignInAsync(owner.Phone.Subscriber.Value, owner.Phone.Password!);

        await user.ChooseFileAsync("Select a file", "all.zip", archive);
        await user.PointAsync(page.GetByRole(AriaRole.Button, new() { Name = "Import" }));
        await page.UntilAsync("document.querySelector('.progress').innerText.includes('64 items done')");
        Assert.False(await page.Locator("[data-keep-open]").IsVisibleAsync());
        Assert.Equal(0, await page.Locator("main button:enabled").CountAsync());
        Assert.Empty(await page.InspectAsync("import-busy"));

        await user.GoAsync(address);
        Assert.Empty(await page.InspectAsync("import-running"));
        await page.NavigateByAsync(() => Task.Run(stop.Released.SetResult));
        Assert.Contains("Imported 100 contacts and 1 photo", await page.ReadAsync(), StringComparison.Ordinal);
        Assert.Empty(await page.InspectAsync("import-result"));
    }

    private static async Task<WebPage> SendAsync(Owner owner, string button, byte[] archive) =>
        await owner.SendFilesAsync(await owner.Browser.GetAsync("/import"), button, ("all.zip", archive));

    private async Task<Owner> InterruptAsync(bool isPreviewed)
    {
        var owner = await Owner.NewAsync(gate.Host);
        var (archive, stop) = gate.NewArchive();
        stop.Released.SetException(new UnavailableException("No quorum answers."));
        var page = isPreviewed ? await owner.Browser.PressAsync(await SendAsync(owner, "Preview", archive), "Import")
            : await SendAsync(owner, "Import", archive);
        stop.IsOpen = true;
        Assert.Equal(503, page.Status);
        return owner;
    }
}
