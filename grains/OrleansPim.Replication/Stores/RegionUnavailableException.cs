namespace OrleansPim.Replication.Stores;

/// <summary>The exception that is thrown when a region store could not perform or confirm an operation.</summary>
/// <param name="reason">The kind of failure.</param>
/// <param name="message">A message for the operator, which contains no stored content.</param>
/// <param name="innerException">The provider's exception.</param>
public sealed class RegionUnavailableException(RegionFailure reason, string message, Exception? innerException = null)
    : Exception(message, innerException)
{
    /// <summary>Gets the kind of failure.</summary>
    public RegionFailure Reason { get; } = reason;

    /// <summary>Gets the retry delay that the store requested, or <see langword="null"/> if it specified none.</summary>
    /// <remarks>Zero means that the store may be overloaded, and leaves the length of the pause to the caller.</remarks>
    public TimeSpan? RetryAfter { get; init; }

    /// <summary>Gets whether this machine's clock is the likely cause. By default it is the value of the failure that this one wraps.</summary>
    public bool IsClockSkew { get; init; } = innerException is RegionUnavailableException { IsClockSkew: true };

    /// <summary>Whether a server sent this failure as its response. By default it is the value of the failure that this one wraps.</summary>
    internal bool IsResponse { get; init; } = innerException is RegionUnavailableException { IsResponse: true };

    /// <summary>Whether the store began to read a blob and could not finish, as with a bad sector or a response that breaks off.</summary>
    internal bool IsBrokenRead { get; init; } = innerException is RegionUnavailableException { IsBrokenRead: true };

    /// <summary>Whether the cause may be in the requested blob alone. Only further requests can tell.</summary>
    internal bool MayConcernOneBlob =>
        IsBrokenRead || (IsResponse && !(RetryAfter > TimeSpan.Zero) && Reason is RegionFailure.Unreachable or RegionFailure.Denied);

    /// <summary>With <see cref="RegionFailure.Unreadable"/>: the damaged version, or <see langword="null"/> if its reads only time out.</summary>
    internal BlobVersion? DamagedVersion { get; init; }

    /// <summary>With <see cref="RegionFailure.KeyMissing"/> after a read: the blob as it is stored.</summary>
    internal Blob? Undecrypted { get; init; }

    /// <summary>
    /// With <see cref="RegionFailure.KeyMissing"/>: whether the key is one that a recreated ring lacks. The failure then concerns this blob alone, and lasts
    /// until an operator supplies the key.
    /// </summary>
    internal bool IsKeyOutsideRing { get; init; }

    /// <summary>Whether the same request may succeed a moment later.</summary>
    internal bool IsTransient => Answer is StoreAnswer.Throttled or StoreAnswer.ServerTimeout or StoreAnswer.Silent or StoreAnswer.Failed;

    /// <summary>The meaning of the failure.</summary>
    internal StoreAnswer Answer => Reason switch
    {
        RegionFailure.Busy => StoreAnswer.Throttled,
        RegionFailure.TimedOut => IsResponse ? StoreAnswer.ServerTimeout : StoreAnswer.Silent,
        RegionFailure.Unreachable => IsResponse ? StoreAnswer.Failed : StoreAnswer.Silent,
        RegionFailure.Locked => StoreAnswer.Locked,
        RegionFailure.Corrupt or RegionFailure.Archived or RegionFailure.Unreadable or RegionFailure.Quarantined => StoreAnswer.Unusable,
        _ => StoreAnswer.Misconfigured,
    };
}
