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

    /// <inheritdoc cref="VaultIndex.CompleteAt"/>
    public DateTimeOffset? CompleteAt => index.CompleteAt;

    /// <summary>Called when the write of a pack fails. That pack may be in the vault all the same, and the index lacks it.</summary>
    public Action? OnFailure { get; init; }

    /// <summary>Adds a piece; writes the pack if it is full.</summary>
    /// <exception cref="VaultUnavailableException">It cannot be written: what was added since the last flush may not be in the vault.</exception>
    public Task AddAsync(Action<PackWriter> add, CancellationToken cancellationToken) =>
        ChangeAsync(() => add(_packs.Main), PackWriter.FullLength, completeAt: null, cancellationToken);

    /// <summary>Adds a content chunk; writes its pack if it is full.</summary>
    /// <inheritdoc cref="AddAsync"/>
    public Task AddChunkAsync(LedgerId subscriber, ReadOnlyMemory<byte> chunk, CancellationToken cancellationToken) =>
        ChangeAsync(() => _packs.AddChunk(subscriber, chunk), PackWriter.FullLength, completeAt: null, cancellationToken);

    /// <summary>Gives a recreated account a new key, because another process may have ended any earlier one.</summary>
    public Task BeginAnewAsync(string subscriber, CancellationToken cancellationToken) => AddAsync(_ => keys.AddNew(subscriber), cancellationToken);

    /// <summary>Writes all pieces that were added.</summary>
    /// <exception cref="VaultUnavailableException">They cannot be written.</exception>
    public Task FlushAsync(CancellationToken cancellationToken) => FlushAsync(completeAt: null, cancellationToken);

    /// <summary>Writes all pieces that were added, and records in the last pack how recent they make the vault.</summary>
    /// <param name="completeAt">With these pieces, the vault has every change from before this time; <see langword="null"/> if that is unknown.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <exception cref="VaultUnavailableException">They cannot be written.</exception>
    public Task FlushAsync(DateTimeOffset? completeAt, CancellationToken cancellationToken) =>
        ChangeAsync(static () => { }, fullLength: 0, completeAt, cancellationToken);

    /// <summary>Writes a pack without pieces, which only records how recent the vault is. All pieces must have been written.</summary>
    /// <exception cref="VaultUnavailableException">It cannot be written.</exception>
    public Task MarkCompleteAsync(DateTimeOffset completeAt, CancellationToken cancellationToken) => WriteAsync(completeAt, cancellationToken);

    private async Task ChangeAsync(Action change, int fullLength, DateTimeOffset? completeAt, CancellationToken cancellationToken)
    {
        await _turn.TakeAsync(cancellationToken);
        try
        {
            change();
            for (var due = _packs.CountDue(fullLength); due > 0; due--)
            {
                var isLast = due == 1;
                await WriteAsync(isLast ? completeAt : null, cancellationToken);
            }
        }
        finally
        {
            _turn.Release();
        }
    }

    private async Task WriteAsync(DateTimeOffset? completeAt, CancellationToken cancellationToken)
    {
        if (_hasFailed)
            throw new VaultUnavailableException($"An earlier pack was not written to the vault {store.Place}.");
        _hasFailed = true;
        var recorded = completeAt ?? index.CompleteAt ?? await ReadCompleteAtAsync(cancellationToken);
        Pack pack;
        try
        {
            pack = await _packs.WriteNextAsync(time.GetUtcNow(), recorded, cancellationToken);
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

    private async Task<DateTimeOffset> ReadCompleteAtAsync(CancellationToken cancellationToken)
    {
        var lastPacks = index.Packs.From(Math.Max(0, index.Packs.Count - BackupTime.MaximumFooters));
        var newest = await BackupTime.OpenNewestAsync(new PackReader(store), index.Seals, lastPacks.Reverse(), cancellationToken);
        return BackupTime.RecordedIn(newest);
    }
}
