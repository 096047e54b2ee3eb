namespace OrleansPim.Contracts.Subscribers;

/// <summary>The result of adding a device.</summary>
/// <param name="Credential">The new credential, or <see langword="null"/> if the request was refused.</param>
/// <param name="Refusal">The reason for the refusal, or <see langword="null"/> if the change is committed.</param>
[GenerateSerializer, Immutable, Alias("pim.AddDeviceResult")]
public sealed record AddDeviceResult([property: Id(0)] DeviceCredential? Credential, [property: Id(1)] RefusalReason? Refusal)
{
    /// <summary>Gets the address that the caller should notify, if this call has replaced or reset the password of an account in use.</summary>
    [Id(53)]
    public string? NoticeEmail { get; init; }
}
