namespace OrleansPim.Contracts.Subscribers;

/// <summary>An app password. It is shown only once, because only its salted hash is stored.</summary>
/// <param name="Device">The device that the password belongs to.</param>
/// <param name="Password">At least 128 random bits, encoded as letters and digits.</param>
[GenerateSerializer, Immutable, Alias("pim.DeviceCredential")]
public sealed record DeviceCredential([property: Id(0)] DeviceId Device, [property: Id(1)] string Password)
{
    /// <summary>Returns a string that omits the password, to keep it out of logs.</summary>
    public override string ToString() => $"DeviceCredential {{ Device = {Device} }}";
}
