using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using OrleansPim.Clustering.Membership;

namespace OrleansPim.Clustering.Hosting;

/// <summary>Registers <see cref="SteadyClock"/> for the parts of Orleans that fail when the system clock is set back.</summary>
internal static class SteadyClockExtensions
{
    // These areas wait for a time of day, and the collector of idle grains refuses every activation that is due before its next scan. The other areas of
    // Orleans only measure durations.
    private static readonly string[] Areas = [TimeProviderNames.Membership, TimeProviderNames.SystemTimers, TimeProviderNames.ActivationManagement];

    /// <summary>Every silo needs this, whatever its membership provider. A second call has no effect.</summary>
    public static ISiloBuilder UseSteadyClocks(this ISiloBuilder silo)
    {
        silo.Services.TryAddSingleton(provider => new SteadyClock(provider.GetRequiredService<TimeProvider>()));
        foreach (var area in Areas)
            silo.Services.TryAddKeyedSingleton<TimeProvider>(area, static (provider, _) => provider.GetRequiredService<SteadyClock>());
        return silo;
    }
}
