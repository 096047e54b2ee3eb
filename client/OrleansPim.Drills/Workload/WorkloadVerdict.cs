namespace OrleansPim.Drills.Workload;

/// <summary>The results of the consistency checks on a workload's history.</summary>
/// <param name="Requests">How many requests were sent.</param>
/// <param name="Acknowledged">How many writes were acknowledged.</param>
/// <param name="Unknown">How many writes have an unknown outcome.</param>
/// <param name="Refused">How many writes were refused, typically because another write came first.</param>
/// <param name="Reads">How many reads were answered.</param>
/// <param name="Lost">Acknowledged changes that are missing.</param>
/// <param name="Violations">Descriptions of histories that are not linearizable, and of retries that were not idempotent.</param>
/// <param name="Deleted">Contacts that are missing from a listing although no client deleted them.</param>
/// <param name="Unread">Contacts that could not be read back, so that their state is unknown.</param>
/// <param name="Replayed">How many acknowledged writes were sent once more under their request ids.</param>
internal sealed record WorkloadVerdict(
    int Requests,
    int Acknowledged,
    int Unknown,
    int Refused,
    int Reads,
    IReadOnlyList<LostChange> Lost,
    IReadOnlyList<string> Violations,
    IReadOnlyList<string> Deleted,
    IReadOnlyList<string> Unread,
    int Replayed);
