namespace OrleansPim.Contracts.Subscribers;

/// <summary>Describes a device that may act for a subscriber.</summary>
/// <param name="Id">The label of the device.</param>
/// <param name="CreatedAt">The time when its app password was created.</param>
/// <param name="LastUsedAt">
/// The time of last use, to within an hour: the newest change, or a later sign-in that the silo remembers. It is <see langword="null"/> if neither is known.
/// </param>
[GenerateSerializer, Immutable, Alias("pim.DeviceInfo")]
public sealed record DeviceInfo(
    [property: Id(0)] DeviceId Id, [property: Id(1)] DateTimeOffset CreatedAt, [property: Id(2)] DateTimeOffset? LastUsedAt = null)
{
    /// <summary>
    /// Gets a value indicating whether staff created the password for an existing account, and may therefore know it. Such a device cannot delete the account.
    /// </summary>
    [Id(3)]
    public bool IsByStaff { get; init; }

    /// <summary>Gets the display name, or <see langword="null"/> if the device has only a label.</summary>
    [Id(4)]
    public string? Name { get; init; }

    /// <summary>Gets the purpose of the device's password.</summary>
    [Id(5)]
    public DeviceKind Kind { get; init; }

    /// <summary>
    /// Gets a value that changes whenever a device with this label is created or reinstated, so that anything bound to it expires with the device. It is not a
    /// secret, and is 0 from an older silo.
    /// </summary>
    [Id(6)]
    public long Stamp { get; init; }

    /// <summary>Gets the creator of the link that added the device, or <see langword="null"/> if it was added in another way.</summary>
    [Id(7)]
    public DeviceId? AddedBy { get; init; }

    /// <summary>
    /// Gets, if <see cref="IsByStaff"/> is set, the time when staff created the password from which this one was derived by adding, renewing or reinstating. It
    /// is <see langword="null"/> if that time is <see cref="CreatedAt"/>.
    /// </summary>
    [Id(45)]
    public DateTimeOffset? StaffOriginAt { get; init; }

    /// <summary>Gets the data that the device reaches. Only a <see cref="DeviceKind.Phone"/> can be limited.</summary>
    [Id(220)]
    public DeviceScope Scope { get; init; }

    /// <summary>
    /// Gets the time of the last sign-out in the web portal, or <see langword="null"/>. The portal refuses the device's earlier sessions, except those of
    /// remembered browsers.
    /// </summary>
    [Id(226)]
    public DateTimeOffset? SessionsValidFrom { get; init; }

    /// <summary>Gets a value indicating whether a reset by staff has ended the password. Its recovery codes and confirmed address still work.</summary>
    [Id(227)]
    public bool IsPasswordEnded { get; init; }

    /// <summary>
    /// Gets a value indicating whether the device may delete the account and set up ways to own it: recovery codes, the account password, and the address to
    /// which links are sent.
    /// </summary>
    public bool OwnsAccount => Kind != DeviceKind.Phone && !IsByStaff;
}
