using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using Microsoft.Playwright;
using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.TestKit.Browser;
using OrleansPim.Tests.Browser;
using OrleansPim.Tests.Gateway.EndToEnd;
using OrleansPim.Tests.Gateway.Photos;
using SkiaSharp;

namespace OrleansPim.Tests.Portal.Items;

/// <summary>Goal: a full account frees its storage, with any selection and an undo. Method: a browser without scripts, and Chromium.</summary>
[Collection(nameof(PortalTests))]
public sealed partial class StoragePageTests(GatewayHost host, SharedChromium chromium) : IClassFixture<SharedChromium>
{
    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Files_videos_and_folders_are_ordered_by_size()
    {
        using var owner = await FillAsync();

        var files = await owner.Browser.FollowAsync(await owner.Browser.GetAsync("/photos"), "Storage");
        var videos = await owner.Browser.FollowAsync(files, "Videos");
        var folders = await owner.Browser.FollowAsync(files, "Folders");
        var inner = await owner.Browser.FollowAsync(folders, "Trips");

        Assert.Matches(@"of 12\sMB used.*5 files.*concert\.mp4.*scan\.pdf.*lake\.jpg.*clip\.mov.*cat\.jpg", files.Text);
        Assert.Matches(@"2 files.*concert\.mp4.*clip\.mov", videos.Text);
        Assert.Matches("2 folders.*Trips 3 files.*Home 1 file", folders.Text);
        Assert.Matches("1 folder.*Rome 2 files", inner.Text);
    }

    [Fact]
    public async Task Folders_are_deleted_with_their_subfolders_once_and_come_back_with_the_undo()
    {
        using var owner = await FillAsync();
        var before = await BytesAsync(owner);
        var question = await AskAsync(owner, "Trips", "Home");

        var deleted = await owner.Browser.PressAsync(question, "Delete 2 folders");
        var again = await owner.Browser.PressAsync(question, "Delete 2 folders");

        Assert.Contains("4 files", question.Text, StringComparison.Ordinal);
        Assert.Equal(("2 folders deleted Undo", "2 folders deleted Undo"), (deleted.Notice, again.Notice));
        Assert.Equal(400_000, await BytesAsync(owner));
        await owner.Browser.PressAsync(deleted, "Undo");
        Assert.Equal(before, await BytesAsync(owner));
    }

    [Fact]
    public async Task Folder_that_has_received_a_photo_since_the_question_is_not_deleted()
    {
        using var owner = await FillAsync();
        var question = await AskAsync(owner, "Trips");
        await owner.PutAsync($"{owner.Phone.Photos}Trips/Rome/new.jpg", new byte[10]);
        var before = await BytesAsync(owner);

        var answer = await owner.Browser.PressAsync(question, "Delete 1 folder");

        Assert.Contains("may have new photos", answer.Notice, StringComparison.Ordinal);
        Assert.Equal(before, await BytesAsync(owner));
    }

    [Theory, InlineData(""), InlineData(".orleanspim-imports"), InlineData("Trips/Rome"), InlineData("..")]
    public async Task Only_subfolders_of_the_page_can_be_deleted(string path)
    {
        using var owner = await FillAsync();
        var before = await BytesAsync(owner);

        var answer = await owner.Browser.PressAsync(await AskAsync(owner, "Trips"), "Delete 1 folder", ("folder", path));

        Assert.StartsWith("Nothing was changed", answer.Notice, StringComparison.Ordinal);
        Assert.Equal(before, await BytesAsync(owner));
    }

    [Theory, InlineData("delete", "Delete 330 photos", "330 photos deleted Undo"), InlineData("move", "Move 330 photos", "330 photos moved to Old Undo")]
    public async Task Selection_of_many_pages_has_one_undo(string action, string button, string notice)
    {
        using var owner = await FillWithDaysAsync(340);
        var values = new List<string>();
        for (var skip = 0; skip < 340; skip += 50)
            values.AddRange(Boxes().Matches((await owner.Browser.GetAsync($"/photos?skip={skip}")).Html).Select(box => box.Groups[1].Value));
        var question = await SubmitAsync(owner, "/photos", action, "photo", string.Join("\r\n", values.Take(330)));

        var done = await owner.Browser.PressAsync(question, button, action == "move" ? [("name", "Old")] : []);

        Assert.Equal(notice, done.Notice);
        Assert.Equal(10, await CountAsync(owner));
        await owner.Browser.PressAsync(done, "Undo");
        Assert.Equal(340, await CountAsync(owner));
    }

