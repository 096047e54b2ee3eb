using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Providers;
using Orleans.Runtime.Hosting;
using Orleans.Serialization;
using Orleans.Serialization.Serializers;
using Orleans.Storage;
using OrleansPim.Clustering.Documents;
using OrleansPim.Clustering.Storage;
using OrleansPim.Clustering.Storage.Moving;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Regions;

namespace OrleansPim.Clustering.Hosting;

/// <summary>Registers grain storage on the quorum register.</summary>
public static class QuorumGrainStorageSiloBuilderExtensions
{
    /// <summary>Adds a grain storage provider that writes to a quorum of regions. The service container must provide a <see cref="RegionSet"/>.</summary>
    /// <param name="silo">The silo builder.</param>
    /// <param name="name">The provider name, as used in <c>[PersistentState("state", "name")]</c>.</param>
    /// <param name="configure">Configures the options, such as the serializer.</param>
    /// <remarks><see cref="QuorumRegionsServiceCollectionExtensions.AddQuorumRegions"/> adds regions to an application that has none.</remarks>
    public static ISiloBuilder AddQuorumGrainStorage(this ISiloBuilder silo, string name, Action<QuorumGrainStorageOptions>? configure = null) =>
        silo.AddQuorumGrainStorage(name, (OptionsBuilder<QuorumGrainStorageOptions> options) =>
        {
            if (configure is not null)
                options.Configure(configure);
        });

    /// <summary>Adds quorum grain storage as the default provider, for states that name no provider.</summary>
    /// <inheritdoc cref="AddQuorumGrainStorage(ISiloBuilder, string, Action{QuorumGrainStorageOptions})"/>
    public static ISiloBuilder AddQuorumGrainStorageAsDefault(this ISiloBuilder silo, Action<QuorumGrainStorageOptions>? configure = null) =>
        silo.AddQuorumGrainStorage(ProviderConstants.DEFAULT_STORAGE_PROVIDER_NAME, configure);

    /// <summary>Adds a quorum grain storage provider whose options depend on other services.</summary>
    /// <inheritdoc cref="AddQuorumGrainStorage(ISiloBuilder, string, Action{QuorumGrainStorageOptions})"/>
    public static ISiloBuilder AddQuorumGrainStorage(this ISiloBuilder silo, string name, Action<OptionsBuilder<QuorumGrainStorageOptions>> configure)
    {
        configure(silo.Services.AddOptions<QuorumGrainStorageOptions>(name));
        silo.Services.TryAddEnumerable(ServiceDescriptor.Transient<
            IPostConfigureOptions<QuorumGrainStorageOptions>, DefaultStorageProviderSerializerOptionsConfigurator<QuorumGrainStorageOptions>>());
        silo.Services.AddDocuments();

        // Replication exceptions must be serializable, so that they reach a grain's caller on another silo.
        silo.Services.Configure<ExceptionSerializationOptions>(options =>
            options.SupportedNamespacePrefixes.Add(typeof(ReplicationException).Namespace!));
        silo.Services.AddGrainStorage(name, Create);
        silo.Services.AddSingleton(new QuorumEncryption.Provider(name));
        silo.Services.TryAddSingleton<GrainStateMover>();
        return silo;
    }

    /// <summary>
    /// Declares a state of a generic class, or of a grain that calls a storage provider directly, so that <see cref="GrainStateMover"/> can migrate it.
    /// </summary>
    /// <typeparam name="T">The state type that is passed to the provider.</typeparam>
    /// <param name="silo">The silo builder.</param>
    /// <param name="storage">The name of the provider.</param>
    /// <param name="grainType">The grain type.</param>
    /// <param name="stateName">The name of the state.</param>
    /// <remarks>States that use Orleans' attributes and base classes, streams, transactions or event sourcing are discovered automatically.</remarks>
    public static ISiloBuilder AddPersistedState<T>(this ISiloBuilder silo, string storage, string grainType, string stateName)
    {
        silo.Services.AddSingleton<PersistedState>(new TypedState<T>(storage, GrainType.Create(grainType), stateName));
        return silo;
    }

    private static IGrainStorage Create(IServiceProvider services, string name)
    {
        var options = services.GetRequiredService<IOptionsMonitor<QuorumGrainStorageOptions>>().Get(name);
        if (options.Encrypt && services.GetService<QuorumRegions>() is null)
            throw new OrleansConfigurationException($"Grain storage '{name}' is set to encrypt, which needs regions that were added with AddQuorumRegions.");
        var quorum = new QuorumGrainStorage(
            name,
            services.GetRequiredService<IOptions<ClusterOptions>>().Value.ServiceId,
            options.GrainStorageSerializer,
            services.GetRequiredService<IActivatorProvider>(),
            services.GetRequiredService<DocumentPool>());
        if (options.MoveFrom is not { } from)
            return quorum;
        var former = from == name ? null : services.GetKeyedService<IGrainStorage>(from);
        return former is null
            ? throw new OrleansConfigurationException(
                $"Grain storage '{name}' is set to migrate from '{from}', but no other provider has that name. "
                + "Register the former provider under that name; its states do not depend on the name.")
            : new MovingGrainStorage(former, quorum, options.Home, services.GetRequiredService<ILogger<MovingGrainStorage>>());
    }
}
