using OrleansPim.Grains.Ledger;
using OrleansPim.Grains.State;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Garbage;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Stores;
using OrleansPim.Replication.Verification;

namespace OrleansPim.Grains.Verification;

/// <summary>Determines which blobs of one subscriber are live, and has the <see cref="GarbageCollector{TState}"/> delete the others.</summary>
/// <remarks>
/// <para>
/// The live set makes every state in the retention window restorable, apart from photos beyond their limit (<see cref="RetainedPhotos"/>). A blob is live in
/// four cases:
/// </para>
/// <list type="number">
/// <item>The head leads to it: a segment, an index, a snapshot or a snapshot's chunk.</item>
/// <item>It is content of the state at the start of the window, or of the current state.</item>
/// <item>It is content that an entry in the window references.</item>
/// <item>It is a chunk of an upload in the current state.</item>
/// </list>
/// <para>
/// An incomplete live set would delete data, so any doubt stops the collection (<c>FindLiveAsync</c>). A blob that a writer has uploaded but not yet
/// referenced looks like garbage. <see cref="GarbageCollector{TState}"/> proves that deleting it loses no acknowledged change.
/// </para>
/// </remarks>
internal sealed class SubscriberGarbage(LedgerSettings settings)
{
    /// <summary>The default length of the retention window.</summary>
    public static readonly TimeSpan DefaultRetention = ErasedAccounts.Grace;

    /// <summary>The default time between condemning and deleting a blob. It exceeds the usual time from an upload to its entry.</summary>
    public static readonly TimeSpan DefaultGrace = TimeSpan.FromMinutes(10);

    /// <summary>By how much the clocks of silos may differ.</summary>
    public static readonly TimeSpan ClockTolerance = TimeSpan.FromDays(1);

    private readonly TimeSpan? _retention;

    /// <summary>How far back every state can be restored after a collection.</summary>
    public TimeSpan Retention { get => _retention ?? DefaultRetention; init => _retention = value; }

    /// <summary>The size of the history above which a collection truncates it, in bytes; <see langword="null"/> for no limit.</summary>
    /// <remarks>The content of past photos has a separate limit of the same size.</remarks>
    public long? HistoryLimit { get; init; }

    /// <inheritdoc cref="ReplicaVerification.ReadsOneCopy"/>
    public bool ReadsOneCopy { get; init; }

    /// <summary>Finds the garbage without deleting it.</summary>
    /// <returns>The key of each garbage blob, with the length of its longest replica.</returns>
    /// <exception cref="InvalidException">No such subscriber was ever provisioned.</exception>
    /// <exception cref="UnavailableException">The history cannot be read to its end, or a region cannot be listed, so the garbage is unknown.</exception>
    public async Task<IReadOnlyDictionary<BlobKey, long>> FindAsync(SubscriberId id, CancellationToken cancellationToken)
    {
        try
        {
            var listing = await LedgerListing.ReadAsync(settings, new LedgerId(id.Value), cancellationToken);
            return await FindAsync(id, listing, seen: 0, history: null, check: null, cancellationToken);
        }
        catch (ReplicationException exception)
        {
            throw ReplicationErrors.ToPim(exception);
        }
    }

    /// <summary>Collects the garbage of a ledger that has no high-water mark.</summary>
    /// <inheritdoc cref="CollectAsync(SubscriberId, long, TimeSpan, CancellationToken)"/>
    public Task<CollectedGarbage> CollectAsync(SubscriberId id, TimeSpan grace, CancellationToken cancellationToken) =>
        CollectAsync(id, 0, grace, cancellationToken);

