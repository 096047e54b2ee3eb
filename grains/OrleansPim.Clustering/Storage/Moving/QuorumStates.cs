using System.Runtime.CompilerServices;
using OrleansPim.Clustering.Documents;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Clustering.Storage.Moving;

/// <summary>Lists the states that a storage on the quorum of regions has registers for.</summary>
internal static class QuorumStates
{
    /// <summary>Lists enough regions to find every acknowledged state.</summary>
    /// <exception cref="QuorumUnavailableException">Too few regions can be listed.</exception>
    public static async IAsyncEnumerable<FormerState> ListAsync(
        RegionSet regions, string service, string storage, IReadOnlyList<PersistedState> known, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var keys = new HashSet<string>(StringComparer.Ordinal);
        var end = $"/{KeyText.Of(service)}/{KeyText.Of(storage)}/";
        var listed = 0;
        foreach (var region in regions.Regions.Where(region => region.Standing.HasVote))
        {
            if (await TryListAsync(region.Store, end, keys, cancellationToken))
                listed++;
        }

        if (listed < regions.Quorum.Size)
            throw new QuorumUnavailableException($"Only {listed} of {regions.Regions.Count} regions could be listed.");
        foreach (var key in keys)
        {
            var parts = key.Split('/');
            if (KeyText.TryRead(parts[1]) is not { } text)
            {
                yield return new FormerState(key, null, default, "the grain id is so long that only its hash is stored. The state migrates on its next write.");
                continue;
            }

            var grain = GrainId.TryParse(text, out var parsed) ? parsed : default;
            yield return new FormerState(
                key, known.FirstOrDefault(state => state.GrainType == grain.Type && KeyText.Of(state.StateName) == parts[^1] && state.StorageOf(grain) == storage), grain);
        }
    }

    private static async Task<bool> TryListAsync(IRegionStore store, string end, HashSet<string> keys, CancellationToken cancellationToken)
    {
        try
        {
            await foreach (var blob in store.ListAllAsync(QuorumGrainStorage.KeyPrefix, IRegionStore.MaximumPageSize, cancellationToken))
            {
                if (blob.Key.Value.Contains(end, StringComparison.Ordinal))
                    keys.Add(blob.Key.Value);
            }

            return true;
        }
        catch (RegionUnavailableException)
        {
            return false;
        }
    }
}
