namespace OrleansPim.Contracts.Access;

/// <summary>A device that was signed out lately, and can be let in again.</summary>
/// <param name="Device">The device as it was.</param>
/// <param name="At">When.</param>
/// <param name="By">Who did it: a device, or <see cref="DeviceId.Administration"/>.</param>
[GenerateSerializer, Immutable, Alias("pim.SignedOutDevice")]
public sealed record SignedOutDevice([property: Id(0)] DeviceInfo Device, [property: Id(1)] DateTimeOffset At, [property: Id(2)] DeviceId By)
{
    /// <summary>What was revoked with it, and stays revoked if it is let in again; <see langword="null"/> from a silo of an older release.</summary>
    [Id(45)]
    public RevokedAccess? Revoked { get; init; }

    /// <summary>Whether a device may let it in again: who owns the account, and who signed it out.</summary>
    public bool MayBeLetInBy(DeviceInfo device) => device.OwnsAccount || (device.Id == By && Device.Kind != DeviceKind.Account);
}
