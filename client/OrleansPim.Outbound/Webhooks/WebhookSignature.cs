using System.Security.Cryptography;
using System.Text;

namespace OrleansPim.Outbound.Webhooks;

/// <summary>The symmetric signature scheme of Standard Webhooks 1.0. Pure.</summary>
internal static class WebhookSignature
{
    private const string Prefix = "whsec_";
    private const int MinimumKeyLength = 24, MaximumKeyLength = 64;

    /// <summary>Returns the key of a secret, or <see langword="null"/> if the secret is malformed.</summary>
    public static byte[]? ReadKey(string? secret)
    {
        var key = new byte[MaximumKeyLength];
        return secret is not null && secret.StartsWith(Prefix, StringComparison.Ordinal)
            && Convert.TryFromBase64String(secret[Prefix.Length..], key, out var length) && length >= MinimumKeyLength
                ? key[..length]
                : null;
    }

    /// <summary>Returns the value of the header <c>webhook-signature</c>, which has one signature for each key.</summary>
    public static string Sign(IEnumerable<byte[]> keys, string id, string timestamp, byte[] body)
    {
        byte[] signed = [.. Encoding.UTF8.GetBytes($"{id}.{timestamp}."), .. body];
        return string.Join(' ', keys.Select(key => $"v1,{Convert.ToBase64String(HMACSHA256.HashData(key, signed))}"));
    }
}
