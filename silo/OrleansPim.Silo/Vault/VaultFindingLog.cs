namespace OrleansPim.Silo.Vault;

/// <summary>Logs what a backup run has found.</summary>
internal sealed partial class VaultFindingLog(ILogger logger)
{
    /// <summary>Logs the postponed ledgers, and each finding that has grown since the previous run.</summary>
    public void Report(VaultState previous, VaultState state)
    {
        if (state.Postponed.Count > 0)
            LogPostponed(state.Postponed.Count, state.Postponed.Values.First());
        if (state.Forked.Count > previous.Forked.Count)
            LogForked(state.Forked.Count);
        if (state.Damaged.Count > previous.Damaged.Count)
            LogDamaged(state.Damaged.Count, state.Damaged[0]);
        if (state.Unsealed.Count > previous.Unsealed.Count)
            LogUnsealed(state.Unsealed.Count, state.Unsealed[0]);
        if (state.Pruning is { HasFailedCheck: true } && previous.Pruning is not { HasFailedCheck: true })
            LogPruningStopped();
    }

    [LoggerMessage(5303, LogLevel.Warning, "{Count} ledgers could not be read for the backup and will be retried. First error: {Reason}")]
    private partial void LogPostponed(int count, string reason);

    [LoggerMessage(5304, LogLevel.Error, "{Count} ledgers have diverged from the backup: the regions were rolled back or tampered with. "
        + "'pim vault status' lists them. The vault keeps its earlier history.")]
    private partial void LogForked(int count);

    [LoggerMessage(5305, LogLevel.Error, "{Count} packs of the vault are damaged or missing. Their data is backed up again if the regions still have it. "
        + "First error: {Reason}")]
    private partial void LogDamaged(int count, string reason);

    [LoggerMessage(5320, LogLevel.Error, "{Count} files in the vault were not written by the vault process and are ignored. "
        + "Find out who can write to the vault. 'pim vault status' lists them all. First file: {File}")]
    private partial void LogUnsealed(int count, string file);

    [LoggerMessage(5329, LogLevel.Error, "A check has stopped a pruning, whose output has the reason. See the runbook PimIntegrityViolation.")]
    private partial void LogPruningStopped();
}
