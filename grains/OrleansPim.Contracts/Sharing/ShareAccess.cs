namespace OrleansPim.Contracts.Sharing;

/// <summary>Specifies the access level of a share's recipient. The numeric values are stored.</summary>
[GenerateSerializer, Alias("pim.ShareAccess")]
public enum ShareAccess
{
    /// <summary>The recipient can read the collection, except for private events.</summary>
    Read = 1,

    /// <summary>The recipient can read everything, and add, change and delete items.</summary>
    ReadWrite = 2,
}
