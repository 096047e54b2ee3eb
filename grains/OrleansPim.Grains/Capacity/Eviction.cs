namespace OrleansPim.Grains.Capacity;

/// <summary>Why the memory budget evicts a subscriber.</summary>
internal enum Eviction
{
    /// <summary>The activation has only a summary, and has had no call for a while.</summary>
    Idle,

    /// <summary>Memory is short.</summary>
    Shortage,

    /// <summary>The activation must end in spite of a long poll or a <see cref="Pin.Hold"/>.</summary>
    Forced,
}

/// <summary>What keeps an idle activation from ending. It never keeps the ledger in memory.</summary>
internal enum Pin
{
    /// <summary>Nothing.</summary>
    None,

    /// <summary>An event stream or another long poll is waiting for a change.</summary>
    LongPoll,

    /// <summary>The activation has a hold that the next activation would place again.</summary>
    Hold,

    /// <summary>The activation has a hold, and the only copy of a high-water mark. Not even a forced eviction ends it (rule L2).</summary>
    Mark,
}
