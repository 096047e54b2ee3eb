namespace OrleansPim.Contracts.Access;

/// <summary>Who can get into an account, and who tried. No secrets.</summary>
[GenerateSerializer, Immutable, Alias("pim.AccessInfo")]
public sealed record AccessInfo
{
    /// <summary>What has a password.</summary>
    [Id(0)]
    public required IReadOnlyList<DeviceInfo> Devices { get; init; }

    /// <summary>The devices that were signed out last, newest first.</summary>
    [Id(1)]
    public required IReadOnlyList<SignedOutDevice> SignedOut { get; init; }

    /// <summary>Those of the last 30 days, newest first.</summary>
    [Id(2)]
    public required IReadOnlyList<FailedSignIns> FailedSignIns { get; init; }

    /// <summary>The links that still work, oldest first.</summary>
    [Id(3)]
    public required IReadOnlyList<LinkInfo> Links { get; init; }

    /// <summary>How many recovery codes are left.</summary>
    [Id(4)]
    public required int RecoveryCodes { get; init; }

    /// <summary>The device that made the recovery codes, with which they are revoked; <see langword="null"/> if there are none, or it is unknown.</summary>
    [Id(45)]
    public DeviceId? RecoveryCodesBy { get; init; }
}
