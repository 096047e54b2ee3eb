namespace OrleansPim.Drills.Targets;

/// <summary>The processes of a cluster on this machine, to kill, to stop and to exchange.</summary>
/// <remarks>Whoever started the cluster starts again what ends. Thread-safe.</remarks>
internal interface IClusterProcesses
{
    /// <summary>Whether a process that ends is started again.</summary>
    bool Restarts { get; }

    /// <summary>Whether all regions are shared files, so that a stopped silo holds locks that keep the others from a quorum.</summary>
    bool SharesFiles { get; }

    /// <summary>The process that a member is now.</summary>
    /// <returns>Its id; <see langword="null"/> if it does not run.</returns>
    int? FindProcess(string member);

    /// <summary>Sends a member's process a signal, such as <c>KILL</c>; one that has ended hears nothing.</summary>
    Task SignalAsync(string member, string signal, CancellationToken cancellationToken);

    /// <summary>Lets a stopped process go on after a while, even if this program is gone by then.</summary>
    /// <returns>Ends the watch.</returns>
    IDisposable GuardStopped(string member, TimeSpan limit);

    /// <summary>Whether another version's node program knows every kind of store that this cluster uses.</summary>
    bool SupportsRegions(string program);

    /// <summary>Names the program that a member is started with from now on.</summary>
    /// <param name="member">Which.</param>
    /// <param name="program">The node's program of another release; <see langword="null"/> for the cluster's own.</param>
    /// <param name="arguments">Further arguments, such as settings.</param>
    void ChooseProgram(string member, string? program, params IReadOnlyList<string> arguments);

    /// <summary>Starts a second cluster on the same regions.</summary>
    /// <returns>The cluster, to be disposed.</returns>
    Task<IRivalCluster> StartRivalAsync(CancellationToken cancellationToken);
}
