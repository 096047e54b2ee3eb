using OrleansPim.Clustering.Documents;
using OrleansPim.Outbound.Webhooks;
using OrleansPim.Replication;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Regions;
using OrleansPim.Silo.Runtime;
using OrleansPim.Silo.Security;

namespace OrleansPim.Silo.Webhooks;

/// <summary>Keeps this silo's low-water mark in the <see cref="WebhookJournal"/>, and takes over from silos that have stopped doing so.</summary>
/// <remarks>No undelivered change of the silo is older than its mark. It writes once per <see cref="Interval"/>, however many changes there are.</remarks>
/// <param name="place">The <see cref="SiloMark.Place"/> of this silo.</param>
/// <param name="queue">The silo's undelivered notices.</param>
/// <param name="sender">Says whether the receiver works.</param>
/// <param name="documents">Stores the journal.</param>
/// <param name="regions">Knows the latest recovery.</param>
/// <param name="ids">Names this run of the silo.</param>
/// <param name="time">The clock.</param>
internal sealed class WebhookHeartbeat(
    string place, WebhookQueue queue, WebhookSender sender, DocumentPool documents, RegionSet regions, IIdSource ids, TimeProvider time) : IPeriodicJob
{
    /// <summary>The time between two writes.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(30);

    /// <summary>A silo counts as gone if it has not written during so many consecutive writes of another.</summary>
    public const int MaximumMissedBeats = 4;

    private static readonly TimeSpan SignOffTimeout = TimeSpan.FromSeconds(3);

    private readonly SharedDocument<WebhookJournal> _journal = WebhookJournal.In(documents);
    private readonly Guid _id = ids.NextId();
    private Dictionary<(Guid Id, long Beat), int> _missed = [];
    private long _beat;
    private long? _writtenAt;
    private volatile CatchUp? _own;

    /// <summary>A failed write is repeated after this time.</summary>
    public TimeSpan Period => TimeSpan.FromSeconds(1);

    /// <summary>The catch-up that this silo should run, as of its last write.</summary>
    public CatchUp? Own => _own;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        if (_writtenAt is { } last && time.GetElapsedTime(last) < Interval)
            return;

        // The counts of missed beats stay cleared if this write fails: an outage of the regions silences all silos, and must not count against them.
        var missed = _missed;
        _missed = [];
        var overflow = queue.Overflow;
        var own = new SiloMark(_id, place, ++_beat, queue.LowWaterMark);
        var written = (await _journal.ChangeAsync(journal => Update(journal.Owing(overflow.Since), own, missed), cancellationToken))!;
        queue.ForgetOverflow(overflow.Count);
        _missed = written.Silos.ToDictionary(silo => (silo.Id, silo.Beat), silo => missed.GetValueOrDefault((silo.Id, silo.Beat)) + 1);
        _writtenAt = time.GetTimestamp();
        Observe(written);
    }

    /// <summary>Records that a catch-up has passed the subscribers up to a cursor, or all if that is <see langword="null"/>.</summary>
    public async Task AdvanceAsync(CatchUp done, string? cursor, CancellationToken cancellationToken) => Observe((await _journal.ChangeAsync(
        journal => journal.Running == done ? journal with { Running = cursor is null ? null : done with { Cursor = cursor } } : journal, cancellationToken))!);

    /// <summary>Signs off. If this fails, the silo is later found to be gone.</summary>
    public async Task StopAsync()
    {
        using var deadline = new CancellationTokenSource(SignOffTimeout, time);
        var left = queue.Oldest;
        try
        {
            await _journal.ChangeAsync(journal => journal.Owing(left) with { Silos = [.. journal.Silos.Where(silo => silo.Id != _id)] }, deadline.Token);
        }
        catch (OperationCanceledException exception)
        {
            throw new QuorumUnavailableException($"The webhook journal was not written in time: {exception.Message}");
        }
    }

    /// <summary>A journal that cannot be parsed is an unexpected failure, because no other check reports it.</summary>
    public bool IsExpected(Exception failure) => failure is ReplicationException and not CorruptReplicasException;

    private void Observe(WebhookJournal journal) => _own = journal.Running is { } running && running.Runner == _id ? running : null;

    private WebhookJournal Update(WebhookJournal journal, SiloMark own, Dictionary<(Guid, long), int> missed)
    {
        journal = journal.Without(silo => silo.Id != _id
            && ((_writtenAt is null && silo.Place == place) || missed.GetValueOrDefault((silo.Id, silo.Beat)) >= MaximumMissedBeats));
        journal = journal with { Silos = [.. journal.Silos.Where(silo => silo.Id != _id), own] };

        // The catch-up for a recovery is requested only after its end, when subscribers are served again.
        if (regions.Recoveries.Latest is { IsUnderWay: false } recovery)
            journal = journal.After(recovery.Id);

        // No catch-up starts while the receiver fails, so further requests for one merge into the one that is due.
        return sender.Error is null ? journal.ClaimedBy(_id) : journal;
    }
}
