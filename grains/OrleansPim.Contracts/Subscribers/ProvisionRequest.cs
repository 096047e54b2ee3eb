namespace OrleansPim.Contracts.Subscribers;

/// <summary>A request to create a subscriber with the default collections and a first device.</summary>
[GenerateSerializer, Immutable, Alias("pim.ProvisionRequest")]
public sealed record ProvisionRequest
{
    /// <summary>Gets the idempotency key. A retry must use the same id.</summary>
    [Id(0)]
    public required RequestId RequestId { get; init; }

    /// <summary>Gets the first device, which gets an app password.</summary>
    [Id(1)]
    public required DeviceId Device { get; init; }

    /// <summary>Gets the profile, which is committed with the subscriber, or <see langword="null"/> if it is unknown.</summary>
    [Id(2)]
    public SubscriberProfile? Profile { get; init; }

    /// <summary>Gets the lifetime of a one-time link for the account password. If set, the link is created instead of a device and its password.</summary>
    /// <remarks>An older silo creates the device anyway, and returns its credential.</remarks>
    [Id(3)]
    public TimeSpan? LinkLifetime { get; init; }

    /// <summary>Gets the run number, starting at 1, if the subscriber is provisioned from a list. The subscriber is then not kept in memory.</summary>
    /// <remarks>A retry replaces the first password or link only if no later run has replaced it and the account is otherwise unchanged.</remarks>
    [Id(4)]
    public int? Run { get; init; }

    /// <summary>Gets a value indicating whether no device has earlier data of this subscriber. After a total loss, other accounts start on hold.</summary>
    [Id(5)]
    public bool IsNew { get; init; }

    /// <summary>Gets the plan, which is committed with the subscriber, or <see langword="null"/> for the deployment's defaults.</summary>
    [Id(120)]
    public AccountPlan? Plan { get; init; }

    /// <summary>Gets 2 for the second owner of a recycled number, whose id ends in <c>.2</c>, and so on. It is 0 for every other account.</summary>
    [Id(121)]
    public int Generation { get; init; }

    /// <summary>Gets the phone number, which is committed with the subscriber.</summary>
    [Id(330)]
    internal SetNumber? Number { get; init; }
}
