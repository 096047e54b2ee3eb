namespace OrleansPim.Replication.Regions;

/// <summary>
/// Identifies one incarnation of a region store. The id is random, is written to the store's marker when it joins, and is recorded in the configuration.
/// </summary>
/// <param name="Value">128 random bits. <see cref="Guid.Empty"/> means no incarnation.</param>
public readonly record struct StoreIncarnation(Guid Value)
{
    /// <inheritdoc/>
    public override string ToString() => Value.ToString("N");
}
