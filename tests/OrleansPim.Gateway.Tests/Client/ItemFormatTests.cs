using System.Diagnostics.Metrics;
using System.Reflection;
using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using OrleansPim.Client;
using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;

namespace OrleansPim.Tests.Client;

/// <summary>Goal: no front end stores what phones cannot read without having said so. Method: a client whose silo has died, so that only what is checked before differs.</summary>
public sealed class ItemFormatTests
{
    private static readonly ItemName Name = new("bob.vcf");

    [Fact]
    public void Change_of_a_contact_is_read_from_its_body()
    {
        var put = ItemFormat.ToPut(CollectionId.Contacts, Name, Card("bob"));

        Assert.Equal(("bob", "VCARD", "text/vcard; charset=utf-8"), (put.Uid, put.Component, put.ContentType));
    }

    [Fact]
    public void Change_of_an_event_is_read_from_its_body()
    {
        var put = ItemFormat.ToPut(CollectionId.Calendar, new ItemName("a.ics"), Encoding.UTF8.GetBytes(
            "BEGIN:VCALENDAR\r\nVERSION:2.0\r\nPRODID:x\r\nBEGIN:VEVENT\r\nUID:a\r\nDTSTAMP:20260101T000000Z\r\nDTSTART:20260101T000000Z\r\nEND:VEVENT\r\nEND:VCALENDAR\r\n"));

        Assert.Equal(("a", "VEVENT", "text/calendar; charset=utf-8"), (put.Uid, put.Component, put.ContentType));
    }

    [Theory, InlineData("hello"), InlineData(""), InlineData("BEGIN:VCARD\r\nVERSION:3.0\r\nFN:Bob\r\nEND:VCARD\r\n"), InlineData("BEGIN:VCARD\r\nVERSION:2.1\r\nUID:a\r\nFN:Bob\r\nEND:VCARD\r\n")]
    public async Task Malformed_body_is_refused_before_anything_is_sent(string body)
    {
        var put = ItemFormat.ToPut(CollectionId.Contacts, Name, Card("bob")) with { Body = Encoding.UTF8.GetBytes(body) };

        var refused = await Assert.ThrowsAsync<InvalidException>(() => ChangeAsync(put, checks: true));

        Assert.Equal(InvalidReason.Format, refused.Reason);
    }

    [Fact]
    public async Task Body_of_another_uid_or_component_than_the_change_names_is_refused()
    {
        var put = ItemFormat.ToPut(CollectionId.Contacts, Name, Card("bob"));

        await Assert.ThrowsAsync<InvalidException>(() => ChangeAsync(put with { Uid = "eve" }, checks: true));
        await Assert.ThrowsAsync<InvalidException>(() => ChangeAsync(put with { Component = "VEVENT" }, checks: true));
    }

    [Fact]
    public async Task Who_checks_bodies_himself_and_what_is_well_formed_are_sent()
    {
        var put = ItemFormat.ToPut(CollectionId.Contacts, Name, Card("bob"));

        await Assert.ThrowsAsync<UnknownOutcomeException>(() => ChangeAsync(put, checks: true));
        await Assert.ThrowsAsync<UnknownOutcomeException>(() => ChangeAsync(put with { Component = null }, checks: true));
        await Assert.ThrowsAsync<UnknownOutcomeException>(() => ChangeAsync(put with { Body = [1, 2, 3] }, checks: false));
        await Assert.ThrowsAsync<UnknownOutcomeException>(() => ChangeAsync(put with { Collection = CollectionId.Photos, Body = [1, 2, 3] }, checks: true));
    }

    private static byte[] Card(string uid) => Encoding.UTF8.GetBytes($"BEGIN:VCARD\r\nVERSION:3.0\r\nUID:{uid}\r\nFN:Bob\r\nEND:VCARD\r\n");

    private static async Task ChangeAsync(PutItem put, bool checks)
    {
        await using var services = new ServiceCollection().AddMetrics().BuildServiceProvider();
        var client = new SubscriberClient(
            SubscriberId.Parse("ann"),
            DispatchProxy.Create<ISubscriberGrain, DeadSilo>(),
            new CallPolicy(Options.Create(new PimClientOptions { RetryBudget = TimeSpan.Zero }), new SiloLosses(), TimeProvider.System),
            new RequestIdSource(),
            new ChangeInstruments(services.GetRequiredService<IMeterFactory>(), TimeProvider.System),
            quota: null,
            checks);
        await client.ChangeAsync(new DeviceId("phone"), [put], TestContext.Current.CancellationToken);
    }
}
