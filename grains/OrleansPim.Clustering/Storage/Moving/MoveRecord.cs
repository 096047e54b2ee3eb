using OrleansPim.Clustering.Documents;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Register;

namespace OrleansPim.Clustering.Storage.Moving;

/// <summary>Remembers in a register that states of one storage may still lie in a former one, so that none of them is ever taken for missing.</summary>
/// <remarks>Bytes: magic <c>PIMM</c>, format (1), stage (1). Thread-safe.</remarks>
internal sealed class MoveRecord(string storage, RegisterName register, DocumentPool documents)
{
    private const byte Format = 1;
    private const int Length = 6;

    private volatile bool _isNoted;

    private static ReadOnlySpan<byte> Magic => "PIMM"u8;

    /// <summary>Notes that states may be elsewhere, before anything is read or written anywhere.</summary>
    /// <param name="home">Once all states were here, new ones are elsewhere only if they belong there.</param>
    /// <param name="cancellationToken">Stops it.</param>
    /// <exception cref="ReplicationException">It is not noted; nothing may be written.</exception>
    public async Task BeginAsync(GrainStateHome home, CancellationToken cancellationToken)
    {
        if (_isNoted)
            return;
        if (home == GrainStateHome.Former || (await ReadAsync(cancellationToken)).Stage == MoveStage.None)
            await SetAsync(MoveStage.Begun, cancellationToken);
        _isNoted = true;
    }

    /// <summary>Notes that none is any more.</summary>
    /// <exception cref="ReplicationException">It is not noted.</exception>
    public Task FinishAsync(CancellationToken cancellationToken) => SetAsync(MoveStage.Done, cancellationToken);

    /// <summary>Makes sure that a state that is not here is nowhere else: for a storage that knows of no former one.</summary>
    /// <exception cref="OrleansConfigurationException">It may be in the former storage.</exception>
    /// <exception cref="ReplicationException">It cannot be told now.</exception>
    public async Task DemandNoneAsync(StateKind found, CancellationToken cancellationToken)
    {
        if (found == StateKind.None && _isNoted)
            return;
        if (found != StateKind.None || (await ReadAsync(cancellationToken)).Stage == MoveStage.Begun)
        {
            throw new OrleansConfigurationException(
                $"The states of grain storage '{storage}' are still being migrated, and this state may be in the former provider. "
                + $"Set {nameof(QuorumGrainStorageOptions.MoveFrom)} again until the migration has finished.");
        }

        _isNoted = true;
    }

    private async Task SetAsync(MoveStage stage, CancellationToken cancellationToken)
    {
        for (var (version, current) = await ReadAsync(cancellationToken); current != stage; (version, current) = await ReadAsync(cancellationToken))
        {
            byte[] bytes = [.. Magic, Format, (byte)stage];
            if ((await documents.TryWriteAsync(register, version, bytes, cancellationToken)).IsDone)
                return;
        }
    }

    private async Task<(long Version, MoveStage Stage)> ReadAsync(CancellationToken cancellationToken)
    {
        if (await documents.ReadAsync(register, cancellationToken) is not { } value)
            return (0, MoveStage.None);
        var bytes = value.Payload.Span;
        if (bytes.Length > Magic.Length && bytes[..4].SequenceEqual(Magic) && bytes[4] > Format)
            throw new CorruptReplicasException(
                $"Register {register} was written by a newer version. Upgrade to determine whether states are still being migrated.")
            { IsTooNew = true };
        return bytes.Length == Length && bytes[..4].SequenceEqual(Magic) && bytes[4] == Format && (MoveStage)bytes[5] is MoveStage.Begun or MoveStage.Done
            ? (value.Version, (MoveStage)bytes[5])
            : throw new CorruptReplicasException($"Register {register} does not contain a valid migration status.");
    }
}

/// <summary>How far a storage is with moving in; stored as it is numbered.</summary>
internal enum MoveStage : byte
{
    /// <summary>Nobody ever began.</summary>
    None = 0,

    /// <summary>States may lie in the former storage.</summary>
    Begun = 1,

    /// <summary>None does.</summary>
    Done = 2,
}
