using OrleansPim.Replication;
using OrleansPim.Replication.Ledger;
using OrleansPim.Vault.Index;
using OrleansPim.Vault.Keys;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Intake;

/// <summary>Fills packs one after the other, and adds them to the index once they are written.</summary>
/// <remarks>Pieces other than <see cref="OpenPacks">photos</see> are written in the order of their addition. After a failure nothing more is written.</remarks>
internal sealed class PackSink(IVaultStore store, VaultIndex index, KeyRing keys, TimeProvider time, Action<Pack> onWritten)
{
    private readonly AsyncLock _turn = new();
    private readonly OpenPacks _packs = new(store, index.Identity.Deployment, index.Newest, keys);
    private bool _hasFailed;

    /// <summary>How many packs were written.</summary>
    public int Written { get; private set; }

    /// <summary>Called when the write of a pack fails. That pack may be in the vault all the same, and the index lacks it.</summary>
    public Action? OnFailure { get; init; }

    /// <summary>Adds a piece; writes the pack if it is full.</summary>
    /// <exception cref="VaultUnavailableException">It cannot be written: what was added since the last flush may not be in the vault.</exception>
    public Task AddAsync(Action<PackWriter> add, CancellationToken cancellationToken) =>
        ChangeAsync(() => add(_packs.Main), PackWriter.FullLength, cancellationToken);

    /// <summary>Adds a content chunk; writes its pack if it is full.</summary>
    /// <inheritdoc cref="AddAsync"/>
    public Task AddChunkAsync(LedgerId subscriber, ReadOnlyMemory<byte> chunk, CancellationToken cancellationToken) =>
        ChangeAsync(() => _packs.AddChunk(subscriber, chunk), PackWriter.FullLength, cancellationToken);

    /// <summary>Gives a recreated account a new key, because another process may have ended any earlier one.</summary>
    public Task BeginAnewAsync(string subscriber, CancellationToken cancellationToken) => AddAsync(_ => keys.AddNew(subscriber), cancellationToken);

    /// <summary>Writes all pieces that were added.</summary>
    /// <exception cref="VaultUnavailableException">They cannot be written.</exception>
    public Task FlushAsync(CancellationToken cancellationToken) => ChangeAsync(static () => { }, fullLength: 0, cancellationToken);

    private async Task ChangeAsync(Action change, int fullLength, CancellationToken cancellationToken)
    {
        await _turn.TakeAsync(cancellationToken);
        try
        {
            change();
            for (var due = _packs.CountDue(fullLength); due > 0; due--)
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
            pack = await _packs.WriteNextAsync(time.GetUtcNow(), cancellationToken);
        }
        catch
        {
            OnFailure?.Invoke();
            throw;
        }

        index.Add(pack);
        onWritten(pack);
        Written++;
        _hasFailed = false;
    }
}
