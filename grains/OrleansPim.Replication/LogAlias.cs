using System.Security.Cryptography;
using System.Text;

namespace OrleansPim.Replication;

/// <summary>Creates pseudonyms for subscribers, for logs and for exception messages, which are logged too.</summary>
/// <remarks>
/// An alias is a keyed hash, so lines about one subscriber can be correlated, but the id cannot be found by guessing. Each process has its own key, and so its
/// own aliases. An alias contains characters that are invalid in blob keys, so using it as a key fails at once instead of reading as a missing blob.
/// </remarks>
internal static class LogAlias
{
    private const int Length = 6;
    private const int KeyLength = 32;

    private static byte[] _key = RandomNumberGenerator.GetBytes(KeyLength);

    /// <summary>Replaces the random key by a fixed one, so that the traces of simulations are reproducible.</summary>
    public static void UseKnownKey() => _key = new byte[KeyLength];

    /// <summary>The alias of a text.</summary>
    public static string Of(string text)
    {
        Span<byte> hash = stackalloc byte[HMACSHA256.HashSizeInBytes];
        HMACSHA256.HashData(_key, Encoding.UTF8.GetBytes(text), hash);
        return $"‹{Convert.ToHexStringLower(hash[..Length])}›";
    }
}
