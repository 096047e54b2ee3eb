using System.Security.Cryptography;
using System.Text;

namespace OrleansPim.Vault.Seals;

/// <summary>The HMAC key that authenticates (seals) vault files. Without it, an attacker who can add files cannot forge a trusted one.</summary>
/// <param name="Secret">256 random bits in Base64 (44 characters).</param>
internal readonly record struct SealKey(string Secret)
{
    private const int SecretLength = 32;

    private static ReadOnlySpan<byte> Before => ",\"seal\":\""u8;

    private static ReadOnlySpan<byte> After => "\"}"u8;

    private static int Length => Before.Length + (2 * HMACSHA256.HashSizeInBytes) + After.Length;

    /// <summary>Generates a random key.</summary>
    public static SealKey New() => new(Convert.ToBase64String(RandomNumberGenerator.GetBytes(SecretLength)));

    /// <summary>Appends the MAC to a JSON object as its last member, <c>seal</c>, which older versions ignore.</summary>
    /// <param name="place">The file's path up to the hash in its name. The MAC covers it, so a copy elsewhere is invalid.</param>
    /// <param name="json">An object with at least one member.</param>
    public byte[] Seal(string place, ReadOnlySpan<byte> json)
    {
        var text = json[..^1];
        return [.. text, .. Before, .. Encoding.ASCII.GetBytes(Sign(place, text)), .. After];
    }

    /// <summary>Whether an object has this key's MAC for that path.</summary>
    public bool HasSealed(string place, ReadOnlySpan<byte> json) =>
        json.Length > Length && json[^Length..].StartsWith(Before)
        && CryptographicOperations.FixedTimeEquals(json[^(Length - Before.Length)..^After.Length], Encoding.ASCII.GetBytes(Sign(place, json[..^Length])));

    private string Sign(string place, ReadOnlySpan<byte> text)
    {
        using var mac = IncrementalHash.CreateHMAC(HashAlgorithmName.SHA256, Encoding.ASCII.GetBytes(Secret));
        mac.AppendData(Encoding.UTF8.GetBytes($"{place}\n"));
        mac.AppendData(text);
        return Convert.ToHexStringLower(mac.GetHashAndReset());
    }
}
