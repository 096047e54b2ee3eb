namespace OrleansPim.Contracts.Sharing;

/// <summary>Specifies whether a grant currently gives access, according to the owner's ledger.</summary>
[GenerateSerializer, Alias("pim.ShareStanding")]
public enum ShareStanding
{
    /// <summary>The grant gives access.</summary>
    Open = 1,

    /// <summary>The owner's ledger has lost entries, which may have included a revocation. Access resumes when the owner grants it again.</summary>
    Paused = 2,

    /// <summary>The collection or the owner's account is deleted. Access resumes if it is restored.</summary>
    Gone = 3,

    /// <summary>The owner has permanently revoked the grant.</summary>
    Ended = 4,
}
