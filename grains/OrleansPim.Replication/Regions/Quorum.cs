namespace OrleansPim.Replication.Register;

/// <summary>Represents the number of healthy replicas needed for a decision. Any two quorums share a replica.</summary>
/// <param name="Replicas">The number of voting replicas: 3 or 5, or 4 during a resize. This is never the number that currently respond.</param>
public readonly record struct Quorum(int Replicas)
{
    /// <summary>Gets the size of a quorum: floor(N/2) + 1.</summary>
    public int Size => (Replicas / 2) + 1;

    /// <summary>Gets the number of replicas that can fail without losing the quorum.</summary>
    public int Tolerated => Replicas - Size;
}
