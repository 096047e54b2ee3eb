namespace OrleansPim.Replication.Seals;

/// <summary>Specifies the level of authentication (sealing) that a deployment requires of the data in its regions. The level never decreases.</summary>
public enum SealStage
{
    /// <summary>No data is authenticated: the deployment was created without a key, or by a version that did not support keys.</summary>
    Unsealed,

    /// <summary>New writes are authenticated, and earlier unauthenticated data is still accepted.</summary>
    Sealing,

    /// <summary>Only authenticated data is accepted.</summary>
    Demanded,
}
