using OrleansPim.Client.Checks;

namespace OrleansPim.Silo.Rollouts.Gateways;

/// <summary>A gateway's clock. Within a <see cref="RequestTrial"/> it shows the trial's date and time; durations and timers are never affected.</summary>
internal sealed class TrialClock(TimeProvider inner) : TimeProvider
{
    public override long TimestampFrequency => inner.TimestampFrequency;

    public override TimeZoneInfo LocalTimeZone => inner.LocalTimeZone;

    /// <summary>Puts it around the registered clock.</summary>
    public static void Wrap(IServiceCollection services)
    {
        var registered = services.Last(service => service.ServiceType == typeof(TimeProvider) && !service.IsKeyedService);
        services.AddSingleton<TimeProvider>(node =>
        {
            var inner = registered.ImplementationInstance ?? registered.ImplementationFactory!(node);
            return new TrialClock((TimeProvider)inner);
        });
    }

    public override DateTimeOffset GetUtcNow() => RequestTrial.Current?.Now ?? inner.GetUtcNow();

    public override long GetTimestamp() => inner.GetTimestamp();

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        inner.CreateTimer(callback, state, dueTime, period);
}
