using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Register;

/// <summary>Identifies a register. Its record is stored under the same key in every region store.</summary>
/// <param name="Key">The key of the record.</param>
public readonly record struct RegisterName(BlobKey Key)
{
    /// <inheritdoc cref="BlobKey.ToString"/>
    public override string ToString() => Key.ToString();
}
