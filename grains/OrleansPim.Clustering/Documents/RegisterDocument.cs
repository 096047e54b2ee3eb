using OrleansPim.Replication;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Register;

namespace OrleansPim.Clustering.Documents;

/// <summary>Provides compare-and-swap on a register: a write replaces the whole value if the version is still the one that the writer read.</summary>
/// <remarks>Thread-safe; calls run one at a time.</remarks>
internal sealed class RegisterDocument(QuorumRegister register, IIdSource ids) : IAsyncDisposable
{
    /// <summary>The maximum number of attempts of a write that loses to concurrent proposers.</summary>
    public const int MaximumRaces = 10;

    private readonly SemaphoreSlim _turn = new(1, 1);

    // The register's version. It is valid only while this proposer is the leader.
    private long _version;

    /// <summary>Whether this proposer believes that it leads the register at this version. The regions are not contacted.</summary>
    public bool LeadsAt(long version) => register.IsLeader && _version == version;

    /// <summary>Reads, linearizably.</summary>
    /// <returns>The value; <see langword="null"/> if none was ever written.</returns>
    /// <exception cref="ReplicationException">The value cannot be determined now.</exception>
    public async Task<RegisterValue?> ReadAsync(CancellationToken cancellationToken)
    {
        await _turn.WaitAsync(cancellationToken);
        try
        {
            // A read may have to settle the value, which makes this proposer the leader at that version.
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
    /// <param name="payload">The new value. The caller must not modify it afterwards, because lagging replicas receive it later.</param>
    /// <param name="cancellationToken">Cancels the write before it is sent. After that, the regions' responses decide the outcome.</param>
    /// <returns>The new version, or the current one if it is not the expected one.</returns>
    /// <exception cref="QuorumUnavailableException">The write did not commit.</exception>
    /// <exception cref="OutcomeUnknownException">The write may or may not have committed.</exception>
    /// <exception cref="CorruptReplicasException">Too few replicas can be trusted, or the register was rolled back.</exception>
    public Task<WriteResult> TryWriteAsync(long expected, ReadOnlyMemory<byte> payload, CancellationToken cancellationToken) =>
        TryWriteAboveAsync(expected, payload, atLeast: 0, cancellationToken);

    /// <summary>Writes conditionally, and gives the new value at least the specified version.</summary>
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
            // This attempt certainly did not commit. The caller reads the register again.
            return null;
        }
    }

    private WriteResult Refuse(long expected, UncertainWrite write)
    {
        if (_version < expected)
            throw new CorruptReplicasException($"Register {register.Name} was rolled back: it was read at version {expected}, but is now at {_version}.");

        // If another value directly follows the expected version, this write was never chosen. At a later version, it may have been overwritten.
        if (write.MayBeDone && _version > Math.Max(expected + 1, write.AtLeast))
            throw new OutcomeUnknownException(
                $"A write to register {register.Name} may have committed: "
                + $"it was sent {write.Attempts} times, and other writers have changed the register since.");
        return new WriteResult(IsDone: false, _version);
    }
}

/// <summary>The result of one conditional write.</summary>
/// <param name="IsDone">Whether the write committed on a quorum. Otherwise the version was not the expected one, and nothing changed.</param>
/// <param name="Version">The register's version now.</param>
internal readonly record struct WriteResult(bool IsDone, long Version);
