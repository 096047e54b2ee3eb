using OrleansPim.Replication.Ledger;
using OrleansPim.Vault.Intake;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Recovery;
using OrleansPim.Vault.Reporting;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Silo.Vault;

/// <summary>A vault that is open for writing. A folder is locked against other writers.</summary>
/// <remarks>A container or bucket has no lock. Two writers then add duplicates, which readers ignore, or forks, which they report.</remarks>
internal sealed class OpenVault : IAsyncDisposable
{
    private readonly IDisposable? _lock;
    private readonly VaultFolder? _folder;

    private OpenVault(VaultFolder? folder, IDisposable? @lock, VaultWriter writer) => (_folder, _lock, Writer) = (folder, @lock, writer);

    /// <summary>The vault's writer.</summary>
    public VaultWriter Writer { get; }

    /// <summary>Opens or creates the vault.</summary>
    /// <exception cref="VaultRefusedException">
    /// Another process writes into its folder, it belongs to another deployment, or it would be created in the cloud without a recovery key.
    /// </exception>
    /// <exception cref="VaultUnavailableException">It cannot be written.</exception>
    public static async Task<OpenVault> OpenAsync(
        LedgerSettings settings, IVaultStore store, Guid deployment, ScratchSpace scratch, BackupProgress progress, CancellationToken cancellationToken)
    {
        if ((store is LockedVault locked ? locked.Storage : store) is not VaultFolder folder)
        {
            await RequireKeyIfNewAsync(store, cancellationToken);
            return new OpenVault(null, null, await VaultWriter.OpenAsync(settings, store, deployment, scratch, progress, cancellationToken));
        }

        var @lock = folder.TryLock()
            ?? throw new VaultRefusedException($"Another process is writing to the vault {folder.Place}. Each node needs its own vault: "
                + "set another folder in Pim:Vault:Path.");
        try
        {
            folder.RemoveDrafts();
            var writer = await VaultWriter.OpenAsync(settings, store, deployment, scratch, progress, cancellationToken);
            writer.IsExclusive = true;
            return new OpenVault(folder, @lock, writer);
        }
        catch
        {
            @lock.Dispose();
            throw;
        }
    }

    /// <summary>Makes the files durable that a run only found, such as the pack of a run that could not sync its folder.</summary>
    /// <exception cref="VaultUnavailableException">The disk failed.</exception>
    public void Sync() => _folder?.Sync();

    public ValueTask DisposeAsync()
    {
        _lock?.Dispose();
        return Writer.DisposeAsync();
    }

    // Immutable storage would keep the unlocked keys for its whole lock period. An existing vault may be the only copy, so its backups never stop.
    private static async Task RequireKeyIfNewAsync(IVaultStore store, CancellationToken cancellationToken)
    {
        if (store is LockedVault { Key: null } && await VaultIdentity.ReadAsync(store, cancellationToken) is null)
        {
            throw new VaultRefusedException($"Nothing is backed up: the new vault {store.Place} needs a recovery key, or anyone who reads its storage "
                + "could decrypt it. Run 'pim vault key'. In a cluster, set that key as Pim:Vault:RecoveryKeys:0, and restart the vault process.");
        }
    }
}
