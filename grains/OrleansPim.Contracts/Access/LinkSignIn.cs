namespace OrleansPim.Contracts.Access;

/// <summary>The result of using a valid <see cref="LinkPurpose.SignIn"/> link.</summary>
/// <param name="Owner">The device with whose rights the subscriber is signed in, or <see langword="null"/> if no device owns the account.</param>
[GenerateSerializer, Immutable, Alias("pim.LinkSignIn")]
public sealed record LinkSignIn([property: Id(0)] DeviceInfo? Owner)
{
    /// <summary>Gets the <see cref="SignInInfo.MailStamp"/> with which the session ends. It is 0 from a silo before 0.5.0.</summary>
    [Id(53)]
    public long MailStamp { get; init; }
}
