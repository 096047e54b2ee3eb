using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Items;
using OrleansPim.Grains.Subscribers;
using OrleansPim.Replication.Errors;
using OrleansPim.Simulation.Checks;
using OrleansPim.Simulation.Registers;
using OrleansPim.Simulation.Subscribers;
using OrleansPim.TestKit.Simulation;

namespace OrleansPim.Simulation.Background;

/// <summary>
/// Goal: a retry is acknowledged only if its change is committed (rule L5). Method: the first attempt loses its reads or its promises in two regions, and the
/// retry arrives before or after that attempt fails. All later requests reach the regions.
/// </summary>
internal sealed class EarlyRetryScenario(ulong seed, bool isTraced) : BackgroundScenario(seed, isTraced)
{
    /// <summary>The first seed of these runs.</summary>
    public new const ulong FirstSeed = 1_760_000_000;

    public const string FailedTogether = "early retry: fails with the attempt that it waited for";

    private static readonly PutItem Contact =
        new() { Collection = CollectionId.Contacts, Name = new ItemName("a.vcf"), Body = "contact"u8.ToArray(), ContentType = "text/vcard", Uid = "a" };

    /// <inheritdoc/>
    protected override void Play()
    {
        World.Profile.ReplicaTimeout = TimeSpan.FromSeconds(0.4);
        Fill(contacts: 0);
        var process = World.StartProcess();
        Complete(() => process.Supervisor.InspectAsync(CancellationToken.None), "an inspection");
        foreach (var subscriber in Enumerable.Range(0, Subscribers))
            Complete(() => RetryAsync(process, subscriber), "a change and its retry");
    }

    private async Task RetryAsync(SimulatedProcess process, int subscriber)
    {
        // The listing opens the ledger without its leadership, so the change begins with an acquisition, whose failure keeps the memory.
        await using var grain = SubscriberBook.NewGrain(process, subscriber);
        await HasContactAsync(grain);
        await Task.Delay(TimeSpan.FromSeconds(1), process.Clock);
        var (head, verb, reached) = (KeysOf(subscriber).Head.Key, Random.Chance(0.5) ? "read" : "write", Random.Next(World.Stores.Length));
        World.Network.Add(new NetworkRule(call => call.Verb == verb && call.Key == head && call.Region != reached, limit: 2));

        var request = new ChangeRequest { RequestId = new RequestId(World.Ids.NextId()), Device = new DeviceId("phone"), Changes = [Contact] };
        var first = TryChangeAsync(grain, request);
        await Task.Delay(Random.Duration(TimeSpan.Zero, World.Profile.ReplicaTimeout * 1.5), process.Clock);
        var isAcknowledged = await TryChangeAsync(grain, request with { IsRepeated = true }) | await first;
        if (!isAcknowledged)
            World.Reach(FailedTogether);

        await using var reader = SubscriberBook.NewGrain(process, subscriber);
        if (await HasContactAsync(reader) != isAcknowledged)
        {
            throw isAcknowledged
                ? new Violation("durability", $"A change of subscriber {subscriber} was acknowledged, but is not in the ledger.")
                : new Violation("refusal", $"A change of subscriber {subscriber} was reported as not done, but is in the ledger.");
        }
    }

    private static async Task<bool> TryChangeAsync(SubscriberGrain grain, ChangeRequest request)
    {
        try
        {
            return (await grain.ChangeAsync(request, CancellationToken.None)).IsCommitted;
        }
        catch (QuorumUnavailableException)
        {
            return false;
        }
    }

    private static async Task<bool> HasContactAsync(SubscriberGrain grain) =>
        (await grain.ListAsync(new ListRequest { Collection = CollectionId.Contacts, WithBodies = true }, CancellationToken.None))!.Items.Count > 0;
}