    [Theory, InlineData("/photos", "Older", "Newer"), InlineData("/photos?view=storage", "Smaller", "Larger")]
    public async Task Pages_skip_no_photo_while_another_device_deletes_some(string address, string next, string previous)
    {
        using var owner = await FillWithDaysAsync(140);
        var first = await owner.Browser.GetAsync(address);
        var second = await owner.Browser.FollowAsync(first, next);
        var third = await owner.Browser.FollowAsync(second, next);
        await DeleteAsync(owner, [.. NamesOn(first)[..5], NamesOn(second)[0], NamesOn(third)[0]]);

        var (forward, backward) = (await owner.Browser.FollowAsync(first, next), await owner.Browser.FollowAsync(second, previous));

        Assert.Equal(140, NamesOn(first).Union(NamesOn(second)).Union(NamesOn(third)).Count());
        Assert.Equal([.. NamesOn(second)[1..], NamesOn(third)[1]], NamesOn(forward));
        Assert.Equal(NamesOn(first)[5..], NamesOn(backward));
    }

    [Theory, InlineData("from=x"), InlineData("from=-1//"), InlineData("from=0//"), InlineData("before=9223372036854775807//"), InlineData("before=1/a")]
    public async Task Position_that_no_page_has_leads_to_the_nearest_page(string query)
    {
        using var owner = await FillWithDaysAsync(3);

        Assert.Equal(["0.jpg", "1.jpg", "2.jpg"], NamesOn(await owner.Browser.GetAsync($"/photos?{query}")));
    }

    [Fact]
    public async Task Photo_that_is_gone_is_named_and_the_others_are_marked_and_moved()
    {
        using var owner = await FillWithDaysAsync(7);
        var ticked = await owner.Browser.FollowAsync(await owner.Browser.GetAsync("/photos"), "Select all");
        await DeleteAsync(owner, ["3.jpg"]);

        var done = await owner.Browser.PressAsync(ticked, "Favourite");
        var moved = await owner.Browser.PressAsync(await owner.Browser.PressAsync(ticked, "Move…"), "Move 7 photos", ("name", "Old"));

        Assert.Matches(@"^6 photos added to favourites Left out, .*: 3\.jpg\. Undo$", done.Notice);
        Assert.Matches(@"^6 photos moved to Old Left out, .*: 3\.jpg\. Undo$", moved.Notice);
    }

    [Fact]
    public async Task Photos_that_have_changed_since_the_question_are_named_and_the_others_are_deleted()
    {
        using var owner = await FillWithDaysAsync(160);
        var values = new List<string>();
        for (var skip = 0; skip < 160; skip += 50)
            values.AddRange(Boxes().Matches((await owner.Browser.GetAsync($"/photos?skip={skip}")).Html).Select(box => box.Groups[1].Value));
        var question = await SubmitAsync(owner, "/photos", "delete", "photo", string.Join('\n', values));
        await DeleteAsync(owner, ["0.jpg", "120.jpg"]);
        await owner.PutAsync($"{owner.Phone.Photos}120.jpg", "another photo");

        var done = await owner.Browser.PressAsync(question, "Delete 160 photos");

        Assert.Matches(@"^158 photos deleted Left out, .*: 0\.jpg and 120\.jpg\. Undo$", done.Notice);
        Assert.Equal(["another photo"], await owner.ReadAllAsync(owner.Phone.Photos));
        await owner.Browser.PressAsync(done, "Undo");
        Assert.Equal(159, await CountAsync(owner));
    }

    [Fact]
    public async Task Second_click_on_a_deletion_that_left_out_a_changed_photo_gets_the_first_answer()
    {
        using var owner = await FillWithDaysAsync(4);
        var values = Boxes().Matches((await owner.Browser.GetAsync("/photos")).Html).Select(box => box.Groups[1].Value);
        var question = await SubmitAsync(owner, "/photos", "delete", "photo", string.Join('\n', values));
        await DeleteAsync(owner, ["0.jpg"]);
        await owner.PutAsync($"{owner.Phone.Photos}0.jpg", "another photo");
        await owner.Browser.PressAsync(question, "Delete 4 photos");

        var again = await owner.Browser.PressAsync(question, "Delete 4 photos");

        Assert.Matches(@"^3 photos deleted Left out, .*: 0\.jpg\. Undo$", again.Notice);
        await owner.Browser.PressAsync(again, "Undo");
        Assert.Equal(4, await CountAsync(owner));
    }

