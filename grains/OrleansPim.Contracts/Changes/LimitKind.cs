namespace OrleansPim.Contracts.Changes;

/// <summary>Specifies a per-subscriber limit.</summary>
/// <remarks>Photos and their folders do not count against a change of contacts or calendars.</remarks>
[GenerateSerializer, Alias("pim.LimitKind")]
public enum LimitKind
{
    /// <summary>The number of contacts, events, tasks and photos in all collections.</summary>
    Items = 1,

    /// <summary>The number of address books, calendars and folders.</summary>
    Collections = 2,

    /// <summary>The total size of all contacts, events, tasks and photos, in bytes.</summary>
    Bytes = 3,

    /// <summary>The total size of the properties that clients set on items and collections, in bytes.</summary>
    PropertyBytes = 4,

    /// <summary>The number of properties of one item or collection.</summary>
    Properties = 5,

    /// <summary>The number of bytes that one device may write in a period, including overwrites. The device can continue later.</summary>
    DeviceBytes = 6,

    /// <summary>The size of the data that a silo loads into memory, in bytes: names, properties and short bodies. It depends on the memory budget.</summary>
    Memory = 7,

    /// <summary>The size of one photo, video or file, in bytes: <see cref="AccountPlan.LargestFile"/>.</summary>
    FileBytes = 120,
}
