namespace OrleansPim.Contracts.Subscribers;

/// <summary>An admin action on a subscriber's account.</summary>
/// <param name="At">The time of the action.</param>
/// <param name="What">A description of the action in English, such as "revoke the device phone".</param>
/// <param name="Role">The role of the operator: <c>support</c>, <c>operator</c> or <c>owner</c>.</param>
[GenerateSerializer, Immutable, Alias("pim.AccountOrder")]
public sealed record AccountOrder([property: Id(0)] DateTimeOffset At, [property: Id(1)] string What, [property: Id(2)] string Role)
{
    /// <summary>
    /// Gets the reason that was entered at the support desk. It is <see langword="null"/> for other actions, whose reasons only operators can see.
    /// </summary>
    [Id(3)]
    public string? Why { get; init; }

    /// <summary>
    /// Gets one of <see cref="AccountOrderKinds"/>, which lets pages localize the action. If it is unknown or missing, they show <see cref="What"/>.
    /// </summary>
    [Id(4)]
    public string? Kind { get; init; }

    /// <summary>Gets the label of the affected device, or <see langword="null"/> if there is none.</summary>
    [Id(5)]
    public string? Device { get; init; }

    /// <summary>
    /// Gets the time when that device was last used. It is <see langword="null"/> unless the kind is <see cref="AccountOrderKinds.LastUse"/>.
    /// </summary>
    [Id(6)]
    public DateTimeOffset? LastUsedAt { get; init; }
}
