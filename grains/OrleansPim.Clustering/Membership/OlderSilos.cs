using OrleansPim.Replication;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Clustering.Membership;

/// <summary>Finds the live silos of all clusters on these regions that run an older release or have other keys.</summary>
/// <remarks>Gateways and other clients have no heartbeat, and are not found.</remarks>
internal sealed class OlderSilos(RegionSet regions, IIdSource ids, TimeProvider time, RegisterOptions options)
{
    /// <summary>A silo without a heartbeat for this long has stopped, or will learn that it was replaced.</summary>
    public static readonly TimeSpan LongestSilence = TimeSpan.FromMinutes(10);

    /// <summary>Finds the silos that cannot read sealed records.</summary>
    /// <returns>Their addresses.</returns>
    /// <exception cref="ReplicationException">A register cannot be read now.</exception>
    /// <exception cref="RegionUnavailableException">A region cannot be listed now.</exception>
    public async Task<IReadOnlyList<string>> FindAsync(CancellationToken cancellationToken)
    {
        var found = new List<string>();
        foreach (var place in await ListAsync(MembershipRegister.HeartbeatPrefix, cancellationToken))
        {
            if (await ReadHeartbeatAsync(place, cancellationToken) is { ReadsSeals: false } heartbeat && IsRecent(heartbeat.AliveAt))
                found.Add(heartbeat.Silo.ToParsableString());
        }

        return found;
    }

    /// <summary>Finds the silos that have not reported that they read a storage format. That includes any silo before its first heartbeat.</summary>
    /// <returns>Their hosts and addresses.</returns>
    /// <exception cref="ReplicationException">A register cannot be read now.</exception>
    /// <exception cref="RegionUnavailableException">A region cannot be listed now.</exception>
    public async Task<IReadOnlyList<string>> FindWithoutFormatAsync(uint format, CancellationToken cancellationToken) =>
        [.. (await FindLiveAsync(cancellationToken)).Where(silo => (silo.Last?.BlobFormat ?? 0) < format).Select(silo => silo.Name)];

    /// <summary>Finds all live silos, each with its <see cref="Heartbeat.FirstKey"/>.</summary>
    /// <exception cref="ReplicationException">A register cannot be read now.</exception>
    /// <exception cref="RegionUnavailableException">A region cannot be listed now.</exception>
    public async Task<IReadOnlyList<(SiloAddress Address, string Name, string? FirstKey)>> FindFirstKeysAsync(CancellationToken cancellationToken) =>
        [.. (await FindLiveAsync(cancellationToken)).Select(silo => (silo.Address, silo.Name, silo.Last?.FirstKey))];

    private async Task<List<(SiloAddress Address, string Name, Heartbeat? Last)>> FindLiveAsync(CancellationToken cancellationToken)
    {
        var found = new List<(SiloAddress, string, Heartbeat?)>();
        foreach (var table in await ListAsync(MembershipRegister.TablePrefix, cancellationToken))
        {
            if (await ReadAsync(table, cancellationToken) is not { } value)
                continue;
            foreach (var (entry, _, place) in MembershipTable.Read(value.Payload).Rows.Where(row => row.Entry.Status != SiloStatus.Dead))
            {
                var last = await ReadHeartbeatAsync(MembershipRegister.HeartbeatKey(table, place), cancellationToken);
                var own = last is not null && last.Silo.Equals(entry.SiloAddress) ? last : null;
                if (IsRecent(own?.AliveAt ?? entry.IAmAliveTime))
                    found.Add((entry.SiloAddress, $"{entry.HostName} ({entry.SiloAddress.Endpoint})", own));
            }
        }

        return found;
    }

    private bool IsRecent(DateTime aliveAt) => aliveAt > time.GetUtcNow().UtcDateTime - LongestSilence;

    private async Task<Heartbeat?> ReadHeartbeatAsync(BlobKey place, CancellationToken cancellationToken) =>
        await ReadAsync(place, cancellationToken) is { } value ? Heartbeat.Read(value.Payload) : null;

    private async Task<RegisterValue?> ReadAsync(BlobKey key, CancellationToken cancellationToken)
    {
        await using var register = new QuorumRegister(new RegisterName(key), regions, ids, time, options);
        return await register.ReadAsync(cancellationToken);
    }

    private async Task<HashSet<BlobKey>> ListAsync(string prefix, CancellationToken cancellationToken)
    {
        var keys = new HashSet<BlobKey>();
        foreach (var region in regions.Regions)
        {
            await foreach (var blob in region.Store.ListAllAsync(prefix, IRegionStore.MaximumPageSize, cancellationToken))
                keys.Add(blob.Key);
        }

        return keys;
    }
}
