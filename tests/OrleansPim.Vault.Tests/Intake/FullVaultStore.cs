using OrleansPim.Vault.Storage;

namespace OrleansPim.Tests.Vault.Intake;

/// <summary>A vault whose disk may be full.</summary>
internal sealed class FullVaultStore(IVaultStore store) : IVaultStore
{
    public bool IsFull { get; set; }

    public string Place => store.Place;

    public Task<IReadOnlyList<VaultFile>> ListAsync(string folder, CancellationToken cancellationToken) => store.ListAsync(folder, cancellationToken);

    public Task<byte[]?> ReadAsync(string name, long offset, int length, CancellationToken cancellationToken) =>
        store.ReadAsync(name, offset, length, cancellationToken);

    public Task<bool> TryCreateAsync(string name, IReadOnlyList<ReadOnlyMemory<byte>> content, CancellationToken cancellationToken) => IsFull
        ? throw new VaultUnavailableException("No space left on device.")
        : store.TryCreateAsync(name, content, cancellationToken);
}
