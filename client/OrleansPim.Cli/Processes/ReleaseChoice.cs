namespace OrleansPim.Cli.Processes;

/// <summary>The program that a process of a local cluster is started with, where somebody chose another release for it: a file beside its log.</summary>
/// <param name="path">The file; it holds the path of a program or an empty line, and then one argument on each line.</param>
internal sealed class ReleaseChoice(string path)
{
    /// <summary>The choice for a process.</summary>
    /// <param name="log">Its log.</param>
    public static ReleaseChoice Of(string log) => new(Path.ChangeExtension(log, ".program"));

    /// <summary>Chooses for its next starts.</summary>
    /// <param name="program">The program; <see langword="null"/> for the cluster's own.</param>
    /// <param name="arguments">Further arguments.</param>
    public void Set(string? program, params IReadOnlyList<string> arguments)
    {
        if (program is null && arguments.Count == 0)
            File.Delete(path);
        else
            File.WriteAllLines(path, [program ?? string.Empty, .. arguments]);
    }

    /// <summary>A command with the program that was chosen.</summary>
    public IReadOnlyList<string> Apply(IReadOnlyList<string> command) =>
        !File.Exists(path) || File.ReadAllLines(path) is not [var program, .. var arguments] ? command
        : command is ["dotnet", _, ..] && program.Trim().Length > 0 ? ["dotnet", program.Trim(), .. command.Skip(2), .. arguments]
        : [.. command, .. arguments];
}
