using OrleansPim.Grains.State;
using OrleansPim.Grains.Verification;
using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Vault.History;
using OrleansPim.Vault.Keys;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Reading;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Pruning;

/// <summary>Restores subscribers into memory from the packs before a pruning and from those after it, and compares the results (P8).</summary>
/// <remarks>It reads the keys from the storage. What could not be restored before the pruning is not demanded after it. Thread-safe.</remarks>
/// <param name="vault">The vault.</param>
/// <param name="horizon">The start of the retention.</param>
/// <param name="written">The packs that the pruning has added.</param>
/// <param name="going">The packs to delete.</param>
internal sealed class TrialRestore(IVaultStore vault, DateTimeOffset horizon, HashSet<PackName> written, HashSet<PackName> going)
{
    private readonly PackReader _packs = new(new StrictReads(vault), new KeyRing(vault));

    /// <summary>Builds a subscriber's history from the selected pieces.</summary>
    /// <exception cref="VaultRefusedException">An end follows directly on a history in which the account was never deleted.</exception>
    public static VaultHistory HistoryOf(IReadOnlyList<StoredPiece> pieces, Func<StoredPiece, bool>? selects = null)
    {
        var history = new VaultHistory(new LedgerId(pieces[0].Piece.Subscriber));
        foreach (var stored in pieces.Where(selects ?? (static _ => true)))
        {
            if (stored.Piece is { Kind: PieceKind.Ended } end && history is { IsEnded: false, DeletedAt: null, HasData: true }
                && history.Tip == new EntryChain(end.Last, end.LastHash ?? default))
            {
                throw DeletionGuard.Fail($"erased subscriber {history.Subscriber}, whose account is not deleted, because pack {stored.Pack.Name} ends it");
            }

            history.Add(stored);
        }

        return history;
    }

    /// <summary>Whether the pruning adds or deletes one of a subscriber's pieces.</summary>
    public bool IsAffected(List<StoredPiece> pieces) => pieces.Exists(stored => IsGoing(stored) || IsWritten(stored));

    /// <summary>Pairs each going pack that has an end or an acceptance with the earlier packs whose history would count again without it (P4).</summary>
    public IEnumerable<(PackName Later, PackName Earlier)> FindOverruled(List<StoredPiece> pieces) =>
        from later in pieces
        where later.Piece.Kind is PieceKind.Ended or PieceKind.Accepted && IsGoing(later)
        from earlier in pieces
        where earlier.Piece.Kind != PieceKind.Content && earlier.Pack.Name.CompareTo(later.Pack.Name) < 0
        select (later.Pack.Name, earlier.Pack.Name);

    /// <summary>Compares one subscriber at the horizon and now. The moments in between follow from the same entries.</summary>
    /// <exception cref="VaultRefusedException">The results differ.</exception>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public async Task RunAsync(List<StoredPiece> pieces, CancellationToken cancellationToken)
    {
        var (before, after) = HistoriesOf(pieces);
        if (before.Content.Keys.All(after.Content.ContainsKey))
            (before, after) = HistoriesOf(WithoutCommonEnd(pieces));
        var fault = !before.HasData && after.HasData ? "an erased history, which would count again"
            : !before.IsEnded && after.Forks.Count < before.Forks.Count ? "a fork"
            : await CompareAsync(before, after, pieces.FindAll(IsGoing), cancellationToken) ?? await ReadCopiesAsync(after, cancellationToken);
        if (fault is not null)
            throw DeletionGuard.Fail($"changed what subscriber {before.Subscriber} is restored to: {fault}");
    }

    private static bool AreEqual(SubscriberState one, SubscriberState? other) => other is not null && RecordHashes.AreEqual(one, other);

    private bool IsGoing(StoredPiece stored) => going.Contains(stored.Pack.Name);

    private bool IsWritten(StoredPiece stored) => written.Contains(stored.Pack.Name);

    private (VaultHistory Before, VaultHistory After) HistoriesOf(List<StoredPiece> pieces) =>
        (HistoryOf(pieces, stored => !IsWritten(stored)), HistoryOf(pieces, stored => !IsGoing(stored)));

    // Drops the later entries that both histories share, up to a year's: equal states stay equal under them. The first ones stay, to show that they continue
    // both, and whether from a gap state. Nothing is dropped if a chunk is given up, or beside a fork, an acceptance or an end, because only the later
    // entries show their effect.
    private List<StoredPiece> WithoutCommonEnd(List<StoredPiece> pieces)
    {
        if (pieces.Exists(stored => stored.Piece.Kind is not (PieceKind.Entries or PieceKind.State or PieceKind.Content)))
            return pieces;
        var history = pieces.FindAll(stored => stored.Piece.Kind != PieceKind.Content);
        var last = history.Where(stored => IsGoing(stored) || IsWritten(stored) || stored.Piece.Kind == PieceKind.State)
            .Select(stored => stored.Piece.Last).DefaultIfEmpty().Max();
        return pieces.FindAll(stored => stored.Piece.Kind != PieceKind.Entries || stored.Piece.First <= last + GapState.FollowingEntries);
    }

    // Whether a replay that begins before the horizon also leads to the newest state.
    private bool IsOneReplay(VaultHistory history) => history.At(horizon) == history
        && history.Pieces.Concat(history.Others).All(stored => stored.Piece.Kind == PieceKind.Entries || stored.Piece.LastTime <= horizon);

