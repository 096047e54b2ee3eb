namespace OrleansPim.Grains.Capacity;

/// <summary>The order in which waiting openings are admitted: the highest first.</summary>
internal enum OpenPriority
{
    /// <summary>Work that no device waits for, such as recording a device's last use or an operator's survey.</summary>
    Background,

    /// <summary>A poll or any other read.</summary>
    Read,

    /// <summary>A change.</summary>
    Write,
}
