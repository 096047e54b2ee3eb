namespace OrleansPim.Client.Administration;

/// <summary>What the old version has observed during the current step. The counts start again if the silo that keeps them stops.</summary>
/// <param name="Cohort">The calls for the cohort.</param>
/// <param name="Others">The calls for all other subscribers.</param>
/// <param name="Checked">The cohort's changes whose ledger entries were compared with their requests.</param>
/// <param name="Unchecked">The cohort's changes that could not be compared, because there were too many or their ledgers could not be read.</param>
public sealed record RolloutEvidence(RolloutCallFigures Cohort, RolloutCallFigures Others, long Checked, long Unchecked);
