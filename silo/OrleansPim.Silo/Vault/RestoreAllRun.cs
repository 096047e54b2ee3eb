using Microsoft.Extensions.Options;
using OrleansPim.Clustering.Documents;
using OrleansPim.Grains.Hosting;
using OrleansPim.Replication;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Recovery;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Repair;
using OrleansPim.Replication.Stores;
using OrleansPim.Silo.Regions.Start;
using OrleansPim.Silo.Runtime;
using OrleansPim.Silo.Settings;
using OrleansPim.Silo.Settings.Secrets;
using OrleansPim.Vault.Index;
using OrleansPim.Vault.Keys;
using OrleansPim.Vault.Restoring;
using OrleansPim.Vault.Seals;
using OrleansPim.Vault.Secrets;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Silo.Vault;

/// <summary>
/// <c>pim vault restore --all</c>: makes the regions anew, and brings back everybody whom the vault knows. A cluster may run meanwhile, and serves those who are back.
/// </summary>
/// <param name="settings">Which data folder, which regions.</param>
/// <param name="vault">From where.</param>
/// <param name="ids">Names the restore.</param>
/// <param name="time">The clock.</param>
/// <param name="node">Whatever reads the node's secrets when it is made is asked for only after they are back.</param>
internal sealed class RestoreAllRun(NodeSettings settings, IVaultStore vault, IIdSource ids, TimeProvider time, IServiceProvider node)
{
    private static readonly TimeSpan ReportInterval = TimeSpan.FromSeconds(2);

    /// <summary>How often the regions are told how many are back; a console hears it more often.</summary>
    private static readonly TimeSpan NoteInterval = TimeSpan.FromSeconds(10);

    private readonly RestoreFolder _folder = new(settings.Node);
    private readonly AccessReport _access = new(settings.Node);
    private IReadOnlyList<string> _trust = [];

    /// <summary>Does it, or goes on with one that broke off.</summary>
    /// <param name="console">Where a person reads how far it is.</param>
    /// <param name="cancellationToken">Stops it; it may be begun again.</param>
    /// <exception cref="StartRefusedException">It must not or cannot, or somebody lacks something; the message says what to do.</exception>
    public async Task RunAsync(TextWriter console, CancellationToken cancellationToken)
    {
        var names = settings.Node.Regions.Select(region => region.Name).ToList();
        if (settings.Node.Recreate.FirstOrDefault(name => !names.Contains(name)) is { } unknown)
        {
            throw new StartRefusedException(
                NodeExitCode.WrongSetting, $"Pim:Recreate: No region is named {unknown}: the settings list {string.Join(", ", names)}. Nothing was changed.");
        }

        try
        {
            await RestoreAsync(new RestoreAllReport(console), cancellationToken);
        }
        catch (VaultRefusedException exception)
        {
            throw new StartRefusedException(NodeExitCode.DataMissing, exception.Message, exception);
        }
        catch (Exception exception) when (exception is VaultUnavailableException or ReplicationException or RegionUnavailableException or IOException)
        {
            throw new StartRefusedException(
                NodeExitCode.Failed, $"The restore was interrupted: {exception.Message} Fix the cause, then run the same command again to resume.", exception);
        }
    }

    private async Task RestoreAsync(RestoreAllReport report, CancellationToken cancellationToken)
    {
        // Without a pack, nobody would be back, and a node would start on regions in which nobody is known.
        if (await LostPacks.FindAsync(vault, cancellationToken) is { } gone)
            throw new VaultRefusedException($"{gone} Then run this command again. Nothing was changed.");
        var index = await VaultIndex.ReadAsync(vault, cancellationToken);
        if (index.Subscribers.Values.All(history => history.Pieces.Count + history.Detached.Count == 0))
            throw new VaultRefusedException($"No subscriber can be restored from the vault {vault.Place}, and nothing was changed. "
                + $"{RestoreAllReport.DescribeEmpty(index)}");
        var secrets = await ServiceSecrets.ReadAsync(vault, cancellationToken);
        await report.TellLostKeysAsync(await LostKeys.FindAsync(index, new KeyRing(vault), cancellationToken));
        await report.TellUnsealedAsync((await VaultInventory.ReadAsync(vault, index, cancellationToken)).Unsealed);
        var isNew = RestoreNote.Read(settings.Node) is null;
        var note = _folder.Claim(vault.Place, node.GetRequiredService<IOptions<PimGrainsOptions>>().Value.WriterRelease, ids, time);
        if (secrets is not null)
            _folder.Keep(secrets);
        if (settings.Vault.RecoveryKeys.Count > 0)
            RecoveryKeyFile.Write(settings.Node, RecoveryKeyFile.Read(settings));
        await report.TellSecretsAsync(secrets);

        var attempt = await FormAsync(index.Identity.Deployment, note, cancellationToken);
        if (attempt is null)
        {
            if (isNew)
                _folder.Release();
            throw new StartRefusedException(
                NodeExitCode.DataMissing, await OccupiedRegions.DescribeAsync(node.GetRequiredService<RegionSet>(), time, cancellationToken));
        }

        await report.TellForksAsync(index);
        if (isNew)
            _access.Clear();
        var writeBack = new DeploymentWriteBack(node.GetRequiredService<LedgerSettings>(), vault, index, attempt) { Report = _access.Add };
        using (var done = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken))
        {
            // Silos run beside it: a region may lose its vote, or get one.
            var watching = node.GetRequiredService<RegionSupervisor>().RunAsync(done.Token);
            try
            {
                await WatchAsync(writeBack, attempt, secrets, report, cancellationToken);
            }
            finally
            {
                await done.CancelAsync();
                await watching;
            }
        }