    /// <summary>Truncates the history if necessary, condemns new garbage, and deletes the condemned garbage whose grace period is over.</summary>
    /// <param name="id">The subscriber.</param>
    /// <param name="seen">The ledger's high-water mark. If the ledger is behind it, the content of the missing entries would look like garbage.</param>
    /// <param name="grace">How long a blob stays condemned. Zero is safe, but a running upload may then have to be repeated.</param>
    /// <param name="cancellationToken">Stops the collection between two steps.</param>
    /// <exception cref="InvalidException">No such subscriber was ever provisioned.</exception>
    /// <exception cref="UnavailableException">
    /// The history cannot be read to its end, or no quorum can be listed, so the garbage is unknown. With a <see cref="WrongDeletionException"/>
    /// inside, the collector is faulty, and must collect no further subscriber.
    /// </exception>
    /// <exception cref="ConflictException">Other writers won every race, or replaced the history; try again.</exception>
    public async Task<CollectedGarbage> CollectAsync(SubscriberId id, long seen, TimeSpan grace, CancellationToken cancellationToken)
    {
        var check = NewCheck();
        try
        {
            // The collector reads the whole history again, so it runs only if there is work.
            var (history, collector) = (NewHistory(check), NewCollector(id, check));
            var hasWork = await HasWorkAsync(id, seen, history, check, cancellationToken);

            // The grace period protects running uploads, and an account that is being erased has had no upload for a month.
            // The period would limit each run to one list of 100 blobs.
            if (history is { IsGone: true })
                grace = TimeSpan.Zero;
            var isTruncated = await TruncateAsync(id, history, check, cancellationToken);
            var collected = new CollectedGarbage();
            if (!isTruncated && history is { NeedsTruncation: true })
            {
                // A steady writer leaves garbage for every run. If that were condemned first, the list would never be empty, and the history never truncated.
                collected = await collector.DrainAsync(LiveOf(id, seen, check), grace, cancellationToken) ?? throw Unknown();
                hasWork = isTruncated = await TruncateAsync(id, history, check, cancellationToken);
            }

            if (isTruncated || hasWork)
                collected = await collector.RunAsync(LiveOf(id, seen, check), grace, cancellationToken) ?? throw Unknown();
            collected.IsTruncationPending = !isTruncated && history is { NeedsTruncation: true };
            collected.IsNearLimit = history is { IsNearLimit: true };
            if (IsInFuture(history?.DeletedAt))
                collected.Failures[id.Value] = DescribeLateErasure(id, history!.DeletedAt);
            return collected;
        }
        catch (UnavailableException)
        {
            if (!await TruncateAtGapAsync(id, check, cancellationToken))
                throw;
        }
        catch (WrongDeletionException exception)
        {
            throw FailedCheck(exception);
        }
        catch (ReplicationException exception)
        {
            throw ReplicationErrors.ToPim(exception);
        }

        // The history now begins after its gap, so try again.
        return await CollectAsync(id, seen, grace, cancellationToken);
    }

    /// <summary>Collects without first checking for garbage, and without truncating history. Safe even if there is none.</summary>
    /// <inheritdoc cref="CollectAsync(SubscriberId, long, TimeSpan, CancellationToken)"/>
    public async Task<CollectedGarbage> CollectFoundAsync(SubscriberId id, long seen, TimeSpan grace, CancellationToken cancellationToken)
    {
        var check = NewCheck();
        try
        {
            return await NewCollector(id, check).RunAsync(LiveOf(id, seen, check), grace, cancellationToken) ?? throw Unknown();
        }
        catch (WrongDeletionException exception)
        {
            throw FailedCheck(exception);
        }
        catch (ReplicationException exception)
        {
            throw ReplicationErrors.ToPim(exception);
        }
    }

    /// <inheritdoc cref="GarbageCheck.ConfirmDeletionAsync"/>
    /// <exception cref="PimException">The check failed, or the ledger cannot be read.</exception>
    public async Task<bool> ConfirmDeletionAsync(SubscriberId id, long seen, CancellationToken cancellationToken)
    {
        try
        {
            return await NewCheck().ConfirmDeletionAsync(new LedgerId(id.Value), seen, cancellationToken);
        }
        catch (WrongDeletionException exception)
        {
            throw FailedCheck(exception);
        }
        catch (ReplicationException exception)
        {
            throw ReplicationErrors.ToPim(exception);
        }
    }

