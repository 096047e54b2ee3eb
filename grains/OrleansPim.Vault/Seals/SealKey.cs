using System.Security.Cryptography;
using System.Text;

namespace OrleansPim.Vault.Seals;

/// <summary>What a vault's own process seals its files with: whoever may add files, and does not know it, can make up nothing that counts.</summary>
/// <param name="Secret">44 characters that stand for 256 random bits.</param>
internal readonly record struct SealKey(string Secret)
{
    private const int SecretLength = 32;

    private static ReadOnlySpan<byte> Before => ",\"seal\":\""u8;

    private static ReadOnlySpan<byte> After => "\"}"u8;

    private static int Length => Before.Length + (2 * HMACSHA256.HashSizeInBytes) + After.Length;

    /// <summary>Makes one.</summary>
    public static SealKey New() => new(Convert.ToBase64String(RandomNumberGenerator.GetBytes(SecretLength)));

    /// <summary>Gives a JSON object one more member, the last one: <c>seal</c>, which releases that do not know it pass over.</summary>
    /// <param name="place">Where the file is to lie, up to the hash in its name: a copy elsewhere says nothing.</param>
    /// <param name="json">An object with at least one member.</param>
    public byte[] Seal(string place, ReadOnlySpan<byte> json)
    {
        var text = json[..^1];
        return [.. text, .. Before, .. Encoding.ASCII.GetBytes(Sign(place, text)), .. After];
    }

    /// <summary>Whether this key has sealed an object for that place.</summary>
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
