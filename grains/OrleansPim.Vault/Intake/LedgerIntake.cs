using OrleansPim.Grains.State;
using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Ledger.Format;
using OrleansPim.Replication.Regions;
using OrleansPim.Vault.History;
using OrleansPim.Vault.Packs;

namespace OrleansPim.Vault.Intake;

/// <summary>Backs up the entries and content of one ledger that the vault does not have yet.</summary>
/// <remarks>
/// Content is written before the entries that name it. The exception is what a full restore has not copied to the regions yet: such a chunk is left for a
/// later run, and such a history is replaced by a state. An intake may be <i>cut</i> short before a photo: the next one continues with the missing chunks.
/// </remarks>
internal sealed class LedgerIntake(LedgerSettings settings, SubscriberTip known, PackSink sink)
{
    /// <summary>A thorough run also copies the content of this many recent entries: a backup during a pruning may have relied on a deleted copy.</summary>
    private const int RecentEntries = 64;

    private static readonly TimeSpan RecentAge = TimeSpan.FromDays(7);

    private readonly LedgerBlobs _blobs = settings.NewBlobs(known.Subscriber);
    private readonly HashSet<BlobHash> _taken = [];
    private HashSet<BlobHash>? _stored;
    private bool _needsNewKey;
    private int _copied;

    /// <summary>Whether content is copied although the vault has it: an unreadable pack may end the account, and with it those copies.</summary>
    public bool RetakesContent { get; init; }

    /// <summary>Whether the intake stops at the first entries that name a photo which the vault lacks.</summary>
    public bool DefersPhotos { get; init; }

    /// <summary>Whether the intake stops before the fork of a ledger that <see cref="HasDiverged"/>.</summary>
    public bool DefersNewFork { get; init; }

    /// <summary>Tells when to stop copying. At least one chunk is copied, so that every intake makes progress.</summary>
    public Func<bool> IsTimeUp { get; init; } = static () => false;

    /// <summary>The most chunks that are copied.</summary>
    public int MaximumChunks { get; init; } = int.MaxValue;

    /// <summary>Whether the intake stopped early, because of one of these limits.</summary>
    public bool IsCut { get; private set; }

    /// <summary>Whether the intake stopped because of <see cref="DefersNewFork"/>.</summary>
    public bool HasDeferredFork { get; private set; }

    /// <summary>Whether a chunk was left out because it is pending.</summary>
    public bool HasPendingContent { get; private set; }

    /// <summary>Whether the ledger continues neither the vault's history nor a stored fork that still disputes it.</summary>
    public bool HasDiverged { get; private set; }

    /// <summary>Backs up the ledger up to its current head.</summary>
    /// <param name="isThorough">Whether content of earlier entries is checked too, because a pack that had it may be lost.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <returns>Whether the ledger continues the vault's history. Otherwise its entries, if it has any, were stored as a fork.</returns>
    /// <exception cref="ReplicationException">The ledger cannot be read now, or cannot be trusted.</exception>
    /// <exception cref="Storage.VaultUnavailableException">The vault cannot be written.</exception>
    public async Task<bool> RunAsync(bool isThorough, CancellationToken cancellationToken)
    {
        await using var register = settings.NewRegister(_blobs.Keys.Head);

        // During a full restore, a subscriber that has not been restored yet has no head. That does not contradict the vault.
        if (await register.ReadAsync(cancellationToken) is not { } value)
            return known.Tip.Sequence == 0 || settings.Regions.Restore is { Cause: RecoveryCause.Restored } or { Outlook: null };
        var head = LedgerHead.Read(known.Subscriber, value.Payload);
        if (IsCoveredByEnd(head))
            return true;
        var isContinued = await AgreesWithFarthestAsync(head, cancellationToken)
            && ((head.Chain == known.Tip && !await IsMissedAsync(head, cancellationToken))
                || ((known.IsEnded || head.Sequence > known.Tip.Sequence) && await TryContinueAsync(head, cancellationToken)));
        if (!isContinued)
            await TakeForkAsync(head, cancellationToken);
        if (isThorough && !IsCut)
            await TakeNamedContentAsync(head, cancellationToken);
        return isContinued;
    }

    /// <summary>Whether the head alone shows that the ledger continues the vault's history, and that <see cref="RunAsync"/> has nothing to add.</summary>
    /// <exception cref="ReplicationException">The ledger cannot be read now, or cannot be trusted.</exception>
    public async Task<bool> IsBackedUpAsync(CancellationToken cancellationToken)
    {
        if (known is not { Tip.Sequence: > 0, IsEnded: false, Farthest: null })
            return false;
        return await ReadNewestAsync(cancellationToken) == known.Tip;
    }

