using OrleansPim.Grains.State.Format;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Register;
using OrleansPim.Simulation.Homes;
using OrleansPim.Simulation.Registers;
using OrleansPim.Simulation.Scenarios;
using OrleansPim.TestKit.Simulation;

namespace OrleansPim.Simulation.Subscribers;

/// <summary>
/// Goal: what a subscriber's devices were told stays true. Method: the real grain in several activations of several processes, under the
/// same faults as the registers; in the end the whole ledger is read back and compared with everything that anybody was told.
/// </summary>
internal sealed class SubscriberScenario : Scenario
{
    /// <summary>From this seed on, devices lose contacts, and an operator resyncs them.</summary>
    public const ulong FirstSeedWithResyncs = 1_770_000_000;

    private readonly ulong _seed;
    private readonly SubscriberBook _book;
    private readonly HeadKeeping? _keeping;

    public SubscriberScenario(ulong seed, bool isTraced, RunLimits limits)
        : base(new RegisterWorld(seed, isTraced, limits, nameOf: index => new LedgerKeys(SubscriberBook.LedgerOf(index)).Head))
    {
        _seed = seed;
        _book = new SubscriberBook(World);
        _keeping = seed >= HeadKeeping.FirstSeed ? new HeadKeeping(_book) : null;
        World.Work = (process, name) =>
        {
            _keeping?.Join(process);
            return new SubscriberDevice(_book, process, name) { HasResyncs = seed >= FirstSeedWithResyncs }.RunAsync();
        };
        World.CheckDurability = _book.CheckDurability;
        World.HasLedgers = true;
    }

    /// <inheritdoc/>
    protected override void Play()
    {
        World.Network.Say($"seed {_seed}, subscribers: {World.Profile}");
        var first = Form();
        _keeping?.BeginFaults();
        Break(first);
        if (World.Profile.HasTwoClusters && _book.Histories.Any(history => history.Clusters.Count > 1))
            World.Network.Count(FaultKind.TwoClusters);
        var healer = HealStores();
        _book.CheckDurability();
        foreach (var history in _book.Histories)
        {
            foreach (var name in (RegisterName[])[history.Keys.Existence, history.Keys.Head])
                Complete(() => ConvergeAsync(healer, name, !history.IsAcknowledged, register => register.ReadAsync(CancellationToken.None).AsTask()), $"{name} converges");
            var check = new SubscriberCheck(_book, history, healer) { TryFold = (entry, model) => TryFoldResync(history, entry, model) };
            Complete(() => InsistAsync(healer, () => check.RunAsync()), $"{history.Id} is read back");
        }
    }

    // The grain chooses the request id of a resync.
    private static bool TryFoldResync(SubscriberHistory history, Entry entry, SubscriberModel model)
    {
        if (EntryContent.Parser.ParseFrom(entry.Content).Mutations is not [{ AccountRecordReplaced.Subscriber.Resync: { } resync }]
            || resync.Sequence != entry.Sequence)
        {
            return false;
        }

        // An activation that lacks just this entry may end a sync that a newer one began. Items that changed since then come with the next sync.
        for (var index = 0; index < history.Views.Count; index++)
            history.Views[index] = history.Views[index].ReadAt == entry.Sequence - 1 ? history.Views[index] with { Contents = null } : history.Views[index];
        model.Skip();
        return true;
    }
}
