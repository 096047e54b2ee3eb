using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orleans.Providers;
using Orleans.Storage;
using OrleansPim.Clustering.Hosting;
using OrleansPim.Clustering.Storage;

[assembly: RegisterProvider(QuorumGrainStorageProviderBuilder.ProviderType, "GrainStorage", "Silo", typeof(QuorumGrainStorageProviderBuilder))]

namespace OrleansPim.Clustering.Hosting;

/// <summary>Adds a quorum grain storage provider from configuration, such as <c>Orleans:GrainStorage:orders:ProviderType=Quorum</c>.</summary>
internal sealed class QuorumGrainStorageProviderBuilder : IProviderBuilder<ISiloBuilder>
{
    /// <summary>The value of <c>ProviderType</c> that selects this provider.</summary>
    public const string ProviderType = "Quorum";

    /// <inheritdoc/>
    public void Configure(ISiloBuilder builder, string? name, IConfigurationSection configurationSection) => builder.AddQuorumGrainStorage(
        name ?? ProviderConstants.DEFAULT_STORAGE_PROVIDER_NAME,
        (OptionsBuilder<QuorumGrainStorageOptions> options) => options.Configure<IServiceProvider>((storage, services) =>
        {
            storage.MoveFrom = configurationSection[nameof(storage.MoveFrom)];
            storage.Encrypt = configurationSection.GetValue(nameof(storage.Encrypt), storage.Encrypt);
            storage.Home = configurationSection.GetValue(nameof(storage.Home), storage.Home);
            if (configurationSection["SerializerKey"] is { Length: > 0 } key)
                storage.GrainStorageSerializer = services.GetRequiredKeyedService<IGrainStorageSerializer>(key);
        }));
}
