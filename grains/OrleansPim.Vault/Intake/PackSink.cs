using OrleansPim.Replication;
using OrleansPim.Vault.Index;
using OrleansPim.Vault.Keys;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Intake;

/// <summary>Fills packs one after the other, and adds them to the index once they are written.</summary>
/// <remarks>Pieces are written in the order in which they were added. After a failure nothing more is written.</remarks>
internal sealed class PackSink(IVaultStore store, VaultIndex index, KeyRing keys, TimeProvider time, Action<Pack> onWritten)
{
    private readonly AsyncLock _turn = new();
    private PackWriter _writer = new(store, index.Identity.Deployment, index.Newest, keys);
    private bool _hasFailed;

    /// <summary>How many packs were written.</summary>
    public int Written { get; private set; }

    /// <summary>Called when the write of a pack fails. That pack may be in the vault all the same, and the index lacks it.</summary>
    public Action? OnFailure { get; init; }

    /// <summary>Adds a piece; writes the pack if it is full.</summary>
    /// <exception cref="VaultUnavailableException">It cannot be written: nothing that was added since the last pack is in the vault.</exception>
    public async Task AddAsync(Action<PackWriter> add, CancellationToken cancellationToken)
    {
        await _turn.TakeAsync(cancellationToken);
        try
        {
            add(_writer);
            if (_writer.IsFull)
                await WriteAsync(cancellationToken);
        }
        finally
        {
            _turn.Release();
        }
    }

    /// <summary>Gives a recreated account a new key, because another process may have ended any earlier one.</summary>
    public Task BeginAnewAsync(string subscriber, CancellationToken cancellationToken) => AddAsync(_ => keys.AddNew(subscriber), cancellationToken);

    /// <summary>Writes the current pack, unless it is empty.</summary>
    /// <exception cref="VaultUnavailableException">It cannot be written.</exception>
    public async Task FlushAsync(CancellationToken cancellationToken)
    {
        await _turn.TakeAsync(cancellationToken);
        try
        {
            if (!_writer.IsEmpty)
                await WriteAsync(cancellationToken);
        }
        finally
        {
            _turn.Release();
        }
    }

    private async Task WriteAsync(CancellationToken cancellationToken)
    {
        if (_hasFailed)
            throw new VaultUnavailableException($"An earlier pack was not written to the vault {store.Place}.");
        _hasFailed = true;
        Pack pack;
        try
        {
            pack = await _writer.WriteAsync(time.GetUtcNow(), cancellationToken);
        }
        catch
        {
            OnFailure?.Invoke();
            throw;
        }

        index.Add(pack);
        onWritten(pack);
        Written++;
        _writer = new PackWriter(store, index.Identity.Deployment, pack, keys);
        _hasFailed = false;
    }
}
