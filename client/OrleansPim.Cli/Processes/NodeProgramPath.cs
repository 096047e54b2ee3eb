using System.CommandLine;

namespace OrleansPim.Cli.Processes;

/// <summary>Finds the program of silos and gateways.</summary>
internal static class NodeProgramPath
{
    private const string FileName = "OrleansPim.Silo.dll";
    private const string Variable = "PIM_NODE";
    private static readonly string[] Builds = ["Release", "Debug"];

    /// <summary>Creates the option <c>--program</c>.</summary>
    public static Option<string> NewOption() => new("--program")
    {
        Description = $"The node's program. Default: {Variable}, then {FileName} next to pim, in pim's installation, or in the source tree.",
        HelpName = "PATH",
    };

    /// <summary>Returns the program's full path.</summary>
    /// <exception cref="CliException">The program was not found.</exception>
    public static string Find(string? given, CliEnvironment environment)
    {
        if ((given ?? environment.Variable(Variable)) is { Length: > 0 } named)
        {
            var path = Path.GetFullPath(named, environment.Folder);
            return File.Exists(path) ? path : throw new CliException(ExitCode.Usage, $"Program not found: {path}.");
        }

        return Candidates(environment.ProgramFolder).Select(Newest).FirstOrDefault(found => found is not null)
            ?? throw new CliException(ExitCode.Usage, $"{FileName} was not found. Build it, or specify it with --program or {Variable}.");
    }

    // Yields groups of paths, nearest folder first. Within a group the newest build wins, because a developer wants to try that one.
    private static IEnumerable<IEnumerable<string>> Candidates(string programFolder)
    {
        yield return [Path.Combine(programFolder, FileName)];
        for (var folder = new DirectoryInfo(programFolder); folder is not null; folder = folder.Parent)
        {
            // `dotnet tool install` puts both pim and the node under .store.
            if (folder.Name == ".store" && Path.Combine(folder.FullName, "orleanspim.node") is var installed && Directory.Exists(installed))
                yield return Directory.EnumerateFiles(installed, FileName, SearchOption.AllDirectories);
            yield return Builds.Select(build => Path.Combine(folder.FullName, "silo", "OrleansPim.Silo", "bin", build, "net11.0", FileName));
        }
    }

    private static string? Newest(IEnumerable<string> candidates) =>
        candidates.Where(File.Exists).OrderByDescending(File.GetLastWriteTimeUtc).FirstOrDefault();
}
