using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Tests.Browser;
using OrleansPim.Tests.Gateway.EndToEnd;
using OrleansPim.Tests.Gateway.Sharing;

namespace OrleansPim.Tests.Gateway.People;

/// <summary>Goal: people share, and use what is shared, without a program that can. Method: two subscribers at the pages.</summary>
[Collection(nameof(GatewayTests))]
public sealed class SharesPageTests(GatewayHost host, SharedChromium chromium) : IClassFixture<SharedChromium>
{
    [Fact]
    public async Task Address_book_is_shared_accepted_left_taken_again_and_ended()
    {
        var (ann, jonas) = (await NewPersonAsync("Ann Berg"), await NewPersonAsync("Jonas Lind"));
        await ann.PutCardAsync("a.vcf", Samples.Card("a", "Ingrid Holm"));
        using var owner = await host.SignInAsync(ann);
        using var other = await host.SignInAsync(jonas);

        var sent = await owner.PressAsync(await owner.GetAsync("/shares"), "Send invitation", ("what", "AddressBook/contacts"), ("who", jonas.Subscriber.Value.ToUpperInvariant()));
        var invited = await other.GetAsync("/shares");
        var accepted = await other.PressAsync(invited, "Accept");

        Assert.StartsWith($"{jonas.Subscriber} is invited to “Contacts”", sent.Notice, StringComparison.Ordinal);
        Assert.Contains($"Ann Berg would like to show you “contacts” Address book of the user {ann.Subscriber}.", invited.Text, StringComparison.Ordinal);
        Assert.DoesNotContain("/edit", (await other.FollowAsync(await other.GetAsync("/contacts"), "Ingrid Holm")).Html, StringComparison.Ordinal);
        var left = await other.PressAsync(accepted, "Remove from my devices");
        Assert.DoesNotContain("Ingrid Holm", (await other.GetAsync("/contacts")).Text, StringComparison.Ordinal);
        await other.PressAsync(left, "Undo");
        Assert.Contains("Ingrid Holm", (await other.GetAsync("/contacts")).Text, StringComparison.Ordinal);
        Assert.StartsWith("Jonas Lind no longer sees", (await owner.PressAsync(await owner.GetAsync("/shares"), "Stop sharing with Jonas Lind")).Notice, StringComparison.Ordinal);
        Assert.DoesNotContain("Ingrid Holm", (await other.GetAsync("/contacts")).Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Shared_event_is_changed_on_the_pages_without_an_undo_of_something_else()
    {
        var family = await Family.NewAsync(host);
        using var other = await host.SignInAsync(family.Other);

        var saved = await other.PressAsync(await other.GetAsync($"/agenda/shared-{family.Id}/a.ics/edit"), "Save", ("title", "Dentist"));

        Assert.Contains("SUMMARY:Dentist", (await family.Owner.GetAsync(family.Own + "a.ics")).Text, StringComparison.Ordinal);
        Assert.Contains("Dentist", saved.Notice, StringComparison.Ordinal);
        Assert.DoesNotContain("Undo", saved.Notice, StringComparison.Ordinal);
    }

    [Fact]
    public async Task History_tells_the_other_person_by_name_and_nothing_to_them()
    {
        var family = await new Family(host, await host.NewPhoneAsync(), await NewPersonAsync("Jonas Lind"), CollectionId.Calendar).ShareAsync("read-write");
        await family.Other.PutEventAsync(family.Link + "b.ics", Samples.Event("b"));
        using var owner = await host.SignInAsync(family.Owner);
        using var other = await host.SignInAsync(family.Other);

        Assert.Contains($"Jonas Lind ({family.Other.Subscriber})", (await owner.GetAsync("/history")).Text, StringComparison.Ordinal);
        Assert.DoesNotContain("Meeting b", (await other.GetAsync("/history")).Text, StringComparison.Ordinal);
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
    [InlineData("Jonas Lind", "Enter their user name")]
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

        Assert.Contains("“tasks” comes to your devices", await person.ReadAsync(), StringComparison.Ordinal);
    }

    private async Task<Phone> NewPersonAsync(string name)
    {
        var phone = await host.NewPhoneAsync();
        await host.Client.Subscriber(phone.Subscriber).SetProfileAsync(new RequestId(host.Cluster.Ids.NextId()), DeviceId.Administration, new SubscriberProfile { Name = name }, CancellationToken.None);
        return phone;
    }
}
