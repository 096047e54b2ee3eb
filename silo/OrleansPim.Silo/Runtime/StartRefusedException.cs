namespace OrleansPim.Silo.Runtime;

/// <summary>The node must not start or keep running. The message is printed for the operator.</summary>
/// <param name="exitCode">The exit code of the process.</param>
/// <param name="message">What is wrong and what to do, for a console.</param>
/// <param name="innerException">What caused it.</param>
internal sealed class StartRefusedException(NodeExitCode exitCode, string message, Exception? innerException = null)
    : Exception(message, innerException)
{
    /// <summary>The exit code of the process.</summary>
    public NodeExitCode ExitCode { get; } = exitCode;

    /// <summary>Whether the message includes the verdict of <c>pim doctor</c>.</summary>
    public bool HasVerdict { get; init; }
}
