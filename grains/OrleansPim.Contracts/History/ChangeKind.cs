namespace OrleansPim.Contracts.History;

/// <summary>Specifies the effect of a change.</summary>
[GenerateSerializer, Alias("pim.ChangeKind")]
public enum ChangeKind
{
    /// <summary>The item or collection was added.</summary>
    Added = 1,

    /// <summary>The body of an item, the record of a photo or the properties of a collection changed.</summary>
    Changed = 2,

    /// <summary>The item or collection was removed.</summary>
    Removed = 3,

    /// <summary>The item was renamed or moved to another collection. Its body may have changed too.</summary>
    Moved = 4,
}
