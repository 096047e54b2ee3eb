namespace OrleansPim.Contracts.Access;

/// <summary>The devices, links and recovery codes that give access to an account, and its failed sign-ins. Contains no secrets.</summary>
[GenerateSerializer, Immutable, Alias("pim.AccessInfo")]
public sealed record AccessInfo
{
    /// <summary>Gets the devices that have a password.</summary>
    [Id(0)]
    public required IReadOnlyList<DeviceInfo> Devices { get; init; }

    /// <summary>Gets the most recently signed-out devices, newest first.</summary>
    [Id(1)]
    public required IReadOnlyList<SignedOutDevice> SignedOut { get; init; }

    /// <summary>Gets the failed sign-ins of the last 30 days, newest first.</summary>
    [Id(2)]
    public required IReadOnlyList<FailedSignIns> FailedSignIns { get; init; }

    /// <summary>Gets the one-time links that are still valid, oldest first.</summary>
    [Id(3)]
    public required IReadOnlyList<LinkInfo> Links { get; init; }

    /// <summary>Gets the number of unused recovery codes.</summary>
    [Id(4)]
    public required int RecoveryCodes { get; init; }

    /// <summary>
    /// Gets the device that created the recovery codes, or <see langword="null"/> if there are none or it is unknown. Revoking the device revokes the codes.
    /// </summary>
    [Id(45)]
    public DeviceId? RecoveryCodesBy { get; init; }

    /// <summary>Gets who can sign in through the identity provider, or <see langword="null"/> until the upgrade to 0.8.0 is finalized.</summary>
    [Id(46)]
    public ProviderAccessInfo? Provider { get; init; }

    /// <summary>Gets the e-mail address that securing would put in place of the present one: empty for none, or <see langword="null"/> if it stays.</summary>
    [Id(47)]
    public string? ReturningEmail { get; init; }
}
