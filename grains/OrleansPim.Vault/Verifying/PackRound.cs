using OrleansPim.Replication.Verification;
using OrleansPim.Vault.Index;
using OrleansPim.Vault.Notes;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Seals;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Verifying;

/// <summary>Reads all packs in rounds, oldest first, so that bit rot is found while the regions still have the data.</summary>
/// <remarks>
/// A round is spread over most of the interval, and includes the packs that are written meanwhile. Its progress is stored in the vault, so a restart
/// resumes it. Without stored progress, packs count as unverified since they were written. Of an old pack with only photos, a round may read only the
/// footer (<see cref="PhotoTurns"/>). Not thread-safe, but the other methods may run while <see cref="GoOnAsync"/> waits.
/// </remarks>
internal sealed class PackRound
{
    /// <summary>The share of the interval that a round takes. The rest is a reserve for late runs.</summary>
    private const double RoundShare = 0.9;

    /// <summary>The share of the time between runs that a retry may take, because the next backup waits for it.</summary>
    private const double RetryShare = 0.25;

    /// <summary>The number of packs that are read at the same time.</summary>
    private const int Concurrency = 4;

    /// <summary>The resolution with which a round records when packs were read.</summary>
    private const int SpansPerRound = 24;

    private static readonly TimeSpan NoteInterval = TimeSpan.FromHours(1);

    private readonly IVaultStore _store;
    private readonly TimeProvider _time;
    private readonly PackReader _reader;
    private readonly List<DamagedPackException> _damaged = [];

    // The unreadable packs that a retry found damaged or missing. Like all such packs, they are read again only after a restart.
    private readonly HashSet<string> _lost = new(StringComparer.Ordinal);

    // The days on which this round has found damage, and how far their other packs have been read since.
    private readonly HashSet<DateOnly> _suspectDays = [];
    private readonly Queue<(DateTimeOffset After, DateOnly Day)> _neighbours = new();
    private VerificationNote _note;
    private VerificationNote? _saved;
    private bool _hasStepped;
    private int _retries;

    private PackRound(IVaultStore store, TimeProvider time, VerificationNote note) => (_store, _time, _reader, _note) =
        (store, time, new(new CheckedReads(store, maximumUnreadable: int.MaxValue)), note);

    /// <summary>The packs that were found damaged, in the order of discovery. Only a retry or a recheck removes any.</summary>
    public IReadOnlyList<DamagedPackException> Damaged => _damaged;

    /// <summary>Resumes the stored round. Packs that it found damaged are read again, because an operator may have put them back.</summary>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public static async Task<PackRound> OpenAsync(IVaultStore store, VaultSeals seals, TimeProvider time, CancellationToken cancellationToken)
    {
        var now = time.GetUtcNow();
        var stored = await VerificationNote.ReadAsync(store, seals, now, cancellationToken);
        var round = new PackRound(store, time, stored?.Note ?? VerificationNote.Begin(now));
        foreach (var text in round._note.Damaged)
        {
            if (await PackFiles.FindAsync(store, text, cancellationToken) is { } pack)
                await round.VerifyAsync(pack, cancellationToken);
        }

        return round;
    }

    /// <summary>Finds the time since which every pack has been verified or written.</summary>
    /// <param name="packs">All usable packs, in the order of writing.</param>
    public DateTimeOffset FindVerifiedSince(PackTable packs) =>
        packs.Take(1).Concat(packs.After(_note.Reached).Take(1)).Select(_note.VerifiedAt).Append(_time.GetUtcNow()).Min();

    /// <summary>Reads the packs that are due, and adds the damaged ones to <see cref="Damaged"/>.</summary>
    /// <param name="index">The usable packs.</param>
    /// <param name="pace">Determines how many are due.</param>
    /// <param name="cancellationToken">Stops it.</param>
    /// <returns>The progress.</returns>
    /// <exception cref="VaultUnavailableException">The storage failed; the next step continues with the same packs.</exception>
    public async Task<VerificationNote> GoOnAsync(VaultIndex index, VerificationPace pace, CancellationToken cancellationToken)
    {
        var (now, startedAt) = (_time.GetUtcNow(), _time.GetTimestamp());

        // Progress that is dated in the future would stall the round. A small vault stores no progress, and is read again after each start.
        if (_note.IsAhead(now) || (!_hasStepped && index.Length <= pace.MinimumStep))
            _note = VerificationNote.Begin(now);
        _hasStepped = true;
        await ReadNeighboursAsync(index, pace, startedAt, cancellationToken);
        if (await StepAsync(index, pace, startedAt, cancellationToken) && ShareDue(pace, now) >= 1 && _note.RoundBegan < now)
        {
            _note = _note.NextRound(now);
            _suspectDays.Clear();
            await StepAsync(index, pace, startedAt, cancellationToken);
        }

        return _note;
    }

