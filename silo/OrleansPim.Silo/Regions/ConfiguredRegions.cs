using Microsoft.Extensions.Options;
using OrleansPim.Clustering.Hosting;
using OrleansPim.Replication;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Seals;
using OrleansPim.Replication.Stores;
using OrleansPim.Silo.Regions.Start;
using OrleansPim.Silo.Settings;
using OrleansPim.Stores.Azure;
using OrleansPim.Stores.Cloud;
using OrleansPim.Stores.Faults;
using OrleansPim.Stores.Metering;
using OrleansPim.Stores.S3;
using OrleansPim.Stores.Sqlite;
using OrleansPim.Vault.Intake;

namespace OrleansPim.Silo.Regions;

/// <summary>The configured regions, each with a store of its own: a container in Azure, a bucket in S3, or an embedded one in a folder.</summary>
internal sealed class ConfiguredRegions : IAsyncDisposable
{
    private readonly List<MeteredRegionStore> _stores = [];
    private readonly Dictionary<RegionName, StoreHealth> _health = [];
    private readonly Dictionary<RegionName, ICloudRegionStore> _clouds = [];
    private readonly Dictionary<string, SqliteRegionStore> _folders = [];
    private readonly NodeOptions _options;
    private readonly ReplicaInstruments _instruments;
    private readonly IIdSource _ids;
    private readonly TimeProvider _time;
    private readonly ILogger<SqliteRegionStore> _logger;
    private readonly RecordSeals _seals;
    private readonly Dictionary<RegionName, FaultInjectionStore> _breakable = [];

    public ConfiguredRegions(
        IOptions<NodeOptions> options,
        IOptions<FaultOptions> faults,
        RecordSeals seals,
        JobPacing pacing,
        ReplicaInstruments instruments,
        IIdSource ids,
        TimeProvider time,
        ILogger<SqliteRegionStore> logger)
    {
        (_options, _seals, _instruments, _ids, _time, _logger) = (options.Value, seals, instruments, ids, time, logger);
        var areBreakable = faults.Value.Allowed;
        Set = new RegionSet([.. _options.Regions.Select(region => Make(region, areBreakable, pacing))]);
        pacing.Regions?.Regions = Set;

        // Drills do not apply to the standby, which is not yet one of the deployment's regions.
        Standby = _options.Standby is { } standby ? Make(standby, isBreakable: false, pacing: null) : null;
    }

    /// <summary>The regions over which quorums are formed.</summary>
    public RegionSet Set { get; }

    /// <summary>The region that stands by to take another's place; <see langword="null"/> if none does.</summary>
    public Region? Standby { get; }

    /// <summary>The stores that accept injected faults: all regions if fault injection is enabled, otherwise none.</summary>
    public IReadOnlyDictionary<RegionName, FaultInjectionStore> Breakable => _breakable;

    /// <summary>The stores that are at a storage provider, including the standby's.</summary>
    public IReadOnlyDictionary<RegionName, ICloudRegionStore> Clouds => _clouds;

    /// <summary>The stores that are folders, by the region's name, including the standby's.</summary>
    public IReadOnlyDictionary<string, SqliteRegionStore> Folders => _folders;

    /// <summary>How a region's store has failed, and how fast it answers.</summary>
    public StoreHealth HealthOf(RegionName region) => _health[region];

    /// <summary>The state and expiry of a region's credential; <see langword="null"/> for a folder.</summary>
    public AzureCredentialState? CredentialOf(RegionName region) => _clouds.GetValueOrDefault(region)?.Credential;

    /// <summary>Probes all cloud regions concurrently, and logs the findings.</summary>
    public Task ProbeAsync(ILogger logger, CancellationToken cancellationToken) =>
        Task.WhenAll(_clouds.Select(cloud => RegionProbe.RunAsync(cloud.Key, cloud.Value, _time, logger, cancellationToken)));

    /// <summary>Creates the client of a region's store, which the caller disposes. It sends nothing.</summary>
    public static IRegionStore OpenStore(NodeOptions node, RegionOptions region, IIdSource ids, ILogger<SqliteRegionStore> logger)
    {
        var mayReplaceDeleted = node.Role.RunsOnce() && node.Recreate.Contains(region.Name);
        return region switch
        {
            { Azure: { } azure } => new AzureRegionStore(azure) { MayReplaceDeleted = mayReplaceDeleted },
            { S3: { } s3 } => new S3RegionStore(s3) { MayReplaceDeleted = mayReplaceDeleted },
            _ => new SqliteRegionStore(DescribeFolder(), ids, logger),
        };

        SqliteRegionStoreOptions DescribeFolder() => new() { Folder = node.PathOf(region), FindObstacle = () => RegionVolumes.FindObstacle(node, region) };
    }

    /// <summary>Closes the stores; nothing may use them any more.</summary>
    public async ValueTask DisposeAsync()
    {
        foreach (var store in _stores)
            await store.DisposeAsync();
    }

    private Region Make(RegionOptions region, bool isBreakable, JobPacing? pacing)
    {
        var name = new RegionName(region.Name);
        var inner = OpenStore(_options, region, _ids, _logger);
        if (inner is ICloudRegionStore cloud)
            _clouds[name] = cloud;
        if (inner is SqliteRegionStore folder)
            _folders[region.Name] = folder;
        if (isBreakable)
            inner = _breakable[name] = new FaultInjectionStore(inner, _time) { Forge = (key, stored) => RecordForgery.OfStored(key, stored, _seals.DataKeys) };
        var store = new MeteredRegionStore(inner, name, _instruments, _time);
        _stores.Add(store);
        _health[name] = store.Health;

        if (pacing?.Regions is { } paces)
            return new Region(name, paces.Add(name, pacing.Drill.Wrap(store), region.IsFolder ? null : SettingOf(region)), _seals);

        // The vault process only reads the regions. Its credentials should be read-only too.
        return new Region(name, _options.Role == NodeRole.Vault ? new ReadOnlyRegionStore(store) : store, _seals);
    }

    private string SettingOf(RegionOptions region) =>
        FormattableString.Invariant($"Pim:Regions:{_options.Regions.IndexOf(region)}:{(region.Azure is null ? "S3" : "Azure")}");
}
