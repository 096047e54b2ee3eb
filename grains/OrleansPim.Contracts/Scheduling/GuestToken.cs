using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using System.Text;

namespace OrleansPim.Contracts.Scheduling;

/// <summary>Names the organizer, the event and the guest of a mailed invitation. It is part of the reply address and of the link in the mail.</summary>
/// <remarks>
/// The token has digests of the organizer, the event and the guest, and a MAC of 80 bits under the organizer's secret. It is short enough for the local
/// part of an address, and survives mail servers that change the case.
/// </remarks>
[GenerateSerializer, Immutable, Alias("pim.GuestToken")]
public sealed record GuestToken
{
    /// <summary>The length of a token, in characters.</summary>
    public const int Length = OrganizerLength + EventLength + GuestLength + MacLength;

    private const int OrganizerLength = 8, EventLength = 10, GuestLength = 10, MacLength = 20;

    private GuestToken(string value) => Value = value;

    /// <summary>Gets the text, in lower-case hexadecimal digits.</summary>
    [Id(0)]
    public string Value { get; }

    /// <summary>Gets the <see cref="DigestOf"/> the organizer. Several subscribers may have the same.</summary>
    public int OrganizerDigest => BinaryPrimitives.ReadInt32BigEndian(Convert.FromHexString(Value.AsSpan(0, OrganizerLength)));

    /// <summary>Returns the digest by which a token names a subscriber.</summary>
    public static int DigestOf(SubscriberId subscriber) => BinaryPrimitives.ReadInt32BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes(subscriber.Value)));

    /// <summary>Creates the token for a guest's normalized address.</summary>
    public static GuestToken Create(SubscriberId organizer, ReadOnlySpan<byte> secret, string uid, string guest) =>
        Compose(organizer, secret, uid, $"guest {guest} {uid}");

    /// <summary>Creates the token for a subscriber's answer to an outside organizer. Use a secret that signs no invitations.</summary>
    public static GuestToken CreateForAnswer(SubscriberId subscriber, ReadOnlySpan<byte> secret, string uid, string organizer) =>
        Compose(subscriber, secret, uid, $"organizer {organizer}");

    /// <summary>Tries to parse a token, ignoring case.</summary>
    public static bool TryParse(string? text, [NotNullWhen(true)] out GuestToken? token)
    {
        token = text is { Length: Length } && text.All(char.IsAsciiHexDigit) ? new GuestToken(text.ToLowerInvariant()) : null;
        return token is not null;
    }

    /// <summary>Determines in constant time whether the token was created with a secret. An empty secret has created none.</summary>
    public bool IsSignedWith(ReadOnlySpan<byte> secret) => !secret.IsEmpty && CryptographicOperations.FixedTimeEquals(
        Encoding.ASCII.GetBytes(Value[^MacLength..]), Encoding.ASCII.GetBytes(Sign(secret, Value[..^MacLength], MacLength)));

    /// <summary>Determines whether the token may be for an event. Confirm a match by comparing the token with the result of <see cref="Create"/>.</summary>
    public bool MayName(ReadOnlySpan<byte> secret, string uid) =>
        Value.AsSpan(OrganizerLength, EventLength).SequenceEqual(Sign(secret, $"event {uid}", EventLength));

    /// <summary>Determines whether <see cref="CreateForAnswer"/> has created the token for an organizer's normalized address.</summary>
    public bool IsAnswerTo(ReadOnlySpan<byte> secret, string organizer) =>
        Value.AsSpan(OrganizerLength + EventLength, GuestLength).SequenceEqual(Sign(secret, $"organizer {organizer}", GuestLength));

    /// <inheritdoc/>
    public override string ToString() => Value;

    private static GuestToken Compose(SubscriberId subscriber, ReadOnlySpan<byte> secret, string uid, string recipient)
    {
        var names = $"{DigestOf(subscriber):x8}{Sign(secret, $"event {uid}", EventLength)}{Sign(secret, recipient, GuestLength)}";
        return new GuestToken(names + Sign(secret, names, MacLength));
    }

    private static string Sign(ReadOnlySpan<byte> secret, string text, int length) =>
        Convert.ToHexStringLower(HMACSHA256.HashData(secret, Encoding.UTF8.GetBytes(text)), 0, length / 2);
}