    /// <summary>Stores the progress: the first one after a start, new damage, and otherwise once an hour.</summary>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public async Task SaveAsync(VaultIndex index, VaultSeals seals, VerificationPace pace, CancellationToken cancellationToken)
    {
        var now = _time.GetUtcNow();
        if (index.Length <= pace.MinimumStep || !seals.AreThere)
            return;
        if (_saved is { } saved && saved.Damaged.Count == _damaged.Count
            && (ReferenceEquals(saved, _note) || ((now - saved.WrittenAt).Duration() < NoteInterval && !pace.Pause.IsCancellationRequested)))
        {
            return;
        }

        var note = _note with { WrittenAt = now, Damaged = [.. _damaged.Select(damage => damage.Pack)] };
        _note = note;
        await note.WriteAsync(_store, seals, cancellationToken);
        _saved = note;
    }

    // The share of the vault's bytes that this round must have read before the next step.
    private double ShareDue(VerificationPace pace, DateTimeOffset now) => (now - _note.RoundBegan + pace.RunInterval) / (pace.Interval * RoundShare);

    // Returns whether the round has reached the newest pack.
    private async Task<bool> StepAsync(VaultIndex index, VerificationPace pace, long startedAt, CancellationToken cancellationToken)
    {
        var (now, reached, read) = (_time.GetUtcNow(), _note.Reached, 0L);
        var lacking = (index.Length * ShareDue(pace, now)) - index.Packs.LengthThrough(reached);

        while (index.Packs.After(_note.Reached).Any())
        {
            var batch = new List<Pack>();
            foreach (var pack in index.Packs.After(_note.Reached))
            {
                // The position is a time, so packs with the same time are read together.
                var isTwin = batch is [.., var last] && last.Name.Time == pack.Name.Time;
                if (!isTwin && (batch.Count >= Concurrency || !IsNext(pack)))
                    break;
                batch.Add(pack);
                read += pack.Length;
            }

            if (batch.Count == 0)
                return false;
            await Task.WhenAll(batch.Select(pack => VisitAsync(pack, index.Seals, pace, cancellationToken)));
            _note = _note.Reach(batch[^1].Name.Time, now, pace.Interval / SpansPerRound);
        }

        return true;

        bool IsNext(Pack pack)
        {
            if (pace.Pause.IsCancellationRequested)
                return false;
            var isDue = read < lacking || _note.VerifiedAt(pack) + pace.Interval <= now + (2 * pace.RunInterval);
            return read < pace.MinimumStep || (isDue && _time.GetElapsedTime(startedAt) < pace.StepTime);
        }
    }

    private async Task VisitAsync(Pack pack, VaultSeals seals, VerificationPace pace, CancellationToken cancellationToken)
    {
        if (MaySkipPhotos(pack, pace))
        {
            var hasOnlyPhotos = await HasOnlyPhotosAsync(pack, seals, cancellationToken);
            if (hasOnlyPhotos)
                return;
        }

        await VerifyAsync(pack, cancellationToken);
    }

    private bool MaySkipPhotos(Pack pack, VerificationPace pace)
    {
        if (!pace.ReadsPhotosInTurns || _suspectDays.Contains(PackFiles.DayOf(pack.Name.Time)))
            return false;

        // A first round that finds old packs has lost the notes of earlier rounds.
        var visitedAt = _note.Previous.Count == 0 ? (DateTimeOffset?)null : _note.VerifiedAt(pack);
        var turns = new PhotoTurns(visitedAt, _time.GetUtcNow(), pace.Interval);
        return !turns.IsDue(pack.Name.ToString(), pack.Name.Time);
    }

    // Any doubt makes the caller read the whole pack, which then reports the damage.
    private async Task<bool> HasOnlyPhotosAsync(Pack pack, VaultSeals seals, CancellationToken cancellationToken)
    {
        try
        {
            var opened = await _reader.OpenAsync(new VaultFile(pack.Name.Path, pack.Length), seals, cancellationToken);
            return opened.Footer.Pieces is { Count: > 0 } pieces
                && pieces.All(piece => piece is { Kind: PieceKind.Content, LastHash: null, Length: > PackWriter.PhotoLength });
        }
        catch (DamagedPackException)
        {
            return false;
        }
    }

