using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Replication;
using OrleansPim.Silo.Regions;
using OrleansPim.Silo.Runtime;
using OrleansPim.Silo.Settings;
using OrleansPim.Silo.Settings.Secrets;
using OrleansPim.Silo.Vault.Stores;
using OrleansPim.Vault.Recovery;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Silo.Vault;

/// <summary>Opens the vault at its configured location: a container, a bucket or a folder.</summary>
internal static class VaultPlace
{
    /// <summary>Creates the vault's client without sending a request.</summary>
    /// <remarks>With <paramref name="isPaced"/>, requests are repeated while the storage is busy: see <see cref="PacedVault"/>.</remarks>
    /// <exception cref="StartRefusedException">The vault is inside the data folder, or the file of recovery keys is damaged.</exception>
    public static LockedVault Open(NodeSettings settings, TimeProvider time, ILogger? logger = null, bool isPaced = false, InjectedThrottling? drill = null) =>
        new(Pace(Connect(settings, time, logger, isPaced), isPaced, drill, time), RecoveryKeyFile.Read(settings))
        {
            IgnoresOtherKeys = settings.Vault.IgnoreOtherKeys,
            IncludesUnsealed = settings.Vault.IncludeUnsealed,
        };

    private static IPrunableVault Pace(IPrunableVault vault, bool isPaced, InjectedThrottling? drill, TimeProvider time) =>
        isPaced ? new PacedVault(drill?.Wrap(vault) ?? vault, time, new RandomIdSource()) : vault;

    private static IPrunableVault Connect(NodeSettings settings, TimeProvider time, ILogger? logger, bool isPaced) => settings.Vault switch
    {
        { Azure: { } azure } => new AzureVaultStore(azure, time, isPaced),
        { S3: { } s3 } => new S3VaultStore(s3, time, isPaced) { Logger = logger ?? NullLogger.Instance },
        _ => new VaultFolder(VaultPath.Of(settings.Node, settings.Vault)),
    };
}
