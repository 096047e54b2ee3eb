namespace OrleansPim.Grains.Capacity;

/// <summary>Why the memory budget evicts a subscriber.</summary>
internal enum Eviction
{
    /// <summary>The activation has only a summary, and has had no call for a while.</summary>
    Idle,

    /// <summary>Memory is short.</summary>
    Shortage,

    /// <summary>The activation must end in spite of its <see cref="Pin"/>.</summary>
    Forced,
}

/// <summary>What keeps an idle activation from ending. It never keeps the ledger in memory.</summary>
internal enum Pin
{
    /// <summary>Nothing.</summary>
    None,

    /// <summary>An event stream or another long poll is waiting for a change.</summary>
    LongPoll,

    /// <summary>The activation has the evidence of a hold.</summary>
    Hold,
}
