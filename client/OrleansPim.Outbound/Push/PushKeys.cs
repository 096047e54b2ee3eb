using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using OrleansPim.Contracts.Push;

namespace OrleansPim.Gateway.Push;

/// <summary>One subscriber's VAPID key (RFC 8292) and topics.</summary>
/// <remarks>
/// All come of the key of sync tokens, which every gateway has and which outlasts a restore of everybody. Silos do not have that: they find the
/// subscriber's secret beside the registrations, and it tells nothing of anybody else's.
/// </remarks>
/// <param name="Secret">As in <see cref="PushRegistration.SenderSecret"/>.</param>
internal sealed record PushKeys(byte[] Secret)
{
    private const int TopicLength = 16;

    /// <summary>Half of the most that is allowed, for clocks that differ.</summary>
    private static readonly TimeSpan TokenLifetime = TimeSpan.FromHours(12);

    public static PushKeys Of(string syncTokenKey, SubscriberId subscriber) =>
        new(Derive(Convert.FromBase64String(syncTokenKey), $"push {subscriber.Value}", PushRegistration.SenderSecretLength));

    /// <summary>What names a collection in messages. It belongs to the address, so it is the same after a collection was deleted and brought back.</summary>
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
        // The origin has the port, unless that is the usual one.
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
        // Without its first bit the number is below the order of the curve.
        var number = Derive(Secret, "vapid", 32);
        number[0] &= 0x7f;
        return ECDsa.Create(new ECParameters { Curve = ECCurve.NamedCurves.nistP256, D = number });
    }
}
