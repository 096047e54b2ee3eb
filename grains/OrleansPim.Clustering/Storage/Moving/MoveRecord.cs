using OrleansPim.Clustering.Documents;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Register;

namespace OrleansPim.Clustering.Storage.Moving;

/// <summary>Records in a register that grain states may still be in the former provider, so that no state is treated as missing.</summary>
/// <remarks>Layout: the magic <c>PIMM</c>, one byte for the format, and one for the stage. Thread-safe.</remarks>
internal sealed class MoveRecord(string storage, RegisterName register, DocumentPool documents)
{
    private const byte Format = 1;
    private const int Length = 6;

    private static readonly UpdateLoop Loop = UpdateLoop.AtMostOnce(attempts: 20);

    private volatile bool _isNoted;

    private static ReadOnlySpan<byte> Magic => "PIMM"u8;

    /// <summary>Records that the migration has begun. Call it before any state is read or written.</summary>
    /// <param name="home">Where states belong. A finished migration begins again only if that is the former provider.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <exception cref="ReplicationException">The stage may not be stored, so no state may be written.</exception>
    public async Task BeginAsync(GrainStateHome home, CancellationToken cancellationToken)
    {
        if (_isNoted)
            return;
        if (home == GrainStateHome.Former || await ReadAsync(cancellationToken) == MoveStage.None)
            await SetAsync(MoveStage.Begun, cancellationToken);
        _isNoted = true;
    }

    /// <summary>Records that the former provider has no states left.</summary>
    /// <exception cref="ReplicationException">The stage may not be stored.</exception>
    public Task FinishAsync(CancellationToken cancellationToken) => SetAsync(MoveStage.Done, cancellationToken);

    /// <summary>Checks that an absent state cannot be in a former provider. For a storage that is configured without one.</summary>
    /// <exception cref="OrleansConfigurationException">The state may be in the former provider.</exception>
    /// <exception cref="ReplicationException">The stage cannot be read now.</exception>
    public async Task DemandNoneAsync(StateKind found, CancellationToken cancellationToken)
    {
        if (found == StateKind.None && _isNoted)
            return;
        if (found != StateKind.None || await ReadAsync(cancellationToken) == MoveStage.Begun)
        {
            throw new OrleansConfigurationException(
                $"The states of grain storage '{storage}' are still being migrated, and this state may be in the former provider. "
                + $"Set {nameof(QuorumGrainStorageOptions.MoveFrom)} again until the migration has finished.");
        }

        _isNoted = true;
    }

    private Task<MoveStage> SetAsync(MoveStage stage, CancellationToken cancellationToken) =>
        documents.ChangeAsync<MoveStage>(register, Loop, value => (Parse(value) == stage ? null : [.. Magic, Format, (byte)stage], stage), cancellationToken);

    private async Task<MoveStage> ReadAsync(CancellationToken cancellationToken) => Parse(await documents.ReadAsync(register, cancellationToken));

    private MoveStage Parse(RegisterValue? value)
    {
        if (value is null)
            return MoveStage.None;
        var bytes = value.Payload.Span;
        if (bytes.Length > Magic.Length && bytes[..4].SequenceEqual(Magic) && bytes[4] > Format)
            throw new CorruptReplicasException(
                $"Register {register} was written by a newer version. Upgrade to determine whether states are still being migrated.")
            { IsTooNew = true };
        return bytes.Length == Length && bytes[..4].SequenceEqual(Magic) && bytes[4] == Format && (MoveStage)bytes[5] is MoveStage.Begun or MoveStage.Done
            ? (MoveStage)bytes[5]
            : throw new CorruptReplicasException($"Register {register} does not contain a valid migration status.");
    }
}

/// <summary>The stage of a storage's migration. The numbers are stored.</summary>
internal enum MoveStage : byte
{
    /// <summary>No migration has begun.</summary>
    None = 0,

    /// <summary>States may be in the former provider.</summary>
    Begun = 1,

    /// <summary>The former provider has no states left.</summary>
    Done = 2,
}
