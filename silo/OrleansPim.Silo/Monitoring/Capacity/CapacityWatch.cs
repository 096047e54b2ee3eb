using OrleansPim.Client.Administration;
using OrleansPim.Replication.Regions;
using OrleansPim.Silo.Diagnoses;
using OrleansPim.Silo.Runtime;
using OrleansPim.Silo.Settings;
using OrleansPim.Silo.Vault;

namespace OrleansPim.Silo.Monitoring.Capacity;

/// <summary>Reports the used and free space of each region and the vault, and forecasts when each will be full.</summary>
/// <remarks>Concurrent reads are safe; runs must not overlap. A run accesses no store.</remarks>
internal sealed partial class CapacityWatch : IPeriodicJob
{
    /// <summary>The vault's name in the list of storage locations.</summary>
    public const string VaultName = "vault";

    private readonly List<Place> _places = [];
    private readonly GrowthHistory _history;
    private readonly CensusTaker? _census;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private volatile RoomReport _report = new([]);

    public CapacityWatch(NodeSettings settings, TimeProvider time, ILogger<CapacityWatch> logger, CensusTaker? census = null, VaultKeeper? vault = null)
    {
        (_census, _time, _logger) = (census, time, logger);
        var node = settings.Node;
        _history = new GrowthHistory(Directory.Exists(node.DataPath) ? NodeFiles.Growth(node) : null, logger);
        if (census is not null)
        {
            _places.AddRange(node.Regions.Select(region => new Place(
                NameOf(region.Name), () => census.BytesOf(new RegionName(region.Name)),
                region.IsFolder ? new DiskGauge(node.PathOf(region)) : null, region.Capacity)));
        }

        if (vault is not null)
            _places.Add(new Place(VaultName, () => vault.State.CompleteAt is null ? null : vault.State.Bytes, vault.IsInFolder ? new DiskGauge(vault.Place) : null, Capacity: null));
    }

    public TimeSpan Period => TimeSpan.FromSeconds(2);

    public bool RunsAtStart => true;

    /// <summary>The latest report.</summary>
    public RoomReport Report => _report;

    /// <summary>A region's name in the list of storage locations.</summary>
    public static string NameOf(string region) => $"region {region}";

    /// <inheritdoc/>
    public Task RunAsync(CancellationToken cancellationToken)
    {
        var report = new RoomReport([.. _places.Select(Look)]) { Census = _census?.Report };
        foreach (var place in report.Places.Where(place => place.IsShort && !_report.Places.Any(before => before.Name == place.Name && before.IsShort)))
            LogShort(place.DescribeShortage(), PlaceReport.Step);
        _report = report;
        return Task.CompletedTask;
    }

    private PlaceReport Look(Place place)
    {
        place.Disk?.Look();
        var disk = place.Disk?.Space;

        // A sample without its disk, as the oldest one, would keep the disk out of the forecast for a week.
        var now = place.Bytes() is { } bytes ? RoomSample.Of(_time.GetUtcNow(), bytes, disk) : null;
        var oldest = now is null || (place.Disk is not null && disk is null) ? null : _history.Add(place.Name, now);
        return Forecast.Of(place.Name, now, oldest, disk, place.Capacity);
    }

    [LoggerMessage(5522, LogLevel.Warning, "{Shortage} {Step}")]
    private partial void LogShort(string shortage, string step);

    private sealed record Place(string Name, Func<long?> Bytes, DiskGauge? Disk, long? Capacity);
}
