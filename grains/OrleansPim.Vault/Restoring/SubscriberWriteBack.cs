using OrleansPim.Contracts.Identity;
using OrleansPim.Grains.Access;
using OrleansPim.Grains.Loss;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;
using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Ledger.Format;
using OrleansPim.Replication.Ledger.Salvage;
using OrleansPim.Replication.Ledger.Upkeep;
using OrleansPim.Vault.Index;
using OrleansPim.Vault.Packs;

namespace OrleansPim.Vault.Restoring;

/// <summary>Lays everything of one subscriber into regions that have nothing of it.</summary>
/// <remarks>
/// The history comes back byte for byte, and one entry after it begins a new epoch that names the old one: a device that was not ahead goes on with its token,
/// and one that was ahead keeps its copy. Nothing counts before the head is there, which has that entry in it and is written last, as any first head of a ledger:
/// silos may ask for it meanwhile, and another restore may write it as well. Thread-safe.
/// </remarks>
internal sealed class SubscriberWriteBack(LedgerSettings settings, PackReader packs, RestoreAttempt attempt)
{
    private static readonly TimeSpan LaggardPatience = TimeSpan.FromSeconds(30);

    /// <summary>Receives what the new epoch closes, before the head is written: an interrupted restore may report it twice, but never misses it.</summary>
    public Action<IReadOnlyList<AccessEffect>>? Report { get; init; }

    /// <summary>Whether the subscriber has a ledger.</summary>
    /// <exception cref="ReplicationException">It cannot be told now.</exception>
    public async Task<bool> IsThereAsync(LedgerId id, CancellationToken cancellationToken)
    {
        await using var register = settings.NewRegister(new LedgerKeys(id).Head);
        return await register.ReadAsync(cancellationToken) is not null;
    }

    /// <summary>Brings the subscriber back; a ledger that is there stays as it is.</summary>
    /// <returns>What the vault lacks, in words for an operator; <see langword="null"/> if it lacks nothing.</returns>
    /// <exception cref="ReplicationException">A quorum did not take it, or a newer release wrote it.</exception>
    public async Task<string?> RunAsync(VaultHistory history, CancellationToken cancellationToken)
    {
        var blobs = settings.NewBlobs(history.Subscriber);
        await using var register = settings.NewRegister(blobs.Keys.Head);
        var heads = new HeadRegister(register, blobs, settings.Ids, settings.Logger);
        if (await heads.OpenAsync(forWriting: true, cancellationToken) is not null)
            return null;
        var (head, lack) = await LayAsync(history, cancellationToken);
        await heads.WriteAsync(head);
        await register.FlushAsync(settings.RegisterOptions.ReplicaTimeout);
        return lack;
    }

    private async Task<(LedgerHead Head, string? Lack)> LayAsync(VaultHistory history, CancellationToken cancellationToken)
    {
        var id = history.Subscriber;
        var blobs = settings.NewBlobs(id);
        var replay = new HistoryReplay(packs, history, NewNewborn(id));
        var writer = new HistoryWriter(blobs, settings, attempt);
        await foreach (var run in replay.ReadAsync(cancellationToken))
            await writer.AddAsync(run, cancellationToken);
        var missing = await CopyContentAsync(history, replay.State, blobs, cancellationToken);
        var head = replay switch
        {
            // With a gap in it the history proves nothing: it begins anew with what is left.
            { Lost.Count: > 0 } => await new HistoryWriter(blobs, settings, attempt)
                .CompleteAsync(new LedgerMemory<SubscriberState>(replay.State, replay.Chain), replay.State, cancellationToken),
            { Beginning: { } beginning } => await writer.CompleteAsync(beginning, replay.State, cancellationToken),
            _ => await writer.CompleteAsync(replay.State, cancellationToken),
        };
        var epoch = BeginEpoch(id, replay, head.Chain);
        if (AccessEffect.Find(id.Value, replay.State, attempt.StartedAt) is { Count: > 0 } effects)
            Report?.Invoke(effects);
        await blobs.Blobs.Background.WhenIdleAsync(LaggardPatience, settings.Time);
        return (head.With([epoch], settings.WriterRelease), Describe(replay.Lost, missing));
    }

    private static string? Describe(IReadOnlyList<LostEntries> lost, int missing)
    {
        var changes = lost.Count > 0 ? $"changes {string.Join(", ", lost)}" : null;
        var content = missing > 0 ? $"{missing} parts of photos or large items" : null;
        return changes is null && content is null ? null : string.Join(" and ", new[] { changes, content }.OfType<string>());
    }

    private Entry BeginEpoch(LedgerId id, HistoryReplay replay, EntryChain after)
    {
        var (state, common) = (replay.State, Math.Min(replay.LastCommon, replay.State.Sequence));
        var decision = LossDecider.Decide(
            state, state.Sequence, witnessed: null, attempt.IdFor("epoch", id), settings.Regions.Recovery, attempt.StartedAt, common, replay.LastCommonTime);
        var draft = new EntryDraft(attempt.StartedAt, DeviceId.Administration.Value, attempt.IdFor("entry", id), decision.Content!.Value);
        return Entry.Create(draft, after.Sequence + 1, after.Hash, settings.WriterRelease);
    }

