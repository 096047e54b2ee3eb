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

    /// <summary>A deletion. It also loads a subscriber that is larger than the budget.</summary>
    Deletion,

    /// <summary>The revocation of a credential. Like a deletion, but one at a time is also admitted when the queue or the budget is full.</summary>
    Revocation,
}

/// <summary>Derives priorities from the purpose of the current call.</summary>
internal static class OpenPriorities
{
    /// <summary>Raises a priority to that of the request which the call is part of. Background work keeps its priority.</summary>
    public static OpenPriority ForCaller(this OpenPriority priority) => priority == OpenPriority.Background ? priority : CallContext.Current.Purpose switch
    {
        CallPurpose.Revocation => OpenPriority.Revocation,
        CallPurpose.Deletion when priority < OpenPriority.Deletion => OpenPriority.Deletion,
        CallPurpose.Change when priority < OpenPriority.Write => OpenPriority.Write,
        _ => priority,
    };
}
