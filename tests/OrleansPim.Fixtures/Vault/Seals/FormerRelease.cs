using OrleansPim.Vault.Seals;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Tests.Vault.Seals;

/// <summary>A vault as releases see it that know no seals: what they write has none, and everything counts.</summary>
internal sealed class FormerRelease(IPrunableVault vault) : IPrunableVault
{
    public string Place => vault.Place;

    public async Task<IReadOnlyList<VaultFile>> ListAsync(string folder, CancellationToken cancellationToken) =>
        folder == SealSheet.Folder ? [] : await vault.ListAsync(folder, cancellationToken);

    public Task<byte[]?> ReadAsync(string name, long offset, int length, CancellationToken cancellationToken) => vault.ReadAsync(name, offset, length, cancellationToken);

    public async Task<bool> TryCreateAsync(string name, IReadOnlyList<ReadOnlyMemory<byte>> content, CancellationToken cancellationToken) =>
        !name.StartsWith(SealSheet.Folder, StringComparison.Ordinal) && await vault.TryCreateAsync(name, content, cancellationToken);

    public Task<bool> TryDeleteAsync(string name, CancellationToken cancellationToken) => vault.TryDeleteAsync(name, cancellationToken);
}