    /// <summary>Reads the newest entry's place from the head; <see langword="null"/> if no region has the ledger.</summary>
    /// <exception cref="ReplicationException">The ledger cannot be read now, or cannot be trusted.</exception>
    public async Task<EntryChain?> ReadNewestAsync(CancellationToken cancellationToken)
    {
        await using var register = settings.NewRegister(_blobs.Keys.Head);
        var value = await register.ReadAsync(cancellationToken);
        return value is { } found ? LedgerHead.Read(known.Subscriber, found.Payload).Chain : null;
    }

    /// <summary>Accepts a fork: stores the ledger's current state as the valid history, overruling the vault's.</summary>
    /// <param name="reason">The operator's reason.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <exception cref="ReplicationException">The ledger cannot be read now, or cannot be trusted.</exception>
    /// <exception cref="Storage.VaultUnavailableException">The vault cannot be written.</exception>
    public async Task AcceptAsync(string reason, CancellationToken cancellationToken)
    {
        await using var register = settings.NewRegister(_blobs.Keys.Head);
        var value = await register.ReadAsync(cancellationToken) ?? throw new CorruptReplicasException($"No region has ledger {known.Subscriber}.");
        await TakeWholeAsync(LedgerHead.Read(known.Subscriber, value.Payload), reason, cancellationToken);
    }

    // The end stands for an erased account, and for one that awaits its erasure. A recovery or the release of its number still adds entries to that.
    // Their backup would need a new key, which no pruning could erase for 35 days.
    private bool IsCoveredByEnd(LedgerHead head)
    {
        // Data after the end is ended again only once the vault has the ledger's newest entry.
        if (!known.IsEnded || known.IsRepeated)
            return false;
        if (StateSummary.Read(head) is not { Stored.Deletion: { } deletion } summary)
            return false;
        var isSameDeletion = StateViews.ToTime(deletion.AtUnixMs) == known.DeletedAt;
        var awaitsErasure = isSameDeletion && summary.ItemCount == 0;
        return deletion.IsErased || awaitsErasure;
    }

    // A recovery may still continue this ledger from the vault, and a stored fork would then keep its packs from being pruned.
    private bool AwaitsCatchUp(LedgerHead head) => settings.Regions.Recovery is { IsFromVault: false } recovery
        && head.Sequence < known.Tip.Sequence
        && (head.Tail is not [.., var newest] || Entry.Read(newest).Time < recovery.Since);

    // A restore replays entries beyond the tip too. If the ledger lacks them, continuing from the tip would mix two histories.
    private async Task<bool> AgreesWithFarthestAsync(LedgerHead head, CancellationToken cancellationToken)
    {
        try
        {
            return known.Farthest is not { } farthest || farthest.Sequence <= head.Beginning?.Sequence
                || await _blobs.ContainsAsync(head, farthest, cancellationToken);
        }
        catch (ReplicationException exception) when (exception is CorruptReplicasException || exception.IsAbsence())
        {
            // The regions lack that entry, so it contradicts nothing.
            return true;
        }
    }

    private async Task TakeNamedContentAsync(LedgerHead head, CancellationToken cancellationToken)
    {
        var state = await new LedgerReplay<SubscriberState>(_blobs, head, settings.Logger).RunAsync(cancellationToken);
        if (!await TryTakeContentAsync(state, cancellationToken))
            return;
        var (after, since) = (Math.Max(head.Beginning?.Sequence ?? 0, head.Sequence - RecentEntries), settings.Time.GetUtcNow() - RecentAge);
        if (head.Tail is [.., var newest] && Entry.Read(newest).Time < since)
            return;
        try
        {
            await foreach (var run in LedgerRuns.ReadAsync(_blobs, head, after, cancellationToken))
            {
                if (!await TryTakeContentAsync([.. run.Where(entry => entry.Time >= since)], cancellationToken))
                    return;
            }
        }
        catch (ReplicationException exception) when (exception.IsAbsence())
        {
            // The regions lack these entries. The state that continues without them is backed up.
        }
    }

    // Whether the vault has ended an account that is not deleted. An attacker who can add files could forge an end, so the regions decide.
    private async Task<bool> IsMissedAsync(LedgerHead head, CancellationToken cancellationToken) =>
        known.IsEnded && (await new LedgerReplay<SubscriberState>(_blobs, head, settings.Logger).RunAsync(cancellationToken)).Stored.Deletion is null;

