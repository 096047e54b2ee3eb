using OrleansPim.Grains.State;
using OrleansPim.Replication.Ledger;
using OrleansPim.Simulation.Checks;
using OrleansPim.Simulation.Registers;

namespace OrleansPim.Simulation.Subscribers;

/// <summary>Checks that a state loaded from a snapshot, packed or not, whole or partial, equals the replay of the whole history.</summary>
internal static class SnapshotCheck
{
    /// <exception cref="Violation">They differ.</exception>
    public static async Task RunAsync(RegisterWorld world, LedgerSettings settings, LedgerBlobs blobs, LedgerHead head, IEnumerable<Entry> entries)
    {
        if (head.Snapshots is not [.., var newest])
            return;
        var replayed = entries.Aggregate(SubscriberState.Empty, (state, entry) => state.Apply(entry));
        var loaded = await new LedgerReplay<SubscriberState>(blobs, head, settings.Logger).RunAsync(CancellationToken.None);
        var partial = await new LedgerReplay<SubscriberState>(blobs, head, settings.Logger) { MayBePartial = true }.RunAsync(CancellationToken.None);
        if (!Records(loaded).SequenceEqual(Records(replayed)) || !Index(loaded).SequenceEqual(Index(replayed)))
            throw new Violation("snapshot", $"{blobs.Keys.Id} loaded from the snapshot of entry {newest.Sequence} differs from its history.");
        if (!Index(partial).SequenceEqual(Index(replayed)))
            throw new Violation("snapshot", $"{blobs.Keys.Id} loaded without bodies from the snapshot of entry {newest.Sequence} differs from its history.");
        if (partial.IsPartial)
            world.Reach("subscriber: loaded from a packed snapshot");
    }

    private static IEnumerable<string> Records(SubscriberState state) => state.ToRecords().Select(record => Convert.ToHexString(record.Span));

    // Everything that can be asked without a body.
    private static IEnumerable<string> Index(SubscriberState state)
    {
        yield return state.Size.ToString();
        foreach (var (id, collection) in state.Collections)
        {
            var items = collection.Items;
            yield return $"{id} {items.Items.Count}";
            foreach (var (sequence, name) in items.ChangedSince(0))
                yield return items.Find(name) is { } item ? $"{sequence} {name} {ItemTag.Of(item)} {items.FindByUid(item.Uid)}" : $"{sequence} {name} deleted";
        }
    }
}
