using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Browser;
using OrleansPim.Tests.Gateway.EndToEnd;
using OrleansPim.Tests.Gateway.Sharing;

namespace OrleansPim.Tests.Portal;

/// <summary>Goal: people share, and use what is shared, without a program that can. Method: two subscribers at the pages.</summary>
[Collection(nameof(PortalTests))]
public sealed class SharesPageTests(GatewayHost host, SharedChromium chromium) : IClassFixture<SharedChromium>
{
    [Fact]
    public async Task Address_book_is_shared_accepted_left_taken_again_and_ended()
    {
        var (ann, jonas) = (await NewPersonAsync("Ann Berg"), await NewPersonAsync("Jonas Lind"));
        await ann.PutCardAsync("a.vcf", Samples.Card("a", "Ingrid Holm"));
        using var owner = await host.SignInAsync(ann);
        using var other = await host.SignInAsync(jonas);

        var sent = await owner.PressAsync(
            await owner.GetAsync("/shares"), "Send invitation",
            ("what", "AddressBook/contacts"), ("who", jonas.Subscriber.Value.ToUpperInvariant()), ("access", "Read"));
        var invited = await other.GetAsync("/shares");
        var accepted = await other.PressAsync(invited, "Accept");

        Assert.StartsWith($"Invited {jonas.Subscriber} to “Contacts”", sent.Notice, StringComparison.Ordinal);
        Assert.Contains(
            $"Ann Berg wants to share “Ann Berg’s contacts” with you Address book, shared by the user {ann.Subscriber}.",
            invited.Text, StringComparison.Ordinal);
        Assert.DoesNotContain("/edit", (await other.FollowAsync(await other.GetAsync("/contacts"), "Ingrid Holm")).Html, StringComparison.Ordinal);
        var left = await other.PressAsync(accepted, "Remove from my devices");
        Assert.DoesNotContain("Ingrid Holm", (await other.GetAsync("/contacts")).Text, StringComparison.Ordinal);
        await other.PressAsync(left, "Undo");
        Assert.Contains("Ingrid Holm", (await other.GetAsync("/contacts")).Text, StringComparison.Ordinal);
        var stopped = await owner.PressAsync(await owner.GetAsync("/shares"), "Stop sharing with Jonas Lind");
        Assert.StartsWith("Stopped sharing “Contacts” with Jonas Lind", stopped.Notice, StringComparison.Ordinal);
        Assert.DoesNotContain("Ingrid Holm", (await other.GetAsync("/contacts")).Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task No_form_posts_a_level_to_the_route_at_which_the_previous_release_would_include_private_events()
    {
        const string Former = "/shares/give";
        var family = await Family.NewAsync(host, "read-write-except-private");
        using var owner = await host.SignInAsync(family.Owner);

        var raised = await owner.PressAsync(await owner.GetAsync("/shares"), $"Allow {family.Other.Subscriber} to see");
        await owner.PostAsync(Former, [.. raised.Form("Undo").Fields]);

        Assert.DoesNotContain(Former, raised.Html, StringComparison.Ordinal);
        Assert.Equal("read-write-except-private", Assert.Single(await Family.SharesAsync(family.Owner, "given")).GetProperty("access").GetString());
    }

    [Fact]
    public async Task Shared_event_is_changed_and_undone_in_the_owners_ledger()
    {
        var family = await Family.NewAsync(host);
        using var other = await host.SignInAsync(family.Other);

        var saved = await other.PressAsync(await other.GetAsync($"/agenda/shared-{family.Id}/a.ics/edit"), "Save", ("title", "Dentist"));

        Assert.Contains("SUMMARY:Dentist", (await family.Owner.GetAsync(family.Own + "a.ics")).Text, StringComparison.Ordinal);
        Assert.Contains("Dentist", saved.Notice, StringComparison.Ordinal);
        await other.PressAsync(saved, "Undo");
        Assert.Contains("SUMMARY:Meeting a", (await family.Owner.GetAsync(family.Own + "a.ics")).Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Shared_series_is_split_in_one_entry_of_the_owner_by_a_double_click()
    {
        var family = await Family.NewAsync(host);
        await family.PutAsync("a", "RRULE:FREQ=DAILY;COUNT=5\r\n");
        using var other = await host.SignInAsync(family.Other);
        var (form, entries) = (await other.GetAsync($"/agenda/shared-{family.Id}/a.ics/edit?at=20260107T090000"), await family.SequenceAsync());

        await other.PressAsync(form, "Save", ("which", "following"), ("title", "Dentist"));
        var saved = await other.PressAsync(form, "Save", ("which", "following"), ("title", "Dentist"));

        Assert.Equal((entries + 1, 2), (await family.SequenceAsync(), (await Family.NamesAsync(family.Owner, family.Own)).Split(' ').Length));
        Assert.Contains("Every day, 3 times", saved.Notice, StringComparison.Ordinal);
        await other.PressAsync(saved, "Undo");
        Assert.Equal("a.ics", await Family.NamesAsync(family.Owner, family.Own));
    }

    [Fact]
    public async Task Deleting_in_a_shared_calendar_says_whose_it_is()
    {
        var family = await new Family(host, await NewPersonAsync("Nora"), await host.NewPhoneAsync(), CollectionId.Calendar).ShareAsync("read-write");
        await family.PutAsync("a");
        using var owner = await host.SignInAsync(family.Owner);
        using var other = await host.SignInAsync(family.Other);

        var (theirs, own) = ((await other.GetAsync($"/agenda/shared-{family.Id}/a.ics")).Text, (await owner.GetAsync("/agenda/calendar/a.ics")).Text);

        Assert.Contains("This item belongs to Nora and will be deleted for everyone. You can restore it", theirs, StringComparison.Ordinal);
        Assert.Contains("and for the people you share it with", own, StringComparison.Ordinal);
    }

    [Fact]
    public async Task New_share_allows_editing_without_private_events_and_an_existing_one_keeps_its_level()
    {
        var family = await new Family(host, await host.NewPhoneAsync(), await NewPersonAsync("Jonas"), CollectionId.Tasks).ShareAsync("read-write");
        using var owner = await host.SignInAsync(family.Owner);
        foreach (var what in (string[])["Calendar/calendar", "AddressBook/contacts"])
            await owner.PressAsync(await owner.GetAsync("/shares"), "Send invitation", ("what", what), ("who", family.Other.Subscriber.Value));
        Assert.Equal(["read-write", "read-write-except-private", "read-write"], await LevelsAsync());

        var hidden = await owner.PressAsync(await owner.GetAsync("/shares"), "Hide private events from Jonas");
        Assert.Equal("read-write-except-private", (await LevelsAsync())[0]);
        await owner.PressAsync(hidden, "Undo");
        Assert.Equal("read-write", (await LevelsAsync())[0]);

        async Task<List<string?>> LevelsAsync() => [.. (await Family.SharesAsync(family.Owner, "given")).Select(one => one.GetProperty("access").GetString())];
    }

    [Fact]
    public async Task Invitation_is_on_Today_until_it_is_accepted_there_or_withdrawn()
    {
        var (nora, jonas) = (await NewPersonAsync("Nora"), await host.NewPhoneAsync());
        var withdrawn = new Family(host, nora, jonas, CollectionId.Contacts);
        await withdrawn.GiveAsync("read");
        await withdrawn.EndAsync();
        await new Family(host, nora, jonas, CollectionId.Calendar).GiveAsync("read");
        using var other = await host.SignInAsync(jonas);

        var today = await other.GetAsync("/");
        var accepted = await other.PressAsync(today, "Accept");

        Assert.Contains("Nora wants to share “Nora’s calendar” with you", today.Text, StringComparison.Ordinal);
        Assert.DoesNotContain("Nora’s contacts", today.Text, StringComparison.Ordinal);
        Assert.StartsWith("/?done=", accepted.Address, StringComparison.Ordinal);
        Assert.All(["wants to share", "Nothing here yet"], text => Assert.DoesNotContain(text, accepted.Text, StringComparison.Ordinal));
    }

    [Fact]
    public async Task User_name_that_looks_like_a_mail_address_is_invited()
    {
        var (phone, jonas) = (await host.NewPhoneAsync($"nora-{Guid.NewGuid():N}"), await host.NewPhoneAsync());
        using var owner = await host.SignInAsync(phone);

        await owner.PressAsync(await owner.GetAsync("/shares"), "Send invitation", ("who", jonas.Subscriber.Value));

        Assert.Single(await Family.SharesAsync(jonas, "received"));
    }

    [Fact]
    public async Task Default_calendar_and_its_confidential_events_are_named_in_the_readers_language()
    {
        var family = await new Family(host, await NewPersonAsync("Nora"), await NewPersonAsync("Jonas", "de-AT"), CollectionId.Calendar).ShareAsync("read");
        await family.PutAsync("a", "CLASS:CONFIDENTIAL\r\n");
        using var owner = await host.SignInAsync(family.Owner);
        using var other = await host.SignInAsync(family.Other);

        Assert.Contains("Beschäftigt Kalender von Nora", (await other.GetAsync("/agenda?from=2026-01-05")).Text, StringComparison.Ordinal);
        foreach (var (address, depth) in new[] { (family.HomeOf(family.Other), 1), (family.Link, 0) })
            Assert.Contains(">Kalender von Nora<", (await family.Other.PropfindAsync(address, depth, "<displayname/>")).Text, StringComparison.Ordinal);
        var given = (await owner.GetAsync("/shares")).Text;
        Assert.All(["Calendar calendar", "(calendar)"], text => Assert.DoesNotContain(text, given, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Task_list_is_not_called_a_calendar()
    {
        using var owner = await Items.Owner.NewAsync(host);
        var tasks = """{"kind":"tasks#taskLists","items":[{"title":"Chores","items":[{"id":"1","title":"Bins"}]}]}"""u8.ToArray();
        await owner.SendFilesAsync(await owner.Browser.GetAsync("/import"), "Import", ("Tasks.json", tasks));

        Assert.Contains("Chores (task list)", await owner.ReadAsync("/shares"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task History_names_the_recipient_to_the_owner_and_the_share_to_the_recipient()
    {
        var family = await new Family(host, await host.NewPhoneAsync(), await NewPersonAsync("Jonas Lind"), CollectionId.Calendar).ShareAsync("read-write");
        await family.Other.PutEventAsync(family.Link + "b.ics", Samples.Event("b"));
        using var owner = await host.SignInAsync(family.Owner);
        using var other = await host.SignInAsync(family.Other);

        Assert.Contains($"Jonas Lind ({family.Other.Subscriber})", (await owner.GetAsync("/history")).Text, StringComparison.Ordinal);
        Assert.Matches("Meeting b was added .{5,12} You, in .*’s calendar", (await other.GetAsync("/history")).Text);
    }

    [Fact]
    public async Task Agenda_forgets_private_events_when_a_writer_becomes_a_reader()
    {
        var family = await Family.NewAsync(host);
        await family.PutAsync("secret", "CLASS:PRIVATE\r\n");
        using var other = await host.SignInAsync(family.Other);
        Assert.Contains("Meeting secret", (await other.GetAsync("/agenda?from=2026-01-05")).Text, StringComparison.Ordinal);

        await family.GiveAsync("read");

        var agenda = (await other.GetAsync("/agenda?from=2026-01-05")).Text;
        Assert.Equal((true, false), (agenda.Contains("Meeting a", StringComparison.Ordinal), agenda.Contains("Meeting secret", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("Jonas Lind", "Enter the person’s user name")]
    [InlineData(null, "This is your own user name")]
    public async Task Name_that_cannot_be_the_other_persons_is_refused_in_words_and_stays_in_the_form(string? who, string words)
    {
        var phone = await host.NewPhoneAsync();
        using var owner = await host.SignInAsync(phone);

        var page = await owner.PressAsync(await owner.GetAsync("/shares"), "Send invitation", ("who", who ??= phone.Subscriber.Value));

        Assert.Contains(words, page.Notice, StringComparison.Ordinal);
        Assert.Contains(("who", who), page.Form("Send invitation").Fields);
    }

    [Fact, Trait("Category", "Slow")]
    public async Task Page_with_all_kinds_of_shares_is_used_by_keyboard()
    {
        var (ann, jonas, karin) = (await NewPersonAsync("Ann Berg"), await NewPersonAsync("Jonas Lind"), await NewPersonAsync("Karin Holm"));
        await new Family(host, ann, jonas, CollectionId.Calendar).ShareAsync("read-write");
        await new Family(host, ann, karin, CollectionId.Contacts).GiveAsync("read");
        await new Family(host, jonas, ann, CollectionId.Calendar).ShareAsync("read");
        await new Family(host, karin, ann, CollectionId.Tasks).GiveAsync("read");
        var person = await host.SignInAsync(ann, chromium);

        await person.GoAsync(new Uri(host.Address, "/shares"));
        await person.InspectAsync("shares");
        await person.FollowAsync("Accept");

        Assert.Contains("“Karin Holm’s tasks” will sync to your devices", await person.ReadAsync(), StringComparison.Ordinal);
    }

    private async Task<Phone> NewPersonAsync(string name, string? language = null)
    {
        var phone = await host.NewPhoneAsync();
        var profile = new SubscriberProfile { Name = name, Language = language };
        await host.Client.Operator.Subscriber(phone.Subscriber).SetProfileAsync(
            new RequestId(host.Cluster.Ids.NextId()), DeviceId.Administration, profile, CancellationToken.None);
        return phone;
    }
}
