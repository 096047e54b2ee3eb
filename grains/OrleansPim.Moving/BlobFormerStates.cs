using System.Runtime.CompilerServices;
using Azure.Storage.Blobs;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Storage;
using OrleansPim.Clustering.Storage;

namespace OrleansPim.Moving;

/// <summary>Lists what a storage of <c>AddAzureBlobGrainStorage</c> holds: blobs named <c>STATE-TYPE/KEY.json</c>.</summary>
internal sealed class BlobFormerStates(IServiceProvider services) : IFormerStates
{
    private const string End = ".json";

    /// <inheritdoc/>
    public IAsyncEnumerable<FormerState>? TryList(string storage, IReadOnlyList<PersistedState> known, CancellationToken cancellationToken)
    {
        if (services.GetKeyedService<IGrainStorage>(storage) is not AzureBlobGrainStorage)
            return null;
        var options = services.GetRequiredService<IOptionsMonitor<AzureBlobStorageOptions>>().Get(storage);
        var client = options.BlobServiceClient ?? throw new OrleansConfigurationException(
            $"Grain storage '{storage}' has no {nameof(AzureBlobStorageOptions.BlobServiceClient)}, so its blobs cannot be listed. Set that property.");
        return options.BuildContainerFactory(services, options) is var containers && containers.GetType().Assembly != typeof(AzureBlobStorageOptions).Assembly
            ? throw new OrleansConfigurationException(
                $"Grain storage '{storage}' selects containers with a {containers.GetType()}, so its blobs cannot be found automatically. "
                + $"Register an {nameof(IFormerStates)} that lists them, before {nameof(AzureFormerStatesSiloBuilderExtensions.AddAzureFormerStates)}().")
            : ListAsync(client.GetBlobContainerClient(options.ContainerName), known, cancellationToken);
    }

    /// <summary>Derives the grain and the state from a blob's name.</summary>
    internal static FormerState Read(string name, IReadOnlyList<PersistedState> known)
    {
        foreach (var state in known)
        {
            var begin = $"{state.StateName}-{state.GrainType}/";
            if (name.StartsWith(begin, StringComparison.Ordinal) && name.EndsWith(End, StringComparison.Ordinal) && name.Length > begin.Length + End.Length)
                return new FormerState(name, state, GrainId.Create(state.GrainType, name[begin.Length..^End.Length]));
        }

        return new FormerState(name, null, default);
    }

    private static async IAsyncEnumerable<FormerState> ListAsync(
        BlobContainerClient container, IReadOnlyList<PersistedState> known, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await foreach (var blob in container.GetBlobsAsync(cancellationToken: cancellationToken))
            yield return Read(blob.Name, known);
    }
}
