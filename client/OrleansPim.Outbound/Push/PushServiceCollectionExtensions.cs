using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Options;
using OrleansPim.Contracts.Push;
using OrleansPim.Outbound.Network;

namespace OrleansPim.Outbound.Push;

/// <summary>Provides extension methods that register the push sender.</summary>
public static class PushServiceCollectionExtensions
{
    /// <summary>
    /// Adds the <see cref="IPushOutlet"/> of a silo. The container must also have the client library. The <see cref="PushOptions"/> are validated at
    /// startup.
    /// </summary>
    public static IServiceCollection AddPimPush(this IServiceCollection services)
    {
        services.AddOptions<PushOptions>().ValidateOnStart().Validate(
            options => options.ReadHostLimits() is not null,
            $"{PushOptions.Section}:HostLimits must look like push.example.org=60,ntfy.sh=5, with 1 to 1000000 messages per minute.");
        services.TryAddSingleton<IValidateOptions<PushOptions>, PushOptionsValidator>();
        services.AddMetrics();
        services.TryAddSingleton(TimeProvider.System);
        services.TryAddSingleton<OutboundGuard>();
        services.TryAddSingleton<PushSender>();
        services.TryAddSingleton<PushOutlet>();
        services.TryAddSingleton<IPushOutlet>(provider => provider.GetRequiredService<PushOutlet>());
        return services.AddHostedService(provider => provider.GetRequiredService<PushOutlet>());
    }
}
