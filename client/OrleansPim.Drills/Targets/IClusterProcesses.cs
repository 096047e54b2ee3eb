namespace OrleansPim.Drills.Targets;

/// <summary>Controls the processes of a local cluster: kills them, suspends them, or switches their version.</summary>
/// <remarks>Restarting an exited process is left to the program that started the cluster. Thread-safe.</remarks>
internal interface IClusterProcesses
{
    /// <summary>Whether a process that ends is started again.</summary>
    bool Restarts { get; }

    /// <summary>Whether all regions are shared files, so that a stopped silo holds locks that keep the others from a quorum.</summary>
    bool SharesFiles { get; }

    /// <summary>Finds a member's current process.</summary>
    /// <returns>Its id; <see langword="null"/> if it does not run.</returns>
    int? FindProcess(string member);

    /// <summary>Sends a signal, such as <c>KILL</c>, to a member's process. Does nothing if the process has exited.</summary>
    Task SignalAsync(string member, string signal, CancellationToken cancellationToken);

    /// <summary>Starts a watchdog that resumes a suspended process after a time limit, even if this program has exited by then.</summary>
    /// <returns>A handle whose disposal cancels the watchdog.</returns>
    IDisposable GuardStopped(string member, TimeSpan limit);

    /// <summary>Whether another version's node program knows every kind of store that this cluster uses.</summary>
    bool SupportsRegions(string program);

    /// <summary>Names the program that a member is started with from now on.</summary>
    /// <param name="member">The member's name.</param>
    /// <param name="program">The node's program of another release; <see langword="null"/> for the cluster's own.</param>
    /// <param name="arguments">Further arguments, such as settings.</param>
    void ChooseProgram(string member, string? program, params IReadOnlyList<string> arguments);

    /// <summary>Starts a second cluster on the same regions.</summary>
    /// <returns>The cluster, to be disposed.</returns>
    Task<IRivalCluster> StartRivalAsync(CancellationToken cancellationToken);
}
