namespace OrleansPim.Cli;

/// <summary>The environment of a command: the console, the environment variables and the current folder.</summary>
/// <param name="Output">Standard output, for results.</param>
/// <param name="Error">Standard error, for errors and hints.</param>
/// <param name="Variable">Looks up an environment variable.</param>
/// <param name="Folder">The folder that relative paths start from.</param>
internal sealed record CliEnvironment(TextWriter Output, TextWriter Error, Func<string, string?> Variable, string Folder)
{
    /// <summary>Standard input.</summary>
    public TextReader Input { get; init; } = TextReader.Null;

    /// <summary>Whether <see cref="Input"/> is a keyboard.</summary>
    public bool IsInteractive { get; init; }

    /// <summary>Whether <see cref="Error"/> is a terminal, which gets the progress of long reports.</summary>
    public bool ShowsProgress { get; init; }

    /// <summary>Runs the node's program with arguments, in place of a child process; <see langword="null"/> to start one.</summary>
    public Func<IEnumerable<string>, Task<int>>? RunNode { get; init; }

    /// <summary>The clock for delays and timeouts.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>The folder of this program, where the search for the node's program begins.</summary>
    public string ProgramFolder { get; init; } = AppContext.BaseDirectory;

    /// <summary>The paths that a program would have in each folder of the PATH.</summary>
    public IEnumerable<string> OnPath(string program) =>
        (Variable("PATH") ?? string.Empty).Split(Path.PathSeparator, StringSplitOptions.RemoveEmptyEntries).Select(entry => Path.Combine(entry, program));

    /// <summary>Returns the environment of the current process.</summary>
    public static CliEnvironment OfProcess() => new(Console.Out, Console.Error, Environment.GetEnvironmentVariable, Environment.CurrentDirectory)
    {
        Input = Console.In,
        IsInteractive = !Console.IsInputRedirected,
        ShowsProgress = !Console.IsErrorRedirected,
    };
}
