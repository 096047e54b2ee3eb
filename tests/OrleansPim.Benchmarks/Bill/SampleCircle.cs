using System.Text.Json.Nodes;
using OrleansPim.Benchmarks.Invitations;
using OrleansPim.Client.Administration;
using OrleansPim.Drills.Workload.Phones;
using OrleansPim.TestKit.Phones;

namespace OrleansPim.Benchmarks.Bill;

/// <summary>Lets each subscriber share a calendar with the next one, and invite that one to events.</summary>
internal sealed class SampleCircle(Uri gateway, SubscriberAdded[] accounts, CancellationToken cancellationToken)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(90);

    private readonly Phone[] _phones =
        Array.ConvertAll(accounts, account => new Phone(gateway, SubscriberId.Parse(account.Id), account.Password));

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

    /// <summary>Lets a subscriber invite the next one, and waits until the organizer's event has the status.</summary>
    /// <param name="index">The organizer.</param>
    /// <param name="countDelivered">Counts the invitations that have been delivered so far.</param>
    public async Task InviteAsync(int index, Func<Task<double>> countDelivered)
    {
        var (organizer, uid, delivered) = (_phones[index], SampleItems.NewUid(), await countDelivered());
        var text = Colleague.Meeting(uid, "2099", AddressOf(organizer), [AddressOf(NextOf(index))], "NEEDS-ACTION;RSVP=TRUE");
        (await organizer.PutEventAsync($"{organizer.Calendar}{uid}.ics", text)).EnsureSuccess();
        for (var start = TimeProvider.System.GetTimestamp(); await countDelivered() <= delivered;)
        {
            if (TimeProvider.System.GetElapsedTime(start) > Patience)
                throw new TimeoutException("An invitation was not delivered.");
            await Task.Delay(TimeSpan.FromMilliseconds(10), TimeProvider.System, cancellationToken);
        }
    }

    private static string AddressOf(Phone phone) => $"{phone.Subscriber}@pim.example";

    private static async Task<string> SendAsync(Phone phone, string method, string route, string? json) => (await phone.SendAsync(
        method, $"/api/v1/subscribers/{phone.Segment}/{route}", json, json is null ? [] : [("Content-Type", "application/json")])).EnsureSuccess().Text;

    private Phone NextOf(int index) => _phones[(index + 1) % _phones.Length];
}