        await node.GetRequiredService<RegionRecoverer>().EndAsync(attempt.Id, cancellationToken);
        node.GetRequiredService<NodeMemoryFile>().Write(
            new NodeMemory(NodeMemory.CurrentFormat, [.. settings.Node.Regions.Select(region => region.Name)], note.StartedAt));
        new SeenVault(settings.Node).Remember(vault.Place);
        var access = _access.Finish();
        _folder.Release();
        await report.TellEndAsync(writeBack.Done, [.. access, .. _trust]);
        if (RestoreAllReport.DescribeLacks(index, _folder.ReadLacks(), settings.Node) is { Length: > 0 } lacks)
            throw new StartRefusedException(NodeExitCode.Failed, lacks);
    }

    // The regions themselves say that a restore is under way, and which: it can go on from another machine, and nobody serves who is not back.
    private async Task<RestoreAttempt?> FormAsync(Guid deployment, RestoreNote note, CancellationToken cancellationToken)
    {
        var supervisor = node.GetRequiredService<RegionSupervisor>();
        await supervisor.InspectAsync(cancellationToken);
        if (supervisor.Configuration is { } known && known.Deployment != deployment)
            return null;
        foreach (var region in supervisor.KnowsDeployment ? [] : node.GetRequiredService<RegionSet>().Regions)
        {
            if (await StoreProbe.LookAsync(region.Store, time, cancellationToken) == StoreFinding.Inhabited)
                return null;
        }

        var since = DateTimeOffset.FromUnixTimeMilliseconds(note.StartedAt.ToUnixTimeMilliseconds());
        await supervisor.FormAsync(deployment, new ClusterRecovery(note.Id, since, RecoveryCause.Restored), cancellationToken);
        var recovery = supervisor.Configuration?.Recovery;

        // What is written first has to reach all of them; what follows is a quorum's matter, as everything that silos write.
        if (supervisor.Statuses.FirstOrDefault(status => !status.Region.Standing.HasVote) is { } silent && !(recovery?.Cause == RecoveryCause.Returning && supervisor.HasQuorum))
            throw new QuorumUnavailableException($"Region {silent.Region.Name} has no vote: {silent.Reason}");
        return recovery is { IsFromVault: true } && (recovery.IsUnderWay || recovery.Id == note.Id) ? new RestoreAttempt(recovery.Id, recovery.Since) : null;
    }

    private async Task WatchAsync(DeploymentWriteBack writeBack, RestoreAttempt attempt, ServiceSecrets? secrets, RestoreAllReport report, CancellationToken cancellationToken)
    {
        var (startedAt, notedAt, isServing) = (time.GetTimestamp(), time.GetTimestamp(), false);
        var running = writeBack.RunAsync(ServeAsync, _folder.Note, cancellationToken);
        while (await Task.WhenAny(running, Task.Delay(ReportInterval, time, cancellationToken)) != running)
        {
            await report.TellProgressAsync(writeBack.Done, writeBack.Total, time.GetElapsedTime(startedAt));
            if (!isServing || time.GetElapsedTime(notedAt) < NoteInterval)
                continue;
            await NoteAsync(writeBack, attempt, cancellationToken);
            notedAt = time.GetTimestamp();
        }

        await running;

        async Task ServeAsync(CancellationToken stop)
        {
            _trust = await new TrustWriteBack(vault, node.GetRequiredService<DocumentPool>(), time).RunAsync(secrets, stop);
            await node.GetRequiredService<RegionRecoverer>().ServeReturnedAsync(attempt.Id, 0, writeBack.Total, stop);
            isServing = true;
            startedAt = time.GetTimestamp();
        }
    }

    private async Task NoteAsync(DeploymentWriteBack writeBack, RestoreAttempt attempt, CancellationToken cancellationToken)
    {
        try
        {
            await node.GetRequiredService<RegionRecoverer>().ServeReturnedAsync(attempt.Id, writeBack.Done, writeBack.Total, cancellationToken);
        }
        catch (ReplicationException)
        {
            // A figure for people, which the next one replaces.
        }
    }
}