    private async Task TakeWholeAsync(LedgerHead head, string? reason, CancellationToken cancellationToken)
    {
        var state = await new LedgerReplay<SubscriberState>(_blobs, head, settings.Logger).RunAsync(cancellationToken);
        var time = head.Tail is [.., var newest] ? Entry.Read(newest).Time : settings.Time.GetUtcNow();

        // A new account under an ended id needs a new key. An accepted fork may be such an account, if the pack with the end is unreadable.
        _needsNewKey = true;
        if (!await TryTakeContentAsync(state, cancellationToken))
            return;
        await CreateDueKeyAsync(cancellationToken);
        await sink.AddAsync(pack => pack.Add(known.Subscriber, head.Chain, time, PackWriter.RecordsOf(state), reason), cancellationToken);
    }

    // The key is created with its first piece. Otherwise each run would add a key while the ledger or its content cannot be read.
    private async Task CreateDueKeyAsync(CancellationToken cancellationToken)
    {
        if (_needsNewKey)
            await sink.BeginAnewAsync(known.Subscriber.Value, cancellationToken);
        _needsNewKey = false;
    }

    private async Task<bool> TryContinueAsync(LedgerHead head, CancellationToken cancellationToken)
    {
        // The end erased the earlier history, so new entries alone could not be replayed.
        if (known.IsEnded)
        {
            await TakeWholeAsync(head, reason: null, cancellationToken);
            return true;
        }

        try
        {
            var beginning = await FindNeededStateAsync(head, cancellationToken);
            if (beginning is not null)
                return await TakeFromStateAsync(head, beginning, isStandIn: false, cancellationToken);
            return await TakeEntriesAsync(head, known.Tip, cancellationToken);
        }
        catch (ReplicationException exception) when ((exception is CorruptReplicasException || exception.IsAbsence())
            && head.Snapshots is [.., var newest] && newest.Sequence > known.Tip.Sequence)
        {
            // Some of these entries are pending, or an operator accepted their loss. The ledger continues from a snapshot.
            var isStandIn = await PendingHistory.IsInAsync(_blobs, head, cancellationToken);
            return await TakeFromStateAsync(head, newest, isStandIn, cancellationToken);
        }
    }

    // A gap state is stored even at the tip, because the vault's entries lead to another state.
    private async Task<SnapshotReference?> FindNeededStateAsync(LedgerHead head, CancellationToken cancellationToken)
    {
        if (head.Beginning is not { } beginning)
            return null;
        var start = new EntryChain(beginning.Sequence, BlobHash.Of(beginning.LastHash));
        if (start != known.Tip)
            return start.Sequence > known.Tip.Sequence ? beginning : null;
        var later = LedgerRuns.ReadAsync(_blobs, head, start.Sequence, cancellationToken);
        var isGapState = await GapState.IsAtAsync(start.Sequence, later, cancellationToken);
        return isGapState ? beginning : null;
    }

    private async Task<bool> TakeEntriesAsync(LedgerHead head, EntryChain tip, CancellationToken cancellationToken)
    {
        await foreach (var run in LedgerRuns.ReadAsync(_blobs, head, tip.Sequence, cancellationToken))
        {
            var (first, last) = (run[0], run[^1]);
            if (first.Sequence != tip.Sequence + 1)
                throw new CorruptReplicasException($"The history of ledger {known.Subscriber} has a gap between entries {tip.Sequence} and {first.Sequence}.");
            if (first.PreviousHash != tip.Hash)
                return false;
            if (!await TryTakeRunAsync(run, PieceKind.Entries, cancellationToken))
                break;
            tip = new EntryChain(last.Sequence, last.Hash);
        }

        return true;
    }

    private async Task<bool> TakeFromStateAsync(LedgerHead head, SnapshotReference reference, bool isStandIn, CancellationToken cancellationToken)
    {
        var state = await SnapshotReader.ReadAsync<SubscriberState>(_blobs, reference, cancellationToken);
        if (!await TryTakeContentAsync(state, cancellationToken))
            return true;
        var at = new EntryChain(reference.Sequence, BlobHash.Of(reference.LastHash));
        var (time, records) = (DateTimeOffset.FromUnixTimeMilliseconds(reference.TimeUnixMs), PackWriter.RecordsOf(state));
        await sink.AddAsync(
            isStandIn ? pack => pack.AddStandIn(known.Subscriber, at, time, records) : pack => pack.Add(known.Subscriber, at, time, records),
            cancellationToken);
        return await TakeEntriesAsync(head, at, cancellationToken);
    }

