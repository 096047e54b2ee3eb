namespace OrleansPim.Drills.Checks;

/// <summary>The ancestry of a register's values, built from the parent that each write names.</summary>
/// <remarks>Not thread-safe.</remarks>
internal sealed class Lineage
{
    private readonly Dictionary<Guid, Operation> _writes = [];

    /// <summary>Adds a write.</summary>
    public void Add(Operation write) => _writes.Add(write.WriteId, write);

    /// <summary>Whether a value is that of an earlier write, or descends from it.</summary>
    public bool Contains(long version, Guid value, Operation earlier)
    {
        while (version > earlier.Version && _writes.TryGetValue(value, out var write))
        {
            version = write.Version - 1;
            value = write.Parent;
        }

        return version == earlier.Version && value == earlier.WriteId;
    }
}
