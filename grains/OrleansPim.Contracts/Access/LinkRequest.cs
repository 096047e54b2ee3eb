namespace OrleansPim.Contracts.Access;

/// <summary>A request to create a one-time link.</summary>
/// <param name="Purpose">The kind of password that the link issues.</param>
/// <param name="By">The requester: a device, whose revocation also revokes the link, or <see cref="DeviceId.Administration"/>.</param>
[GenerateSerializer, Immutable, Alias("pim.LinkRequest")]
public sealed record LinkRequest([property: Id(0)] LinkPurpose Purpose, [property: Id(1)] DeviceId By)
{
    /// <summary>The maximum length of a device name, in characters.</summary>
    public const int MaximumNameLength = 60;

    /// <summary>The default lifetime of a link.</summary>
    public static readonly TimeSpan DefaultLifetime = TimeSpan.FromMinutes(10);

    /// <summary>The maximum lifetime of a link. It allows for links that are sent by post.</summary>
    public static readonly TimeSpan MaximumLifetime = TimeSpan.FromDays(90);

    /// <summary>Gets the lifetime of the link.</summary>
    [Id(2)]
    public TimeSpan Lifetime { get; init; } = DefaultLifetime;

    /// <summary>Gets the display name of the device, such as "Ann's phone".</summary>
    [Id(3)]
    public string? Name { get; init; }

    /// <summary>
    /// Gets a value indicating whether staff can see the link or chose its recipient. If so, it issues a phone password marked as created by staff, whatever
    /// its purpose. The service's link for <see cref="LinkPurpose.Account"/> still ends the previous account password.
    /// </summary>
    [Id(4)]
    public bool IsSeenByStaff { get; init; }

    /// <summary>Gets the name of the operator who can see the link, and whose revocation ends it; <see langword="null"/> for none.</summary>
    [Id(326)]
    public string? SeenBy { get; init; }

    /// <summary>Gets the phone that gets a new password, or <see langword="null"/> to add a phone.</summary>
    [Id(5)]
    public DeviceId? Replaces { get; init; }

    /// <summary>
    /// Gets the address to which the link is mailed, which must be the profile's; required for <see cref="LinkPurpose.SignIn"/> and
    /// <see cref="LinkPurpose.ConfirmEmail"/>. The link ends with the address. If that is staff-entered or unverified, the link counts as seen by staff.
    /// </summary>
    [Id(47)]
    public string? Email { get; init; }

    /// <summary>
    /// Gets the data that a <see cref="LinkPurpose.Phone"/> password reaches. With the default, a replaced phone keeps its scope. Any other value needs a
    /// finalized upgrade to 0.6.0.
    /// </summary>
    [Id(220)]
    public DeviceScope Scope { get; init; }

    /// <summary>Gets a value indicating whether the redemption of this account link also secures the account.</summary>
    /// <seealso cref="IAccountSecurityGrain.SecureAsync"/>
    [Id(320)]
    public bool SecuresAccount { get; init; }

    /// <summary>Gets a value indicating whether that securing leaves the e-mail address, unconfirmed; see <see cref="AccessInfo.ReturningEmail"/>.</summary>
    [Id(321)]
    public bool KeepsEmail { get; init; }

    /// <summary>Creates the exception for a <see cref="Scope"/> that an older version, which may still run, would ignore.</summary>
    public static InvalidException ScopeUnavailable() => new(
        InvalidReason.UpgradeNotFinalized, "Version 0.5.0 would give this password all data. Upgrade all processes, and then run: pim upgrade finalize");

    /// <summary>Determines whether a text is a valid device name.</summary>
    public static bool IsName(string text) => text.Length <= MaximumNameLength && !text.Any(char.IsControl);
}
