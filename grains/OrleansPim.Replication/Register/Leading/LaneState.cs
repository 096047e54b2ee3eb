namespace OrleansPim.Replication.Register.Leading;

/// <summary>The state of a <see cref="ReplicaLane"/>, which has the diagram.</summary>
internal enum LaneState
{
    /// <summary>The replica has the newest value or a hole that may not be filled yet, or the leadership has ended.</summary>
    Idle,

    /// <summary>A delivery is in progress.</summary>
    Delivering,

    /// <summary>The last delivery failed, and the lane waits before it retries.</summary>
    BackingOff,

    /// <summary>The replica has promised a higher ballot. The lane sends nothing more, and is reporting that.</summary>
    Closing,

    /// <summary>The lane has ended permanently.</summary>
    Closed,
}

/// <summary>The result of one delivery.</summary>
internal enum LaneStep
{
    /// <summary>The replica has the target.</summary>
    Accepted,

    /// <summary>The replica has promised a higher ballot, which ends the leadership (rule B5).</summary>
    Fenced,

    /// <summary>As <see cref="Fenced"/>, but the replica had accepted the target before.</summary>
    AcceptedThenFenced,

    /// <summary>The replica has no usable record, and may not be filled yet (rule B4).</summary>
    Hole,

    /// <summary>The replica could not be reached, or has no vote.</summary>
    Unavailable,
}
