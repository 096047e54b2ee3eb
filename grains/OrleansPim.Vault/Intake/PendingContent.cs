using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Regions;
using OrleansPim.Vault.Packs;

namespace OrleansPim.Vault.Intake;

/// <summary>The ledgers that were backed up without a pending chunk. Its arrival in the regions changes no head, so they are examined again.</summary>
/// <remarks>Not thread-safe.</remarks>
internal sealed class PendingContent
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromHours(6);

    /// <summary>Within this time after a restore, a restore test reaches every subscriber, and has missing content backed up.</summary>
    private static readonly TimeSpan CatchUp = TimeSpan.FromDays(30);

    private readonly HashSet<LedgerId> _ledgers = [];
    private readonly HashSet<LedgerId> _due = [];
    private DateTimeOffset _retriedAt;

    /// <summary>Whether an earlier process may have left out pending content, because the vault was begun during a recent restore.</summary>
    public static bool MayBeMissing(VaultIdentity vault, RegionSet regions, DateTimeOffset now) =>
        regions.Recoveries.LastRestore is { } restore && (restore.EndedAt ?? now) is var end
        && vault.CreatedAt > restore.Since && vault.CreatedAt <= end && now - end < CatchUp;

    /// <summary>Returns the ledgers to examine in this run: all of them once the restore has ended, and before that every few hours.</summary>
    public IReadOnlyCollection<LedgerId> FindDue(RegionSet regions, DateTimeOffset now)
    {
        if (regions.Restore is null || (now - _retriedAt).Duration() >= RetryInterval)
        {
            _due.UnionWith(_ledgers);
            _ledgers.Clear();
            _retriedAt = now;
        }

        return _due;
    }

    public bool IsDue(LedgerId ledger) => _due.Contains(ledger);

    /// <summary>Records that a backup of a ledger left out a pending chunk.</summary>
    public void Add(LedgerId ledger) => _ledgers.Add(ledger);

    /// <summary>Records that the due ledgers have entered the backlog.</summary>
    public void ClearDue() => _due.Clear();
}
