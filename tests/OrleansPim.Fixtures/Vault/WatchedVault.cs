using System.Collections.Concurrent;
using OrleansPim.Replication.Stores;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Tests.Vault;

/// <summary>A view of a vault that records its reads, and can fail them.</summary>
internal sealed class WatchedVault(IVaultStore store) : IPrunableVault
{
    public ConcurrentQueue<string> Reads { get; } = [];

    public ConcurrentQueue<int> ReadLengths { get; } = [];

    public Predicate<string> IsUnreadable { get; set; } = _ => false;

    /// <summary>Selects the files whose creation takes effect and is reported as failed.</summary>
    public Predicate<string> LosesResponse { get; set; } = _ => false;

    /// <summary>Selects the files whose creation has no effect and is reported as done.</summary>
    public Predicate<string> Discards { get; set; } = _ => false;

    public bool IsThrottling { get; init; }

    public Func<string, Task> BeforeRead { get; init; } = _ => Task.CompletedTask;

    public Func<string, Task> BeforeDelete { get; init; } = _ => Task.CompletedTask;

    public string Place => store.Place;

    public Task<IReadOnlyList<VaultFile>> ListAsync(string folder, CancellationToken cancellationToken) => store.ListAsync(folder, cancellationToken);

    public async Task<byte[]?> ReadAsync(string name, long offset, int length, CancellationToken cancellationToken)
    {
        Reads.Enqueue(name);
        ReadLengths.Enqueue(length);
        await BeforeRead(name);
        return IsUnreadable(name)
            ? throw new VaultUnavailableException($"{name} cannot be read.") { Answer = IsThrottling ? StoreAnswer.Throttled : null }
            : await store.ReadAsync(name, offset, length, cancellationToken);
    }

    public async Task<bool> TryCreateAsync(string name, IReadOnlyList<ReadOnlyMemory<byte>> content, CancellationToken cancellationToken)
    {
        var isCreated = Discards(name) || await store.TryCreateAsync(name, content, cancellationToken);
        return LosesResponse(name) ? throw new VaultUnavailableException($"The response for {name} was lost.") : isCreated;
    }

    public async Task<bool> TryDeleteAsync(string name, CancellationToken cancellationToken)
    {
        await BeforeDelete(name);
        return await ((IPrunableVault)store).TryDeleteAsync(name, cancellationToken);
    }
}
