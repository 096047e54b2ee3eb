using System.Runtime.CompilerServices;
using OrleansPim.Grains.State;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Ledger.Format;
using OrleansPim.Replication.Ledger.Salvage;
using OrleansPim.Vault.Bases;
using OrleansPim.Vault.History;
using OrleansPim.Vault.Packs;

namespace OrleansPim.Vault.Reading;

/// <summary>Replays one subscriber's history from a vault, and verifies its hash chain.</summary>
/// <param name="packs">Reads the packs.</param>
/// <param name="history">The subscriber's pieces.</param>
/// <param name="newborn">The initial state to use if the first entries are lost.</param>
/// <param name="moment">The restore point.</param>
/// <remarks>
/// If a pack is lost or damaged, the entries after the gap are still applied, as in a ledger salvage: most are self-contained, and the others are skipped. An
/// invalid entry from a faulty version is skipped too, so that it cannot block a restore.
/// </remarks>
internal sealed class HistoryReplay(PackReader packs, VaultHistory history, SubscriberState newborn, HistoryMoment moment = default)
{
    private readonly List<StoredPiece> _pieces = [.. history.Pieces.Concat(history.Others).OrderBy(stored => stored.Piece.First)];
    private readonly List<LostEntries> _lost = [];

    /// <summary>The state of the history's base, from which the replay continues unless a later piece has a newer state.</summary>
    public BaseImage? Start { get; init; }

    /// <summary>A state from the regions that takes the place of <see cref="Start"/>. The caller has checked that the history continues it.</summary>
    public LedgerMemory<SubscriberState>? Known { get; init; }

    /// <summary>Whether entries are applied. Otherwise only their chain is checked, and <see cref="State"/> means nothing.</summary>
    public bool Applies { get; init; } = true;

    /// <summary>Whether it ignores the states that only repeat what earlier pieces add up to, such as those of an unfinished pruning.</summary>
    public bool SkipsSpareStates { get; init; }

    /// <summary>A <see cref="GapState"/> before this sequence is used despite <see cref="SkipsSpareStates"/>, so that the result equals the ledger's.</summary>
    public long UsesGapStatesBefore { get; init; }

    /// <summary>The packs of the pieces that could not be read.</summary>
    public List<Pack> Unreadable { get; } = [];

    /// <summary>The newest entry so far.</summary>
    public EntryChain Chain { get; private set; } = EntryChain.Start(history.Subscriber);

    /// <summary>The state after the entries so far.</summary>
    public SubscriberState State { get; private set; } = SubscriberState.Empty;

    /// <summary>The state at the restore point; <see langword="null"/> if the vault does not reach that far back.</summary>
    public SubscriberState? Past { get; private set; }

    /// <summary>The state with which the history begins, and after which entry; <see langword="null"/> if it begins with the first entry.</summary>
    public LedgerMemory<SubscriberState>? Beginning { get; private set; }

    /// <summary>The entries that no intact pack has, or that could not be applied, oldest first.</summary>
    public IReadOnlyList<LostEntries> Lost => _lost;

    /// <summary>The newest entry before the first that is lost, or that could not be applied.</summary>
    public long LastCommon { get; private set; } = long.MaxValue;

    /// <summary>The time of the newest entry before any loss; <see langword="null"/> if the first entry is lost.</summary>
    public DateTimeOffset? LastCommonTime { get; private set; }

    /// <summary>Reads the history piece by piece, and applies each piece's entries before returning them.</summary>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <exception cref="CorruptReplicasException">A newer release wrote it.</exception>
    /// <exception cref="Storage.VaultUnavailableException">The vault cannot be read.</exception>
    public async IAsyncEnumerable<IReadOnlyList<Entry>> ReadAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await BeginAsync(cancellationToken);
        foreach (var stored in _pieces.Where(stored => stored.Piece.Kind == PieceKind.Entries))
        {
            // If two processes wrote the vault, a piece may begin before the current state and end after it.
            if (stored.Piece.Last > Chain.Sequence && await TryReadAsync(stored, ReadEntries, cancellationToken) is { } entries)
                yield return Add(entries);
        }

