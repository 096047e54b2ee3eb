namespace OrleansPim.Replication.Register;

/// <summary>Represents one value of a register.</summary>
/// <param name="Version">The version of the value, starting at 1.</param>
/// <param name="WriteId">The unique id of the write attempt that produced the value.</param>
/// <param name="Payload">The value. The receiver must not modify it.</param>
public sealed record RegisterValue(long Version, Guid WriteId, ReadOnlyMemory<byte> Payload);
