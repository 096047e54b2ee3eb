using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using OrleansPim.Replication.Seals;

namespace OrleansPim.Silo.AdminApi.Debugging;

/// <summary>A debug request that a silo has authorized and logged, signed for the vault process with the integrity keys that both have.</summary>
/// <remarks>
/// The operator's token is not passed on: the vault process may only read the regions, and the token would let it act at the silos. A replay within the
/// validity can only repeat the same request.
/// </remarks>
internal static class DebugTicket
{
    /// <summary>The header that carries a ticket.</summary>
    public const string Header = "Pim-Debug-Ticket";

    /// <summary>The vault process's route for tickets.</summary>
    public const string Route = "/debug/relay";

    /// <summary>How far the clocks of the two processes may differ.</summary>
    public static readonly TimeSpan Validity = TimeSpan.FromMinutes(5);

    /// <summary>Signs a request with every key, because the two processes may be at different steps of a key rotation.</summary>
    public static string Sign(DebugRequest request, IEnumerable<RecordKey> keys, DateTimeOffset now)
    {
        var (at, json) = (now.ToUnixTimeSeconds(), Convert.ToBase64String(JsonSerializer.SerializeToUtf8Bytes(request)));
        return string.Join('.', [at.ToString(CultureInfo.InvariantCulture), json, .. keys.Select(key => Mac(key, at, json))]);
    }

    /// <summary>Returns the request of a valid ticket; otherwise <see langword="null"/>.</summary>
    public static DebugRequest? Verify(string ticket, IEnumerable<RecordKey> keys, DateTimeOffset now)
    {
        if (ticket.Split('.') is not [var time, var json, .. var macs] || !long.TryParse(time, NumberStyles.None, CultureInfo.InvariantCulture, out var at)
            || Math.Abs((double)at - now.ToUnixTimeSeconds()) > Validity.TotalSeconds)
        {
            return null;
        }

        var isSigned = keys.Select(key => Encoding.ASCII.GetBytes(Mac(key, at, json)))
            .Any(expected => macs.Any(mac => CryptographicOperations.FixedTimeEquals(expected, Encoding.ASCII.GetBytes(mac))));
        return isSigned ? JsonSerializer.Deserialize<DebugRequest>(Convert.FromBase64String(json)) : null;
    }

    // The prefix keeps these MACs apart from those of records, which start with a binary header.
    private static string Mac(RecordKey key, long at, string json)
    {
        Span<byte> tag = stackalloc byte[HMACSHA256.HashSizeInBytes];
        key.Authenticate(Encoding.UTF8.GetBytes(string.Create(CultureInfo.InvariantCulture, $"debug ticket {at} {json}")), tag);
        return Convert.ToHexStringLower(tag);
    }
}
