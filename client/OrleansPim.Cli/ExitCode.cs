namespace OrleansPim.Cli;

/// <summary>The exit codes of <c>pim</c>; scripts rely on the numbers.</summary>
internal enum ExitCode
{
    /// <summary>Done; for <c>status</c>: everything is healthy.</summary>
    Ok = 0,

    /// <summary>Failed in a way that is not named below; for <c>status</c>: something is not healthy.</summary>
    Failed = 1,

    /// <summary>The command line, an id or a label is wrong.</summary>
    Usage = 2,

    /// <summary>No such subscriber or device.</summary>
    NotFound = 3,

    /// <summary>The node is unreachable or temporarily unavailable; try again later.</summary>
    Unavailable = 4,

    /// <summary>The token is missing or wrong.</summary>
    Denied = 5,

    /// <summary>The object to be created already exists.</summary>
    Exists = 6,

    /// <summary>A drill was interrupted or could not be measured: nothing is proven.</summary>
    Inconclusive = 7,

    /// <summary>A restore or repair has gone through the vault, and data is still missing. The node's program has the same code.</summary>
    Incomplete = 8,
}

/// <summary>Ends a command with an exit code and a self-contained message for the user.</summary>
/// <param name="exitCode">The exit code of the process.</param>
/// <param name="message">One or two sentences.</param>
internal sealed class CliException(ExitCode exitCode, string message) : Exception(message)
{
    /// <summary>The exit code of the process.</summary>
    public ExitCode ExitCode { get; } = exitCode;
}
