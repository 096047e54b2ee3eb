namespace OrleansPim.Client.Administration;

/// <summary>What the old version has observed during the current step. The counts start again if the silo that keeps them stops.</summary>
/// <param name="Cohort">The calls for the cohort.</param>
/// <param name="Others">The calls for all other subscribers.</param>
/// <param name="Checked">The cohort's changes whose ledger entries were compared with their requests.</param>
/// <param name="Unchecked">The cohort's changes that could not be compared, because there were too many or their ledgers could not be read.</param>
public sealed record RolloutEvidence(RolloutCallFigures Cohort, RolloutCallFigures Others, long Checked, long Unchecked)
{
    /// <summary>Gets the cohort's reads that an old silo has answered too, or <see langword="null"/> if the old processes compare none.</summary>
    public long? Reads { get; init; }

    /// <summary>Gets the requests of new gateways that were compared with those of old ones, or <see langword="null"/> if no new gateway reports.</summary>
    public long? GatewayRequests { get; init; }

    /// <summary>Gets the changing calls of new silos that an old one has decided again, or <see langword="null"/> if the old version cannot.</summary>
    public long? Decisions { get; init; }
}
