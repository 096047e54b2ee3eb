using Microsoft.Playwright;
using OrleansPim.Tests.Browser;
using OrleansPim.Tests.Gateway.EndToEnd;
using OrleansPim.Tests.Gateway.Photos;

namespace OrleansPim.Tests.Portal.Items;

/// <summary>Goal: portraits, groups, merging and collections work by mouse and touch. Method: Chromium and axe-core, with a family's contacts.</summary>
[Collection(nameof(PortalTests))]
public sealed class ContactJourneyTests(GatewayHost host, SharedChromium chromium) : IClassFixture<SharedChromium>
{
    [Theory, InlineData(1280), InlineData(390)]
    [Trait("Category", "Slow")]
    public async Task Subscriber_merges_duplicates_sets_a_portrait_edits_a_group_and_shares_a_new_calendar(int width)
    {
        using var owner = await FillAsync();
        var screen = Screen.Of(width);
        var user = new PointerUser(await chromium.OpenAsync(screen), screen);
        await user.GoAsync(new Uri(host.Address, "/contacts"));
        await user.SignInAsync(owner.Phone.Subscriber.Value, owner.Phone.Password!);

        await user.Page.UntilAsync("document.images[0].naturalWidth > 0 && document.images[1].naturalWidth > 0");
        await InspectAsync("contacts");
        await FollowAsync("2 possible duplicates");
        await InspectAsync("contacts-identical");
        await user.PressAsync("Merge all 2 identical duplicates");
        await user.NavigateAsync("Contacts");
        await FollowAsync("Ingrid Berg");
        await user.PointAsync(user.Page.GetByText("Change photo…"));
        await user.ChooseFileAsync("Photo", "ingrid.jpg", Pictures.Landscape(0xFFD5E6D0u, 0xFF35613Cu));
        await user.PressAsync("Use this photo");
        await user.PointAsync(user.Page.GetByText("Edit groups…"));
        await user.PointAsync(user.Page.GetByLabel("Choir"));
        await InspectAsync("contact-groups");
        await user.PressAsync("Save groups");
        await FollowAsync("Choir");
        await user.Page.NavigateByAsync(() => user.PointAsync(user.Page.Locator("button", new() { HasText = "Remove: Erik Sand" })));
        await InspectAsync("group");
        await FollowAsync("Groups");
        Assert.Contains("Ingrid Berg and Samira Haddad", await user.Page.ReadAsync(), StringComparison.Ordinal);

        await user.NavigateAsync("Sharing");
        await Assertions.Expect(user.Page.GetByLabel("Name", new() { Exact = true })).ToBeHiddenAsync();
        await user.Page.GetByLabel("Calendar, task list or address book").SelectOptionAsync("new/Calendar");
        await user.TypeAsync("Name", "Family");
        await user.TypeAsync("Share with", "jonas");
        await user.PressAsync("Send invitation");
        await user.NavigateAsync("Settings");
        await FollowAsync("Calendars, lists and address books");
        await InspectAsync("collections");
        var download = await user.Page.RunAndWaitForDownloadAsync(() => user.PointAsync(Link("Download: Contacts")));
        Assert.Equal(("Contacts.vcf", null), (download.SuggestedFilename, await download.FailureAsync()));
        await FollowAsync("Family");
        await user.PointAsync(user.Page.GetByText("Delete calendar…"));
        await InspectAsync("collection");
        await user.PressAsync("Delete Family");
        await user.PressAsync("Undo");
        Assert.Contains("Shared with jonas", await user.Page.ReadAsync(), StringComparison.Ordinal);

        ILocator Link(string name) => user.Page.Locator("main a", new() { HasText = name }).First;

        Task FollowAsync(string name) => user.Page.NavigateByAsync(() => user.PointAsync(Link(name)));

        // An inspection covers both sizes, and leaves the window at the larger one.
        async Task InspectAsync(string name) => Assert.Empty(screen.HasTouch ? [] : await user.Page.InspectAsync(name));
    }

    private async Task<Owner> FillAsync()
    {
        var owner = await Owner.NewAsync(host);
        var (lake, evening) = (Pictures.Landscape(0xFF9CC8E0u, 0xFF2F6F73u), Pictures.Landscape(0xFFF2B279u, 0xFF5B3A52u));
        foreach (var copy in (string[])["1", "2"])
        {
            await owner.PutCardAsync($"samira{copy}", "FN:Samira Haddad", "N:Haddad;Samira;;;", "TEL;TYPE=CELL:070-174 06 58", LineOf(evening));
            await owner.PutCardAsync($"erik{copy}", "FN:Erik Sand", "N:Sand;Erik;;;", "TEL:070-174 06 12", "CATEGORIES:Choir,Neighbours");
        }

        await owner.PutCardAsync("amira", "FN:Amira Aziz", "N:Aziz;Amira;;;", "TEL:070-174 06 09", "ORG:Maja’s school", LineOf(lake));
        await owner.PutCardAsync("bo", "FN:Bo Andersson", "N:Andersson;Bo;;;", "EMAIL:bo@andersson.example", LineOf(lake[..200]));
        await owner.PutCardAsync("ingrid", "FN:Ingrid Berg", "N:Berg;Ingrid;;;", "TEL;TYPE=CELL:070-174 06 40", "BDAY:19560104", "CATEGORIES:Family");
        await owner.PutCardAsync("choir", "FN:Choir", "X-ADDRESSBOOKSERVER-KIND:group", "X-ADDRESSBOOKSERVER-MEMBER:urn:uuid:samira2");
        await owner.PutEventAsync("dentist", "DTSTART:20310301T100000Z", "SUMMARY:Dentist");
        return owner;

        static string LineOf(byte[] picture) => $"PHOTO;ENCODING=b;TYPE=JPEG:{Convert.ToBase64String(picture)}";
    }
}
