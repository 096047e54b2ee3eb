using Microsoft.Extensions.Logging;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Register;

namespace OrleansPim.Replication.Ledger;

/// <summary>The head register of one ledger: acquires before the first write, and learns what became of a write without an answer.</summary>
/// <remarks>
/// That a write was not done is said only of entries that a head lacks which was chosen under a higher ballot (<see cref="UncertainWrite"/>).
/// One call at a time.
/// </remarks>
internal sealed class HeadRegister(QuorumRegister register, LedgerBlobs blobs, IIdSource ids, ILogger logger)
{
    /// <summary>A shorter head is not written again only to compress it, in bytes.</summary>
    private const int WorthCompressing = 4 * 1024;

    private HeadStamp _stamp;

    /// <summary>Whether the last write left a long head uncompressed because the ledger was busy.</summary>
    public bool IsCompressionDue { get; private set; }

    /// <summary>Whether the next write needs no acquisition, which would fence another writer.</summary>
    public bool IsLeader => register.IsLeader;

    /// <summary>Reads the head linearizably; acquires the leadership at once when a write is sure to follow.</summary>
    /// <returns>The head; <see langword="null"/> if none was ever written.</returns>
    /// <exception cref="ReplicationException">Nothing was done.</exception>
    public async Task<LedgerHead?> OpenAsync(bool forWriting, CancellationToken cancellationToken) =>
        Read(forWriting ? await register.AcquireAsync(cancellationToken) : await register.ReadAsync(cancellationToken));

    /// <summary>The same for a person who gives up what the regions cannot tell any more: acquires, and goes on from the newest head that is left.</summary>
    /// <inheritdoc cref="OpenAsync"/>
    public async Task<LedgerHead?> OpenAfterLossAsync(CancellationToken cancellationToken) => Read(await register.AcquireAfterLossAsync(cancellationToken));

    /// <summary>Confirms with a quorum that nobody wrote since.</summary>
    /// <exception cref="FencedException">Somebody did: drop all memory.</exception>
    /// <exception cref="QuorumUnavailableException">Cannot be told now; the memory may still be right.</exception>
    /// <exception cref="CorruptReplicasException">The head is gone, or went back in time.</exception>
    public async Task ConfirmAsync(CancellationToken cancellationToken)
    {
        var value = await register.ReadAsync(cancellationToken);
        if (!IsCurrent(value))
            throw new FencedException($"Ledger {blobs.Keys.Id} is at version {value!.Version}, but the in-memory state is based on version {_stamp.Version}.");
    }

    /// <summary>Commits the next head.</summary>
    /// <returns><see langword="false"/> if its entries are committed but somebody wrote after them: drop all memory.</returns>
    /// <exception cref="QuorumUnavailableException">Nothing was done; the memory is still right.</exception>
    /// <exception cref="FencedException">Nothing was done, because somebody else wrote: drop all memory.</exception>
    /// <exception cref="OutcomeUnknownException">May or may not be done: drop all memory.</exception>
    /// <exception cref="CorruptReplicasException">The head is gone, or went back in time.</exception>
    public async Task<bool> WriteAsync(LedgerHead next)
    {
        var compressor = blobs.Blobs.Compressor;
        var payload = compressor.IsBusy ? next.Write() : compressor.Compress(next.Write());
        IsCompressionDue = compressor is { IsEnabled: true, IsBusy: true } && payload.Length >= WorthCompressing;
        var write = new UncertainWrite(register, ids);
        while (true)
        {
            if (!register.IsLeader)
            {
                var value = await write.LeadAsync(CancellationToken.None);
                if (write.IsIn(value))
                    return Stand(value);
                if (!IsCurrent(value))
                    return await YieldAsync(value!, next.Chain, write.MayBeDone);
            }

            if (await write.TrySendAsync(payload) is { } chosen)
                return Stand(chosen);
            LedgerLog.OutcomeUnknown(logger, blobs.Keys.Id, write.Doubt!);
        }
    }

    private bool Stand(RegisterValue value)
    {
        _stamp = new HeadStamp(value.Version, value.WriteId);
        return true;
    }

    private LedgerHead? Read(RegisterValue? value)
    {
        if (value is null)
            return null;
        _stamp = new HeadStamp(value.Version, value.WriteId);
        return LedgerHead.Read(blobs.Keys.Id, value.Payload);
    }

    private bool IsCurrent(RegisterValue? value)
    {
        if (value?.WriteId == _stamp.WriteId || (value is null && _stamp.Version == 0))
            return true;
        if (value is null || value.Version <= _stamp.Version)
        {
            throw new CorruptReplicasException(
                $"The head of ledger {blobs.Keys.Id} was rolled back: version {_stamp.Version} was chosen, but it is now at version {value?.Version ?? 0}.");
        }

        return false;
    }

    // Somebody else wrote under a higher ballot: whatever that value lacks was not done and never will be.
    private async Task<bool> YieldAsync(RegisterValue value, EntryChain chain, bool mayBeDone)
    {
        var foreign = LedgerHead.Read(blobs.Keys.Id, value.Payload);
        if (mayBeDone && await IsContainedAsync(foreign, chain))
            return false;
        throw new FencedException($"Another writer moved ledger {blobs.Keys.Id} to version {value.Version}, without entry {chain.Sequence} of this writer.");
    }

    private async Task<bool> IsContainedAsync(LedgerHead foreign, EntryChain chain)
    {
        try
        {
            return await blobs.ContainsAsync(foreign, chain, CancellationToken.None);
        }
        catch (ReplicationException exception)
        {
            throw new OutcomeUnknownException($"Cannot currently determine whether ledger {blobs.Keys.Id} contains entry {chain.Sequence}.", exception);
        }
    }
}

/// <summary>Which value of the head register this memory stands on.</summary>
/// <param name="Version">The register's version; 0 before the first.</param>
/// <param name="WriteId">The attempt that wrote it.</param>
internal readonly record struct HeadStamp(long Version, Guid WriteId);
