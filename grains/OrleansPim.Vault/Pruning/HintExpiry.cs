using OrleansPim.Vault.Index;
using OrleansPim.Vault.Storage;
using OrleansPim.Vault.Verifying;

namespace OrleansPim.Vault.Pruning;

/// <summary>Deletes the files that only save time, once the vault process no longer uses them. Files that the storage protects are deleted later.</summary>
internal static class HintExpiry
{
    /// <summary>Deletes all verification notes but the newest.</summary>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public static async Task RunAsync(IPrunableVault vault, VaultIndex index, DateTimeOffset now, CancellationToken cancellationToken)
    {
        var notes = await vault.ListAsync(VerificationNote.Folder, cancellationToken);
        var note = await VerificationNote.ReadAsync(vault, index.Seals, now, cancellationToken);
        foreach (var file in notes.Where(file => file.Name != note?.Name))
            await vault.TryDeleteAsync(file.Name, cancellationToken);
    }
}
