using OrleansPim.Grains.Ledger;
using OrleansPim.Grains.State;
using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Garbage;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Stores;
using OrleansPim.Replication.Verification;

namespace OrleansPim.Grains.Verification;

/// <summary>Finds the blobs of one subscriber that nothing inside the retention window names, and deletes them on demand.</summary>
/// <remarks>
/// Named is whatever the head leads to (all segments, so the history stays whole up to its limit; indexes; snapshots with their chunks), the content
/// of the state at the beginning of the window, and all content that any entry since has named: every state inside of the window
/// can be restored. What a writer put there and has not named yet looks the same as what nobody ever will; why deleting it is
/// safe all the same is told in <see cref="GarbageCollector"/>.
/// </remarks>
internal sealed class SubscriberGarbage(LedgerSettings settings)
{
    /// <summary>How far back every state can be restored.</summary>
    public static readonly TimeSpan DefaultRetention = TimeSpan.FromDays(30);

    /// <summary>How long a blob stays condemned before it is deleted, unless asked otherwise: longer than an upload takes to be named.</summary>
    public static readonly TimeSpan DefaultGrace = TimeSpan.FromMinutes(10);

    /// <summary>By how much the clocks of silos may differ.</summary>
    public static readonly TimeSpan ClockTolerance = TimeSpan.FromDays(1);

    /// <summary>How far back every state can be restored after a collection.</summary>
    public TimeSpan Retention { get; init; } = DefaultRetention;

    /// <summary>How much may be kept for going back in time only, in bytes, before a collection gives up the oldest half of it; <see langword="null"/> for no limit.</summary>
    public long? HistoryLimit { get; init; }

    /// <inheritdoc cref="ReplicaVerification.ReadsOneCopy"/>
    public bool ReadsOneCopy { get; init; }

    /// <summary>Finds them.</summary>
    /// <returns>The longest replica of each such blob.</returns>
    /// <exception cref="InvalidException">No such subscriber was ever provisioned.</exception>
    /// <exception cref="UnavailableException">The history cannot be read to its end, or a region cannot be listed: nothing can be called garbage.</exception>
    public async Task<IReadOnlyDictionary<BlobKey, long>> FindAsync(SubscriberId id, CancellationToken cancellationToken)
    {
        try
        {
            return await FindAsync(id, 0, null, cancellationToken);
        }
        catch (ReplicationException exception)
        {
            throw ReplicationErrors.ToPim(exception);
        }
    }

    /// <summary>The same of a ledger of which nobody has said how far it is.</summary>
    /// <inheritdoc cref="CollectAsync(SubscriberId, long, TimeSpan, CancellationToken)"/>
    public Task<CollectedGarbage> CollectAsync(SubscriberId id, TimeSpan grace, CancellationToken cancellationToken) =>
        CollectAsync(id, 0, grace, cancellationToken);

    /// <summary>Condemns them, and deletes those that have been condemned for some time and are named by nothing still.</summary>
    /// <param name="id">Whose.</param>
    /// <param name="seen">The newest entry that somebody has seen: behind it, the photos of the missing entries would look like garbage.</param>
    /// <param name="grace">For how long; nothing is lost without any, but an upload that is under way may have to be sent again.</param>
    /// <param name="cancellationToken">Stops it between two steps.</param>
    /// <exception cref="InvalidException">No such subscriber was ever provisioned.</exception>
    /// <exception cref="UnavailableException">The history cannot be read to its end, or a region cannot be listed: nothing can be called garbage.</exception>
    /// <exception cref="ConflictException">The subscriber's own writer was faster; try again.</exception>
    public async Task<CollectedGarbage> CollectAsync(SubscriberId id, long seen, TimeSpan grace, CancellationToken cancellationToken)
    {
        try
        {
            // Who has none keeps its leader.
            var history = NewHistory();
            var hasAny = await HasAnyAsync(id, seen, history, cancellationToken);
            var isThinned = await ThinAsync(id, history, cancellationToken);
            var collected = isThinned || hasAny ? await RunCollectorAsync(id, seen, grace, cancellationToken) : new CollectedGarbage();
            collected.IsTruncationPending = !isThinned && history is { NeedsTruncation: true };
            collected.IsNearLimit = history is { IsNearLimit: true };
            if (IsInFuture(history?.DeletedAt))
                collected.Failures[id.Value] = DescribeLateErasure(id, history!.DeletedAt);
            return collected;
        }
        catch (UnavailableException)
        {
            if (!await GiveUpLostAsync(id, cancellationToken))
                throw;
        }
        catch (ReplicationException exception)
        {
            throw ReplicationErrors.ToPim(exception);
        }

        // Once more, without the part that had the gap.
        return await CollectAsync(id, seen, grace, cancellationToken);
    }

