using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Vault.Intake;

/// <summary>Tells from the listings of the regions which ledgers changed since they were last taken.</summary>
/// <remarks>
/// What a quorum acknowledged is in at least one of any N - Q + 1 stores, so the union over so many misses nothing. Not thread-safe.
/// </remarks>
internal sealed class HeadWatch
{
    private readonly Dictionary<RegionName, Dictionary<string, BlobVersion>> _taken = [];

    // Found and not taken yet. A run that fails halfway leaves the vault ahead of _taken, so a rollback to those versions must count as a change.
    private readonly HashSet<string> _open = new(StringComparer.Ordinal);

    /// <summary>Lists all heads.</summary>
    /// <returns>Those that changed, in no order. They count as changed until <see cref="Take"/>.</returns>
    /// <exception cref="QuorumUnavailableException">Too few regions could be listed.</exception>
    public async Task<IReadOnlyList<HeadChange>> FindAsync(LedgerSettings settings, CancellationToken cancellationToken)
    {
        var voting = settings.Regions.Regions.Where(region => region.Standing.HasVote).ToList();
        var (changes, failures) = (new Dictionary<string, List<KeyValuePair<RegionName, BlobVersion>>>(StringComparer.Ordinal), new List<string>());

        // One after the other: a commit needs a quorum of regions, and so never waits for a listing.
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

    /// <summary>All that this change stands for is in the vault.</summary>
    public void Take(HeadChange change)
    {
        if (_open.Remove(change.Ledger.Value) && _open.Count == 0)
            _open.TrimExcess();
        foreach (var (region, version) in change.Versions)
        {
            if (!_taken.TryGetValue(region, out var heads))
                _taken.Add(region, heads = new Dictionary<string, BlobVersion>(StringComparer.Ordinal));
            heads[change.Ledger.Value] = version;
        }
    }

    /// <summary>Has a ledger count as changed.</summary>
    public void Forget(LedgerId ledger)
    {
        foreach (var heads in _taken.Values)
            heads.Remove(ledger.Value);
    }

    // Page by page: all heads at once would be garbage that has lived long enough to cost a commit its time.
    private async Task FindAsync(
        LedgerSettings settings, Region region, Dictionary<string, List<KeyValuePair<RegionName, BlobVersion>>> changes, CancellationToken cancellationToken)
    {
        var taken = _taken.GetValueOrDefault(region.Name)?.GetAlternateLookup<ReadOnlySpan<char>>();
        var open = _open.GetAlternateLookup<ReadOnlySpan<char>>();
        BlobKey? after = null;
        do
        {
            var page = await LedgerListing.ReadPageAsync(settings, region, LedgerKeys.HeadPrefix, after, cancellationToken);
            foreach (var head in page.Blobs)
            {
                var ledger = head.Key.Value.AsSpan(LedgerKeys.HeadPrefix.Length);

                // What somebody left there is no ledger, and must not keep the others out of the vault.
                if (!LedgerId.IsValid(ledger))
                    continue;
                if (taken is { } known && known.TryGetValue(ledger, out var version) && version == head.Version && !open.Contains(ledger))
                    continue;
                var id = ledger.ToString();
                if (!changes.TryGetValue(id, out var versions))
                    changes.Add(id, versions = []);
                versions.Add(new(region.Name, head.Version));
            }

            after = page.After;
        }
        while (after is not null);
    }
}

/// <summary>A ledger whose head is another than when it was last taken.</summary>
/// <param name="Ledger">Whose.</param>
/// <param name="Versions">What the regions that answered hold now.</param>
internal sealed record HeadChange(LedgerId Ledger, IReadOnlyList<KeyValuePair<RegionName, BlobVersion>> Versions);