        // Advance past lost entries at the end of the history, so that new entries do not reuse their sequences.
        if (_pieces.Select(stored => stored.Piece).MaxBy(piece => piece.Last) is { LastHash: { } hash } newest && newest.Last > Chain.Sequence)
        {
            Lose(Chain.Sequence + 1, newest.Last);
            Chain = new EntryChain(newest.Last, hash);
            State = (ReferenceEquals(State, SubscriberState.Empty) ? newborn : State) with { Sequence = newest.Last };
        }
    }

    /// <summary>Replays the whole history.</summary>
    /// <inheritdoc cref="ReadAsync"/>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        await foreach (var _ in ReadAsync(cancellationToken))
            cancellationToken.ThrowIfCancellationRequested();
    }

    // Starts from the newest readable state up to the restore point, which replaces all earlier entries.
    private async Task BeginAsync(CancellationToken cancellationToken)
    {
        var start = Start?.Memory ?? Known;
        if (start is not null)
            (State, Chain, Past, LastCommonTime) = (start.State, start.Chain, start.State, Start?.Time);
        for (var index = _pieces.Count - 1; index >= 0 && (start is null || _pieces[index].Piece.First > start.Chain.Sequence); index--)
        {
            var piece = _pieces[index].Piece;
            if (piece is not { Kind: PieceKind.State or PieceKind.Accepted, LastHash: { } hash, LastTime: { } time } || !moment.Includes(piece.Last, time))
                continue;
            if (await IsSkippedAsync(_pieces[index], cancellationToken))
                continue;
            if (await TryReadAsync(_pieces[index], ReadState, cancellationToken) is not { } state)
                continue;

            (State, Chain) = (state, new EntryChain(piece.Last, hash));
            Beginning = new LedgerMemory<SubscriberState>(State, Chain);
            (Past, LastCommonTime) = (State, time);
            return;
        }
    }

    private async Task<bool> IsSkippedAsync(StoredPiece state, CancellationToken cancellationToken)
    {
        if (!SkipsSpareStates || history.Pieces.Contains(state))
            return false;
        var sequence = state.Piece.Last;
        if (sequence >= UsesGapStatesBefore)
            return true;
        var later = ReadAfterAsync(sequence, cancellationToken);
        return !await GapState.IsAtAsync(sequence, later, cancellationToken);
    }

    private async IAsyncEnumerable<IReadOnlyList<Entry>> ReadAfterAsync(long sequence, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        foreach (var stored in _pieces.Where(stored => stored.Piece.Kind == PieceKind.Entries && stored.Piece.Last > sequence))
        {
            if (await TryReadAsync(stored, ReadEntries, cancellationToken) is { } entries)
                yield return entries;
        }
    }

    /// <summary>Parses a piece of entries.</summary>
    public static List<Entry> ReadEntries(byte[] content) => [.. SegmentRecord.Parser.ParseFrom(content).Entries.Select(Entry.Read)];

    /// <summary>Parses a piece with a state.</summary>
    public static SubscriberState ReadState(byte[] content)
    {
        var builder = new SubscriberStateBuilder();
        foreach (var record in SnapshotChunkRecord.Parser.ParseFrom(content).Records)
            builder.Add(record.Memory);
        return builder.Build();
    }

    private async Task<T?> TryReadAsync<T>(StoredPiece stored, Func<byte[], T> parse, CancellationToken cancellationToken)
        where T : class
    {
        try
        {
            return parse(await packs.ReadAsync(stored, cancellationToken));
        }
        catch (Exception exception) when (exception is DamagedPackException or Google.Protobuf.InvalidProtocolBufferException
            or CorruptReplicasException { IsTooNew: false })
        {
            // The resulting gap in the history reports the loss.
            Unreadable.Add(stored.Pack);
            return null;
        }
    }

    private List<Entry> Add(List<Entry> entries)
    {
        entries.RemoveAll(entry => entry.Sequence <= Chain.Sequence);
        if (entries.Count == 0)
            return entries;
        var follows = entries[0].Sequence == Chain.Sequence + 1;
        if (follows && entries[0].PreviousHash != Chain.Hash)
            return [];
        Lose(Chain.Sequence + 1, entries[0].Sequence - 1);
        if (!follows)
            Chain = new EntryChain(entries[0].Sequence - 1, entries[0].PreviousHash);
        foreach (var entry in entries)
        {
            Chain = Chain.Next(entry);
            if (Applies)
                Apply(entry);
        }

        return entries;
    }

    private void Apply(Entry entry)
    {
        if (entry.Sequence > 1 && ReferenceEquals(State, SubscriberState.Empty))
            State = newborn;
        try
        {
            State = State.Apply(entry);
        }
        catch (CorruptReplicasException exception) when (!exception.IsTooNew)
        {
            Lose(entry.Sequence, entry.Sequence);
            State = (ReferenceEquals(State, SubscriberState.Empty) ? newborn : State) with { Sequence = entry.Sequence };
        }

        if (_lost.Count == 0)
            LastCommonTime = entry.Time;
        if (moment.Includes(entry.Sequence, entry.Time))
            Past = State;
    }

    private void Lose(long first, long last)
    {
        if (last < first)
            return;
        LastCommon = Math.Min(LastCommon, first - 1);
        if (_lost is [.., var before] && before.Last == first - 1)
            _lost[^1] = before with { Last = last };
        else
            _lost.Add(new LostEntries(first, last));
    }
}

/// <summary>A restore point. The default is the newest state.</summary>
/// <param name="Sequence">The last entry to include; <see langword="null"/> for no limit.</param>
/// <param name="Time">The latest entry time to include; <see langword="null"/> for no limit.</param>
internal readonly record struct HistoryMoment(long? Sequence, DateTimeOffset? Time)
{
    /// <summary>Whether the restore point includes an entry.</summary>
    public bool Includes(long sequence, DateTimeOffset time) => (Sequence is null || sequence <= Sequence) && (Time is null || time <= Time);
}
