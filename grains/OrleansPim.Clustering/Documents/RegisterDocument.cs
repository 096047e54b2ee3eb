using OrleansPim.Replication;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Register;

namespace OrleansPim.Clustering.Documents;

/// <summary>A register that is replaced as a whole, if its version is still the one that the writer has read.</summary>
/// <remarks>Thread-safe; calls follow one another.</remarks>
internal sealed class RegisterDocument(QuorumRegister register, IIdSource ids) : IAsyncDisposable
{
    /// <summary>How often a write that was overtaken before it went out begins again.</summary>
    public const int MaximumRaces = 10;

    private readonly SemaphoreSlim _turn = new(1, 1);

    // What the register is at while this proposer leads it; worthless otherwise.
    private long _version;

    /// <summary>Whether this proposer leads the register and knows it at a version, as far as can be told without asking the regions.</summary>
    public bool LeadsAt(long version) => register.IsLeader && _version == version;

    /// <summary>Reads, linearizably.</summary>
    /// <returns>The value; <see langword="null"/> if none was ever written.</returns>
    /// <exception cref="ReplicationException">It cannot be told now.</exception>
    public async Task<RegisterValue?> ReadAsync(CancellationToken cancellationToken)
    {
        await _turn.WaitAsync(cancellationToken);
        try
        {
            // A read may have to settle the value, and then this proposer leads from there.
            var value = await register.ReadAsync(cancellationToken);
            _version = value?.Version ?? 0;
            return value;
        }
        finally
        {
            _turn.Release();
        }
    }

    /// <summary>Writes, if the version is still the expected one.</summary>
    /// <param name="expected">The version last read; 0 if there was none.</param>
    /// <param name="payload">Not to be changed afterwards, since laggards receive it later.</param>
    /// <param name="cancellationToken">Stops it before anything is sent; what was sent is judged by its answers.</param>
    /// <returns>The new version, or the one that is there instead.</returns>
    /// <exception cref="QuorumUnavailableException">Nothing was done.</exception>
    /// <exception cref="OutcomeUnknownException">May or may not be done.</exception>
    /// <exception cref="CorruptReplicasException">Too few replicas can be trusted, or the register went back in time.</exception>
    public Task<WriteResult> TryWriteAsync(long expected, ReadOnlyMemory<byte> payload, CancellationToken cancellationToken) =>
        TryWriteAboveAsync(expected, payload, atLeast: 0, cancellationToken);

    /// <summary>The same with a version that is not below a given one.</summary>
    /// <inheritdoc cref="TryWriteAsync"/>
    public async Task<WriteResult> TryWriteAboveAsync(long expected, ReadOnlyMemory<byte> payload, long atLeast, CancellationToken cancellationToken)
    {
        await _turn.WaitAsync(cancellationToken);
        try
        {
            var write = new UncertainWrite(register, ids) { AtLeast = atLeast };
            for (var race = 0; race < MaximumRaces; race++)
            {
                if (!register.IsLeader || _version < expected)
                {
                    var value = await write.LeadAsync(cancellationToken);
                    _version = value?.Version ?? 0;
                    if (write.IsIn(value))
                        return new WriteResult(IsDone: true, value.Version);
                }

                if (_version != expected)
                    return Refuse(expected, write);
                if (!write.MayBeDone)
                    cancellationToken.ThrowIfCancellationRequested();
                if (await TrySendAsync(write, payload) is { } chosen)
                    return new WriteResult(IsDone: true, _version = chosen.Version);
            }

            var lost = new QuorumUnavailableException($"Register {register.Name}: the write lost to concurrent proposers {MaximumRaces} times.");
            throw write.MayBeDone ? write.Unknown(lost) : lost;
        }
        finally
        {
            _turn.Release();
        }
    }

    /// <summary>Ends the leadership; nothing more is sent.</summary>
    public ValueTask DisposeAsync()
    {
        _turn.Dispose();
        return register.DisposeAsync();
    }

    private static async Task<RegisterValue?> TrySendAsync(UncertainWrite write, ReadOnlyMemory<byte> payload)
    {
        try
        {
            return await write.TrySendAsync(payload);
        }
        catch (FencedException)
        {
            // Surely not done: what is there now decides.
            return null;
        }
    }

    private WriteResult Refuse(long expected, UncertainWrite write)
    {
        if (_version < expected)
            throw new CorruptReplicasException($"Register {register.Name} was rolled back: it was read at version {expected}, but is now at {_version}.");

        // Directly after the expected version somebody else's value was chosen, so ours never was. Later than that, ours may lie between.
        if (write.MayBeDone && _version > Math.Max(expected + 1, write.AtLeast))
            throw new OutcomeUnknownException(
                $"A write to register {register.Name} may have committed: "
                + $"it was sent {write.Attempts} times, and other writers have changed the register since.");
        return new WriteResult(IsDone: false, _version);
    }
}

/// <summary>What became of one conditional write.</summary>
/// <param name="IsDone">Whether it is on a quorum now; otherwise nothing was done, because another version than the expected one was there.</param>
/// <param name="Version">The register's version now.</param>
internal readonly record struct WriteResult(bool IsDone, long Version);
