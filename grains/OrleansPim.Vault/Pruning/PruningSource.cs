using System.Runtime.CompilerServices;
using OrleansPim.Replication.Ledger;
using OrleansPim.Vault.History;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Reading;
using OrleansPim.Vault.Runs;
using OrleansPim.Vault.Sorted;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Pruning;

/// <summary>Reads the subscribers of the old packs by id range: their old pieces, and later milestones (states, forks, acceptances and ends).</summary>
/// <param name="survey">The vault's old packs and milestones.</param>
/// <param name="liveKeys">The keys of permanently deleted (ended) accounts that a key file still has.</param>
/// <param name="sortLength">About how many bytes are sorted at once. Packs without a run are read again for each further <em>scope</em> of ids.</param>
/// <remarks>Not thread-safe.</remarks>
internal sealed class PruningSource(PackSurvey survey, IReadOnlySet<string> liveKeys, long sortLength) : IAsyncDisposable
{
    /// <summary>The most bytes of one request.</summary>
    private const int ReadLength = 17 * 1024 * 1024;

    private readonly int _scopes = (int)(1 + (survey.UnsortedLength / sortLength));
    private readonly int _rangeLength = survey.Reader.Scratch.RangeLength;
    private VaultReader _reader = survey.Reader.For(IdRange.All);

    /// <summary>Reads the pieces that this class returns.</summary>
    public PackReader Packs { get; } = new(survey.Reader.View.Store, survey.Reader.Keys) { SliceLength = ReadLength };

    /// <summary>Whether an ended key is still in a key file.</summary>
    public bool IsLive(string key) => liveKeys.Contains(key);

    /// <summary>Returns the subscribers of the old packs, in ranges whose old pieces and newest states fit into memory.</summary>
    /// <param name="readsStates">Whether the state that each replay begins with is read ahead, together with its neighbours in the pack.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <exception cref="VaultRefusedException">A pack turned out to be damaged.</exception>
    /// <exception cref="VaultUnavailableException">The vault or the scratch space failed, or a pack was deleted since the survey.</exception>
    public async IAsyncEnumerable<IReadOnlyList<OldHistory>> ReadAsync(bool readsStates, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        foreach (var scope in Enumerable.Range(0, _scopes).Select(index => IdRange.Shard(index, _scopes)))
        {
            if (_scopes > 1)
            {
                await _reader.DisposeAsync();
                _reader = survey.Reader.For(scope);
            }

            // The plan has a state for each subscriber, which is at most as long as the previous state and the entries after it.
            var (group, length) = (new List<List<StoredPiece>>(), 0L);
            await foreach (var pieces in ReadScopeAsync(scope, cancellationToken))
            {
                group.Add(pieces);
                length += (FindState(pieces)?.Piece.Length ?? 0) + pieces.Sum(LengthOf);
                if (length < _rangeLength)
                    continue;
                yield return await LoadAsync(group, readsStates, cancellationToken);
                (group, length) = ([], 0);
            }

            yield return await LoadAsync(group, readsStates, cancellationToken);
        }
    }

