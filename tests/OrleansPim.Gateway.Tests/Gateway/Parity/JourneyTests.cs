using System.Security.Cryptography;
using System.Text;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Scheduling;
using OrleansPim.Tests.Gateway.EndToEnd;
using OrleansPim.Tests.Gateway.Rfc6638Scheduling;

namespace OrleansPim.Tests.Gateway.Parity;

/// <summary>Goal: all front ends give the same results. Method: one journey of two people through each, with the same expectations.</summary>
[Collection(nameof(SchedulingHostTests))]
public sealed class JourneyTests(SchedulingHost world)
{
    [Theory, InlineData("DAV"), InlineData("JSON"), InlineData("library")]
    public async Task Contacts_an_invitation_and_busy_time_are_the_same_in_every_front_end(string way)
    {
        var (ann, ben) = (await world.NewPersonAsync(), await world.NewPersonAsync());
        var (annsApp, bensApp) = (Open(way, ann), Open(way, ben));

        await KeepContactsAsync(annsApp);
        await MeetAsync(ann, annsApp, ben, bensApp);
    }

    private static async Task KeepContactsAsync(IFrontEnd app)
    {
        var (zoe, bo) = (Samples.Card("a", "Zoë Miller"), Samples.Card("b", $"Bo Smith\r\nNOTE:{new string('x', 20_000)}"));
        var tag = await app.PutAsync(CollectionId.Contacts, "a.vcf", zoe, ifMatch: null);
        await app.PutAsync(CollectionId.Contacts, "b.vcf", bo, ifMatch: null);
        Assert.Equal(Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(zoe)))[..ETag.Length], tag);
        Assert.Equal([("a.vcf", zoe), ("b.vcf", bo)], await app.SyncContactsAsync());
        Assert.Equal([bo, null, zoe], await app.GetContactsAsync("b.vcf", "none.vcf", "a.vcf"));
        Assert.Equal(["a.vcf"], await app.SearchContactsAsync("miller"));

        var renamed = Samples.Card("a", "Zoë Jones");
        Assert.NotNull(await app.PutAsync(CollectionId.Contacts, "a.vcf", renamed, tag));
        Assert.Null(await app.PutAsync(CollectionId.Contacts, "a.vcf", zoe, tag));
        await app.DeleteContactAsync("b.vcf");
        Assert.Equal([("a.vcf", renamed), ("b.vcf", null)], await app.SyncContactsAsync());
    }

    private static DateTimeOffset At(int day, int hour) => new(2099, 1, day, hour, 0, 0, TimeSpan.Zero);

    private async Task MeetAsync(Person ann, IFrontEnd annsApp, Person ben, IFrontEnd bensApp)
    {
        var series = ann.Meeting("m", [ben.Address], "RRULE:FREQ=WEEKLY;COUNT=3\r\nEXDATE:20990112T090000Z\r\n");
        var tag = await annsApp.PutAsync(CollectionId.Calendar, "m.ics", series, ifMatch: null);
        await ann.AwaitAsync("SCHEDULE-STATUS=1.2");
        await bensApp.AcceptAsync();
        await ann.AwaitAsync("PARTSTAT=ACCEPTED");

        // The status and the reply have changed the ETag, but no person has changed the event.
        Assert.NotNull(await annsApp.PutAsync(CollectionId.Calendar, "m.ics", series.Replace("Meeting m", "Choir", StringComparison.Ordinal), tag));
        Assert.Null(await annsApp.PutAsync(CollectionId.Calendar, "m.ics", series, tag));
        Assert.Contains("PARTSTAT=ACCEPTED", (await ann.AwaitAsync("Choir")).LineOf(ben.Address), StringComparison.Ordinal);
        await ben.AwaitAsync("Choir");
        Assert.Equal([(At(5, 9), "Choir"), (At(19, 9), "Choir")], await bensApp.ExpandAsync());

        await world.SetAsync(ben, new SetSchedulingOptions(null, SharesBusyTime: true));
        Assert.Equal([(At(5, 9), At(5, 10)), (At(19, 9), At(19, 10))], await annsApp.FindBusyTimeAsync(ben.Address));
    }

    private IFrontEnd Open(string way, Person person) => way switch
    {
        "DAV" => new DavFrontEnd(person),
        "JSON" => new JsonFrontEnd(person.Phone),
        _ => new LibraryFrontEnd(world.Host.Client.Operator.Subscriber(person.Id)),
    };
}
