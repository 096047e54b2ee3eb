namespace OrleansPim.Contracts.Access;

/// <summary>What was revoked together with a device, because it was derived from that device's password.</summary>
/// <param name="RecoveryCodes">Unused recovery codes that the device had made.</param>
/// <param name="Links">Unused one-time links that it had made.</param>
/// <param name="CalendarLinks">Secret calendar links that it had made, if staff made its password.</param>
/// <param name="Devices">Devices that were added through it, directly or not, if staff made its password.</param>
[GenerateSerializer, Immutable, Alias("pim.RevokedAccess")]
public sealed record RevokedAccess(
    [property: Id(0)] int RecoveryCodes, [property: Id(1)] int Links, [property: Id(2)] int CalendarLinks, [property: Id(3)] int Devices);
