using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Microsoft.Extensions.Options;
using OrleansPim.Contracts.Errors;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Seals;
using OrleansPim.Replication.Stores;
using OrleansPim.Silo.Monitoring;
using OrleansPim.Silo.Regions;
using OrleansPim.Silo.Runtime;
using OrleansPim.Silo.Settings;
using OrleansPim.Stores.Faults;

namespace OrleansPim.Silo.Faults;

/// <summary>Injects faults into regions and reports them. A fault is healed on request, on expiry or at shutdown.</summary>
/// <remarks>
/// Thread-safe. A destructive fault needs healthy regions and no other fault, because three regions tolerate only one failure.
/// The exception is the loss fault, which may be injected into all regions but one to drill a recovery.
/// </remarks>
internal sealed partial class FaultInjector : IHostedService, IDisposable
{
    /// <summary>The longest that a fault may last.</summary>
    public static readonly TimeSpan MaximumDuration = TimeSpan.FromMinutes(10);

    private readonly ConcurrentDictionary<RegionName, InjectedFault> _faults = new();
    private readonly SemaphoreSlim _one = new(1);
    private readonly IReadOnlyDictionary<RegionName, FaultInjectionStore> _stores;
    private readonly RecordSeals _seals;
    private readonly RegionReporter _reporter;
    private readonly TimeProvider _time;
    private readonly ILogger<FaultInjector> _logger;
    private readonly ITimer _timer;

    public FaultInjector(
        IOptions<FaultOptions> options,
        ConfiguredRegions regions,
        RecordSeals seals,
        RegionReporter reporter,
        IMeterFactory meters,
        TimeProvider time,
        ILogger<FaultInjector> logger)
    {
        IsAllowed = options.Value.Allowed;
        _stores = regions.Breakable;
        _seals = seals;
        _reporter = reporter;
        _time = time;
        _logger = logger;
        _timer = time.CreateTimer(_ => HealExpired(), null, TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(1));
        meters.Create(SiloMeter.Name).CreateObservableGauge(
            "pim.fault.injected", Measure, description: "1 while an injected fault is active in the region.");
    }

    /// <summary>Whether an operator allowed faults when the node was started.</summary>
    public bool IsAllowed { get; }

    /// <summary>The active faults, sorted by region.</summary>
    public IReadOnlyList<InjectedFault> Faults => [.. _faults.Values.OrderBy(fault => fault.Region.Value, StringComparer.Ordinal)];

    /// <summary>The store that a fault was injected into.</summary>
    public FaultInjectionStore StoreOf(RegionName region) => _stores[region];

    /// <summary>Whether there is such a region here.</summary>
    public bool Knows(RegionName region) => _stores.ContainsKey(region);

    /// <summary>Injects a fault, and returns once it is in effect.</summary>
    /// <exception cref="ConflictException">The fault is unsafe together with an active fault, or in the regions' current state.</exception>
    /// <exception cref="UnavailableException">The region itself failed meanwhile.</exception>
    public async Task<InjectedFault> InjectAsync(RegionName region, Fault fault, TimeSpan duration, CancellationToken cancellationToken)
    {
        await _one.WaitAsync(cancellationToken);
        try
        {
            if (ObstacleTo(region, fault) is { } obstacle)
                throw new ConflictException(obstacle);
            var now = _time.GetUtcNow();
            var injected = new InjectedFault(region, fault, now, now + duration);
            _faults[region] = injected;
            LogInjected(injected.Kind, region, injected.EndsAt);
            await BreakAsync(injected, cancellationToken);
            return injected;
        }
        finally
        {
            _one.Release();
        }
    }

    /// <summary>Heals a region, if it has a fault.</summary>
    public bool Heal(RegionName region)
    {
        if (!_faults.TryRemove(region, out var fault))
            return false;
        _stores[region].Heal();
        LogHealed(fault.Kind, region);
        return true;
    }

