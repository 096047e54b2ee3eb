namespace OrleansPim.Contracts.Access;

/// <summary>A device that was recently signed out and can be reinstated.</summary>
/// <param name="Device">The device before it was signed out.</param>
/// <param name="At">The time of the sign-out.</param>
/// <param name="By">The device that signed it out, or <see cref="DeviceId.Administration"/>.</param>
[GenerateSerializer, Immutable, Alias("pim.SignedOutDevice")]
public sealed record SignedOutDevice([property: Id(0)] DeviceInfo Device, [property: Id(1)] DateTimeOffset At, [property: Id(2)] DeviceId By)
{
    /// <summary>
    /// Gets the access that was revoked with the device, or <see langword="null"/> from an older silo. It stays revoked if the device is reinstated.
    /// </summary>
    [Id(45)]
    public RevokedAccess? Revoked { get; init; }

    /// <summary>
    /// Determines whether a device may reinstate this one. A device that owns the account may. So may the device that signed it out, unless it is the account
    /// password.
    /// </summary>
    public bool MayBeLetInBy(DeviceInfo device) => device.OwnsAccount || (device.Id == By && Device.Kind != DeviceKind.Account);
}
