namespace OrleansPim.Contracts.Access;

/// <summary>The access that was revoked together with a device, because it was derived from that device's password.</summary>
/// <param name="RecoveryCodes">The unused recovery codes that the device created.</param>
/// <param name="Links">The unused one-time links that the device created.</param>
/// <param name="CalendarLinks">The secret calendar URLs that the device created, if staff created its password.</param>
/// <param name="Devices">The devices that were added through the device, directly or indirectly, if staff created its password.</param>
[GenerateSerializer, Immutable, Alias("pim.RevokedAccess")]
public sealed record RevokedAccess(
    [property: Id(0)] int RecoveryCodes, [property: Id(1)] int Links, [property: Id(2)] int CalendarLinks, [property: Id(3)] int Devices);