    // Damage rarely comes alone. So the packs of its day that the round has passed are read at once, and whole.
    private async Task ReadNeighboursAsync(VaultIndex index, VerificationPace pace, long startedAt, CancellationToken cancellationToken)
    {
        if (!pace.ReadsPhotosInTurns)
            _neighbours.Clear();
        while (_neighbours.TryPeek(out var next) && !pace.Pause.IsCancellationRequested && _time.GetElapsedTime(startedAt) < pace.StepTime)
        {
            var batch = index.Packs.After(next.After).Take(Concurrency).Where(pack => PackFiles.DayOf(pack.Name.Time) == next.Day).ToList();
            await Task.WhenAll(batch.Select(pack => VerifyAsync(pack, cancellationToken)));
            _neighbours.Dequeue();
            if (batch.Count > 0)
                _neighbours.Enqueue((batch[^1].Name.Time, next.Day));
        }
    }

    /// <summary>Reads unreadable packs again, until one still fails or the time of a step is over. Each call begins with another one.</summary>
    /// <returns>The names of those that are intact now, and whether others were left for lack of time.</returns>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public async Task<(IReadOnlySet<string> Intact, bool HasMore)> RetryAsync(
        IEnumerable<DamagedPackException> known, VerificationPace pace, CancellationToken cancellationToken)
    {
        var unreadable = known.Where(damage => damage.IsUnreadable && !_lost.Contains(damage.Pack)).ToList();
        var (intact, startedAt, hasMore) = (new HashSet<string>(StringComparer.Ordinal), _time.GetTimestamp(), false);
        var first = unreadable.Count == 0 ? 0 : _retries++ % unreadable.Count;
        try
        {
            foreach (var damage in unreadable.Skip(first).Concat(unreadable.Take(first)))
            {
                hasMore = pace.Pause.IsCancellationRequested || (intact.Count > 0 && _time.GetElapsedTime(startedAt) >= pace.RunInterval * RetryShare);
                if (hasMore)
                    break;
                if (!PackName.TryParse(damage.Pack, out var name))
                    continue;
                await _reader.VerifyAsync(new Pack(name, damage.Length, PackFooter.Omitted), cancellationToken);
                intact.Add(damage.Pack);
            }
        }
        catch (DamagedPackException exception)
        {
            // The pack still fails, so it stays listed as damaged.
            if (!exception.IsUnreadable)
                _lost.Add(exception.Pack);
        }

        _damaged.RemoveAll(damage => intact.Contains(damage.Pack));
        return (intact, hasMore);
    }

    /// <summary>Reads the packs that were found unreadable again, and removes the intact ones from <see cref="Damaged"/>.</summary>
    /// <param name="except">The names of packs that are not read.</param>
    /// <param name="cancellationToken">Stops it.</param>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public async Task RecheckAsync(IReadOnlySet<string> except, CancellationToken cancellationToken)
    {
        foreach (var damage in _damaged.FindAll(damage => damage.IsUnreadable && !except.Contains(damage.Pack)))
        {
            if (!PackName.TryParse(damage.Pack, out var name))
                continue;
            try
            {
                await _reader.VerifyAsync(new Pack(name, damage.Length, PackFooter.Omitted), cancellationToken);
                _damaged.Remove(damage);
            }
            catch (DamagedPackException)
            {
                // The pack still fails, so it stays listed as damaged.
            }
        }
    }

    /// <summary>Reads one pack out of turn, and adds it to <see cref="Damaged"/> if it is.</summary>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public async Task VerifyAsync(Pack pack, CancellationToken cancellationToken)
    {
        try
        {
            await _reader.VerifyAsync(pack, cancellationToken);
        }
        catch (DamagedPackException exception)
        {
            if (!_damaged.Exists(known => known.Pack == exception.Pack))
                _damaged.Add(exception);
            var day = PackFiles.DayOf(pack.Name.Time);
            if (_suspectDays.Add(day))
                _neighbours.Enqueue((new DateTimeOffset(day, TimeOnly.MinValue, TimeSpan.Zero).AddTicks(-1), day));
        }
    }
}

/// <summary>How fast packs are verified.</summary>
/// <param name="Interval">The time within which every pack is read.</param>
/// <param name="RunInterval">The time between two steps.</param>
internal sealed record VerificationPace(TimeSpan Interval, TimeSpan RunInterval)
{
    /// <summary>The bytes that a step reads even if they are not due yet. A vault of at most this size stores no progress.</summary>
    public long MinimumStep { get; init; } = 64 * 1024 * 1024;

    /// <summary>The time after which a step ends although more packs are due. By default, it leaves most of the time between runs to the backups.</summary>
    public TimeSpan StepTime { get; init; } = RunInterval / 4;

    /// <summary>Whether packs with only photos are read in <see cref="PhotoTurns"/>, instead of in every round.</summary>
    public bool ReadsPhotosInTurns { get; init; }

    /// <summary>Ends a step after the current pack, without an exception: the process is stopping.</summary>
    public CancellationToken Pause { get; init; }
}
