using System.Diagnostics.Metrics;
using OrleansPim.Contracts.Errors;
using OrleansPim.Silo.Runtime;

namespace OrleansPim.Silo.Faults.Drills;

/// <summary>Announces a running drill, including one whose faults are outside this process, and prevents a second one.</summary>
/// <remarks>Thread-safe. The notice expires by itself, because the process that runs the drill may crash.</remarks>
internal sealed partial class DrillNotice
{
    /// <summary>The longest that one drill may take.</summary>
    public static readonly TimeSpan MaximumDuration = TimeSpan.FromMinutes(15);

    private readonly Lock _gate = new();
    private readonly ILogger<DrillNotice> _logger;
    private (string Name, long Begin, TimeSpan Limit)? _drill;

    public DrillNotice(IMeterFactory meters, ILogger<DrillNotice> logger)
    {
        _logger = logger;
        meters.Create(SiloMeter.Name).CreateObservableGauge("pim.drill.running", Measure, description: "1 while a drill is running.");
    }

    /// <summary>The drill that is under way; <see langword="null"/> if none is.</summary>
    public string? Name
    {
        get
        {
            lock (_gate)
            {
                // Uses the monotonic clock, because a drill may shift the wall clock.
                if (_drill is { } drill && TimeProvider.System.GetElapsedTime(drill.Begin) > drill.Limit)
                    _drill = null;
                return _drill?.Name;
            }
        }
    }

    /// <summary>Records the start of a drill.</summary>
    /// <exception cref="ConflictException">Another is under way.</exception>
    /// <exception cref="InvalidException">The name is invalid, or the duration is out of range.</exception>
    public void Begin(string name, TimeSpan limit)
    {
        if (!DrillResult.IsName(name))
            throw new InvalidException(InvalidReason.Limit, $"name must have 1 to {DrillResult.MaximumNameLength} characters from a-z 0-9 -");
        if (limit < TimeSpan.FromSeconds(1) || limit > MaximumDuration)
            throw new InvalidException(InvalidReason.Limit, $"A drill must last 1 to {MaximumDuration.TotalSeconds:0} seconds.");
        lock (_gate)
        {
            if (Name is { } running)
                throw new ConflictException($"Another drill is running: {running}. Only one drill can run at a time.");
            _drill = (name, TimeProvider.System.GetTimestamp(), limit);
        }

        LogBegun(name, limit);
    }

    /// <summary>Records the end of a drill. Does nothing if a different drill is running.</summary>
    public void End(string name)
    {
        lock (_gate)
        {
            if (Name != name)
                return;
            _drill = null;
        }

        LogEnded(name);
    }

    private IEnumerable<Measurement<int>> Measure() =>
        Name is { } name ? [new Measurement<int>(1, new KeyValuePair<string, object?>("drill", name))] : [];

    [LoggerMessage(5205, LogLevel.Warning, "The drill {Drill} has started and may cause failures for at most {Limit}.")]
    private partial void LogBegun(string drill, TimeSpan limit);

    [LoggerMessage(5206, LogLevel.Warning, "The drill {Drill} has ended.")]
    private partial void LogEnded(string drill);
}
