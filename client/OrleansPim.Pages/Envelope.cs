using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;

namespace OrleansPim.Pages;

/// <summary>Encrypts and authenticates a value that passes through a browser, in a cookie or a URL.</summary>
/// <param name="secret">At least 32 random bytes, shared by all processes that may receive the value.</param>
/// <remarks>It uses AES-256-GCM with a new derived key (HKDF) for each value, so GCM's usage limit per key is never reached. Thread-safe.</remarks>
public sealed class Envelope(byte[] secret)
{
    private const int SaltLength = 16, TagLength = 16, KeyLength = 32;

    // A constant nonce is safe because no key is used twice.
    private static readonly byte[] Nonce = new byte[12];

    /// <summary>Encrypts a value.</summary>
    /// <param name="purpose">Identifies the value's use and owner. Decryption succeeds only with the same purpose.</param>
    /// <param name="value">A JSON-serializable value.</param>
    /// <returns>The ciphertext, in Base64url.</returns>
    public string Close<T>(string purpose, T value)
    {
        var plain = JsonSerializer.SerializeToUtf8Bytes(value);
        var closed = new byte[SaltLength + TagLength + plain.Length];
        RandomNumberGenerator.Fill(closed.AsSpan(0, SaltLength));
        using var cipher = CipherOf(purpose, closed);
        cipher.Encrypt(Nonce, plain, closed.AsSpan(SaltLength + TagLength), closed.AsSpan(SaltLength, TagLength));
        return Base64Url.EncodeToString(closed);
    }

    /// <summary>Decrypts a value; <see langword="null"/> if the text is malformed, altered, or for another purpose.</summary>
    public T? Open<T>(string purpose, string? text)
        where T : class
    {
        try
        {
            var closed = Base64Url.DecodeFromChars(text);
            if (closed.Length < SaltLength + TagLength)
                return null;
            var plain = new byte[closed.Length - SaltLength - TagLength];
            using var cipher = CipherOf(purpose, closed);
            cipher.Decrypt(Nonce, closed.AsSpan(SaltLength + TagLength), closed.AsSpan(SaltLength, TagLength), plain);
            return JsonSerializer.Deserialize<T>(plain);
        }
        catch (Exception exception) when (exception is FormatException or CryptographicException or JsonException)
        {
            return null;
        }
    }

    private AesGcm CipherOf(string purpose, byte[] closed) =>
        new(HKDF.DeriveKey(HashAlgorithmName.SHA256, secret, KeyLength, closed[..SaltLength], Encoding.UTF8.GetBytes($"pages {purpose}")), TagLength);
}
