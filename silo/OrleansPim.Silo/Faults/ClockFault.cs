using System.Diagnostics.Metrics;
using Microsoft.Extensions.Options;
using OrleansPim.Contracts.Errors;
using OrleansPim.Silo.Runtime;
using OrleansPim.Silo.Settings;

namespace OrleansPim.Silo.Faults;

/// <summary>Injects and reports an offset of the node's clock. The offset ends on request, on expiry or at shutdown.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed partial class ClockFault : IHostedService, IDisposable
{
    /// <summary>The maximum offset in either direction.</summary>
    public static readonly TimeSpan MaximumOffset = TimeSpan.FromDays(7);

    private readonly ShiftedClock _clock;
    private readonly ILogger<ClockFault> _logger;
    private readonly ITimer _timer;

    public ClockFault(IOptions<FaultOptions> options, ShiftedClock clock, IMeterFactory meters, ILogger<ClockFault> logger)
    {
        IsAllowed = options.Value.Allowed;
        _clock = clock;
        _logger = logger;
        _timer = clock.CreateTimer(_ => Heal(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        meters.Create(SiloMeter.Name).CreateObservableGauge(
            "pim.clock.offset", () => Offset.TotalSeconds, "s", "The clock offset that an operator injected into the node.");
    }

    /// <summary>Whether an operator allowed faults when the node was started.</summary>
    public bool IsAllowed { get; }

    /// <summary>The current offset.</summary>
    public TimeSpan Offset => _clock.Offset;

    /// <summary>Applies an offset.</summary>
    /// <param name="offset">By how much, at most <see cref="MaximumOffset"/>.</param>
    /// <param name="duration">For how long.</param>
    /// <exception cref="InvalidException">The duration is out of range.</exception>
    public void Inject(TimeSpan offset, TimeSpan duration)
    {
        if (duration < TimeSpan.FromSeconds(1) || duration > FaultInjector.MaximumDuration)
            throw new InvalidException(InvalidReason.Limit, $"A fault must last 1 to {FaultInjector.MaximumDuration.TotalSeconds:0} seconds.");
        _clock.Offset = offset;
        _timer.Change(duration, Timeout.InfiniteTimeSpan);
        LogInjected(offset, duration);
    }

    /// <summary>Removes the offset.</summary>
    public void Heal()
    {
        if (_clock.Offset == TimeSpan.Zero)
            return;
        _clock.Offset = TimeSpan.Zero;
        LogHealed();
    }

    /// <inheritdoc/>
    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    public Task StopAsync(CancellationToken cancellationToken)
    {
        Heal();
        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    public void Dispose() => _timer.Dispose();

    [LoggerMessage(5203, LogLevel.Warning, "Fault injected: the clock is offset by {Offset} for at most {Duration}.")]
    private partial void LogInjected(TimeSpan offset, TimeSpan duration);

    [LoggerMessage(5204, LogLevel.Warning, "Injected fault healed: the clock is correct again.")]
    private partial void LogHealed();
}

/// <summary>The wall clock of a node with fault injection enabled: the system time plus an offset that drills can set.</summary>
/// <remarks>Thread-safe. Timers and elapsed times are unaffected, as when a machine's clock is set.</remarks>
internal sealed class ShiftedClock : TimeProvider
{
    private long _offset;

    /// <summary>The offset from the system time.</summary>
    public TimeSpan Offset
    {
        get => new(Interlocked.Read(ref _offset));
        set => Interlocked.Exchange(ref _offset, value.Ticks);
    }

    /// <inheritdoc/>
    public override DateTimeOffset GetUtcNow() => System.GetUtcNow() + Offset;
}
