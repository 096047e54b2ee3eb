using System.IO.Hashing;
using System.Numerics;
using System.Text;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Repair.Listing;
using OrleansPim.Replication.Repair.Progress;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Repair.Scrubbing;

/// <summary>Reads, for one step of a comparison, only the registers that were written since they were last equal in all regions.</summary>
/// <remarks>
/// A process remembers the listed versions of each register. For its successor and the other silos, the shared progress has one digest for each <em>block</em>
/// of neighbouring registers. Keys decide where a block ends, so a new register changes only its own block. A version does not show a flipped bit, so every
/// hash includes the number of the current period (SupervisorOptions.SkipPeriod), and all registers are read again in the next. One call at a time.
/// </remarks>
/// <param name="regions">All regions.</param>
/// <param name="memory">What this process remembers.</param>
/// <param name="knownBlocks">The digests of earlier steps.</param>
/// <param name="allRegisters">The number of registers in the deployment, as far as it is known.</param>
internal sealed class EqualRegisters(RegionSet regions, RegisterMemory memory, IReadOnlySet<ulong> knownBlocks, long allRegisters)
{
    /// <summary>The target for the number of blocks. The block length is chosen so that all registers form at most about this many.</summary>
    private const int Blocks = RangeMap.MaximumBlocks / 2;

    /// <summary>The maximum number of registers in a block, which limits how long a step can overrun its time.</summary>
    private const int LongestBlock = 4_096;

    private readonly ulong _blockLength = BitOperations.RoundUpToPowerOf2((ulong)Math.Clamp(1 + (allRegisters / Blocks), 1, LongestBlock));
    private readonly List<List<(BlobKey Key, ulong Versions)>> _blocks = [[]];

    /// <summary>The digests of the blocks whose registers are all equal.</summary>
    public List<ulong> EqualBlocks { get; } = [];

    /// <summary>Adds the registers of the next stretch to the blocks.</summary>
    /// <returns>The registers that are not listed in every region. They belong to no block, and must be read.</returns>
    public List<BlobKey> Add(KeyStretch stretch, IEnumerable<BlobKey> registers)
    {
        var copies = regions.Regions.Where(stretch.Listings.ContainsKey)
            .SelectMany(region => stretch.Listings[region].Select(blob => (Blob: blob, region.Standing.Incarnation)))
            .ToLookup(copy => copy.Blob.Key);
        var unlisted = new List<BlobKey>();
        foreach (var key in registers)
        {
            if (copies[key].Count() < regions.Regions.Count)
            {
                unlisted.Add(key);
                continue;
            }

            var versions = copies[key].Select(copy => $"{copy.Incarnation} {copy.Blob.Version.Token} {copy.Blob.Length}");
            _blocks[^1].Add((key, Hash($"{memory.Period} {key.Value} {string.Join(' ', versions)}")));
            if (Hash(key.Value) % _blockLength == 0 || _blocks[^1].Count == LongestBlock)
                _blocks.Add([]);
        }

        return unlisted;
    }

    /// <summary>Compares the changed registers of the blocks that are complete.</summary>
    /// <param name="isLast">Whether the step ends here, so that the last block is complete too.</param>
    /// <param name="compareAsync">Reads registers, and returns those that are equal in all regions.</param>
    /// <returns>The number of registers that were not read.</returns>
    public async Task<int> CompareAsync(bool isLast, Func<IReadOnlyList<BlobKey>, Task<IReadOnlyList<BlobKey>>> compareAsync)
    {
        var complete = _blocks.SkipLast(isLast ? 0 : 1).Where(block => block.Count > 0).Select(block => (Registers: block, Digest: DigestOf(block))).ToList();
        _blocks.RemoveRange(0, _blocks.Count - 1);
        var changed = complete.Where(block => !knownBlocks.Contains(block.Digest)).SelectMany(block => block.Registers)
            .Where(register => !memory.Contains(Hash(register.Key.Value), register.Versions)).Select(register => register.Key).ToList();
        var unequal = changed.Except(await compareAsync(changed)).ToHashSet();
        foreach (var (key, versions) in complete.SelectMany(block => block.Registers).Where(register => !unequal.Contains(register.Key)))
            memory.Add(Hash(key.Value), versions);
        EqualBlocks.AddRange(complete.Where(block => !block.Registers.Exists(register => unequal.Contains(register.Key))).Select(block => block.Digest));
        return complete.Sum(block => block.Registers.Count) - changed.Count;
    }

    // Each summand is a hash of its own key, so the sum identifies the block.
    private static ulong DigestOf(List<(BlobKey Key, ulong Versions)> block) =>
        block.Aggregate(0UL, static (sum, register) => unchecked(sum + register.Versions));

    private static ulong Hash(string text) => XxHash3.HashToUInt64(Encoding.UTF8.GetBytes(text));
}

/// <summary>The hashes of the versions at which this process found registers equal, during one period. Not thread-safe.</summary>
/// <param name="period">The number of the period.</param>
internal sealed class RegisterMemory(long period)
{
    /// <summary>The maximum number of registers, which takes about 80 MB. Further ones are skipped only if their whole block is unchanged.</summary>
    private const int Capacity = 2_500_000;

    private readonly Dictionary<ulong, ulong> _versions = [];

    /// <summary>The number of the period.</summary>
    public long Period => period;

    /// <summary>Whether a register was equal in all regions at these versions.</summary>
    public bool Contains(ulong name, ulong versions) => _versions.TryGetValue(name, out var known) && known == versions;

    /// <summary>Remembers that a register is equal in all regions at these versions.</summary>
    public void Add(ulong name, ulong versions)
    {
        if (_versions.Count < Capacity || _versions.ContainsKey(name))
            _versions[name] = versions;
    }
}