    /// <summary>Collects without looking first whether there is garbage, and without truncating history. Safe even if there is none.</summary>
    /// <inheritdoc cref="CollectAsync(SubscriberId, long, TimeSpan, CancellationToken)"/>
    public async Task<CollectedGarbage> CollectFoundAsync(SubscriberId id, long seen, TimeSpan grace, CancellationToken cancellationToken)
    {
        try
        {
            return await RunCollectorAsync(id, seen, grace, cancellationToken);
        }
        catch (ReplicationException exception)
        {
            throw ReplicationErrors.ToPim(exception);
        }
    }

    /// <summary>Lists the regions and reads the whole history, to find out what a collection would have to do. Changes nothing.</summary>
    /// <exception cref="PimException">The subscriber does not exist, or the history cannot be read to its end.</exception>
    /// <exception cref="ReplicationException">A region cannot be listed.</exception>
    public async Task<GarbageFinding> ExamineAsync(SubscriberId id, CancellationToken cancellationToken)
    {
        var history = NewHistory();
        var hasAny = await HasAnyAsync(id, seen: 0, history, cancellationToken);
        if (history is { NeedsTruncation: true } or { IsLeaving: true } || IsInFuture(history?.DeletedAt))
            return GarbageFinding.Everything;
        return new GarbageFinding(hasAny ? GarbageWork.Collect : GarbageWork.None, IsExamined: true, history is { IsNearLimit: true });
    }

    // Either clock may be the wrong one, so an operator decides: erasing early cannot be undone.
    private static string DescribeLateErasure(SubscriberId id, DateTimeOffset? deletedAt) => FormattableString.Invariant(
        $"The account's deletion is dated {deletedAt:yyyy-MM-dd}, in the future, which postpones its erasure. ")
        + $"If this silo's clock is right, run 'pim subscriber return {id.Value}' and at once 'pim subscriber delete {id.Value}'.";

    private bool IsInFuture(DateTimeOffset? time) => time - settings.Time.GetUtcNow() > ClockTolerance;

    private HistoryLength? NewHistory() => HistoryLimit is { } limit ? new HistoryLength(limit) { GoneBefore = settings.Time.GetUtcNow() - Retention } : null;

    private async Task<CollectedGarbage> RunCollectorAsync(SubscriberId id, long seen, TimeSpan grace, CancellationToken cancellationToken)
    {
        var collector = new GarbageCollector(settings, new LedgerId(id.Value));
        return await collector.RunAsync(token => FindNamedAsync(id, seen, null, token), grace, cancellationToken) ?? throw Unknown();
    }

    private async Task<bool> GiveUpLostAsync(SubscriberId id, CancellationToken cancellationToken)
    {
        try
        {
            return await LostHistory.GiveUpAsync(settings, new LedgerId(id.Value), settings.Time.GetUtcNow() - Retention, cancellationToken);
        }
        catch (ReplicationException exception)
        {
            throw ReplicationErrors.ToPim(exception);
        }
    }

    private static InvalidException Unknown() => new(InvalidReason.UnknownSubscriber, "No such subscriber was ever provisioned.");

    private async Task<bool> ThinAsync(SubscriberId id, HistoryLength? history, CancellationToken cancellationToken) =>
        history?.Beginning is { } beginning
        && await HistoryThinning.RunAsync<SubscriberState>(settings, new LedgerId(id.Value), beginning, history.IsGone ? null : history.Days, cancellationToken);

