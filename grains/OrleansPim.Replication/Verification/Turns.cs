using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace OrleansPim.Replication.Verification;

/// <summary>Gives each ledger one moment in every period, derived from its id. Periodic work is then spread evenly, and needs no state per ledger.</summary>
internal static class Turns
{
    /// <summary>Whether the ledger has a turn after <paramref name="since"/>, and not after <paramref name="until"/>.</summary>
    public static bool IsBetween(string id, TimeSpan period, DateTimeOffset since, DateTimeOffset until)
    {
        var offset = (long)(BinaryPrimitives.ReadUInt64LittleEndian(SHA256.HashData(Encoding.UTF8.GetBytes(id))) % (ulong)period.Ticks);
        return (since.UtcTicks + offset) / period.Ticks != (until.UtcTicks + offset) / period.Ticks;
    }
}
