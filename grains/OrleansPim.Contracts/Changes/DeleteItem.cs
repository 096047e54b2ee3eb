namespace OrleansPim.Contracts.Changes;

/// <summary>Deletes one item, and leaves a tombstone that reports the deletion to other devices.</summary>
[GenerateSerializer, Immutable, Alias("pim.DeleteItem")]
public sealed record DeleteItem : Change
{
    /// <summary>Gets the name of the item.</summary>
    [Id(0)]
    public required ItemName Name { get; init; }

    /// <summary>Gets the ETag that the item must have for the change to commit.</summary>
    [Id(1)]
    public ETag? IfMatch { get; init; }

    /// <inheritdoc cref="PutItem.Scheduling"/>
    [Id(2)]
    public SchedulingIntent? Scheduling { get; init; }
}
