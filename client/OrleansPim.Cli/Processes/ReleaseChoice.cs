namespace OrleansPim.Cli.Processes;

/// <summary>Overrides the program and arguments of a local cluster's process, so that it runs another version. Stored in a file next to its log.</summary>
/// <param name="path">The file; it holds the path of a program or an empty line, and then one argument on each line.</param>
internal sealed class ReleaseChoice(string path)
{
    /// <summary>Returns the override of a process.</summary>
    /// <param name="log">The path of the process's log file.</param>
    public static ReleaseChoice Of(string log) => new(Path.ChangeExtension(log, ".program"));

    /// <summary>Sets the override for all later starts of the process.</summary>
    /// <param name="program">The program; <see langword="null"/> for the cluster's own.</param>
    /// <param name="arguments">Further arguments.</param>
    public void Set(string? program, params IReadOnlyList<string> arguments)
    {
        if (program is null && arguments.Count == 0)
            File.Delete(path);
        else
            File.WriteAllLines(path, [program ?? string.Empty, .. arguments]);
    }

    /// <summary>Returns a command with the override applied.</summary>
    public IReadOnlyList<string> Apply(IReadOnlyList<string> command) =>
        !File.Exists(path) || File.ReadAllLines(path) is not [var program, .. var arguments] ? command
        : command is ["dotnet", _, ..] && program.Trim().Length > 0 ? ["dotnet", program.Trim(), .. command.Skip(2), .. arguments]
        : [.. command, .. arguments];
}
