namespace OrleansPim.Contracts.Subscribers;

/// <summary>The result of a <see cref="ProvisionRequest"/>.</summary>
[GenerateSerializer, Immutable, Alias("pim.ProvisionResult")]
public sealed record ProvisionResult
{
    /// <summary>Gets a value indicating whether this request created the subscriber. If the subscriber already existed, nothing changed.</summary>
    [Id(0)]
    public required bool Created { get; init; }

    /// <summary>Gets the credential of the first device, or <see langword="null"/> if the subscriber already existed. It is shown only once.</summary>
    [Id(1)]
    public DeviceCredential? Credential { get; init; }

    /// <summary>Gets a value indicating whether the new subscriber has a profile. An older silo ignores the requested profile.</summary>
    [Id(2)]
    public bool HasProfile { get; init; }

    /// <summary>
    /// Gets the one-time link, if one was requested instead of a credential. It is shown only once; a retry returns a new link that replaces it.
    /// </summary>
    [Id(3)]
    public OneTimeLink? Link { get; init; }

    /// <summary>Gets a value indicating whether the account was created on hold, for <see cref="HeldReason.TotalLoss"/>.</summary>
    [Id(4)]
    public bool IsOnHold { get; init; }
}
