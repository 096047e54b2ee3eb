namespace OrleansPim.Contracts.Access;

/// <summary>A browser that stays signed in to the web portal, with the rights of one device's password.</summary>
/// <param name="Id">The id of the request that remembered it. It is not a secret.</param>
/// <param name="Device">The device with whose password it signed in. Revoking or replacing that password also revokes the browser.</param>
/// <param name="Name">The browser and its operating system, such as "Firefox, Windows". It is empty if they are unknown.</param>
/// <param name="Until">The expiry time.</param>
[GenerateSerializer, Immutable, Alias("pim.RememberedBrowser")]
public sealed record RememberedBrowser(
    [property: Id(0)] RequestId Id, [property: Id(1)] DeviceId Device, [property: Id(2)] string Name, [property: Id(3)] DateTimeOffset Until)
{
    /// <summary>The maximum number of browsers per account. A further one replaces the oldest.</summary>
    public const int MaximumCount = 8;

    /// <summary>The maximum length of a name, in ASCII characters.</summary>
    public const int MaximumNameLength = 32;

    /// <summary>The period for which a browser is remembered.</summary>
    public static readonly TimeSpan Lifetime = TimeSpan.FromDays(90);
}
