using System.IO.Hashing;
using OrleansPim.Replication.Ledger;

namespace OrleansPim.Silo.Cluster.Placement;

/// <summary>Chooses a subscriber's home: the silo with the highest hash of its address and the subscriber's slice. Pure.</summary>
/// <remarks>
/// This is rendezvous hashing (Thaler and Ravishankar, 1998). A silo that joins or leaves changes the homes of its own share only. The generation is left out
/// of the hash, so a silo that restarts at the same address gets its share back.
/// </remarks>
internal static class Homes
{
    private const int MaximumAddressLength = 16;

    /// <summary>Returns the home among at least one silo.</summary>
    public static SiloAddress Of(string subscriber, IEnumerable<SiloAddress> silos)
    {
        var slice = new LedgerId(subscriber).Slice;
        return silos.MaxBy(silo => (RankOf(silo, slice), silo.Generation))!;
    }

    private static ulong RankOf(SiloAddress silo, int slice)
    {
        Span<byte> address = stackalloc byte[MaximumAddressLength];
        silo.Endpoint.Address.TryWriteBytes(address, out var length);
        return XxHash64.HashToUInt64(address[..length], ((long)silo.Endpoint.Port * LedgerId.Slices) + slice);
    }
}
