using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Benchmarks.Vaults;
using OrleansPim.Replication;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Pacing;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Seals;
using OrleansPim.Silo.Settings;
using OrleansPim.Silo.Vault.Stores;
using OrleansPim.Stores.S3;
using OrleansPim.Vault.Restoring;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Benchmarks.Disaster;

/// <summary>Three encrypted regions and the vault in a <see cref="BucketServer"/>, through the S3 clients and the pacing of a full restore.</summary>
internal sealed class BucketRegions : IDisposable
{
    public const int Count = 3;
    private const string Key = "benchmark";

    /// <summary>A busy machine must not look like a failed region.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);

    private readonly S3RegionStore[] _stores;
    private readonly S3VaultStore _vault;

    /// <param name="endpoint">The server.</param>
    /// <param name="name">Begins the names of the regions' buckets.</param>
    public BucketRegions(string endpoint, string name = "region")
    {
        _stores = [.. Enumerable.Range(0, Count).Select(index => new S3RegionStore(new S3RegionStoreOptions
        {
            Bucket = $"{name}-{index}",
            Endpoint = endpoint,
            AccessKey = Key,
            SecretKey = Key,
            MayCreateBucket = true,
            NetworkTimeoutMilliseconds = (int)Timeout.TotalMilliseconds,
        }))];
        var (ids, time, names) = (new RandomIdSource(), TimeProvider.System, _stores.Select((_, index) => new RegionName($"r{index}")));
        var pacing = new RegionPacing(time, ids, Timeout);
        var seals = new RecordSeals([new RecordKey("the integrity key of the disaster benchmark")]);
        pacing.Regions = new RegionSet([.. names.Zip(_stores, (region, store) => new Region(region, pacing.Add(region, store), seals))]);
        var (registers, ledgers) = (RegionPacing.Paced(new RegisterOptions()), RegionPacing.Paced(new LedgerOptions()));
        Settings = new LedgerSettings(pacing.Regions, ids, time, registers, ledgers, Key, NullLogger.Instance);
        var vault = new S3VaultOptions { Bucket = BucketServer.VaultBucket, Endpoint = endpoint, AccessKey = Key, SecretKey = Key };
        _vault = new S3VaultStore(vault, time, isPaced: true);
        Vault = new PacedVault(_vault, time, ids);
    }

    public LedgerSettings Settings { get; }

    public IVaultStore Vault { get; }

    /// <inheritdoc cref="VaultedRegions.FormAsync(Guid, CancellationToken)"/>
    public Task<RestoreAttempt> FormAsync(Guid deployment, CancellationToken cancellationToken) =>
        VaultedRegions.FormAsync(Settings, deployment, cancellationToken);

    public void Dispose()
    {
        _vault.Dispose();
        Array.ForEach(_stores, store => store.Dispose());
    }
}
