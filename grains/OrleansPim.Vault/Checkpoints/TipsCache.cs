using OrleansPim.Vault.History;
using OrleansPim.Vault.Index;
using OrleansPim.Vault.Keys;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Reporting;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Checkpoints;

/// <summary>Builds the vault process's index, from a valid checkpoint and the runs of later days, and decides when to write the next checkpoint.</summary>
/// <remarks>Memory use is the same with and without a checkpoint, because pieces are never kept. Not thread-safe.</remarks>
internal sealed class TipsCache(IVaultStore store, KeyRing keys, ScratchSpace scratch, TimeProvider time)
{
    /// <summary>Fewer new pieces than this are read too quickly to be worth a checkpoint.</summary>
    public const int MinimumPieces = 2_000;

    /// <summary>
    /// The new pieces that a checkpoint must cover for each of its subscribers and chunks. It keeps all checkpoints together at a small share of the
    /// packs' size, even where they can never be deleted.
    /// </summary>
    private const int PiecesPerRecord = 4;

    private static readonly TimeSpan MinimumInterval = TimeSpan.FromDays(1);

    private readonly List<string> _rejectedRuns = [];
    private DateTimeOffset _writtenAt = DateTimeOffset.MinValue;

    /// <summary>The temporary storage for the names of the packs and chunks.</summary>
    public ScratchSpace Scratch => scratch;

    /// <inheritdoc cref="IndexScope.Progress"/>
    public WorkProgress? Progress { get; init; }

    /// <summary>Reads the index at a start. Packs whose keys are lost count as damaged, so that their data is backed up again.</summary>
    /// <inheritdoc cref="ReadAsync"/>
    public async Task<VaultIndex> OpenAsync(IReadOnlyCollection<DamagedPackException> known, CancellationToken cancellationToken)
    {
        var index = await ReadAsync(known, cancellationToken);
        var isKept = false;
        try
        {
            var lost = await FindLostKeysAsync(index.Tips, cancellationToken);
            isKept = lost.Count == 0;
            return isKept ? index : await ReadAllAsync(known, new IndexScope { LostKeys = lost }, cancellationToken);
        }
        finally
        {
            if (!isKept)
                index.Dispose();
        }
    }

    /// <summary>Reads the index, with exact tips. A subscriber's tip says how far that subscriber's backup reaches.</summary>
    /// <param name="known">Packs that are known to be damaged.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <exception cref="VaultRefusedException">There is no vault, or this version cannot read it.</exception>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public async Task<VaultIndex> ReadAsync(IReadOnlyCollection<DamagedPackException> known, CancellationToken cancellationToken)
    {
        // Each repetition rejects one more run.
        while (true)
        {
            try
            {
                var resumed = await TryResumeAsync(known, cancellationToken);
                if (resumed is not null)
                    return resumed;
                return await ReadAllAsync(known, new IndexScope { RejectedRuns = _rejectedRuns }, cancellationToken);
            }
            catch (UnusableRunException exception)
            {
                _rejectedRuns.Add(exception.Manifest);
            }
        }
    }

    /// <summary>Writes a checkpoint if one is due.</summary>
    /// <exception cref="VaultUnavailableException">The storage failed; the next attempt is a day later.</exception>
    public async Task SaveAsync(VaultIndex index, CancellationToken cancellationToken)
    {
        var (tips, now) = (index.Tips, time.GetUtcNow());
        if (!tips.IsExact || !keys.Seals.AreThere || (now - _writtenAt).Duration() < MinimumInterval
            || tips.UnsavedPieces < Math.Max(MinimumPieces, PiecesPerRecord * tips.Subscribers.Values.Sum(tip => 1L + tip.Chunks)))
        {
            return;
        }

        _writtenAt = now;
        await Checkpoint.WriteAsync(store, keys.Seals, index, now, cancellationToken);
        tips.UnsavedPieces = 0;
    }

    private async Task<HashSet<(string, string)>> FindLostKeysAsync(VaultTips tips, CancellationToken cancellationToken)
    {
        await keys.RefreshAsync(cancellationToken);
        var lost = new HashSet<(string, string)>();
        foreach (var (subscriber, key) in tips.Subscribers.SelectMany(pair => pair.Value.Keys, (pair, key) => (pair.Key, key)))
        {
            if (await keys.FindAsync(subscriber, key, cancellationToken) is null)
                lost.Add((subscriber, key));
        }

        return lost;
    }

    private async Task<VaultIndex?> TryResumeAsync(IReadOnlyCollection<DamagedPackException> known, CancellationToken cancellationToken)
    {
        if (await Checkpoint.FindAsync(store, keys.Seals, time.GetUtcNow(), cancellationToken) is not { } checkpoint)
            return null;
        _writtenAt = checkpoint.WrittenAt;
        if (await checkpoint.TryLoadAsync(store, scratch, cancellationToken) is not { } tips)
            return null;
        var scope = new IndexScope { Scratch = scratch, Tips = tips, CoveredThrough = checkpoint.Through, RejectedRuns = _rejectedRuns };
        var index = await VaultIndex.ReadAsync(store, known, scope with { Progress = Progress }, cancellationToken);
        if (tips.IsExact && checkpoint.Matches(index.Packs))
            return index;
        index.Dispose();
        return null;
    }

    // Reads again until the tips are exact (VaultTips.IsExact). Each repetition knows more places at which entries must not be merged, and there is at most
    // one for each piece. Usually no repetition is needed, or one after an interrupted pruning.
    private async Task<VaultIndex> ReadAllAsync(IReadOnlyCollection<DamagedPackException> known, IndexScope scope, CancellationToken cancellationToken)
    {
        for (var tips = new VaultTips(scratch: scratch); ; tips = new VaultTips(tips, scratch))
        {
            var index = await VaultIndex.ReadAsync(store, known, scope with { Scratch = scratch, Tips = tips, Progress = Progress }, cancellationToken);
            if (tips.IsExact)
                return index;
            index.Dispose();
        }
    }
}
