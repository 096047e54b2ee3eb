using System.Runtime.CompilerServices;
using Azure.Data.Tables;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Configuration.Overrides;
using Orleans.Storage;
using OrleansPim.Clustering.Storage;

namespace OrleansPim.Moving;

/// <summary>
/// Lists what a storage of <c>AddAzureTableGrainStorage</c> holds: rows with the partition key <c>SERVICE_TYPE_KEY</c> and the state's name as row key, in which
/// <c>/</c>, <c>\</c>, <c>#</c> and <c>?</c> have become <c>_</c>.
/// </summary>
internal sealed class TableFormerStates(IServiceProvider services) : IFormerStates
{
    private static readonly string[] Keys = [nameof(TableEntity.PartitionKey), nameof(TableEntity.RowKey)];

    /// <inheritdoc/>
    public IAsyncEnumerable<FormerState>? TryList(string storage, IReadOnlyList<PersistedState> known, CancellationToken cancellationToken)
    {
        if (services.GetKeyedService<IGrainStorage>(storage) is not AzureTableGrainStorage)
            return null;
        var options = services.GetRequiredService<IOptionsMonitor<AzureTableStorageOptions>>().Get(storage);
        var client = options.TableServiceClient ?? throw new OrleansConfigurationException(
            $"Grain storage '{storage}' has no {nameof(AzureTableStorageOptions.TableServiceClient)}, so its rows cannot be listed. Set that property.");
        var service = services.GetProviderClusterOptions(storage).Value.ServiceId;
        return ListAsync(client.GetTableClient(options.TableName), service, known, cancellationToken);
    }

    /// <summary>Derives the grain and the state from a row's keys; <see langword="null"/> if the row belongs to another application.</summary>
    internal static FormerState? Read(string partition, string row, string service, IReadOnlyList<PersistedState> known)
    {
        if (!partition.StartsWith(Shorten($"{service}_"), StringComparison.Ordinal))
            return null;
        foreach (var state in known)
        {
            var begin = Shorten($"{service}_{state.GrainType}/");
            if (row != Shorten(state.StateName) || partition.Length <= begin.Length || !partition.StartsWith(begin, StringComparison.Ordinal))
                continue;
            var key = partition[begin.Length..];
            var doubt = key.Contains('_', StringComparison.Ordinal)
                ? @"assumed to be a grain key with '_', but Azure tables also store '/', '\', '#' and '?' as '_'."
                : null;
            return new FormerState($"{partition}, {row}", state, GrainId.Create(state.GrainType, key), doubt);
        }

        return new FormerState($"{partition}, {row}", null, default);
    }

    private static string Shorten(string key) => key.Replace('/', '_').Replace('\\', '_').Replace('#', '_').Replace('?', '_');

    private static async IAsyncEnumerable<FormerState> ListAsync(
        TableClient table, string service, IReadOnlyList<PersistedState> known, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await foreach (var entity in table.QueryAsync<TableEntity>(select: Keys, cancellationToken: cancellationToken))
        {
            if (Read(entity.PartitionKey, entity.RowKey, service, known) is { } state)
                yield return state;
        }
    }
}