    private async Task<int> CopyContentAsync(VaultHistory history, SubscriberState state, LedgerBlobs blobs, CancellationToken cancellationToken)
    {
        var copied = new HashSet<BlobHash>();
        foreach (var (hash, stored) in history.Content)
        {
            try
            {
                await blobs.Blobs.WriteAsync(blobs.Keys.Content(hash), await packs.ReadAsync(stored.Pack, stored.Piece, cancellationToken), cancellationToken);
                copied.Add(hash);
            }
            catch (DamagedPackException)
            {
                // Told of below, if anybody needs it.
            }
        }

        return state.Chunks().Distinct().Count(chunk => !copied.Contains(chunk));
    }

    // For who lost even the first entry: the collections that everybody has, so that what came later finds its place.
    private SubscriberState NewNewborn(LedgerId id)
    {
        var content = new EntryContent();
        content.Mutations.AddRange(DeviceDecider.Found(attempt.IdFor("newborn", id), recovery: null));
        var draft = new EntryDraft(
            attempt.StartedAt, DeviceId.Administration.Value, attempt.IdFor("newborn", id), Google.Protobuf.MessageExtensions.ToByteArray(content));
        return SubscriberState.Empty.Apply(Entry.Create(draft, 1, Entry.Origin(id), settings.WriterRelease));
    }
}

/// <summary>Lays the history of a ledger into the regions, ahead of its head: what breaks off means nothing.</summary>
/// <param name="blobs">The ledger's blobs.</param>
/// <param name="settings">What all ledgers share.</param>
/// <param name="attempt">Gives the times.</param>
internal sealed class HistoryWriter(LedgerBlobs blobs, LedgerSettings settings, RestoreAttempt attempt)
{
    private const int SegmentLength = 1024 * 1024;

    /// <summary>How many of the newest segments the head names itself.</summary>
    private const int DirectSegments = 8;

    /// <summary>How many segments one index names: some 50 KiB.</summary>
    private const int IndexedAtOnce = 500;

    private readonly List<SegmentReference> _segments = [];
    private readonly List<Entry> _run = [];
    private int _runLength;

    /// <summary>Adds entries that follow from those before.</summary>
    public async Task AddAsync(IReadOnlyList<Entry> entries, CancellationToken cancellationToken)
    {
        foreach (var entry in entries)
        {
            _run.Add(entry);
            _runLength += entry.Bytes.Length + LedgerHead.EntryOverhead;
            if (_runLength >= SegmentLength)
                await FoldAsync(cancellationToken);
        }
    }

    /// <summary>The head of a history that was added from its first entry on.</summary>
    public async Task<LedgerHead> CompleteAsync(SubscriberState state, CancellationToken cancellationToken)
    {
        if (_segments.Count == 0 && _runLength <= settings.Options.TailSoftLimit)
            return LedgerHead.Empty(blobs.Keys.Id).With(_run, settings.WriterRelease);
        var (index, newest) = await CloseAsync(cancellationToken);
        return await WithSnapshotAsync(LedgerHead.After(blobs.Keys.Id, index, newest), state, cancellationToken);
    }

    /// <summary>The head of a history that begins with a state.</summary>
    /// <param name="beginning">The state, and after which entry.</param>
    /// <param name="state">The state after all entries that were added.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    public async Task<LedgerHead> CompleteAsync(LedgerMemory<SubscriberState> beginning, SubscriberState state, CancellationToken cancellationToken)
    {
        // By one entry that has left the tail it is known that nothing is missing before the tail.
        if (_segments.Count + _run.Count == 0)
        {
            var draft = new EntryDraft(attempt.StartedAt, string.Empty, attempt.IdFor("blank", blobs.Keys.Id), default);
            _run.Add(Entry.Create(draft, beginning.Chain.Sequence + 1, beginning.Chain.Hash, settings.WriterRelease));
            state = state.Apply(_run[0]);
        }

        var (index, newest) = await CloseAsync(cancellationToken);
        var first = await SnapshotWriter.WriteAsync(blobs, beginning.State, beginning.Chain, attempt.StartedAt, cancellationToken);
        return await WithSnapshotAsync(
            LedgerHead.After(blobs.Keys.Id, index, newest).BeginningWith(first.Reference, index, newest, moments: []), state, cancellationToken);
    }

    // An opening must not need an index, nor replay for long.
    private async Task<LedgerHead> WithSnapshotAsync(LedgerHead head, SubscriberState state, CancellationToken cancellationToken) =>
        head.Index is null && head.ReplayLength <= settings.Options.MinimumReplayLength
            ? head
            : head.With((await SnapshotWriter.WriteAsync(blobs, state, head.Chain, attempt.StartedAt, cancellationToken)).Reference);

    private async Task<(SegmentIndexReference? Index, SegmentReference[] Newest)> CloseAsync(CancellationToken cancellationToken)
    {
        if (_run.Count > 0)
            await FoldAsync(cancellationToken);
        SegmentIndexReference? index = null;
        foreach (var older in _segments.SkipLast(DirectSegments).Chunk(IndexedAtOnce))
            index = await blobs.WriteIndexAsync(index, older, cancellationToken);
        return (index, [.. _segments.TakeLast(DirectSegments)]);
    }

    private async Task FoldAsync(CancellationToken cancellationToken)
    {
        _segments.Add(await blobs.WriteSegmentAsync([], [.. _run.Select(entry => entry.Bytes)], _run[^1].Chain, cancellationToken));
        _run.Clear();
        _runLength = 0;
    }
}
