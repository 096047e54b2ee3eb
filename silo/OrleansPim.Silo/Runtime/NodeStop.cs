namespace OrleansPim.Silo.Runtime;

/// <summary>Lets any component stop the node, with a reason and an exit code.</summary>
/// <remarks>Thread-safe. The first reason wins.</remarks>
internal sealed class NodeStop(IHostApplicationLifetime lifetime)
{
    private StartRefusedException? _cause;

    /// <summary>Why the node stopped itself; <see langword="null"/> if it did not.</summary>
    public StartRefusedException? Cause => _cause;

    /// <summary>Begins to stop the node.</summary>
    /// <param name="exitCode">The exit code of the process.</param>
    /// <param name="message">What is wrong and what to do, for a console.</param>
    public void Because(NodeExitCode exitCode, string message)
    {
        Interlocked.CompareExchange(ref _cause, new StartRefusedException(exitCode, message), null);
        lifetime.StopApplication();
    }
}