    /// <inheritdoc/>
    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    public Task StopAsync(CancellationToken cancellationToken)
    {
        foreach (var region in _faults.Keys)
            Heal(region);
        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _timer.Dispose();
        _one.Dispose();
    }

    private string? ObstacleTo(RegionName region, Fault fault)
    {
        if (_faults.TryGetValue(region, out var present))
            return $"Region {region} already has a fault: {present.Kind}, until {present.EndsAt:u}. Heal it first.";
        if (fault.Kind == FaultKind.Loss && !_faults.IsEmpty && _faults.Values.All(other => other.Fault.Kind == FaultKind.Loss))
            return _faults.Count + 1 < _stores.Count ? null : "At least one region must stay free of faults, or there would be no data to recover from.";
        if (_faults.Values.FirstOrDefault(other => other.Fault.IsDestructive) is { } destructive)
            return $"Region {destructive.Region} is being drilled with {destructive.Kind}; a second fault at the same time could lose data.";
        if (fault.Kind == FaultKind.Forgery && _seals.Stage != SealStage.Demanded)
            return "The regions are not sealed (authenticated), so data forged in one would be copied to the others. Run pim region seal first.";
        if (!fault.IsDestructive)
            return null;
        if (!_faults.IsEmpty)
            return $"The fault {InjectedFault.NameOf(fault.Kind)} can be injected only while no other fault is active; two at the same time could lose data.";
        return _reporter.Report().Healthy
            ? null
            : $"The fault {InjectedFault.NameOf(fault.Kind)} can be injected only while every region is available, voting and complete; see pim status.";
    }

    private async Task BreakAsync(InjectedFault fault, CancellationToken cancellationToken)
    {
        try
        {
            await _stores[fault.Region].InjectAsync(fault.Fault, cancellationToken);
        }
        catch (Exception exception)
        {
            Heal(fault.Region);
            throw exception switch
            {
                InvalidOperationException => new ConflictException(exception.Message),
                RegionUnavailableException => new UnavailableException($"Could not inject the fault into region {fault.Region}: {exception.Message}"),
                _ => exception,
            };
        }
    }

    private void HealExpired()
    {
        var now = _time.GetUtcNow();
        foreach (var fault in _faults.Values)
        {
            if (fault.EndsAt <= now)
                Heal(fault.Region);
        }
    }

    private IEnumerable<Measurement<int>> Measure() => Faults.Select(fault => new Measurement<int>(
        1, new KeyValuePair<string, object?>("region", fault.Region.Value), new KeyValuePair<string, object?>("kind", fault.Kind)));

    [LoggerMessage(5201, LogLevel.Warning, "Fault injected: {Kind} in region {Region}, until {EndsAt} at the latest.")]
    private partial void LogInjected(string kind, RegionName region, DateTimeOffset endsAt);

    [LoggerMessage(5202, LogLevel.Warning, "Injected fault healed: {Kind} in region {Region}.")]
    private partial void LogHealed(string kind, RegionName region);
}

/// <summary>An active fault.</summary>
/// <param name="Region">The affected region.</param>
/// <param name="Fault">The fault.</param>
/// <param name="StartedAt">When it was injected.</param>
/// <param name="EndsAt">When it heals by itself.</param>
internal sealed record InjectedFault(RegionName Region, Fault Fault, DateTimeOffset StartedAt, DateTimeOffset EndsAt)
{
    /// <summary>The kind as operators write it.</summary>
    public string Kind => NameOf(Fault.Kind);

    /// <summary>A kind as operators write it.</summary>
    public static string NameOf(FaultKind kind) => kind.ToString().ToLowerInvariant();

    /// <summary>Reads a kind.</summary>
    public static FaultKind? KindOf(string? name)
    {
        foreach (var kind in Enum.GetValues<FaultKind>())
        {
            if (NameOf(kind) == name)
                return kind;
        }

        return null;
    }
}
