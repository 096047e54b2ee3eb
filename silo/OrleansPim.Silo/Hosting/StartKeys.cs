using OrleansPim.Replication.Repair;
using OrleansPim.Replication.Seals;
using OrleansPim.Silo.Hosting.Doctor;
using OrleansPim.Silo.Regions;
using OrleansPim.Silo.Regions.Start;
using OrleansPim.Silo.Runtime;
using OrleansPim.Silo.Settings;
using OrleansPim.Silo.Settings.Secrets;
using OrleansPim.Silo.Vault;
using OrleansPim.Vault.Secrets;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Silo.Hosting;

/// <summary>Stops a node that lacks a key of its existing regions before it creates another. The advice is that of <c>pim doctor</c>.</summary>
/// <remarks><c>pim vault restore --keys</c> refuses a vault without a recovery key, so the start itself restores the current keys from such a vault.</remarks>
internal sealed partial class StartKeys(
    NodeSettings settings, RegionSupervisor supervisor, LossWatch watch, RecordKeyFile recordKey, SyncTokenKeyFile syncTokenKey, DoctorRun doctor,
    TimeProvider time, ILogger<StartKeys> logger)
{
    /// <summary>The step after the start has restored the keys itself.</summary>
    public const string RestartText = "Start again with the same command.";

    private bool IsAlone => settings.Node.Role == NodeRole.All;

    private bool LacksSyncTokenKey => IsAlone && string.IsNullOrEmpty(settings.Gateway.SyncTokenKey) && syncTokenKey.IsMissing;

    /// <summary>Refuses if the last inspection found the regions under a key that the node lacks.</summary>
    /// <exception cref="StartRefusedException">The node lacks that key.</exception>
    public async Task RequireIntegrityKeyAsync(CancellationToken cancellationToken)
    {
        // If a quorum is only on hold because of the missing key (KeyHold), the node must start, so that it can accept `pim region quarantine`.
        if (supervisor is not { KeyObstacle: { } obstacle, KeyHold: null, MissingKey: { } key })
            return;
        await RestoreAsync(key, cancellationToken);
        throw await (recordKey switch
        {
            { IsDamaged: true } => RefuseAsync($"{recordKey.Path} is too short. It contained integrity key (record key) {key}.", cancellationToken),
            { IsMissing: true } => RefuseAsync($"{recordKey.Path} is missing. It contained integrity key (record key) {key}.", cancellationToken),
            _ => RefuseAsync($"The regions cannot be read. {obstacle}", cancellationToken),
        });
    }

    /// <summary>Refuses if any key is lost, and otherwise writes the sync token key of a new node.</summary>
    /// <param name="isResumed">Whether the regions existed before this start.</param>
    /// <param name="hasServed">Whether the data folder records an earlier start.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <exception cref="StartRefusedException">A key is lost; the message says what to do.</exception>
    public async Task RequireAllAsync(bool isResumed, bool hasServed, CancellationToken cancellationToken)
    {
        await RequireIntegrityKeyAsync(cancellationToken);
        if (isResumed && recordKey.IsMissing && !supervisor.KnowsDeployment)
            throw await RefuseAsync($"{recordKey.Path} is missing, and no region shows which key it needs. No new key was created.", cancellationToken);
        if (!LacksSyncTokenKey)
            return;
        var isDamaged = File.Exists(syncTokenKey.Path);
        if (isDamaged || (isResumed && (await watch.LookAsync(cancellationToken)).Any(finding => finding is StoreFinding.Inhabited or StoreFinding.Unreadable)))
        {
            await RestoreAsync(key: null, cancellationToken);

            // A new key is created only if the folder records an earlier start and the vault cannot have the key, as after a restore from such a vault.
            var found = await doctor.ObserveAsync(cancellationToken);
            if (isDamaged || !hasServed || found.Vault.MayHaveTokenKey || found.Vault.Condition == VaultCondition.Unreachable)
            {
                throw doctor.Refuse(
                    $"{syncTokenKey.Path} is missing or damaged, and the phones' sync tokens are valid only with that key.", found, NodeExitCode.WrongSetting);
            }

            LogNewSyncTokenKey(syncTokenKey.Path);
        }

        syncTokenKey.Keep();
    }

    // Restores the integrity key, or for null the sync token key, and then stops the node. It returns if that is impossible, or needs an operator's command.
    private async Task RestoreAsync(RecordKeyId? key, CancellationToken cancellationToken)
    {
        if (!IsAlone || (key is not null && settings.Replication.RecordKeys.Count > 0) || await TryReadVaultAsync(cancellationToken) is not { } keys
            || !(key is { } id ? keys.CurrentKeyIds.Contains(id) : HasSyncTokenKey(keys)))
            return;
        var isOnlyFileMissing = recordKey is { IsMissing: true, IsDamaged: false } && !LacksSyncTokenKey;
        if (keys.RecoveryKeyId is not null && !isOnlyFileMissing)
            return;
        var files = new KeyFiles(settings, keys);
        files.WriteFiles(key is null ? [] : keys.History.Current(KeyKinds.Integrity), key is { } needed ? [needed] : []);
        throw Refuse($"The keys were restored from the vault, because {(key is null ? "the sync token key" : $"integrity key {key}")} was missing.", files);
    }

    private async Task<VaultKeys?> TryReadVaultAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await VaultKeys.ReadAsync(settings, time, cancellationToken);
        }
        catch (Exception exception) when (exception is VaultRefusedException or VaultUnavailableException)
        {
            // The diagnosis that follows reports it.
            return null;
        }
    }

    // The vault must be this deployment's. Without a quorum the deployment's id is unknown, so a matching integrity key serves as the proof.
    private bool HasSyncTokenKey(VaultKeys keys) => keys.HasSyncTokenKey && (supervisor.Configuration is { } known
        ? known.Deployment == keys.Deployment
        : keys.KeyIds.Intersect(VaultKeys.IdsOf(new KeyFiles(settings, keys).LocalIntegrityKeys)).Any());

    private Task<StartRefusedException> RefuseAsync(string cause, CancellationToken cancellationToken) =>
        doctor.RefuseAsync(cause, NodeExitCode.WrongSetting, cancellationToken);

    private static StartRefusedException Refuse(string cause, KeyFiles restored) =>
        new(NodeExitCode.WrongSetting, string.Join(Environment.NewLine, [cause, .. restored.Report, RestartText]));

    [LoggerMessage(5339, LogLevel.Warning, "{Path} was missing, and no vault has the key, so a new one was created. Phones resynchronize and keep their data.")]
    private partial void LogNewSyncTokenKey(string path);
}
