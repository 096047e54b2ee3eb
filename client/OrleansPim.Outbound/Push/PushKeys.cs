using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using OrleansPim.Contracts.Push;

namespace OrleansPim.Outbound.Push;

/// <summary>One subscriber's VAPID key (RFC 8292) and topics.</summary>
/// <remarks>
/// The secret is derived from the sync token key, which every gateway has and which survives a full restore. Silos do not have that key. They read the
/// subscriber's secret from the registrations, and it reveals nothing about other subscribers' secrets.
/// </remarks>
/// <param name="Secret">As in <see cref="PushRegistration.SenderSecret"/>.</param>
internal sealed record PushKeys(byte[] Secret)
{
    private const int TopicLength = 16;

    /// <summary>Half of the allowed maximum of 24 hours, to tolerate clock skew.</summary>
    private static readonly TimeSpan TokenLifetime = TimeSpan.FromHours(12);

    public static PushKeys Of(string syncTokenKey, SubscriberId subscriber) =>
        new(Derive(Convert.FromBase64String(syncTokenKey), $"push {subscriber.Value}", PushRegistration.SenderSecretLength));

    /// <summary>The topic that identifies a collection in messages. It is derived from the collection's id, so it survives a deletion and restore.</summary>
    public string TopicOf(CollectionId collection) => Base64Url.EncodeToString(Derive(Secret, $"topic {(int)collection.Kind} {collection.Name}", TopicLength));

    /// <summary>The public key, as devices hand it to their push services.</summary>
    public string PublicKey()
    {
        using var key = NewSigningKey();
        return PublicKeyOf(key);
    }

    /// <summary>The value of the <c>Authorization</c> header of a message.</summary>
    public string Authorize(Uri address, string? contact, DateTimeOffset now)
    {
        // The origin includes the port, unless it is the scheme's default.
        var claims = new JsonObject { ["aud"] = address.GetLeftPart(UriPartial.Authority), ["exp"] = (now + TokenLifetime).ToUnixTimeSeconds() };
        if (!string.IsNullOrEmpty(contact))
            claims["sub"] = contact;
        var signed = $"{Base64Url.EncodeToString("""{"typ":"JWT","alg":"ES256"}"""u8)}.{Base64Url.EncodeToString(Encoding.UTF8.GetBytes(claims.ToJsonString()))}";
        using var key = NewSigningKey();
        return $"vapid t={signed}.{Base64Url.EncodeToString(key.SignData(Encoding.ASCII.GetBytes(signed), HashAlgorithmName.SHA256))}, k={PublicKeyOf(key)}";
    }

    private static byte[] Derive(byte[] secret, string purpose, int length) =>
        HKDF.DeriveKey(HashAlgorithmName.SHA256, secret, length, info: Encoding.UTF8.GetBytes(purpose));

    private static string PublicKeyOf(ECDsa key) => Base64Url.EncodeToString(PushEncryption.PointOf(key));

    private ECDsa NewSigningKey()
    {
        // Clearing the top bit keeps the private key below the order of the curve.
        var number = Derive(Secret, "vapid", 32);
        number[0] &= 0x7f;
        return ECDsa.Create(new ECParameters { Curve = ECCurve.NamedCurves.nistP256, D = number });
    }
}