    [Fact]
    public async Task Deletion_that_frees_nothing_names_the_copy()
    {
        using var owner = await FillAsync();
        await owner.PutAsync($"{owner.Phone.Photos}Trips/Rome/copy.jpg", (await owner.Phone.GetAsync($"{owner.Phone.Photos}Home/cat.jpg")).Body);

        var inFolder = await AskAboutAsync("/photos/Home?view=storage", "cat.jpg");
        var withCopies = await AskAboutAsync("/photos?view=storage", "cat.jpg");

        Assert.Contains("until you delete it too: Trips/Rome/copy.jpg.", inFolder.Text, StringComparison.Ordinal);
        Assert.Contains("until you delete it too: Home/cat.jpg.", (await AskAsync(owner, "Trips")).Text, StringComparison.Ordinal);
        Assert.DoesNotContain("until you delete", withCopies.Text + (await AskAsync(owner, "Trips", "Home")).Text, StringComparison.Ordinal);

        async Task<WebPage> AskAboutAsync(string address, string name)
        {
            var values = Boxes().Matches((await owner.Browser.GetAsync(address)).Html).Select(box => box.Groups[1].Value);
            return await SubmitAsync(owner, address, "delete", "photo", values.Single(value => value.EndsWith(name, StringComparison.Ordinal)));
        }
    }