    /// <summary>Adds the later entries and chunks to a subscriber of the current range. It takes a request for each day.</summary>
    /// <inheritdoc cref="ReadAsync"/>
    public async Task<OldHistory> CompleteAsync(OldHistory old, CancellationToken cancellationToken)
    {
        if (old.IsComplete)
            return old;
        var backup = await _reader.FindAsync(old.History.Subscriber, ReadDepth.Whole, cancellationToken);
        survey.RefuseNewDamage(_reader.Findings);
        return old with { History = HistoryOf(Parse(backup ?? throw survey.Changed())), IsComplete = true };
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _reader.DisposeAsync();

    private static long LengthOf(StoredPiece stored) =>
        PackSurvey.PieceLength + (stored.Piece.Kind == PieceKind.Entries ? stored.Piece.Length : stored.Copy.Length);

    private static VaultHistory HistoryOf(List<StoredPiece> pieces)
    {
        var history = new VaultHistory(new LedgerId(pieces[0].Piece.Subscriber));
        pieces.ForEach(history.Add);
        return history;
    }

    private bool IsOld(StoredPiece stored) => stored.Pack.Name.Time < survey.Horizon;

    // Removes duplicates: if the read of a day's run failed halfway, the survey has added that day's milestones twice.
    private List<StoredPiece> Parse(SubscriberBackup backup) =>
    [
        .. PieceCodec.Read(backup.Subscriber.Value, backup.Runs, backup.Packs.Find)
            .Where(stored => survey.IsUsable(stored.Pack)).DistinctBy(stored => (stored.Pack.Name, stored.Piece)),
    ];

    // The newest state that the old pieces reach.
    private StoredPiece? FindState(List<StoredPiece> pieces)
    {
        var last = pieces.Where(IsOld).Max(stored => stored.Piece.Last);
        var states = pieces.Where(stored => stored.Piece.Kind == PieceKind.State && stored.Piece.Last <= last).OrderBy(stored => stored.Piece.Last).ToList();
        return states is [.., var newest] ? newest : null;
    }

    private async IAsyncEnumerable<List<StoredPiece>> ReadScopeAsync(IdRange scope, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await foreach (var read in _reader.ReadAsync(scope, ReadDepth.Whole, PackFiles.DayOf(survey.Old[^1].Name.Time), cancellationToken))
        {
            survey.RefuseNewDamage(_reader.Findings);
            foreach (var range in read.Range.Split(_rangeLength, survey.Milestones.Estimate))
            {
                var parts = await survey.Milestones.ReadAsync(range, cancellationToken);
                var ids = PieceCodec.PacksOf(parts.Select(part => part.Payload)).Select(pack => pack.Id);
                var packs = await _reader.View.Listing.FindAsync(ids, cancellationToken);
                var milestones = parts.ToLookup(part => part.Subscriber, part => part.Payload, StringComparer.Ordinal);
                foreach (var backup in read.Subscribers.Where(backup => range.Contains(backup.Position)))
                {
                    survey.ReportReached(backup);
                    var later = backup with { Runs = [.. milestones[backup.Subscriber.Value]], Packs = packs };
                    if (Parse(backup).FindAll(IsOld) is { Count: > 0 } old)
                        yield return [.. old, .. Parse(later).Where(stored => !IsOld(stored))];
                }
            }
        }
    }

    private async Task<List<OldHistory>> LoadAsync(List<List<StoredPiece>> group, bool readsStates, CancellationToken cancellationToken)
    {
        var states = group.Select(FindState).OfType<StoredPiece>().Where(stored => readsStates && stored.Copy.IsEmpty);
        var copies = await Packs.FetchAsync(states, cancellationToken).SelectMany(read => read)
            .ToDictionaryAsync(stored => (stored.Pack.Name, stored.Piece), cancellationToken: cancellationToken);
        return group.ConvertAll(pieces => new OldHistory(
            HistoryOf(pieces.ConvertAll(stored => copies.GetValueOrDefault((stored.Pack.Name, stored.Piece), stored))), pieces.FindAll(IsOld), survey.Horizon)
        {
            HasLaterEnd = pieces.Exists(stored => stored.Piece.Kind == PieceKind.Ended && !IsOld(stored)),
        });
    }
}

/// <summary>One subscriber of the old packs.</summary>
/// <param name="History">What the old pieces and the later milestones add up to, or all pieces if it <see cref="IsComplete"/>.</param>
/// <param name="Old">The subscriber's pieces in the old packs, whether they still count or not.</param>
/// <param name="Horizon">Packs before this time are old.</param>
internal sealed record OldHistory(VaultHistory History, IReadOnlyList<StoredPiece> Old, DateTimeOffset Horizon)
{
    /// <summary>Whether the history includes the later entries and chunks.</summary>
    public bool IsComplete { get; init; }

    /// <summary>Whether a later pack ends the account. That end does not count if another backup has stored entries beyond it.</summary>
    public bool HasLaterEnd { get; init; }

    /// <summary>The history that is valid at the horizon. Until an acceptance is old itself, the history that it overruled can be restored.</summary>
    public VaultHistory AtHorizon => IsRecentlyAccepted(History) ? History.Former! : History;

    /// <summary>Whether the history at the horizon is certain: no open fork, no ignored end, no missing entries, and at most one later acceptance.</summary>
    public bool IsCertain => History.Forks.Count == 0 && !History.HasIgnoredEnd && !HasGap(History) && !HasGap(AtHorizon) && !IsRecentlyAccepted(AtHorizon);

    /// <summary>Whether only the later entries tell if the account has ended, if it has a gap, or what its history was at the horizon.</summary>
    /// <param name="isLive">Tells whether an ended key still exists. Once all keys of the old pieces are erased, those pieces have no data to lose.</param>
    public bool DependsOnLaterEntries(Func<string, bool> isLive) => HasLaterEnd
        ? !(History.IsEnded && Old.All(stored => stored.Piece.Key is { } key && History.EndedKeys.Contains(key) && !isLive(key)))
        : HasGap(History) || IsRecentlyAccepted(History);

    // Pieces that overlap leave no gap: two vault processes may have cut the same entries differently.
    private static bool HasGap(VaultHistory history)
    {
        var reached = history.Tip.Sequence;
        foreach (var piece in history.Detached.Select(stored => stored.Piece).OrderBy(piece => piece.First))
        {
            if (piece.First > reached + 1)
                return true;
            reached = Math.Max(reached, piece.Last);
        }

        return false;
    }

    private bool IsRecentlyAccepted(VaultHistory history) =>
        history.Pieces is [{ Piece.Kind: PieceKind.Accepted } first, ..] && first.Pack.Name.Time >= Horizon;
}
