using OrleansPim.Grains.State;
using OrleansPim.Replication.Ledger;

namespace OrleansPim.Vault.History;

/// <summary>Recognizes a <i>gap state</i>: the state from which a ledger continued after a restore that lacked some entries.</summary>
/// <remarks>
/// Once the pack with those entries is put back, the entries lead to another state at the same sequence. That one is true up to the restore, and the gap
/// state is true for all later entries.
/// </remarks>
internal static class GapState
{
    /// <summary>The entries that such a restore adds to its state: a blank one, and the one that begins the new epoch.</summary>
    public const int FollowingEntries = 2;

    /// <summary>Whether the state at a sequence is a gap state.</summary>
    /// <param name="sequence">The last entry in the state.</param>
    /// <param name="runs">The entries after it, oldest first. Only the first ones are read.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    public static ValueTask<bool> IsAtAsync(long sequence, IAsyncEnumerable<IReadOnlyList<Entry>> runs, CancellationToken cancellationToken) => runs
        .SelectMany(run => run)
        .Where(entry => entry.Sequence > sequence)
        .Take(FollowingEntries)
        .AnyAsync(entry => FormerEpochs.AcceptsGap(entry, sequence), cancellationToken);
}