    private async Task<string?> CompareAsync(VaultHistory before, VaultHistory after, List<StoredPiece> leaving, CancellationToken cancellationToken)
    {
        var dropped = before.Content.Keys.Where(chunk => !after.Content.ContainsKey(chunk)).ToHashSet();
        var last = leaving.Select(stored => stored.Piece.Last).DefaultIfEmpty().Max();

        // An old pack may have entries that a wrong clock dated after the horizon. Then no state is known to be that of the horizon.
        DateTimeOffset? start = leaving.Exists(stored => stored.Piece.LastTime > horizon) ? null : horizon;
        var (was, named) = await ReplayBeforeAsync(before, start, dropped, cancellationToken);
        var (now, _) = await ReplayAsync(after, start, skipsSpareStates: false, [], cancellationToken);
        if (start is not null && was.Past is { } past && past.Sequence <= was.LastCommon)
        {
            if (!AreEqual(past, now.Past))
                return $"its state at the start of the retention, after entry {past.Sequence}";
            if (Names(past))
                return "content of its state at the start of the retention";
        }

        if (named > Math.Max(last, was.Past?.Sequence ?? 0))
            return $"content that entry {named} names";
        if (start is not null && !IsOneReplay(before))
            (was, _) = await ReplayBeforeAsync(before, time: null, [], cancellationToken);
        if (start is not null && !IsOneReplay(after))
            (now, _) = await ReplayAsync(after, time: null, skipsSpareStates: false, [], cancellationToken);
        return was.Lost.Count > 0 ? null
            : now.Lost.Count > 0 || !AreEqual(was.State, now.State) ? $"its newest state, after entry {was.Chain.Sequence}"
            : Names(was.State) ? "content of its newest state"
            : null;

        bool Names(SubscriberState state) => dropped.Count > 0 && dropped.Overlaps(ContentReferences.Of(state));
    }

    // A pruning that was stopped may have left a wrong state, so the entries take precedence while they are complete.
    private async Task<(HistoryReplay Replay, long Named)> ReplayBeforeAsync(
        VaultHistory history, DateTimeOffset? time, HashSet<BlobHash> dropped, CancellationToken cancellationToken)
    {
        try
        {
            var (replay, named) = await ReplayAsync(history, time, skipsSpareStates: true, dropped, cancellationToken);
            if (replay.Lost.Count == 0 || (time is not null && replay.Past?.Sequence < replay.LastCommon))
                return (replay, named);
        }
        catch (CorruptReplicasException)
        {
            // This version cannot apply an entry. A state may make that unnecessary; otherwise the next replay fails too.
        }

        return await ReplayAsync(history, time, skipsSpareStates: false, dropped, cancellationToken);
    }

    // Also returns the newest entry within the retention that names a dropped chunk; 0 if none does.
    private async Task<(HistoryReplay Replay, long Named)> ReplayAsync(
        VaultHistory history, DateTimeOffset? time, bool skipsSpareStates, HashSet<BlobHash> dropped, CancellationToken cancellationToken)
    {
        var replay = new HistoryReplay(_packs, history.At(time), SubscriberState.Empty, new HistoryMoment(null, time))
        {
            SkipsSpareStates = skipsSpareStates,
            UsesGapStatesBefore = long.MaxValue,
        };
        var named = 0L;
        await foreach (var entries in replay.ReadAsync(cancellationToken))
            named = entries.LastOrDefault(NamesDropped)?.Sequence ?? named;
        return (replay, named);

        bool NamesDropped(Entry entry) => dropped.Count > 0 && entry.Time >= horizon && dropped.Overlaps(ContentReferences.Of(entry));
    }

    // The new packs were read back as bytes. One chunk for each key shows that a restore can also decrypt them.
    private async Task<string?> ReadCopiesAsync(VaultHistory after, CancellationToken cancellationToken)
    {
        try
        {
            foreach (var copy in after.Content.Values.Where(IsWritten).DistinctBy(stored => stored.Piece.Key))
                await _packs.ReadAsync(copy, cancellationToken);
            return null;
        }
        catch (DamagedPackException exception)
        {
            return $"content whose new copy is unusable. {exception.Message.TrimEnd('.')}";
        }
    }

    // A pack that is unreadable for a moment would be a gap in only one of the two restores. So it stops the pruning like an outage.
    private sealed class StrictReads(IVaultStore store) : IVaultStore
    {
        public string Place => store.Place;

        public Task<IReadOnlyList<VaultFile>> ListAsync(string folder, CancellationToken cancellationToken) => store.ListAsync(folder, cancellationToken);

        public Task<bool> TryCreateAsync(string name, IReadOnlyList<ReadOnlyMemory<byte>> content, CancellationToken cancellationToken) =>
            throw new NotSupportedException();

        public async Task<byte[]?> ReadAsync(string name, long offset, int length, CancellationToken cancellationToken)
        {
            try
            {
                return await store.ReadAsync(name, offset, length, cancellationToken);
            }
            catch (VaultUnavailableException exception)
            {
                throw new VaultUnavailableException(exception.Message, exception) { Answer = exception.Answer, IsUnreadable = false };
            }
        }
    }
}
