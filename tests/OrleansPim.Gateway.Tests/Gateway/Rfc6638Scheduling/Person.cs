using System.Xml.Linq;
using OrleansPim.Contracts.Identity;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Gateway.EndToEnd;

namespace OrleansPim.Tests.Gateway.Rfc6638Scheduling;

/// <summary>A subscriber with an e-mail address, acting through CalDAV.</summary>
internal sealed record Person(Phone Phone, string Address)
{
    /// <summary>The start of all events. Events in the past send nothing.</summary>
    public const string Start = "20990105T090000Z";

    public static readonly XNamespace CalDav = "urn:ietf:params:xml:ns:caldav";

    public SubscriberId Id => Phone.Subscriber;

    public string Principal => $"/dav/principals/{Phone.Segment}/";

    public string Home => $"/dav/calendars/{Phone.Segment}/";

    public string Inbox => Home + "scheduling-inbox/";

    public string Outbox => Home + "scheduling-outbox/";

    /// <summary>The XML that names CalDAV properties in a PROPFIND.</summary>
    public static string Properties(params string[] names) => string.Concat(names.Select(name => $"<{name} xmlns='{CalDav}'/>"));

    public static string Unfold(string text) => text.Replace("\r\n ", "", StringComparison.Ordinal);

    /// <summary>An event that this person organizes.</summary>
    public string Meeting(string uid, IEnumerable<string> guests, string more = "") => Samples.Event(
        uid, Start, $"DURATION:PT1H\r\nORGANIZER:mailto:{Address}\r\n{string.Concat(guests.Select(guest => $"ATTENDEE:mailto:{guest}\r\n"))}{more}");

    public Task<Answer> PutAsync(string uid, string body, params (string Name, string Value)[] headers) => Phone.PutEventAsync(HrefOf(uid), body, headers);

    public string HrefOf(string uid) => $"{Phone.Calendar}{uid}.ics";

    public async Task AddContactAsync(Person other) =>
        (await Phone.PutCardAsync($"{other.Address}.vcf", Samples.Card(other.Address, $"Friend\r\nEMAIL:{other.Address}"))).EnsureSuccess();

    /// <summary>Reads the items of a collection, by default the calendar.</summary>
    public async Task<List<Copy>> ReadAsync(string? collection = null)
    {
        var copies = new List<Copy>();
        foreach (var href in (await Phone.PropfindAsync(collection ?? Phone.Calendar, 1, "<getetag/>")).EnsureSuccess().Hrefs.Skip(1))
        {
            if (await Phone.GetAsync(href) is { Code: 200 } answer)
                copies.Add(new Copy(href, Unfold(answer.Text), answer.ETag!, answer.Headers.GetValueOrDefault("Schedule-Tag")));
        }

        return copies;
    }

    /// <summary>Waits until the background delivery has produced an item that contains a text.</summary>
    public async Task<Copy> AwaitAsync(string text, string? collection = null)
    {
        List<Copy> copies = [];
        await Eventually.HoldsAsync(
            $"an item of {Address} contains {text}",
            async () => (copies = await ReadAsync(collection)).Exists(copy => copy.Has(text)),
            () => string.Concat(copies.Select(copy => copy.Text)));
        return copies.First(copy => copy.Has(text));
    }

    /// <summary>Asserts that a guest has received no message, by sending a last invitation after all others.</summary>
    public async Task AssertSentNothingAsync(Person guest)
    {
        (await PutAsync("last", Meeting("last", [guest.Address]))).EnsureSuccess();
        await guest.AwaitAsync("UID:last", guest.Inbox);
        Assert.Single(await guest.ReadAsync(guest.Inbox));
    }
}

/// <summary>An item as GET returns it, with its lines unfolded.</summary>
internal sealed record Copy(string Href, string Text, string ETag, string? ScheduleTag)
{
    public bool Has(string text) => Text.Contains(text, StringComparison.Ordinal);

    /// <summary>The first line that names a guest.</summary>
    public string LineOf(string guest) =>
        Text.Split("\r\n").First(line => line.StartsWith("ATTENDEE", StringComparison.Ordinal) && line.EndsWith($":{guest}", StringComparison.Ordinal));

    /// <summary>The text with a guest's answer.</summary>
    public string Answered(Person guest, string answer) =>
        Text.Replace(LineOf(guest.Address), $"ATTENDEE;PARTSTAT={answer}:mailto:{guest.Address}", StringComparison.Ordinal);
}
