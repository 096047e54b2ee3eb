using OrleansPim.Replication.Ledger;

namespace OrleansPim.Vault.Intake;

/// <summary>Handles several ledgers at a time, on the caller's scheduler.</summary>
internal static class LedgerLoop
{
    /// <summary>Runs an action that may load a ledger's whole state.</summary>
    public static Task BackUpEachAsync(IEnumerable<LedgerId> ledgers, Func<LedgerId, CancellationToken, ValueTask> action, CancellationToken stop) =>
        ForEachAsync(ledgers, concurrency: 8, action, stop);

    /// <summary>Runs an action that reads only a ledger's head, which needs little memory.</summary>
    public static Task CompareEachAsync(IEnumerable<LedgerId> ledgers, Func<LedgerId, CancellationToken, ValueTask> action, CancellationToken stop) =>
        ForEachAsync(ledgers, concurrency: 64, action, stop);

    private static Task ForEachAsync(
        IEnumerable<LedgerId> ledgers, int concurrency, Func<LedgerId, CancellationToken, ValueTask> action, CancellationToken stop)
    {
        var options = new ParallelOptions { MaxDegreeOfParallelism = concurrency, CancellationToken = stop, TaskScheduler = TaskScheduler.Current };
        return Parallel.ForEachAsync(ledgers, options, action);
    }
}