    private async Task<Dictionary<BlobKey, long>> FindAsync(SubscriberId id, long seen, HistoryLength? history, CancellationToken cancellationToken)
    {
        // Listed first: what is written meanwhile is not in the listing.
        var listing = await LedgerListing.ReadAsync(settings, new LedgerId(id.Value), cancellationToken);
        var named = await FindNamedAsync(id, seen, history, cancellationToken);
        return listing.Blobs.Where(blob => !named.Contains(blob.Key)).ToDictionary();
    }

    private async Task<bool> HasAnyAsync(SubscriberId id, long seen, HistoryLength? history, CancellationToken cancellationToken)
    {
        if ((await FindAsync(id, seen, history, cancellationToken)).Count > 0)
            return true;
        var keys = new LedgerKeys(new LedgerId(id.Value));
        await using var register = settings.NewRegister(keys.Head);
        return await register.ReadAsync(cancellationToken) is { } value && LedgerHead.Read(keys.Id, value.Payload).Condemned.Count > 0;
    }

    private async Task<IReadOnlySet<BlobKey>> FindNamedAsync(SubscriberId id, long seen, HistoryLength? history, CancellationToken cancellationToken)
    {
        // A deletion would race with the restore, which writes blobs before a head references them.
        if (settings.Regions.Recovery is { IsFromVault: true })
            throw new QuorumUnavailableException("Garbage is not collected while a full restore from the vault is in progress.");
        var findings = new VerificationFindings();
        var replicas = new ReplicaVerification(settings, findings) { ReadsOneCopy = ReadsOneCopy };
        var content = new HashSet<BlobHash>();
        var window = new ContentWatch(settings.Time.GetUtcNow() - Retention, content);
        var ledger = new LedgerVerification<SubscriberState>(new LedgerId(id.Value), findings, replicas)
        {
            Watcher = Watch,
        };
        if (await ledger.RunAsync(cancellationToken) is not { } state)
        {
            throw findings.ProblemCount == 0
                ? Unknown()
                : new UnavailableException($"The history cannot be read to its end: {findings.Problems[0]}");
        }

        if (state.Sequence < seen)
            throw new UnavailableException(
                $"The history ends at entry {state.Sequence}, but entry {seen} was seen. Garbage is kept, because it may hold the missing data.");
        if (replicas.HasLost)
            throw new UnavailableException($"A blob is unreadable, so the data that it refers to is unknown: {findings.Problems[0]}");
        history?.End(state);
        var keys = new LedgerKeys(new LedgerId(id.Value));
        content.UnionWith(state.Chunks());
        return replicas.Named.Concat(content.Select(keys.Content)).ToHashSet();

        void Watch(SubscriberState before, Entry entry)
        {
            window.Take(before, entry);
            history?.Take(before, entry);
        }
    }

    /// <summary>Gathers the content that any state inside of the window names.</summary>
    /// <remarks>
    /// Times are labels. The window begins with the first entry whose label is inside, so a clock that was ahead only keeps more. A label
    /// far behind an earlier one tells nothing, since machines start years back when their battery is empty: it counts as inside, unless a later entry was made before the window.
    /// </remarks>
    private sealed class ContentWatch(DateTimeOffset since, HashSet<BlobHash> content)
    {
        private DateTimeOffset _newest = DateTimeOffset.MinValue;
        private bool _isInside;
        private bool _isSure;

        public void Take(SubscriberState before, Entry entry)
        {
            _isSure |= entry.Time >= since;
            if (!_isSure && _newest - entry.Time <= ClockTolerance)
            {
                _newest = entry.Time > _newest ? entry.Time : _newest;
                _isInside = false;
                content.Clear();
                return;
            }

            if (!_isInside)
                content.UnionWith(before.Chunks());
            _isInside = true;
            content.UnionWith(SubscriberState.ContentOf(entry));
        }
    }
}
