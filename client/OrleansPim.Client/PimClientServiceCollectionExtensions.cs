using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Options;
using Orleans.Serialization;

namespace OrleansPim.Client;

/// <summary>Registers the client library.</summary>
public static class PimClientServiceCollectionExtensions
{
    /// <summary>
    /// Registers <see cref="PimClient"/>, also as <see cref="IPimClient"/>, and <see cref="PimOperatorClient"/>. They use the <see cref="IGrainFactory"/> of
    /// the Orleans client or silo in the same container. An application without either calls <c>AddOrleansPim</c> instead.
    /// </summary>
    /// <remarks>Call it after the Orleans client is added. That client then stops sending calls through a hung silo within a second.</remarks>
    /// <param name="services">The service collection.</param>
    /// <param name="configure">Configures the options, which are validated at startup.</param>
    public static IServiceCollection AddOrleansPimClient(this IServiceCollection services, Action<PimClientOptions>? configure = null)
    {
        var options = services.AddOptions<PimClientOptions>().ValidateOnStart();
        if (configure is not null)
            options.Configure(configure);
        services.TryAddSingleton<IValidateOptions<PimClientOptions>, PimClientOptionsValidator>();
        services.TryAddSingleton(TimeProvider.System);

        // A silo returns the exception with which Orleans failed a call, and that may be a Polly exception.
        services.Configure<ExceptionSerializationOptions>(serialization => serialization.SupportedNamespacePrefixes.Add("Polly"));
        services.AddMetrics();
        services.TryAddSingleton<ChangeInstruments>();
        services.TryAddSingleton<RequestIdSource>();
        services.TryAddSingleton<SiloLosses>();
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IClusterConnectionStatusObserver, SiloLosses>(provider => provider.GetRequiredService<SiloLosses>()));
        AnsweringSilos.AddTo(services);
        services.TryAddSingleton<CallPolicy>();
        services.TryAddSingleton<PimClient>();
        services.TryAddSingleton<PimOperatorClient>();
        services.TryAddSingleton<IPimClient>(provider => provider.GetRequiredService<PimClient>());
        return services;
    }
}
