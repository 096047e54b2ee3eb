using OrleansPim.Silo.Rollouts.Decisions;

namespace OrleansPim.Silo.Rollouts.Judging;

/// <summary>Judges the new version of a rollout by what the gateways report, and stops the rollout. A cluster has one, with key 0, on an old silo.</summary>
[Alias("pim.IRolloutJudgeGrain")]
internal interface IRolloutJudgeGrain : IGrainWithIntegerKey
{
    /// <summary>The most receipts or samples in one call.</summary>
    const int MaximumReceipts = 256;

    /// <summary>Takes a gateway's calls since its last report.</summary>
    /// <param name="version">The gateway's version. The calls of a new gateway are no evidence about silos.</param>
    /// <param name="observed">The cohort that the gateway observed; <see langword="null"/> if none.</param>
    /// <param name="counts">Its calls; <see langword="null"/> if it observed nothing.</param>
    /// <param name="dropped">The number of receipts that it had to drop.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <returns>The cohort to observe from now on; <see langword="null"/> for none.</returns>
    [Alias("Report"), ResponseTimeout("00:00:05")]
    Task<Cohort?> ReportAsync(string version, Cohort? observed, CallCounts? counts, int dropped, CancellationToken cancellationToken);

    /// <summary>Compares receipts with the ledgers. When the call returns, any damage is in the rollout's record, and is repaired.</summary>
    /// <returns>The subscribers whose ledgers cannot be read or repaired now. The gateway sends their receipts again.</returns>
    [Alias("Check")]
    Task<IReadOnlyList<string>> CheckAsync(IReadOnlyList<ChangeReceipt> receipts, CancellationToken cancellationToken);

    /// <summary>Compares responses to reads with this silo's own. When the call returns, any difference is in the rollout's record.</summary>
    [Alias("Compare")]
    Task CompareAsync(IReadOnlyList<ReadSample> samples, CancellationToken cancellationToken);

    /// <summary>Decides a new silo's call with the old code, without any effect.</summary>
    /// <returns>The values of the trial; <see langword="null"/> if it is too expensive or has failed.</returns>
    [Alias("Try")]
    Task<Dictionary<string, string>?> TryAsync(TrialCall call, CancellationToken cancellationToken);

    /// <summary>Counts a change that both versions have decided alike.</summary>
    [Alias("CountDecision")]
    Task CountDecisionAsync(Guid rollout, CancellationToken cancellationToken);

    /// <summary>Returns the counts of the current step.</summary>
    [Alias("GetFindings"), ResponseTimeout("00:00:05")]
    Task<JudgeFindings> GetFindingsAsync(CancellationToken cancellationToken);
}

/// <summary>The judge's counts of the current step.</summary>
/// <param name="Calls">All, failed, slow and held calls, first for the cohort and then for the others.</param>
/// <param name="Checked">The receipts that were compared with entries of the new version.</param>
/// <param name="Unchecked">The receipts that gateways dropped.</param>
/// <param name="HasWitness">Whether a gateway of the old version has reported recently, or may not have had the time.</param>
[GenerateSerializer, Immutable, Alias("pim.JudgeFindings")]
internal sealed record JudgeFindings(
    [property: Id(0)] long[] Calls, [property: Id(1)] long Checked, [property: Id(2)] long Unchecked, [property: Id(3)] bool HasWitness)
{
    /// <summary>The reads that were compared; <see langword="null"/> if the judge or all gateways run version 0.5.0.</summary>
    [Id(4)]
    public long? Reads { get; init; }

    /// <summary>The requests of new gateways that were compared; <see langword="null"/> if no such gateway reports.</summary>
    [Id(5)]
    public long? GatewayRequests { get; init; }

    /// <inheritdoc cref="CohortComparison.IsInDoubt"/>
    [Id(6)]
    public bool IsInDoubt { get; init; }

    /// <summary>The changing calls of new silos that the old code has decided again; <see langword="null"/> if the judge cannot do that.</summary>
    [Id(7)]
    public long? Decisions { get; init; }
}
