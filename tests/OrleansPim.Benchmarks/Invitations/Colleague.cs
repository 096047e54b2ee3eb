using System.Globalization;
using System.Text;
using OrleansPim.Benchmarks.Phones;
using OrleansPim.Benchmarks.Subscribers;
using OrleansPim.Client;
using OrleansPim.Client.Administration;
using OrleansPim.Contracts.Access;
using OrleansPim.Contracts.Scheduling;
using OrleansPim.Drills.Workload.Phones;
using OrleansPim.TestKit.Phones;

namespace OrleansPim.Benchmarks.Invitations;

/// <summary>A typical subscriber with a confirmed address, past meetings, and a photo in every tenth contact.</summary>
internal sealed class Colleague
{
    /// <summary>The subscriber whom every other has as a contact.</summary>
    public const string Friend = "friend";

    private const int MeetingsOfRequest = 16;
    private static readonly DeviceId Device = new("phone");

    private readonly Phone _phone;
    private readonly Queue<string> _ordinaryEvents = [];
    private string _calendarToken = "";
    private bool _hasInbox;

    private Colleague(PhoneNode node, SubscriberAdded account) =>
        (Polling, _phone) = (node.NewPhone(account), new Phone(node.Gateway, SubscriberId.Parse(account.Id), account.Password));

    public PollingPhone Polling { get; }

    public string Address => AddressOf(Polling.Subscriber);

    /// <summary>Adds and fills the subscribers, and leaves none of them in memory.</summary>
    public static async Task<Colleague[]> AddAsync(PhoneNode node, string[] ids, InvitationsOptions options, CancellationToken cancellationToken)
    {
        var all = new Colleague[ids.Length];
        await Parallel.ForAsync(0, ids.Length, new ParallelOptions { MaxDegreeOfParallelism = 4, CancellationToken = cancellationToken }, async (at, stop) =>
        {
            var subscriber = node.Client.Operator.Subscriber(SubscriberId.Parse(ids[at]));
            var profile = new SubscriberProfile { Name = ids[at], Email = AddressOf(ids[at]) };
            var added = await subscriber.ProvisionAsync(
                new ProvisionRequest { RequestId = new RequestIdSource().Next(), Device = Device, Profile = profile }, stop);
            var made = await subscriber.Access.MakeLinkAsync(new LinkRequest(LinkPurpose.ConfirmEmail, Device) { Email = profile.Email }, stop);
            await subscriber.Access.ConfirmEmailAsync(made.Link!.Secret, Device, stop);
            all[at] = new Colleague(node, new SubscriberAdded(ids[at], Device.Value, added.Credential!.Password));
            await all[at].FillAsync(subscriber, options, stop);
            await node.EvictAsync(all[at].Polling);
        });
        await node.FinishScrubAsync(cancellationToken);
        return all;
    }

    /// <summary>The poll of <see cref="PollingPhone"/>, and a listing of the inbox if there is one.</summary>
    public async Task PollAsync(CancellationToken cancellationToken)
    {
        await Polling.PollAsync(cancellationToken);
        if (_hasInbox)
            (await ListInboxAsync()).EnsureSuccess();
    }

    /// <summary>Changes an event without guests.</summary>
    public Task PutOrdinaryAsync() => PutAsync($"{_phone.Calendar}changed.ics", SampleItems.Calendar(["changed"]));

    /// <summary>Deletes one of the events without guests.</summary>
    public async Task DeleteOrdinaryAsync() => (await _phone.SendAsync("DELETE", _ordinaryEvents.Dequeue())).EnsureSuccess();

    /// <summary>Stores a new meeting in the future.</summary>
    public Task InviteAsync(IEnumerable<string> guests)
    {
        var uid = SampleItems.NewUid();
        return PutAsync($"{_phone.Calendar}{uid}.ics", Meeting(uid, "2099", Address, guests, "NEEDS-ACTION;RSVP=TRUE"));
    }

    /// <summary>Downloads the only event that has arrived, and returns the request that accepts it.</summary>
    public async Task<Func<Task>> PrepareAcceptanceAsync()
    {
        var href = (await _phone.SyncAsync(_phone.Calendar, _calendarToken)).EnsureSuccess().Hrefs.Single();
        var lines = (await _phone.GetAsync(href)).EnsureSuccess().Text.Replace("\r\n ", "", StringComparison.Ordinal).Split("\r\n").Select(
            line => line.EndsWith($":{Address}", StringComparison.Ordinal) ? line.Replace("NEEDS-ACTION", "ACCEPTED", StringComparison.Ordinal) : line);
        return () => PutAsync(href, string.Join("\r\n", lines));
    }

