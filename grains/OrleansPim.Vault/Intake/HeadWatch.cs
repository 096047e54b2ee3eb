using System.IO.Hashing;
using System.Runtime.InteropServices;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Regions;

namespace OrleansPim.Vault.Intake;

/// <summary>Lists the regions to find the ledgers that have changed since their last backup.</summary>
/// <remarks>
/// An acknowledged head is on a quorum Q of the N stores, so the listings of any N - Q + 1 stores together miss no change. To save memory,
/// only a 64-bit hash of each version is kept: one store hides a change with a probability of 2^-64, until the next one. Not thread-safe.
/// </remarks>
internal sealed class HeadWatch
{
    private readonly Dictionary<RegionName, Dictionary<string, ulong>> _taken = [];

    // The changed ledgers whose backup has not finished. A run that fails halfway leaves the vault ahead of _taken, the head versions of the last finished
    // backup. So these ledgers count as changed even if a rollback restores those versions.
    private readonly HashSet<string> _open = new(StringComparer.Ordinal);

    /// <summary>Lists all heads.</summary>
    /// <returns>The changed heads, in no order. They count as changed until <see cref="Take"/>.</returns>
    /// <exception cref="QuorumUnavailableException">Too few regions could be listed.</exception>
    public async Task<IReadOnlyList<HeadChange>> FindAsync(LedgerSettings settings, CancellationToken cancellationToken)
    {
        var voting = settings.Regions.Regions.Where(region => region.Standing.HasVote).ToList();
        var (changes, failures) = (new Dictionary<string, List<KeyValuePair<RegionName, ulong>>>(StringComparer.Ordinal), new List<string>());

        // The regions are listed one at a time. A commit needs only a quorum, and so never waits for a listing.
        foreach (var region in voting)
        {
            try
            {
                await FindAsync(settings, region, changes, cancellationToken);
            }
            catch (QuorumUnavailableException exception)
            {
                failures.Add(exception.Message);
            }
        }

        var needed = settings.Regions.Quorum.Size;
        if (voting.Count - failures.Count < needed)
        {
            throw new QuorumUnavailableException(
                $"{voting.Count - failures.Count} of {settings.Regions.Quorum.Replicas} regions listed their ledgers; {needed} are needed. {string.Join(' ', failures)}");
        }

        _open.UnionWith(changes.Keys);
        return [.. changes.Select(change => new HeadChange(new LedgerId(change.Key), change.Value))];
    }

    /// <summary>Records that the vault contains this change.</summary>
    public void Take(HeadChange change)
    {
        if (_open.Remove(change.Ledger.Value) && _open.Count == 0)
            _open.TrimExcess();
        foreach (var (region, version) in change.Versions)
        {
            if (!_taken.TryGetValue(region, out var heads))
                _taken.Add(region, heads = new Dictionary<string, ulong>(StringComparer.Ordinal));
            heads[change.Ledger.Value] = version;
        }
    }

    /// <summary>Marks a ledger as changed.</summary>
    public void Forget(LedgerId ledger)
    {
        foreach (var heads in _taken.Values)
            heads.Remove(ledger.Value);
    }

    // Each page is handled at once. A list of all heads would reach an old heap generation, whose collection delays commits.
    private async Task FindAsync(
        LedgerSettings settings, Region region, Dictionary<string, List<KeyValuePair<RegionName, ulong>>> changes, CancellationToken cancellationToken)
    {
        var taken = _taken.GetValueOrDefault(region.Name)?.GetAlternateLookup<ReadOnlySpan<char>>();
        var open = _open.GetAlternateLookup<ReadOnlySpan<char>>();
        await foreach (var page in LedgerListing.ReadPagesAsync(settings, region, LedgerKeys.HeadPrefix, cancellationToken))
        {
            foreach (var head in page.Blobs)
            {
                var ledger = head.Key.Value.AsSpan(LedgerKeys.HeadPrefix.Length);

                // A stray blob must not stop the backup of the ledgers.
                if (!LedgerId.IsValid(ledger))
                    continue;
                var version = XxHash3.HashToUInt64(MemoryMarshal.AsBytes(head.Version.Token.AsSpan()));
                if (taken is { } known && known.TryGetValue(ledger, out var last) && last == version && !open.Contains(ledger))
                    continue;
                var id = ledger.ToString();
                if (!changes.TryGetValue(id, out var versions))
                    changes.Add(id, versions = []);
                versions.Add(new(region.Name, version));
            }
        }
    }
}

/// <summary>A ledger whose head has changed since its last backup.</summary>
/// <param name="Ledger">The ledger.</param>
/// <param name="Versions">The hash of the head's version in each region that responded.</param>
internal sealed record HeadChange(LedgerId Ledger, IReadOnlyList<KeyValuePair<RegionName, ulong>> Versions);