    [Theory, InlineData(1280), InlineData(390)]
    [Trait("Category", "Slow")]
    public async Task Timeline_scrolls_on_in_both_directions_and_a_long_selection_is_deleted(int width)
    {
        using var owner = await FillWithDaysAsync(230);
        var page = await OpenAsync(owner, width, "/photos?skip=100");
        var boxes = page.Locator(".photos [type=checkbox]");

        await ScrollAsync(page, 600, until: "[value$='/229.jpg']");
        await ScrollAsync(page, -600, until: "[value$='/0.jpg']");

        var names = await boxes.EvaluateAllAsync<string[]>("boxes => boxes.map(box => box.value.split('/')[1])");
        Assert.Equal(Enumerable.Range(0, 230).Select(number => $"{number}.jpg"), names);
        Assert.Equal(33, await page.Locator(".photo-day").CountAsync());
        Assert.False(await page.Locator("[rel=next]").IsVisibleAsync());
        await boxes.Nth(10).ClickAsync();
        await boxes.Nth(219).ClickAsync(new() { Modifiers = [KeyboardModifier.Shift] });
        var place = await TopOfAsync(page, "219.jpg");

        await PressAsync(page, "Delete…");
        await page.NavigateByAsync(() => page.GetByRole(AriaRole.Link, new() { Name = "Cancel" }).ClickAsync());
        await ExpectAsync(ticked: 210);
        await PressAsync(page, "Delete…");
        await page.GoBackAsync();
        await ExpectAsync(ticked: 210);
        await PressAsync(page, "Favourite");
        await ExpectAsync(ticked: 0);

        await page.GetByRole(AriaRole.Checkbox, new() { Name = "Select 20.jpg" }).ClickAsync();
        await page.GetByRole(AriaRole.Checkbox, new() { Name = "219.jpg" }).ClickAsync(new() { Modifiers = [KeyboardModifier.Shift] });
        await PressAsync(page, "Delete…");
        await PressAsync(page, "Delete 200 photos");
        await Assertions.Expect(page.GetByAltText("220.jpg")).ToBeInViewportAsync();
        Assert.Equal(30, await CountAsync(owner));

        async Task ExpectAsync(int ticked)
        {
            await page.UntilAsync("document.readyState === 'complete' && !document.querySelector('[data-restoring]')");
            Assert.Equal(ticked, await page.Locator("[name=photo]:checked").CountAsync());
            Assert.InRange(await TopOfAsync(page, "219.jpg") - place, -2, 2);
        }
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Tick_of_a_day_selects_the_photos_that_are_not_loaded_yet()
    {
        using var owner = await FillWithDaysAsync(330, perDay: 320);
        var page = await OpenAsync(owner, 390, "/photos");

        await page.Locator("[data-tick]").First.ClickAsync();

        await Assertions.Expect(page.Locator("[name=photo]:checked")).ToHaveCountAsync(320, new() { Timeout = 60_000 });
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Back_button_returns_to_the_opened_photo_and_shift_selects_by_the_pictures()
    {
        using var owner = await FillWithDaysAsync(230);
        var page = await OpenAsync(owner, 1280, "/photos");
        await ScrollAsync(page, 600, until: "img[alt='160.jpg']");

        await page.NavigateByAsync(() => page.GetByAltText("160.jpg").ClickAsync());
        await page.GoBackAsync();

        await Assertions.Expect(page.GetByAltText("160.jpg")).ToBeInViewportAsync(new() { Timeout = 60_000 });
        await page.GetByRole(AriaRole.Checkbox, new() { Name = "160.jpg" }).ClickAsync();
        await page.GetByAltText("164.jpg").ClickAsync(new() { Modifiers = [KeyboardModifier.Shift] });
        Assert.Equal(5, await page.Locator("[name=photo]:checked").CountAsync());
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Link_to_the_next_page_returns_if_loading_fails()
    {
        using var owner = await FillWithDaysAsync(230);
        var page = await OpenAsync(owner, 390, "/");
        await page.RouteAsync(address => address.Contains("%2F100.jpg", StringComparison.Ordinal), route => route.AbortAsync());
        await page.GotoAsync(new Uri(host.Address, "/photos").AbsoluteUri);
        Assert.Equal(string.Empty, string.Join('\n', await page.InspectAsync("photos-long")));

        await ScrollAsync(page, 600, until: ".photo-pages:not([hidden])");

        Assert.EndsWith("%2F100.jpg%2F", await page.Locator("[rel=next]").GetAttributeAsync("href"), StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Largest_video_and_a_folder_are_deleted_with_the_mouse()
    {
        using var owner = await FillAsync();
        var page = await OpenAsync(owner, 1280, "/photos?view=storage");

        await page.GetByRole(AriaRole.Checkbox, new() { Name = "concert.mp4" }).ClickAsync();
        Assert.Equal(string.Empty, string.Join('\n', await page.InspectAsync("storage-files")));
        await PressAsync(page, "Delete…");
        await PressAsync(page, "Delete 1 photo");
        await page.NavigateByAsync(() => page.Locator("main").GetByRole(AriaRole.Link, new() { Name = "Folders" }).ClickAsync());
        await page.GetByRole(AriaRole.Checkbox, new() { Name = "Home" }).ClickAsync();
        Assert.Equal(string.Empty, string.Join('\n', await page.InspectAsync("storage-folders")));
        await PressAsync(page, "Delete…");
        Assert.Equal(string.Empty, string.Join('\n', await page.InspectAsync("storage-question")));
        await PressAsync(page, "Delete 1 folder");

        Assert.Matches(@"3 files.*scan\.pdf.*lake\.jpg.*clip\.mov", await owner.ReadAsync("/photos?view=storage"));
    }

    [GeneratedRegex("type=\"checkbox\" name=\"photo\" value=\"([^\"]*)\"")]
    private static partial Regex Boxes();

    private static async Task ScrollAsync(IPage page, int step, string until)
    {
        while (await page.Locator(until).CountAsync() == 0)
        {
            await page.Mouse.WheelAsync(0, step);
            await page.EvaluateAsync("new Promise(requestAnimationFrame)");
            Stop.ThrowIfCancellationRequested();
        }
    }

    private static string[] NamesOn(WebPage page) => [.. Boxes().Matches(page.Html).Select(box => box.Groups[1].Value.Split('/')[^1])];

    private static async Task DeleteAsync(Owner owner, string[] names)
    {
        foreach (var name in names)
            (await owner.Phone.SendAsync("DELETE", owner.Phone.Photos + name)).EnsureSuccess();
    }

    private static Task<double> TopOfAsync(IPage page, string name) =>
        page.GetByAltText(name).EvaluateAsync<double>("tile => tile.closest('li').getBoundingClientRect().top");

    // A locator's click would first scroll the sticky bar of the selection towards the middle of the window, which no mouse does.
    private static async Task PressAsync(IPage page, string button)
    {
        var target = page.Locator("main").GetByRole(AriaRole.Button, new() { Name = button }).First;
        var box = (await target.BoundingBoxAsync())!;
        if (await target.EvaluateAsync<bool>("button => button.closest('.chosen-bar') !== null"))
            await page.NavigateByAsync(() => page.Mouse.ClickAsync(box.X + (box.Width / 2), box.Y + (box.Height / 2)));
        else
            await page.NavigateByAsync(() => target.ClickAsync());
    }

    private static Task<WebPage> AskAsync(Owner owner, params string[] folders) =>
        SubmitAsync(owner, "/photos?view=sizes", "delete-folders", "folder", string.Join('\n', folders));

    private static async Task<WebPage> SubmitAsync(Owner owner, string address, string action, string field, string value)
    {
        var form = (await owner.Browser.GetAsync(address)).Form("Delete");
        return await owner.Browser.PostAsync(form.Action, [.. form.Fields.Where(one => one.Name != "do"), ("do", action), (field, value)]);
    }

    private async Task<IPage> OpenAsync(Owner owner, int width, string address)
    {
        var page = await chromium.OpenAsync(Screen.Of(width));
        await new Person(page).SignInAsync(host.Address, owner.Phone.Subscriber.Value, owner.Phone.Password!);
        await page.GotoAsync(new Uri(host.Address, address).AbsoluteUri);
        await page.Mouse.MoveAsync(width / 2, 300);
        return page;
    }

    private async Task<long> BytesAsync(Owner owner) =>
        (await host.Client.Operator.Subscriber(owner.Phone.Subscriber).GetInfoAsync(ReadConsistency.Linearizable, Stop)).Bytes;

    private async Task<int> CountAsync(Owner owner) =>
        (await host.Client.Operator.Subscriber(owner.Phone.Subscriber).GetCollectionsAsync(Stop)).Single(folder => folder.Id == CollectionId.Photos).ItemCount;

    private async Task<Owner> FillAsync()
    {
        var owner = await Owner.NewAsync(host);
        foreach (var folder in (string[])["Trips", "Trips/Rome", "Home"])
            await owner.Phone.SendAsync("MKCOL", $"{owner.Phone.Photos}{folder}/");
        await PutAsync("Trips/Rome/concert.mp4", MediaFiles.Video(1), 2_500_000);
        await PutAsync("scan.pdf", "%PDF"u8.ToArray(), 400_000);
        await PutAsync("Trips/Rome/lake.jpg", Pictures.Landscape(0xFF87CEEB, 0xFF2E8B57), 300_000);
        await PutAsync("Trips/clip.mov", MediaFiles.Video(1), 200_000);
        await PutAsync("Home/cat.jpg", Pictures.Landscape(0xFFFFA500, 0xFF8B4513), 100_000);
        return owner;

        Task PutAsync(string path, byte[] start, int length) => owner.PutAsync(owner.Phone.Photos + path, [.. start, .. new byte[length - start.Length]]);
    }

    // By default seven photos a day, so that days continue on the next page. A lower number is newer.
    private async Task<Owner> FillWithDaysAsync(int count, int perDay = 7)
    {
        var owner = await Owner.NewAsync(host);
        var picture = Pictures.Quarters(16, 16, SKEncodedImageFormat.Png);
        var puts = Enumerable.Range(0, count).Select(number => new PutItem
        {
            Collection = CollectionId.Photos,
            Name = new ItemName($"{number}.jpg"),
            ContentType = "image/png",
            Body = [.. picture, .. Encoding.ASCII.GetBytes($"{number}")],
            TakenAt = new DateTime(2024, 7, 20, 18, 0, 0).AddDays(-(number / perDay)).AddMinutes(-number).ToString("s", CultureInfo.InvariantCulture),
        });
        foreach (var batch in puts.Chunk(25))
            Assert.Null((await host.Client.Operator.Subscriber(owner.Phone.Subscriber).ChangeAsync(DeviceId.Administration, batch, Stop)).Refusal);
        return owner;
    }
}
