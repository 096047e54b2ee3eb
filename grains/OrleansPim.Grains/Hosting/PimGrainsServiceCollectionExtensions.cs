using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Serialization;
using OrleansPim.Grains.Capacity;
using OrleansPim.Grains.Holds;
using OrleansPim.Grains.Ledger;
using OrleansPim.Grains.Metering;
using OrleansPim.Grains.Scheduling;
using OrleansPim.Grains.Subscribers;
using OrleansPim.Replication;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Ledger.Terms;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register.Acquiring;

namespace OrleansPim.Grains.Hosting;

/// <summary>Extension methods that register the grains and their services.</summary>
public static class PimGrainsServiceCollectionExtensions
{
    /// <summary>The heap limit divided by this number is the most memory for resting ballots.</summary>
    private const int HeapPerBallots = 64;

    /// <summary>The heap limit divided by this number is the default memory for kept heads.</summary>
    private const int HeapPerKeptHeads = 8;

    /// <summary>Adds the grains to a silo, whose service collection must contain a <see cref="RegionSet"/>.</summary>
    /// <param name="silo">The silo.</param>
    /// <param name="configure">Configures the options, which are validated at startup.</param>
    public static ISiloBuilder AddPimGrains(this ISiloBuilder silo, Action<PimGrainsOptions>? configure = null)
    {
        silo.Services.AddPimGrains(configure);
        silo.Services.AddOptions<GrainCollectionOptions>().Configure<IOptions<PimGrainsOptions>>((collection, grains) =>
        {
            collection.ClassSpecificCollectionAge[typeof(SubscriberGrain).FullName!] = grains.Value.IdleTime;

            // A second safety net behind the memory budget: Orleans knows the heap's size, but not which grain holds how much.
            collection.EnableActivationSheddingOnMemoryPressure = true;
            (collection.MemoryUsageLimitPercentage, collection.MemoryUsageTargetPercentage) = (90, 80);
        });
        silo.Services.AddSingleton<ILifecycleParticipant<ISiloLifecycle>, MembershipSubscription>();
        silo.Services.TryAddSingleton<HoldRegister>();
        silo.Services.AddHostedService(services => services.GetRequiredService<HoldRegister>());
        silo.Services.AddHostedService<TermService>();
        return silo;
    }

    /// <summary>Adds the services that the grains depend on to a service collection that contains a <see cref="RegionSet"/>.</summary>
    /// <param name="services">The service collection.</param>
    /// <param name="configure">Configures the options, which are validated at startup.</param>
    public static IServiceCollection AddPimGrains(this IServiceCollection services, Action<PimGrainsOptions>? configure = null)
    {
        var options = services.AddOptions<PimGrainsOptions>().ValidateOnStart();
        if (configure is not null)
            options.Configure(configure);
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IValidateOptions<PimGrainsOptions>, PimGrainsOptionsValidator>());
        services.TryAddSingleton(TimeProvider.System);
        services.TryAddSingleton<IIdSource, RandomIdSource>();
        services.TryAddSingleton(CreateSettings);
        services.TryAddSingleton<ILedgerWitness, NoWitness>();
        services.TryAddSingleton<MembershipWatch>();

        // When Orleans gives up locating a grain, it sends a Polly exception to the caller. If that type could not be serialized, the caller would get
        // another exception, which does not show that a silo is gone.
        services.Configure<ExceptionSerializationOptions>(serialization => serialization.SupportedNamespacePrefixes.Add("Polly"));
        services.AddMetrics();
        services.TryAddSingleton<GrainInstruments>();
        services.TryAddSingleton<SiloCapacity>();
        services.TryAddSingleton(_ => CpuShares.OfProcess());
        services.TryAddSingleton<SiloShard>();
        services.AddHostedService<InstrumentStart>();
        return services;
    }

    internal static LedgerSettings CreateSettings(IServiceProvider services)
    {
        var options = services.GetRequiredService<IOptions<PimGrainsOptions>>().Value;
        var heap = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes;
        var settings = new LedgerSettings(
            services.GetRequiredService<RegionSet>(),
            services.GetRequiredService<IIdSource>(),
            services.GetRequiredService<TimeProvider>(),
            options.Register,
            options.Ledger,
            options.WriterRelease,
            services.GetRequiredService<ILoggerFactory>().CreateLogger<SubscriberGrain>())
        {
            Ballots = new RestingBallots((int)Math.Min(heap / HeapPerBallots / RestingBallots.BytesPerBallot, int.MaxValue)),
        };
        var budget = options.KeptHeadsBytes ?? (heap / HeapPerKeptHeads);
        return budget == 0 ? settings : settings with { Keeper = new TermKeeper(settings, new TermOptions(budget)) };
    }
}
