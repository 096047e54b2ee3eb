using System.Runtime.CompilerServices;
using OrleansPim.Grains.State;
using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Ledger.Format;
using OrleansPim.Vault.History;
using OrleansPim.Vault.Keys;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Reading;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Pruning;

/// <summary>Computes what each subscriber needs in place of the <i>going</i> packs, which will be deleted (P2). It only reads. Not thread-safe.</summary>
internal sealed class RangePlanner(PackSurvey survey, PruningSource source, KeyRing keys, PackPlan going)
{
    /// <summary>Versions before 0.4.0 restore a former state as a content chunk, so it must be short. With a longer one, the subscriber's packs stay.</summary>
    private const int MaximumFormerLength = 4 * 1024 * 1024;

    private const int MaximumOpened = 32 * 1024;

    private readonly HashSet<PackName> _opened = [];

    /// <summary>Returns the plan of one range of subscribers at a time.</summary>
    /// <inheritdoc cref="PruningSource.ReadAsync"/>
    public async IAsyncEnumerable<IReadOnlyList<SubscriberPlan>> PlanAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        if (going.Going.Count == 0)
            yield break;
        await foreach (var range in source.ReadAsync(readsStates: true, cancellationToken))
        {
            var plans = new List<SubscriberPlan>();
            foreach (var subscriber in range.Where(subscriber => subscriber.Old.Any(going.Contains)))
                plans.Add(await PlanAsync(subscriber, cancellationToken));
            yield return plans;
        }
    }

    private async Task<SubscriberPlan> PlanAsync(OldHistory subscriber, CancellationToken cancellationToken)
    {
        // An earlier pruning has copied the chunks of the packs that it replaced, and only the later pieces show where to.
        var replaced = subscriber.Old.Where(stored => going.Contains(stored) && survey.IsReplaced(stored.Pack));
        if (subscriber.DependsOnLaterEntries(source.IsLive)
            || (!subscriber.History.IsEnded && replaced.Any(stored => stored.Piece.Kind == PieceKind.Content)))
        {
            subscriber = await source.CompleteAsync(subscriber, cancellationToken);
        }

        // The end is written again, because packs that stay may still hold data of the account. A later end may be only in a run (P7).
        var history = subscriber.History;
        IReadOnlyList<string?> ends = [.. history.EndedKeys.Distinct(StringComparer.Ordinal).DefaultIfEmpty()];
        if (history.IsEnded)
            return new SubscriberPlan(subscriber) { Ends = ends };

        keys.Forget(history.Subscriber.Value, history.EndedKeys);
        return await TryReplaceAsync(subscriber, cancellationToken)
            ?? (subscriber.IsComplete ? null : await TryReplaceAsync(await source.CompleteAsync(subscriber, cancellationToken), cancellationToken))
            ?? new SubscriberPlan(subscriber) { KeepsPacks = true };
    }

    // Returns null if this history does not prove P2.
    private async Task<SubscriberPlan?> TryReplaceAsync(OldHistory subscriber, CancellationToken cancellationToken)
    {
        var history = subscriber.AtHorizon;
        var (pieces, chunks) = (history.Pieces.Concat(history.Others).ToList(), await FindChunksAsync(history, cancellationToken));
        var leaving = pieces.FindAll(going.Contains);
        if (leaving.Count > 0 && EndsBeforeRecentRestore(pieces, leaving))
            return null;
        var existing = leaving.Count == 0 ? null : await FindStateAsync(pieces, leaving, cancellationToken);

        // 1. No entry and no state goes, or a state that stays includes them and no chunk depends on the going packs.
        if (leaving.Count == 0 || (existing is not null && chunks.Count == 0))
            return new SubscriberPlan(subscriber) { Chunks = chunks };

        // 2. The history must lead to the state without a loss.
        var cut = existing ?? leaving.MaxBy(stored => stored.Piece.Last).Piece;
        if (await TryReplayAsync(history, cut, cancellationToken) is not var (state, named, hasLoss))
            return null;

        // 3. The chunks that a later state, an acceptance or a lost entry names are not known. A later entry may name any chunk again.
        var isFormer = history != subscriber.History;
        var keepsAll = isFormer || hasLoss || pieces.Exists(stored => stored.Piece.Kind == PieceKind.State && stored.Piece.Last > cut.Last);
        var kept = chunks.FindAll(stored => keepsAll || named.Contains(stored.Piece.Sha256));
        if (kept.Count < chunks.Count && !subscriber.IsComplete)
            return null;

        // 4. Readers assign the state of an overruled history to that history by its time.
        var added = existing is null ? new PlannedState(new(cut.Last, cut.LastHash!.Value), cut.LastTime!.Value, PackWriter.RecordsOf(state)) : null;
        return isFormer && added is not null && (subscriber.History.At(added.Time) != history || added.Records.CalculateSize() > MaximumFormerLength)
            ? null
            : new SubscriberPlan(subscriber) { Chunks = kept, State = added };
    }

    // A gap state has the sequence of the last entry before it, but the time of its restore. Only the entries restore the moments before that time.
    private bool EndsBeforeRecentRestore(List<StoredPiece> pieces, List<StoredPiece> leaving)
    {
        var last = leaving.MaxBy(stored => stored.Piece.Last).Piece;
        var states = pieces.Select(stored => stored.Piece).Where(piece => piece.Kind == PieceKind.State && piece.Last == last.Last);
        return states.Any(state => state.LastTime > last.LastTime && state.LastTime > survey.Horizon);
    }

    // The newest intact state in a later pack that includes the going pieces. A state from after the horizon cannot restore the moments before it.
    private async Task<PackPiece?> FindStateAsync(List<StoredPiece> pieces, List<StoredPiece> leaving, CancellationToken cancellationToken)
    {
        var (last, lastPack) = (leaving.MaxBy(stored => stored.Piece.Last).Piece, leaving.Max(stored => stored.Pack.Name));
        var states = pieces.Where(stored => stored.Piece.Kind == PieceKind.State && stored.Pack.Name.CompareTo(lastPack) > 0 && Includes(stored.Piece));
        foreach (var stored in states.OrderByDescending(stored => stored.Piece.Last))
        {
            if (await IsIntactAsync(stored with { Copy = default }, cancellationToken))
                return stored.Piece;
        }

        return null;

        bool Includes(PackPiece state) =>
            state.Last == last.Last ? state.LastHash == last.LastHash : state.Last > last.Last && state.LastTime <= survey.Horizon;
    }

    // The newest copies of the chunks that have a copy in a going pack, and no intact one in a later pack.
    private async Task<List<StoredPiece>> FindChunksAsync(VaultHistory history, CancellationToken cancellationToken)
    {
        var chunks = history.Content.Values.Where(going.Contains).ToList();
        var later = history.Superseded.Where(going.Contains).Select(stored => stored.Piece.Sha256).Distinct().Select(chunk => history.Content[chunk]);
        await foreach (var stored in source.Packs.FetchAsync(later.Where(stored => !going.Contains(stored)), cancellationToken).SelectMany(group => group))
        {
            if (!await IsIntactAsync(stored, cancellationToken))
                chunks.Add(history.Content[stored.Piece.Sha256]);
        }

        return chunks;
    }

    // Returns the state after a piece, the chunks that this state and the later entries name, and whether a later entry is lost.
    private async Task<(SubscriberState State, HashSet<BlobHash> Named, bool HasLoss)?> TryReplayAsync(
        VaultHistory history, PackPiece cut, CancellationToken cancellationToken)
    {
        var replay = new HistoryReplay(source.Packs, history, SubscriberState.Empty, new HistoryMoment(cut.Last, null));
        var (at, named, isReached) = (new EntryChain(cut.Last, cut.LastHash ?? default), new HashSet<BlobHash>(), false);
        await foreach (var entries in replay.ReadAsync(cancellationToken))
        {
            named.UnionWith(entries.Where(entry => entry.Sequence > cut.Last).SelectMany(SubscriberState.ContentOf));
            isReached |= entries.Any(entry => entry.Chain == at);
        }

        // The piece may belong to another history with the same sequences, whose hash must not label this state.
        if (!(isReached || replay.Beginning?.Chain == at) || cut.LastTime is null || replay.LastCommon < cut.Last || replay.Past?.Sequence != cut.Last)
            return null;
        named.UnionWith(replay.Past.Chunks());
        return (replay.Past, named, replay.Lost.Count > 0);
    }

    // P7: a run has what the pack had when it was merged, so the footer and the bytes must come from the pack itself.
    private async Task<bool> IsIntactAsync(StoredPiece stored, CancellationToken cancellationToken)
    {
        try
        {
            if (_opened.Count >= MaximumOpened)
                _opened.Clear();
            if (!_opened.Contains(stored.Pack.Name))
                await source.Packs.OpenAsync(new VaultFile(stored.Pack.Name.Path, stored.Pack.Length), keys.Seals, cancellationToken);
            _opened.Add(stored.Pack.Name);
            await source.Packs.ReadAsync(stored, cancellationToken);
            return true;
        }
        catch (DamagedPackException)
        {
            return false;
        }
    }
}

/// <summary>What must be written for one subscriber before the going packs are deleted.</summary>
/// <param name="Subscriber">The subscriber, with the history that the plan was computed from.</param>
internal sealed record SubscriberPlan(OldHistory Subscriber)
{
    /// <summary>Whether nothing can replace the subscriber's old packs, so that they stay.</summary>
    public bool KeepsPacks { get; init; }

    /// <summary>The account's end is written once for each of these keys.</summary>
    public IReadOnlyList<string?> Ends { get; init; } = [];

    /// <summary>The newest copies of the chunks to carry over.</summary>
    public IReadOnlyList<StoredPiece> Chunks { get; init; } = [];

    /// <summary>The state to write; <see langword="null"/> if none is needed.</summary>
    public PlannedState? State { get; init; }
}

/// <summary>A subscriber's state after an entry, and the time of that entry.</summary>
internal sealed record PlannedState(EntryChain At, DateTimeOffset Time, SnapshotChunkRecord Records);
