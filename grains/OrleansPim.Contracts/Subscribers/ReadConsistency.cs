namespace OrleansPim.Contracts.Subscribers;

/// <summary>Specifies how fresh a read must be.</summary>
[GenerateSerializer, Alias("pim.ReadConsistency")]
public enum ReadConsistency
{
    /// <summary>Reads from memory. It sees all commits of this activation, and is at most 5 s behind a commit that another activation acknowledged.</summary>
    Bounded = 0,

    /// <summary>Confirms the head with a quorum first, and so sees every commit that was acknowledged anywhere before the call.</summary>
    Linearizable = 1,
}