    // Returns false if the intake is cut. The entries before the first missing photo are written even then.
    private async Task<bool> TryTakeRunAsync(IReadOnlyList<Entry> run, PieceKind kind, CancellationToken cancellationToken)
    {
        if (await TryTakeContentAsync(run, cancellationToken))
        {
            await sink.AddAsync(pack => pack.Add(known.Subscriber, kind, run), cancellationToken);
            return true;
        }

        var before = run.TakeWhile(entry => !SubscriberState.PhotosOf(entry).Any(IsNeeded)).ToList();
        var hasContent = await TryTakeContentAsync(before, cancellationToken);
        if (hasContent && before.Count > 0)
            await sink.AddAsync(pack => pack.Add(known.Subscriber, kind, before), cancellationToken);
        IsCut = true;
        return false;
    }

    private Task<bool> TryTakeContentAsync(SubscriberState state, CancellationToken cancellationToken) =>
        TryTakeContentAsync(state.Chunks(), state.PhotoChunks(), cancellationToken);

    private Task<bool> TryTakeContentAsync(IReadOnlyList<Entry> entries, CancellationToken cancellationToken) =>
        TryTakeContentAsync(entries.SelectMany(SubscriberState.ContentOf), entries.SelectMany(SubscriberState.PhotosOf), cancellationToken);

    // Returns false if the intake is cut. What names these chunks must then not be written.
    // Absent chunks are skipped: the content of old entries may have been garbage collected. The regions' own checks detect real losses.
    private async Task<bool> TryTakeContentAsync(IEnumerable<BlobHash> chunks, IEnumerable<BlobHash> photos, CancellationToken cancellationToken)
    {
        var needed = chunks.Where(IsNeeded).Distinct().ToList();
        IsCut = DefersPhotos && needed.Count > 0 && photos.Any(IsNeeded);
        foreach (var chunk in needed)
        {
            IsCut |= _copied >= MaximumChunks || (_copied > 0 && IsTimeUp());
            if (IsCut)
                return false;
            _taken.Add(chunk);
            if (await TryReadAsync(chunk, cancellationToken) is not { } content)
                continue;
            await CreateDueKeyAsync(cancellationToken);
            await sink.AddChunkAsync(known.Subscriber, content, cancellationToken);
            _copied++;
        }

        return true;
    }

    private bool IsNeeded(BlobHash chunk)
    {
        if (_taken.Contains(chunk))
            return false;
        return RetakesContent || !(_stored ??= known.ReadChunks()).Contains(chunk);
    }

    private async Task<ReadOnlyMemory<byte>?> TryReadAsync(BlobHash chunk, CancellationToken cancellationToken)
    {
        try
        {
            return await _blobs.Blobs.TryReadAsync(_blobs.Keys.Content(chunk), chunk, cancellationToken);
        }
        catch (QuorumUnavailableException exception) when (exception.IsPending)
        {
            HasPendingContent = true;
            return null;
        }
    }

    // The first backup of a fork copies all its entries, and later ones only the new entries. To dispute a newer tip, it repeats at least the last.
    private async Task TakeForkAsync(LedgerHead head, CancellationToken cancellationToken)
    {
        var continuesFork = await known.IsForkAsync(_blobs, head, cancellationToken);
        HasDiverged = !continuesFork || !known.IsDisputed;
        if (AwaitsCatchUp(head) || (head.Chain == known.ForkTip && !HasDiverged))
            return;
        if (HasDiverged && DefersNewFork)
        {
            IsCut = true;
            HasDeferredFork = true;
            return;
        }

        // A truncation may have dropped the entry at which the last backup of the fork ended.
        var after = (await PendingHistory.FindAsync(_blobs, head, cancellationToken))?.End.Sequence ?? head.Beginning?.Sequence ?? 0;
        if (continuesFork && known.ForkTip is { } tip && tip.Sequence > after)
            after = Math.Min(tip.Sequence, head.Sequence - 1);
        await foreach (var run in LedgerRuns.ReadRemainingAsync(_blobs, head, after, cancellationToken))
        {
            if (!await TryTakeRunAsync(run, PieceKind.Fork, cancellationToken))
                break;
        }
    }
}
