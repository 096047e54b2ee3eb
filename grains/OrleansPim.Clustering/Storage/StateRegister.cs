using OrleansPim.Clustering.Documents;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Register;

namespace OrleansPim.Clustering.Storage;

/// <summary>The register of one state of one grain.</summary>
internal readonly struct StateRegister(RegisterName name, DocumentPool documents)
{
    /// <summary>
    /// The first version of a register whose state starts in another provider. Providers that count writes never get this high, so their ETags cannot
    /// collide with these versions. It still fits in 32 bits, so Orleans' own providers can parse such a version as an ETag, and reject it.
    /// </summary>
    public const long FirstOfMoved = 2_000_000_000;

    /// <summary>Its name.</summary>
    public RegisterName Name => name;

    /// <summary>The clock of its proposers.</summary>
    public TimeProvider Time => documents.Time;

    /// <summary>Reads, linearizably.</summary>
    /// <exception cref="ReplicationException">The value cannot be determined now.</exception>
    public async Task<StoredState> ReadAsync(CancellationToken cancellationToken) =>
        await documents.ReadAsync(name, cancellationToken) is { } value ? new StoredState(value.Version, StateFrame.Read(value.Payload)) : default;

    /// <summary>Writes, if the version is still the expected one.</summary>
    /// <inheritdoc cref="RegisterDocument.TryWriteAsync"/>
    public Task<WriteResult> TryWriteAsync(long expected, StateFrame frame, CancellationToken cancellationToken) =>
        documents.TryWriteAboveAsync(name, expected, frame.ToBytes(), atLeast: expected == 0 && !frame.IsHere ? FirstOfMoved : 0, cancellationToken);

    /// <summary>Whether this silo leads the register at this version, and knows of no later write.</summary>
    public bool LeadsAt(long version) => documents.LeadsAt(name, version);
}

/// <summary>What a grain's register holds, and its version; version 0 if it was never written.</summary>
internal readonly record struct StoredState(long Version, StateFrame Frame);
