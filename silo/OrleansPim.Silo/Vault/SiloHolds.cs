using OrleansPim.Grains.Holds;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Vault.Forks;
using OrleansPim.Vault.Intake;

namespace OrleansPim.Silo.Vault;

/// <summary>Tells the vault process whether the silos have stored the holds for its marks, which it keeps only in memory (rule F5). Not thread-safe.</summary>
internal sealed class SiloHolds(LedgerSettings regions)
{
    /// <summary>Silos that never fetch the marks still take changes, which then need their backup.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(15);

    private Dictionary<string, long> _markedAt = [];

    /// <summary>Checks that every mark has its hold, or has waited too long for it.</summary>
    /// <exception cref="ReplicationException">A hold may still be missing; repeat the call.</exception>
    public async Task RequireAsync(IReadOnlyList<VaultMark> marks, CancellationToken cancellationToken)
    {
        var now = regions.Time.GetTimestamp();
        _markedAt = marks.ToDictionary(mark => mark.Subscriber, mark => _markedAt.GetValueOrDefault(mark.Subscriber, now), StringComparer.Ordinal);
        var recent = _markedAt.Where(pair => regions.Time.GetElapsedTime(pair.Value) < Patience).Select(pair => pair.Key).ToList();
        if (recent.Count == 0)
            return;
        var held = await HoldRegister.ReadHeldAsync(ReadOnlyRegions.Of(regions), cancellationToken);
        if (!held.IsSupersetOf(recent))
            throw new QuorumUnavailableException("Its ledger lacks changes that the vault has. It is backed up once a silo has put it on hold.");
    }
}
