using System.IO.Hashing;
using System.Text;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair.Listing;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Repair.Scrubbing;

/// <summary>Remembers the versions at which registers were equal in all regions, so that a comparison reads only those that were written since.</summary>
/// <remarks>
/// A version does not show a flipped bit, so everything is forgotten after <paramref name="memory"/> and read again. A restart forgets too. Not thread-safe.
/// </remarks>
/// <param name="clock">The clock.</param>
/// <param name="memory">How long a register may go unread. If it is not positive, nothing is remembered.</param>
internal sealed class EqualRegisters(ReplicaClock clock, TimeSpan memory)
{
    /// <summary>The maximum number of registers, which takes about 80 MB. Further ones are read by every comparison.</summary>
    private const int Capacity = 2_500_000;

    private readonly Dictionary<ulong, ulong> _versions = [];
    private long _since = clock.Timestamp;

    /// <summary>Returns a hash of the versions of each register in a stretch that every region listed.</summary>
    public Dictionary<BlobKey, ulong> VersionsIn(KeyStretch stretch, RegionSet regions)
    {
        if (clock.ElapsedSince(_since) >= memory)
        {
            _versions.Clear();
            _since = clock.Timestamp;
        }

        if (memory <= TimeSpan.Zero || stretch.Listings.Count < regions.Regions.Count)
            return [];
        return regions.Regions
            .SelectMany(region => stretch.Listings[region].Where(blob => BlobCatalog.MethodOf(blob.Key) == RepairMethod.Register)
                .Select(blob => (blob.Key, Copy: $"{region.Standing.Incarnation} {blob.Version.Token} {blob.Length}")))
            .GroupBy(blob => blob.Key, blob => blob.Copy)
            .Where(copies => copies.Count() == regions.Regions.Count)
            .ToDictionary(copies => copies.Key, copies => Hash($"{copies.Key.Value} {string.Join(' ', copies)}"));
    }

    /// <summary>Whether a register was equal in all regions at these versions.</summary>
    public bool Contains(BlobKey key, ulong versions) => _versions.TryGetValue(Hash(key.Value), out var known) && known == versions;

    /// <summary>Remembers that a register is equal in all regions at these versions.</summary>
    public void Add(BlobKey key, ulong versions)
    {
        var name = Hash(key.Value);
        if (_versions.Count < Capacity || _versions.ContainsKey(name))
            _versions[name] = versions;
    }

    private static ulong Hash(string text) => XxHash3.HashToUInt64(Encoding.UTF8.GetBytes(text));
}
