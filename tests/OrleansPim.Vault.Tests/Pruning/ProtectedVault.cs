using OrleansPim.Vault.Keys;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Tests.Vault.Pruning;

/// <summary>A vault whose storage protects all but a few files still. Key files are not counted.</summary>
internal sealed class ProtectedVault(IPrunableVault vault, int deletions) : IPrunableVault
{
    private int _left = deletions;

    public string Place => vault.Place;

    public Task<IReadOnlyList<VaultFile>> ListAsync(string folder, CancellationToken cancellationToken) => vault.ListAsync(folder, cancellationToken);

    public Task<byte[]?> ReadAsync(string name, long offset, int length, CancellationToken cancellationToken) => vault.ReadAsync(name, offset, length, cancellationToken);

    public Task<bool> TryCreateAsync(string name, IReadOnlyList<ReadOnlyMemory<byte>> content, CancellationToken cancellationToken) =>
        vault.TryCreateAsync(name, content, cancellationToken);

    public Task<bool> TryDeleteAsync(string name, CancellationToken cancellationToken) =>
        _left > 0 && (name.StartsWith($"{KeySheet.Folder}/", StringComparison.Ordinal) || _left-- > 0) ? vault.TryDeleteAsync(name, cancellationToken) : Task.FromResult(false);
}
