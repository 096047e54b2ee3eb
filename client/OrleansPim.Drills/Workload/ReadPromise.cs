namespace OrleansPim.Drills.Workload;

/// <summary>The consistency that a workload read requests, and against which it is checked.</summary>
internal enum ReadPromise
{
    /// <summary>A phone's ordinary read with a single cluster, which must not be stale.</summary>
    Usual,

    /// <summary>A phone's ordinary read while two clusters serve the subscriber. It may miss the other cluster's writes of the last 5 s.</summary>
    Bounded,

    /// <summary>A read that explicitly requests linearizability.</summary>
    Newest,
}
