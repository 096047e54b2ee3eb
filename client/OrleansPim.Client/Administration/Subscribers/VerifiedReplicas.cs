namespace OrleansPim.Client.Administration;

/// <summary>The state of one region's replicas of the blobs of one kind.</summary>
/// <param name="Region">The region name.</param>
/// <param name="Intact">The number of replicas that are current and verified by name or checksum.</param>
/// <param name="Missing">The number of missing replicas.</param>
/// <param name="Damaged">The number of replicas that exist but fail verification.</param>
/// <param name="Behind">The number of replicas that are older than the chosen value.</param>
/// <param name="Unavailable">The number of replicas that cannot be checked now.</param>
public sealed record VerifiedReplicas(string Region, long Intact, long Missing, long Damaged, long Behind, long Unavailable);
