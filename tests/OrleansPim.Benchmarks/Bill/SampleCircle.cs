using System.Net.Http.Json;
using System.Text.Json.Nodes;
using OrleansPim.Benchmarks.Invitations;
using OrleansPim.Client.Administration;
using OrleansPim.Drills.Workload.Phones;
using OrleansPim.TestKit.Phones;

namespace OrleansPim.Benchmarks.Bill;

/// <summary>Lets each subscriber share a calendar with the next one, and invite that one to events.</summary>
/// <remarks>They take turns, because simultaneous requests would share activations and the writes of the outbox index.</remarks>
internal sealed class SampleCircle(BillNode node, SubscriberAdded[] accounts, CancellationToken cancellationToken)
{
    private const int Rounds = 10;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(90);

    private readonly Phone[] _phones =
        Array.ConvertAll(accounts, account => new Phone(node.Node.GatewayAddress, SubscriberId.Parse(account.Id), account.Password));

    /// <summary>Gives the subscribers their addresses and shares.</summary>
    /// <param name="operators">Has the admin API as its base address, and an operator's token.</param>
    public async Task ConnectAsync(HttpClient operators)
    {
        foreach (var (index, owner) in _phones.Index())
        {
            var (reader, profile) = (NextOf(index), new Uri($"/admin/subscribers/{owner.Segment}/profile", UriKind.Relative));
            using var response = await operators.PutAsJsonAsync(profile, new { name = owner.Segment, email = AddressOf(owner) }, cancellationToken);
            response.EnsureSuccessStatusCode();
            await SendAsync(owner, "PUT", "shares/given", $$"""{"kind":"calendar","collection":"calendar","with":"{{reader.Subscriber}}","access":"read"}""");
            var share = JsonNode.Parse(await SendAsync(reader, "GET", "shares", null))!["received"]![0]!["id"];
            await SendAsync(reader, "POST", $"shares/received/{share}", """{"state":"accepted"}""");
        }
    }

    /// <summary>The usage of one poll, including that of the share's owner.</summary>
    public Task<Usage> MeasurePollAsync(PollingPhone[] phones) => MeasureAsync(index => phones[index].PollAsync(cancellationToken));

    /// <summary>The usage of one invitation, from the organizer's request to the status in the organizer's event.</summary>
    public Task<Usage> MeasureInvitationAsync() => MeasureAsync(async index =>
    {
        var (organizer, uid, delivered) = (_phones[index], SampleItems.NewUid(), node.Meter.Delivered);
        var text = Colleague.Meeting(uid, "2099", AddressOf(organizer), [AddressOf(NextOf(index))], "NEEDS-ACTION;RSVP=TRUE");
        (await organizer.PutEventAsync($"{organizer.Calendar}{uid}.ics", text)).EnsureSuccess();
        for (var start = TimeProvider.System.GetTimestamp(); node.Meter.Delivered == delivered;)
        {
            if (TimeProvider.System.GetElapsedTime(start) > Patience)
                throw new TimeoutException("An invitation was not delivered.");
            await Task.Delay(TimeSpan.FromMilliseconds(10), TimeProvider.System, cancellationToken);
        }
    });

    private static string AddressOf(Phone phone) => $"{phone.Subscriber}@pim.example";

    private static async Task<string> SendAsync(Phone phone, string method, string route, string? json) => (await phone.SendAsync(
        method, $"/api/v1/subscribers/{phone.Segment}/{route}", json, json is null ? [] : [("Content-Type", "application/json")])).EnsureSuccess().Text;

    private Phone NextOf(int index) => _phones[(index + 1) % _phones.Length];

    // The first round is not counted: it has what happens once, such as the creation of the silo's shard of the outbox index.
    private async Task<Usage> MeasureAsync(Func<int, Task> work)
    {
        var total = default(Usage);
        for (var turn = -_phones.Length; turn < Rounds * _phones.Length; turn++)
        {
            var index = (turn + _phones.Length) % _phones.Length;
            var usage = await node.ColdAsync(accounts.Select(account => account.Id), () => work(index), cancellationToken);
            total += turn < 0 ? default : usage;
        }

        return total / (Rounds * _phones.Length);
    }
}