    /// <summary>A typical event with guests.</summary>
    public static string Meeting(string uid, string year, string organizer, IEnumerable<string> guests, string answer)
    {
        var people = guests.Select(guest => $"ATTENDEE;CN={guest.Split('@')[0]};CUTYPE=INDIVIDUAL;ROLE=REQ-PARTICIPANT;PARTSTAT={answer}:mailto:{guest}\r\n");
        var lines = SampleItems.Calendar([uid]).Split("\r\n").Select(line => line switch
        {
            "END:VEVENT" => $"ORGANIZER:mailto:{organizer}\r\n{string.Concat(people)}{line}",
            _ when line.Split("Berlin:") is [var name, [_, ..] time] => $"{name}Berlin:{year}{time[4..].Replace("0229T", "0228T", StringComparison.Ordinal)}",
            _ => line,
        });
        return string.Join("\r\n", lines);
    }

    private static string AddressOf(string id) => $"{id}@pim.example";

    private static string ContactWith(string line) =>
        SampleItems.Contact(SampleItems.NewUid()).Replace("END:VCARD", $"{line}\r\nEND:VCARD", StringComparison.Ordinal);

    private async Task FillAsync(SubscriberClient subscriber, InvitationsOptions options, CancellationToken cancellationToken)
    {
        var (typical, photos) = (new SubscriberShape(), 50 * options.Scale);
        var meetings = Enumerable.Range(0, typical.Events * options.Scale * options.Meetings / 100).Select(_ => NewPastMeeting()).ToList();
        foreach (var batch in meetings.Chunk(MeetingsOfRequest))
        {
            if ((await subscriber.ChangeAsync(Device, batch, cancellationToken)).Refusal is { } refusal)
                throw new InvalidOperationException($"The meetings were refused: {refusal}");
        }

        var cards = Enumerable.Range(0, photos).Select(index => $"PHOTO;ENCODING=b;TYPE=JPEG:{Convert.ToBase64String(SubscriberArchive.Photo(index))}")
            .Append($"EMAIL:{AddressOf(Friend)}").Select(ContactWith);
        (await _phone.SendAsync("POST", $"/api/v1/subscribers/{_phone.Segment}/import", string.Concat(cards), ("Content-Type", "text/vcard"))).EnsureSuccess();
        await Polling.FillAsync(
            new SubscriberShape((typical.Contacts * options.Scale) - photos, (typical.Events * options.Scale) - meetings.Count, options.Changes),
            cancellationToken);
        var events = (await _phone.PropfindAsync(_phone.Calendar, 1, "<getetag/>")).EnsureSuccess().Hrefs;
        foreach (var href in events.Except(meetings.Select(put => _phone.Calendar + put.Name.Value).Append(_phone.Calendar)))
            _ordinaryEvents.Enqueue(href);
        _calendarToken = (await _phone.PropfindAsync(_phone.Calendar, 0, "<sync-token/>")).Property(_phone.Calendar, "{DAV:}sync-token")!.Value;
        _hasInbox = (await ListInboxAsync()).IsSuccess;
    }

    // The changes are marked as a phone's are. The subscriber is the organizer of half of the meetings, and a guest of the others.
    private PutItem NewPastMeeting()
    {
        var uid = SampleItems.NewUid();
        string[] people = [Address, .. Enumerable.Range(0, 5).Select(team => string.Create(
            CultureInfo.InvariantCulture, $"colleague.{team}{SampleItems.Below(20)}@customer-{team}.example"))];
        var organizer = people[SampleItems.Below(2)];
        return new PutItem
        {
            Collection = CollectionId.Calendar,
            Name = new ItemName($"{uid}.ics"),
            Body = Encoding.UTF8.GetBytes(Meeting(uid, "2023", organizer, people.Except([organizer]), "ACCEPTED")),
            ContentType = "text/calendar; charset=utf-8",
            Uid = uid,
            Component = "VEVENT",
            Scheduling = SchedulingIntent.Default,
        };
    }

    private Task<Answer> ListInboxAsync() => _phone.PropfindAsync($"/dav/calendars/{_phone.Segment}/scheduling-inbox/", 1, "<getetag/>");

    private async Task PutAsync(string href, string text) => (await _phone.PutEventAsync(href, text)).EnsureSuccess();
}
