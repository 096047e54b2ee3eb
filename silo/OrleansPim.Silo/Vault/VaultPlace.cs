using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Silo.Runtime;
using OrleansPim.Silo.Settings;
using OrleansPim.Silo.Settings.Secrets;
using OrleansPim.Silo.Vault.Stores;
using OrleansPim.Vault.Recovery;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Silo.Vault;

/// <summary>Opens the vault where the settings say that it lies: a container, a bucket or a folder.</summary>
internal static class VaultPlace
{
    /// <summary>Makes what reads and writes it; sends nothing.</summary>
    /// <exception cref="StartRefusedException">A folder lies inside the data folder, or the file of recovery keys is damaged.</exception>
    public static LockedVault Open(NodeSettings settings, TimeProvider time, ILogger? logger = null) => new(
        settings.Vault switch
        {
            { Azure: { } azure } => new AzureVaultStore(azure, time),
            { S3: { } s3 } => new S3VaultStore(s3, time) { Logger = logger ?? NullLogger.Instance },
            _ => new VaultFolder(VaultPath.Of(settings.Node, settings.Vault)),
        },
        RecoveryKeyFile.Read(settings))
    {
        IgnoresOtherKeys = settings.Vault.IgnoreOtherKeys,
        IncludesUnsealed = settings.Vault.IncludeUnsealed,
    };
}
