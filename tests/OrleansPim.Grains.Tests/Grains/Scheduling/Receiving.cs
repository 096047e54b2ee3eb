using System.Text;
using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Scheduling;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Grains.State;
using OrleansPim.Tests.Grains.Subscribers;
using static OrleansPim.Tests.Grains.Scheduling.SchedulingWorld;

namespace OrleansPim.Tests.Grains.Scheduling;

/// <summary>The steps of a recipient in a <see cref="SchedulingWorld"/>.</summary>
internal static class Receiving
{
    private static CancellationToken Stop => CancellationToken.None;

    /// <summary>A message as an outbox would send it, without the cost of a sending subscriber.</summary>
    public static IncomingMessage NewMessage(this SchedulingWorld world, string from, string to, string method, string text) => new()
    {
        Id = world.NewId().Value,
        From = SubscriberId.Parse(from),
        Sender = AddressOf(from),
        Recipient = AddressOf(to),
        Body = Encoding.UTF8.GetBytes(text.Replace("PRODID:test", $"PRODID:test\r\nMETHOD:{method}", StringComparison.Ordinal)),
    };

    public static Task<DeliveryStatus> InviteAsync(this SchedulingWorld world, string from, string to, string uid = "party") =>
        world[to].ReceiveAsync(world.NewMessage(from, to, "REQUEST", Event(from, [to], uid)), Stop);

    public static async Task<IReadOnlyList<InboxMessage>> InboxAsync(this SchedulingWorld world, string name) =>
        (await world[name].GetInboxAsync(Stop)).Messages;

    public static async Task<long> SequenceAsync(this SchedulingWorld world, string name) =>
        (await world[name].GetInfoAsync(ReadConsistency.Linearizable, Stop)).Sequence;

    /// <summary>The state in the regions, as another process reads it.</summary>
    public static Task<SubscriberState> StateAsync(this SchedulingWorld world, string name) =>
        new SubscriberWorld(world.Cluster, id: name).InspectAsync();

    public static Task<RefusalReason?> SetAsync(this SchedulingWorld world, string name, SchedulingChange change) =>
        world[name].ChangeSchedulingAsync(world.NewId(), Phone, change, Stop);

    /// <summary>Stores a contact with one more line.</summary>
    public static async Task AddContactAsync(this SchedulingWorld world, string name, string line)
    {
        var uid = world.NewId().Value;
        var put = await world.NewPutAsync(name, $"BEGIN:VCARD\r\nVERSION:3.0\r\nUID:{uid}\r\nFN:Friend\r\n{line}\r\nEND:VCARD\r\n");
        Assert.Null((await world.ChangeAsync(name, put with { Collection = CollectionId.Contacts, Component = "VCARD", Scheduling = null })).Refusal);
    }

    public static Task BefriendAsync(this SchedulingWorld world, string name, string friend) => world.AddContactAsync(name, $"EMAIL:{AddressOf(friend)}");

    public static async Task<Contracts.Items.ItemInfo> FindAsync(this SchedulingWorld world, string name, string uid = "party") =>
        (await world[name].ListAsync(new Contracts.Items.ListRequest { Collection = CollectionId.Calendar }, Stop))!.Items
        .Single(item => item.Info.Uid == uid).Info;

    /// <summary>Changes a guest's own answer in the stored copy, as a phone does.</summary>
    public static async Task AnswerAsync(this SchedulingWorld world, string name, string answer)
    {
        var text = (await world.ReadAsync(name))!;
        var line = LineOf(text, name);
        var put = await world.NewPutAsync(name, text.Replace(line, $"ATTENDEE;PARTSTAT={answer}:mailto:{AddressOf(name)}", StringComparison.Ordinal));
        Assert.Null((await world.ChangeAsync(name, put with { Name = (await world.FindAsync(name)).Name })).Refusal);
    }

    /// <summary>The first line of an event that names a guest.</summary>
    public static string LineOf(string? text, string guest) => text!.Split("\r\n")
        .First(line => line.StartsWith("ATTENDEE", StringComparison.Ordinal) && line.EndsWith($":{AddressOf(guest)}", StringComparison.Ordinal));

    public static string Reply(string organizer, string guest, string answer, string uid = "party", int hour = 18, string more = "") =>
        Event(organizer, [guest], uid, hour, more).Replace("NEEDS-ACTION", answer, StringComparison.Ordinal);
}
