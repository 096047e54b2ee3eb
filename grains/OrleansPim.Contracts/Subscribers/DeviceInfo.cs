namespace OrleansPim.Contracts.Subscribers;

/// <summary>One device that may act for a subscriber.</summary>
/// <param name="Id">Its label.</param>
/// <param name="CreatedAt">When its app password was made.</param>
/// <param name="LastUsedAt">
/// When it was used last, to within an hour: its newest change, or a later login that the silo remembers; <see langword="null"/> if neither is known.
/// </param>
[GenerateSerializer, Immutable, Alias("pim.DeviceInfo")]
public sealed record DeviceInfo(
    [property: Id(0)] DeviceId Id, [property: Id(1)] DateTimeOffset CreatedAt, [property: Id(2)] DateTimeOffset? LastUsedAt = null)
{
    /// <summary>Whether somebody of the service made its password for an existing account, and so may know it: such a device cannot delete the account.</summary>
    [Id(3)]
    public bool IsByStaff { get; init; }

    /// <summary>What people call it; <see langword="null"/> if it has only its label.</summary>
    [Id(4)]
    public string? Name { get; init; }

    /// <summary>What its password is for.</summary>
    [Id(5)]
    public DeviceKind Kind { get; init; }

    /// <summary>Differs whenever a device of this label is made or let in again, so what is bound to it ends with the device. No secret; 0 from a silo of an older release.</summary>
    [Id(6)]
    public long Stamp { get; init; }

    /// <summary>Who made the link by which it came; <see langword="null"/> if it came in another way.</summary>
    [Id(7)]
    public DeviceId? AddedBy { get; init; }

    /// <summary>
    /// If <see cref="IsByStaff"/>: when staff made the password from which this one is derived, by adding, renewing or letting in again.
    /// <see langword="null"/> if that is <see cref="CreatedAt"/>.
    /// </summary>
    [Id(45)]
    public DateTimeOffset? StaffOriginAt { get; init; }

    /// <summary>Whether it may delete the account, and open ways to own it: recovery codes, the account's own password, the address to which links are sent.</summary>
    public bool OwnsAccount => Kind != DeviceKind.Phone && !IsByStaff;
}
