using System.Security.Cryptography;
using OrleansPim.Contracts.Push;

namespace OrleansPim.Outbound.Push;

/// <summary>Encrypts a message for one device, as a single record (RFC 8291 section 3.4, RFC 8188 section 2).</summary>
internal static class PushEncryption
{
    /// <summary>The content coding.</summary>
    public const string Coding = "aes128gcm";

    private const int SaltLength = 16;
    private const int TagLength = 16;
    private const byte Uncompressed = 4;
    private const byte LastRecord = 2;

    /// <summary>4096 bytes, as a big-endian number: the largest record that a push service must accept.</summary>
    private static ReadOnlySpan<byte> RecordSize => [0, 0, 0x10, 0];

    /// <summary>Whether these bytes are a point on P-256.</summary>
    public static bool IsPublicKey(byte[] point)
    {
        if (point is not [Uncompressed, ..] || point.Length != PushRegistration.PublicKeyLength)
            return false;
        try
        {
            Import(point).Dispose();
            return true;
        }
        catch (CryptographicException)
        {
            return false;
        }
    }

    /// <summary>The public half of a key, uncompressed.</summary>
    public static byte[] PointOf(ECAlgorithm key)
    {
        var point = key.ExportParameters(includePrivateParameters: false).Q;
        return [Uncompressed, .. point.X!, .. point.Y!];
    }

    /// <summary>Encrypts under a new key and a new salt.</summary>
    public static byte[] Encrypt(byte[] text, byte[] publicKey, byte[] authSecret)
    {
        using var sender = ECDiffieHellman.Create(ECCurve.NamedCurves.nistP256);
        return Encrypt(text, publicKey, authSecret, sender, RandomNumberGenerator.GetBytes(SaltLength));
    }

    /// <summary>Encrypts under a key and a salt that are used for nothing else.</summary>
    public static byte[] Encrypt(byte[] text, byte[] publicKey, byte[] authSecret, ECDiffieHellman sender, byte[] salt)
    {
        using var receiver = Import(publicKey);
        using var theirs = receiver.PublicKey;
        var ours = PointOf(sender);
        var material = HKDF.DeriveKey(HashAlgorithmName.SHA256, sender.DeriveRawSecretAgreement(theirs), 32, authSecret, [.. "WebPush: info\0"u8, .. publicKey, .. ours]);
        var key = HKDF.DeriveKey(HashAlgorithmName.SHA256, material, 16, salt, [.. "Content-Encoding: aes128gcm\0"u8]);
        var nonce = HKDF.DeriveKey(HashAlgorithmName.SHA256, material, 12, salt, [.. "Content-Encoding: nonce\0"u8]);
        byte[] record = [.. text, LastRecord];
        var (encrypted, tag) = (new byte[record.Length], new byte[TagLength]);
        using var cipher = new AesGcm(key, TagLength);
        cipher.Encrypt(nonce, record, encrypted, tag);
        return [.. salt, .. RecordSize, (byte)ours.Length, .. ours, .. encrypted, .. tag];
    }

    private static ECDiffieHellman Import(byte[] point) =>
        ECDiffieHellman.Create(new ECParameters { Curve = ECCurve.NamedCurves.nistP256, Q = new ECPoint { X = point[1..33], Y = point[33..] } });
}
