using OrleansPim.Grains.State;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Verification;

namespace OrleansPim.Simulation.Checks;

/// <summary>Reads every blob that a subscriber's head leads to, and the content of its current state.</summary>
internal static class WholeLedger
{
    /// <summary>Returns the state that the history adds up to.</summary>
    /// <exception cref="Violation">A blob is in no region, or the history does not lead to the head.</exception>
    public static async Task<SubscriberState> ReadAsync(LedgerSettings settings, LedgerId id)
    {
        var findings = new VerificationFindings();
        var replicas = new ReplicaVerification(settings, findings);
        var state = await new LedgerVerification<SubscriberState>(id, findings, replicas).RunAsync(CancellationToken.None);
        foreach (var hash in state?.Chunks() ?? [])
            await replicas.ReadAsync("content", new LedgerKeys(id).Content(hash), hash, CancellationToken.None);
        return state is not null && !replicas.HasLost ? state : throw new Violation("content", $"{id} lost data: {string.Join(' ', findings.Problems)}");
    }
}
