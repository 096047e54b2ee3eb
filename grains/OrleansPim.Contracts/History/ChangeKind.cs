namespace OrleansPim.Contracts.History;

/// <summary>What a change did.</summary>
[GenerateSerializer, Alias("pim.ChangeKind")]
public enum ChangeKind
{
    /// <summary>It was not there before.</summary>
    Added = 1,

    /// <summary>An item got another body, or a collection other properties.</summary>
    Changed = 2,

    /// <summary>It is not there after.</summary>
    Removed = 3,

    /// <summary>The item has another name or collection. Its body may have changed as well.</summary>
    Moved = 4,
}
