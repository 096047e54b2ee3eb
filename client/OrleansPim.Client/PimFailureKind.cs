namespace OrleansPim.Client;

/// <summary>What a front end should tell its phone after an exception. The phone keeps its copy and its unsent changes in every case.</summary>
public enum PimFailureKind
{
    /// <summary>Retry later: the service is unavailable or busy, withholds the data, or does not know whether a change has committed.</summary>
    /// <remarks>It includes holds and paused listings, which <see cref="PimOutcomes.RefusalOf"/> tells apart from an outage.</remarks>
    Unavailable,

    /// <summary>The credential has ended, so the phone must sign in again.</summary>
    SignedOut,

    /// <summary>The credential lacks the right.</summary>
    NotAllowed,

    /// <summary>The sync position has expired or is invalid, such as after a new key, so the phone must sync from the beginning.</summary>
    PositionExpired,

    /// <summary>The item or the request is too large.</summary>
    TooLarge,

    /// <summary>Retry in some minutes: the account is suspended, or the device has uploaded too much at once.</summary>
    Paused,

    /// <summary>The request is wrong, and the same request will fail again.</summary>
    Invalid,
}
