using OrleansPim.Client.Administration;
using OrleansPim.ClusterTests.Nodes;
using OrleansPim.ClusterTests.Programs;
using OrleansPim.Contracts.Identity;
using OrleansPim.TestKit.Phones;

namespace OrleansPim.ClusterTests.Clients;

/// <summary>
/// Goal: people who use GNOME find their contacts and events, and bring theirs. Method: the data server behind Evolution, GNOME Calendar and GNOME
/// Contacts, driven over a D-Bus of its own; it knows the bare URL only.
/// </summary>
[Trait("Category", "Slow")]
[Collection(SharedNodeCollection.Name)]
public sealed class EvolutionTests(SharedNode shared)
{
    private const string Package = "evolution-data-server";
    private const string Portrait = "PHOTO;ENCODING=b;TYPE=PNG:iVBORw0KGgo=";

    private const string Series = "BEGIN:VCALENDAR\r\nVERSION:2.0\r\nPRODID:x\r\nBEGIN:VEVENT\r\nUID:w\r\nDTSTAMP:20260101T000000Z\r\nDTSTART:20260105T090000Z\r\nDTEND:20260105T100000Z\r\n"
        + "RRULE:FREQ=WEEKLY;COUNT=4\r\nEXDATE:20260112T090000Z\r\nSUMMARY:Weekly\r\nEND:VEVENT\r\nBEGIN:VEVENT\r\nUID:w\r\nDTSTAMP:20260101T000000Z\r\nRECURRENCE-ID:20260119T090000Z\r\n"
        + "DTSTART:20260120T110000Z\r\nDTEND:20260120T120000Z\r\nSUMMARY:Moved\r\nEND:VEVENT\r\nEND:VCALENDAR\r\n";

    [Fact]
    public Task Data_server_of_Evolution_finds_everything_from_the_bare_address_and_stores_its_own() => RunAsync(isShared: false);

    [Fact]
    public Task Data_server_of_Evolution_finds_and_changes_what_another_person_shares() => RunAsync(isShared: true);

    [Fact]
    public async Task Data_server_of_Evolution_invites_moves_and_cancels_as_organizer_and_replies_as_guest()
    {
        var bus = RequireBus();
        NewSubscriber[] people = [new("ann", new() { Email = "ann@example.net" }), new("ben", new() { Email = "ben@example.net" })];
        var list = new NewSubscribers(new string('k', NewSubscribers.MinimumKeyLength), Run: 1, people);
        var added = await shared.Node.Administration.AddSubscribersAsync("people", list, TestContext.Current.CancellationToken);
        var (ann, ben) = (added.Single(one => one.Id == "ann").Report!.Password!, added.Single(one => one.Id == "ben").Report!.Password!);
        var guest = new Phone(shared.Node.Gateway, SubscriberId.Parse("ben"), ben);
        (await guest.PutCardAsync("ann.vcf", "BEGIN:VCARD\r\nVERSION:3.0\r\nUID:a\r\nFN:Ann\r\nEMAIL:ann@example.net\r\nEND:VCARD\r\n")).EnsureSuccess();

        var seen = await Task.WhenAll(
            RunStepAsync(bus, "organize", $"{shared.Node.Gateway}", "ann", ann, "ben@example.net"),
            RunStepAsync(bus, "attend", $"{shared.Node.Gateway}", "ben", ben));

        Assert.Contains("saw PARTSTAT=TENTATIVE", seen[0], StringComparison.Ordinal);
        Assert.Contains("saw STATUS:CANCELLED", seen[1], StringComparison.Ordinal);
        Assert.DoesNotContain("scheduling-", seen[0], StringComparison.Ordinal);
        Assert.Empty(await new Phone(shared.Node.Gateway, SubscriberId.Parse("ann"), ann).NamesAsync("calendar"));
    }

    private static ExternalProgram RequireBus()
    {
        var bus = ExternalProgram.Require("dbus-run-session", "dbus");
        Assert.SkipWhen(
            !Directory.Exists($"/usr/share/{Package}") && !File.Exists("/usr/libexec/evolution-source-registry"), $"The program {Package} is not installed.");
        return bus;
    }

    private static async Task<string> RunStepAsync(ExternalProgram bus, params string[] arguments)
    {
        using var folder = new TemporaryFolder();
        var script = Path.Combine(AppContext.BaseDirectory, "Clients", "evolution.py");
        return (await bus.RunAsync(folder.Path, Environment(folder), ["--", "/usr/bin/python3", script, .. arguments])).Succeeded().Output;
    }

    private async Task RunAsync(bool isShared)
    {
        var bus = RequireBus();
        var account = await shared.AddSubscriberAsync();
        var client = PhoneSteps.NewPhone(shared.Node.Gateway, account);
        var contact = await client.TryPutContactAsync("a.vcf", $"BEGIN:VCARD\r\nVERSION:3.0\r\nUID:a\r\nFN:Ann\r\nN:;Ann;;;\r\n{Portrait}\r\nEND:VCARD\r\n");
        var meeting = await client.TryPutEventAsync("w.ics", Series);

        var user = isShared ? await shared.AddSubscriberAsync() : account;
        var (calendar, book) = isShared ? (await client.ShareAsync("calendar", user), await client.ShareAsync("contacts", user)) : ("calendar", "contacts");

        var seen = await RunStepAsync(bus, "synchronise", $"{shared.Node.Gateway}", user.Id, user.Password, calendar, book);

        foreach (var collection in new[] { $"addressbooks/{user.Id}/{book}", $"calendars/{user.Id}/{calendar}", $"calendars/{user.Id}/tasks" })
            Assert.Contains($"found /dav/{collection}/", seen, StringComparison.Ordinal);
        Assert.Equal(
            ["20260105T090000Z Weekly", "20260120T110000Z Moved", "20260126T090000Z Weekly"],
            seen.Split('\n').Where(line => line.StartsWith("instance ", StringComparison.Ordinal)).Select(line => line["instance ".Length..].Trim()).Order(StringComparer.Ordinal));
        Assert.Contains("contact Ann with a photo", seen, StringComparison.Ordinal);
        Assert.Contains("EXDATE:20260107T090000Z", await client.ReadAsync("calendar", "own.ics"), StringComparison.Ordinal);
        Assert.Contains(Portrait, await client.ReadAsync("contacts", "own.vcf"), StringComparison.Ordinal);
    }

    private static Dictionary<string, string> Environment(TemporaryFolder folder)
    {
        var runtime = Directory.CreateDirectory(Path.Combine(folder.Path, "run"));
        if (!OperatingSystem.IsWindows())
            File.SetUnixFileMode(runtime.FullName, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        return new Dictionary<string, string>
        {
            ["HOME"] = folder.Path,
            ["XDG_CONFIG_HOME"] = Path.Combine(folder.Path, "config"),
            ["XDG_DATA_HOME"] = Path.Combine(folder.Path, "data"),
            ["XDG_CACHE_HOME"] = Path.Combine(folder.Path, "cache"),
            ["XDG_RUNTIME_DIR"] = runtime.FullName,
            ["GIO_USE_VFS"] = "local",
            ["LC_ALL"] = "C.UTF-8",
            ["NO_PROXY"] = "127.0.0.1",
        };
    }
}
