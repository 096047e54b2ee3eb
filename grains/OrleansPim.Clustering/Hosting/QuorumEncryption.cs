using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using OrleansPim.Clustering.Membership;
using OrleansPim.Clustering.Storage;
using OrleansPim.Replication;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair;
using OrleansPim.Replication.Seals;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Clustering.Hosting;

/// <summary>Turns encryption on in existing regions, if a storage provider has <see cref="QuorumGrainStorageOptions.Encrypt"/>.</summary>
/// <remarks>It does what an operator of the service does with <c>pim region seal</c> and <c>pim upgrade finalize</c>.</remarks>
internal sealed partial class QuorumEncryption(
    IServiceProvider services, RegionSet regions, RegionSupervisor supervisor, IIdSource ids, TimeProvider time, IOptions<RegisterOptions> options,
    ILogger<QuorumEncryption> logger) : BackgroundService
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(10);

    /// <summary>Whether any storage provider asks for encryption.</summary>
    /// <exception cref="OrleansConfigurationException">One does, and the regions have no integrity key.</exception>
    public static bool IsWanted(IServiceProvider services)
    {
        var storages = services.GetRequiredService<IOptionsMonitor<QuorumGrainStorageOptions>>();
        if (services.GetServices<Provider>().FirstOrDefault(provider => storages.Get(provider.Name).Encrypt) is not { } encrypting)
            return false;
        return services.GetRequiredService<RegionSet>().Seals.KeyIds.Count > 0
            ? true
            : throw new OrleansConfigurationException(
                $"Grain storage '{encrypting.Name}' is set to encrypt, but the regions have no integrity key. "
                + "In AddQuorumRegions, add the same RecordKey to RecordKeys on every silo.");
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        if (!IsWanted(services))
            return;
        var sealer = new RegionSealer(regions, supervisor, ids, time, options.Value, logger, stoppingToken);
        for (string? said = null; supervisor.Configuration is not { NeedsSecrets: true };)
        {
            if (await TryBeginAsync(sealer, stoppingToken) is not { } obstacle)
                return;
            if (obstacle != said)
                LogWaiting(said = obstacle);
            await Task.Delay(RetryDelay, time, stoppingToken);
        }
    }

    // Returns the obstacle, or null once the supervisor can take the remaining steps.
    private async Task<string?> TryBeginAsync(RegionSealer sealer, CancellationToken cancellationToken)
    {
        try
        {
            var silos = new OlderSilos(regions, ids, time, options.Value);
            if (await silos.FindWithoutFormatAsync(RegionSet.EncryptedBlobFormat, cancellationToken) is { Count: > 0 } older)
                return $"These silos run an older version, or are still starting: {string.Join(", ", older)}.";
            if (sealer.Status.Stage != SealStage.Demanded && sealer.Order([]) is { } refusal)
                return refusal;
            await sealer.WaitAsync();
            if (sealer.Status is { Stage: not SealStage.Demanded } unfinished)
                return unfinished.Failure ?? "Not all records are sealed yet.";
            await supervisor.RequestEncryptionAsync(cancellationToken);
            return null;
        }
        catch (Exception exception) when (exception is ReplicationException or RegionUnavailableException)
        {
            return exception.Message;
        }
    }

    [LoggerMessage(7013, LogLevel.Warning, "The regions are not encrypted yet, and this is retried. {Reason}")]
    private partial void LogWaiting(string reason);

    /// <summary>The name of a quorum grain storage provider.</summary>
    internal sealed record Provider(string Name);
}