    /// <inheritdoc cref="GarbageCheck.ConfirmErasureAsync"/>
    /// <exception cref="PimException">The ledger cannot be read.</exception>
    public async Task<bool> ConfirmErasureAsync(SubscriberId id, CancellationToken cancellationToken)
    {
        try
        {
            return settings.Regions.Allows(Features.ErasedAccounts) && await NewCheck().ConfirmErasureAsync(new LedgerId(id.Value), cancellationToken);
        }
        catch (ReplicationException exception)
        {
            throw ReplicationErrors.ToPim(exception);
        }
    }

    /// <summary>Lists the regions and reads the whole history, to find out what a collection would have to do. Changes nothing.</summary>
    /// <exception cref="PimException">The subscriber does not exist, or the history cannot be read to its end.</exception>
    /// <exception cref="ReplicationException">No quorum can be listed.</exception>
    public async Task<GarbageFinding> ExamineAsync(SubscriberId id, CancellationToken cancellationToken)
    {
        var history = NewHistory(check: null);
        var hasWork = await HasWorkAsync(id, seen: 0, history, check: null, cancellationToken);
        var awaitsErasure = history is { IsGone: true, IsErased: false } && settings.Regions.Allows(Features.ErasedAccounts);
        var finding = history is { NeedsTruncation: true } or { IsLeaving: true } || IsInFuture(history?.DeletedAt) || (hasWork && history is { IsGone: true })
            || awaitsErasure || history?.UploadExpiry <= settings.Time.GetUtcNow()
            ? GarbageFinding.Everything
            : new GarbageFinding(hasWork ? GarbageWork.Collect : GarbageWork.None, IsExamined: true, history is { IsNearLimit: true });
        return finding with { DeletedAt = history?.DeletedAt };
    }

    /// <summary>Returns the blobs that a collection would keep.</summary>
    /// <exception cref="PimException">The live set could be incomplete.</exception>
    /// <exception cref="ReplicationException">The same.</exception>
    public Task<IReadOnlySet<BlobKey>> FindLiveAsync(SubscriberId id, long seen, CancellationToken cancellationToken) =>
        FindLiveAsync(id, seen, history: null, check: null, cancellationToken);

    // Either clock may be the wrong one, so an operator decides: erasing early cannot be undone.
    private static string DescribeLateErasure(SubscriberId id, DateTimeOffset? deletedAt) => FormattableString.Invariant(
        $"The account's deletion is dated {deletedAt:yyyy-MM-dd}, in the future, which postpones its erasure. ")
        + $"If this silo's clock is right, run 'pim subscriber return {id.Value}' and at once 'pim subscriber delete {id.Value}'.";

    private bool IsInFuture(DateTimeOffset? time) => time - settings.Time.GetUtcNow() > ClockTolerance;

    // A run that deletes has a check, and takes the earlier of its beginning and the present. So a clock that jumps ahead meanwhile shortens no window.
    private DateTimeOffset WindowStart(GarbageCheck? check)
    {
        var now = settings.Time.GetUtcNow();
        return (check?.CreatedAt < now ? check.CreatedAt : now) - Retention;
    }

    private HistoryLength? NewHistory(GarbageCheck? check) => HistoryLimit is { } limit ? new HistoryLength(limit) { GoneBefore = WindowStart(check) } : null;

    private GarbageCheck NewCheck() => new(settings, _retention, HistoryLimit);

    private GarbageCollector<SubscriberState> NewCollector(SubscriberId id, GarbageCheck check) =>
        new(settings, new LedgerId(id.Value)) { NewContentSearch = check.NewContentSearch };

    private Func<CancellationToken, Task<IReadOnlySet<BlobKey>>> LiveOf(SubscriberId id, long seen, GarbageCheck check) =>
        token => FindLiveAsync(id, seen, history: null, check, token);

