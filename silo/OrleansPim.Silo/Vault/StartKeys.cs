using OrleansPim.Replication.Repair;
using OrleansPim.Replication.Seals;
using OrleansPim.Silo.Regions;
using OrleansPim.Silo.Regions.Start;
using OrleansPim.Silo.Runtime;
using OrleansPim.Silo.Settings;
using OrleansPim.Silo.Settings.Secrets;
using OrleansPim.Vault.Secrets;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Silo.Vault;

/// <summary>Stops a node that lacks a key of its existing regions before it creates another, and says how to get the key back.</summary>
/// <remarks><c>pim vault restore --keys</c> refuses a vault without a recovery key, so the start itself restores the current keys from such a vault.</remarks>
internal sealed partial class StartKeys(
    NodeSettings settings, RegionSupervisor supervisor, LossWatch watch, RecordKeyFile recordKey, SyncTokenKeyFile syncTokenKey, TimeProvider time,
    ILogger<StartKeys> logger)
{
    private bool IsAlone => settings.Node.Role == NodeRole.All;

    private bool LacksSyncTokenKey => IsAlone && string.IsNullOrEmpty(settings.Gateway.SyncTokenKey) && syncTokenKey.IsMissing;

    /// <summary>Refuses if the last inspection found the regions under a key that the node lacks.</summary>
    /// <exception cref="StartRefusedException">It did.</exception>
    public async Task RequireIntegrityKeyAsync(CancellationToken cancellationToken)
    {
        // During a hold the node runs, so that it takes a quarantine.
        if (supervisor is not { KeyObstacle: { } obstacle, KeyHold: null, MissingKey: { } key })
            return;
        var cause = recordKey.IsMissing
            ? $"{recordKey.Path} is missing. It contained integrity key (record key) {key}, which authenticates the regions' data. No new key was created."
            : $"The regions cannot be read. {obstacle}";
        var advice = await AdviseAsync(key, cancellationToken) ?? (!recordKey.IsMissing ? string.Empty
            : $"Put a copy of the key there, readable by its owner only, and start again:{Line($"install -m 600 COPY {Quote(recordKey.Path)}")}"
                + $"Only if no copy exists: set Pim:Replication:LostRecordKeys:0 to {key} (docs/disaster-recovery.md, \"Lost integrity key\").");
        throw Refuse(cause, advice);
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
        {
            throw Refuse(
                $"{recordKey.Path} is missing, and no region shows which key it needs. No new key was created.",
                "Make the regions readable, then start again.");
        }

        if (!LacksSyncTokenKey)
            return;
        var isDamaged = File.Exists(syncTokenKey.Path);
        if (isDamaged || (isResumed && (await watch.LookAsync(cancellationToken)).Any(finding => finding is StoreFinding.Inhabited or StoreFinding.Unreadable)))
        {
            // A restore from a vault without this key leaves such a folder, and no other copy is known.
            var advice = await AdviseAsync(key: null, cancellationToken);
            if (advice is not null || isDamaged || !hasServed)
                throw RefuseWithoutSyncTokenKey(isDamaged, advice);
            LogNewSyncTokenKey(syncTokenKey.Path);
        }

        syncTokenKey.Keep();
    }

    private StartRefusedException RefuseWithoutSyncTokenKey(bool isDamaged, string? advice) => Refuse(
        $"{syncTokenKey.Path} is {(isDamaged ? "damaged" : "missing")}, and the phones' sync tokens are valid only with that key. No new key was created.",
        (advice ?? $"No vault has it. Put a copy there, and start again:{Line($"install -m 600 COPY {Quote(syncTokenKey.Path)}")}")
        + $"Only to use a new key instead, with which all phones resynchronize:{Line($"(umask 077; openssl rand -hex 32 >{Quote(syncTokenKey.Path)})")}");

    // Returns null if the vault is known not to have the integrity key, or without one, the sync token key.
    private async Task<string?> AdviseAsync(RecordKeyId? key, CancellationToken cancellationToken)
    {
        VaultKeys? keys;
        try
        {
            keys = await VaultKeys.ReadAsync(settings, time, cancellationToken);
        }
        catch (VaultRefusedException)
        {
            return $"Nothing was changed. Restore the keys from the vault with its newest recovery key:{Command(asksForKey: true)}";
        }
        catch (VaultUnavailableException exception)
        {
            return $"Nothing was changed. The vault may have the key, but cannot be read: {exception.Message} Make it readable, then start again."
                + Environment.NewLine;
        }

        if (keys is null || !(key is { } id ? (keys.RecoveryKeyId is null ? keys.CurrentKeyIds : keys.KeyIds).Contains(id) : HasSyncTokenKey(keys)))
            return null;
        var isOnlyFileMissing = key is { } current && recordKey.IsMissing && !LacksSyncTokenKey && keys.CurrentKeyIds.Contains(current);
        if (keys.RecoveryKeyId is not null && !isOnlyFileMissing)
            return $"Nothing was changed. Restore the keys from the vault:{Command(asksForKey: !File.Exists(NodeFiles.RecoveryKeys(settings.Node)))}";
        if (key is not null && (!IsAlone || settings.Replication.RecordKeys.Count > 0))
            return "The vault has that key. Remove the outdated Pim:Replication:RecordKeys, and start a single node on this data folder to restore it.";
        var files = new KeyFiles(settings, keys);
        files.WriteFiles(key is null ? [] : keys.History.Current(KeyKinds.Integrity), key is { } needed ? [needed] : []);
        return string.Join(Environment.NewLine, ["The keys were restored from the vault.", .. files.Report, "Start again with the same command.", ""]);
    }

    // Without a quorum the deployment is not known, but only its own vault has its integrity key.
    private bool HasSyncTokenKey(VaultKeys keys) => keys.HasSyncTokenKey && (supervisor.Configuration is { } known
        ? known.Deployment == keys.Deployment
        : keys.KeyIds.Intersect(VaultKeys.IdsOf(new KeyFiles(settings, keys).LocalIntegrityKeys)).Any());

    private string Command(bool asksForKey) => Line(RestoreAllCommandLine.OfKeys(settings, asksForKey));

    private static string Line(string command) => $"{Environment.NewLine}  {command}{Environment.NewLine}";

    private static string Quote(string path) => RestoreAllCommandLine.Quote(path);

    private static StartRefusedException Refuse(string cause, string advice) => new(NodeExitCode.WrongSetting, $"{cause} {advice}".TrimEnd());

    [LoggerMessage(5339, LogLevel.Warning, "{Path} was missing, and no vault has the key, so a new one was created. Phones resynchronize and keep their data.")]
    private partial void LogNewSyncTokenKey(string path);
}
