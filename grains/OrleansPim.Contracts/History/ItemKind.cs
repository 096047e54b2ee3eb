namespace OrleansPim.Contracts.History;

/// <summary>Specifies the kind of object that a change affects.</summary>
[GenerateSerializer, Alias("pim.ItemKind")]
public enum ItemKind
{
    /// <summary>A contact or a contact group.</summary>
    Contact = 1,

    /// <summary>Any calendar item other than a task.</summary>
    Event = 2,

    /// <summary>A task.</summary>
    Task = 3,

    /// <summary>Any item in a photo folder.</summary>
    Photo = 4,

    /// <summary>An address book, calendar or folder itself.</summary>
    Collection = 5,
}