    private async Task<bool> TruncateAtGapAsync(SubscriberId id, GarbageCheck check, CancellationToken cancellationToken)
    {
        try
        {
            return await LostHistory.TruncateAsync(settings, new LedgerId(id.Value), WindowStart(check), check, cancellationToken);
        }
        catch (WrongDeletionException exception)
        {
            throw FailedCheck(exception);
        }
        catch (ReplicationException exception)
        {
            throw ReplicationErrors.ToPim(exception);
        }
    }

    private static UnavailableException FailedCheck(WrongDeletionException exception) => new(exception.Message, exception) { IsFailedCheck = true };

    private static InvalidException Unknown() => new(InvalidReason.UnknownSubscriber, "No such subscriber was ever provisioned.");

    private async Task<bool> TruncateAsync(SubscriberId id, HistoryLength? history, GarbageCheck check, CancellationToken cancellationToken) =>
        history?.Beginning is { } beginning
        && await HistoryThinning.RunAsync<SubscriberState>(
            settings, new LedgerId(id.Value), beginning, history.IsGone ? null : history.Days, check.RequireDueAsync, cancellationToken);

    // The listing comes first. In the other order, a blob that is committed in between would be listed but not live.
    private async Task<Dictionary<BlobKey, long>> FindAsync(
        SubscriberId id, LedgerListing listing, long seen, HistoryLength? history, GarbageCheck? check, CancellationToken cancellationToken)
    {
        var live = await FindLiveAsync(id, seen, history, check, cancellationToken);
        return listing.Blobs.Where(blob => !live.Contains(blob.Key)).ToDictionary();
    }

    private async Task<bool> HasWorkAsync(SubscriberId id, long seen, HistoryLength? history, GarbageCheck? check, CancellationToken cancellationToken)
    {
        // A region that was not listed may have garbage. The collector reports it, so that the subscriber stays due.
        var listing = await LedgerListing.ReadQuorumAsync(settings, new LedgerId(id.Value), cancellationToken);
        if ((await FindAsync(id, listing, seen, history, check, cancellationToken)).Count > 0 || listing.Unlisted.Count > 0)
            return true;
        var keys = new LedgerKeys(new LedgerId(id.Value));
        await using var register = settings.NewRegister(keys.Head);
        return await register.ReadAsync(cancellationToken) is { } value && LedgerHead.Read(keys.Id, value.Payload).Condemned.Count > 0;
    }

    // Throws in the five cases in which the live set could be incomplete:
    // 1. A full restore is in its first phase. It writes blobs before a head references them.
    // 2. The history cannot be replayed to its end. That includes a pending history, whose blobs are also written before a head references them.
    // 3. The ledger is behind its high-water mark.
    // 4. A referenced blob is unreadable, so its own references are unknown.
    // 5. The entries contradict the head's digest, so the state that is served may name other content.
    private async Task<IReadOnlySet<BlobKey>> FindLiveAsync(
        SubscriberId id, long seen, HistoryLength? history, GarbageCheck? check, CancellationToken cancellationToken)
    {
        if (settings.Regions.Restore is { Cause: RecoveryCause.Restored })
            throw new QuorumUnavailableException("Garbage is not collected during the first phase of a full restore from the vault.");
        var findings = new VerificationFindings();
        var replicas = new ReplicaVerification(settings, findings) { ReadsOneCopy = ReadsOneCopy };
        var window = new RetainedContent(WindowStart(check), HistoryLimit);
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
        if (ledger.Head!.Digest is { } digest && state.Digest != digest)
            throw new UnavailableException("The entries do not add up to the digest in the head, so garbage is kept. Run 'pim verify'.");
        var (content, keys) = (window.End(state), new LedgerKeys(new LedgerId(id.Value)));
        history?.End(state, window.IsNearLimit);
        content.UnionWith(state.Uploads.SelectMany(UploadTable.ChunksOf));
        return replicas.Named.Concat(content.Select(keys.Content)).ToHashSet();

        void Watch(SubscriberState before, Entry entry)
        {
            window.Take(before, entry);
            history?.Take(before, entry);
        }
    }
}
