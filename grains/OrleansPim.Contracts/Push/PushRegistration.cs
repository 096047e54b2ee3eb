namespace OrleansPim.Contracts.Push;

/// <summary>A device's subscription to push notifications for a collection, with the data required to send them (RFC 8030, RFC 8291).</summary>
[GenerateSerializer, Immutable, Alias("pim.PushRegistration")]
public sealed record PushRegistration
{
    /// <summary>The maximum number of registrations per subscriber.</summary>
    public const int Maximum = 50;

    /// <summary>The maximum length of <see cref="Address"/>, in characters.</summary>
    public const int MaximumAddressLength = 1024;

    /// <summary>The length of <see cref="PublicKey"/>, in bytes.</summary>
    public const int PublicKeyLength = 65;

    /// <summary>The length of <see cref="AuthSecret"/>, in bytes.</summary>
    public const int AuthSecretLength = 16;

    /// <summary>The length of <see cref="SenderSecret"/>, in bytes.</summary>
    public const int SenderSecretLength = 32;

    /// <summary>Gets the registered device. Revoking its password ends the registration.</summary>
    [Id(0)]
    public required DeviceId Device { get; init; }

    /// <summary>Gets the subscriber's address book or calendar, or the address of a share mount.</summary>
    [Id(1)]
    public required CollectionId Collection { get; init; }

    /// <summary>Gets the URL at the device's push service.</summary>
    [Id(2)]
    public required string Address { get; init; }

    /// <summary>Gets the device's public key, an uncompressed P-256 point.</summary>
    [Id(3)]
    public required byte[] PublicKey { get; init; }

    /// <summary>Gets the device's authentication secret.</summary>
    [Id(4)]
    public required byte[] AuthSecret { get; init; }

    /// <summary>Gets the secret from which the subscriber's VAPID key and topics are derived. Gateways create it, and silos use it to send.</summary>
    [Id(5)]
    public required byte[] SenderSecret { get; init; }

    /// <summary>Gets the expiry that the device requested, if any. A registration never lasts longer than this, or than <see cref="Lifetime"/>.</summary>
    [Id(6)]
    public DateTimeOffset? RequestedExpiry { get; init; }

    /// <summary>Gets the longest time that a registration lasts unless it is renewed.</summary>
    public static TimeSpan Lifetime { get; } = TimeSpan.FromDays(7);

    /// <summary>Gets the id of the registration.</summary>
    public PushId Id => PushId.Of(Address, Collection);

    /// <summary>Returns a string that omits the address, which is a secret.</summary>
    public override string ToString() => $"PushRegistration {{ Id = {Id} }}";
}
