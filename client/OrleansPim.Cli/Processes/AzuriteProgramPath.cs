namespace OrleansPim.Cli.Processes;

/// <summary>Finds Azurite.</summary>
internal static class AzuriteProgramPath
{
    private const string Name = "azurite-blob";
    private const string InSources = "tests/azurite/node_modules/azurite/dist/src/blob/main.js";

    /// <summary>Finds Azurite's blob service: at the given path, else on the PATH, else where the build of the tests installed it.</summary>
    /// <exception cref="CliException">The program was not found.</exception>
    public static string Find(string? given, CliEnvironment environment)
    {
        if (given is { Length: > 0 })
        {
            var path = Path.GetFullPath(given, environment.Folder);
            return File.Exists(path) ? path : throw new CliException(ExitCode.Usage, $"Program not found: {path}.");
        }

        return environment.OnPath(Name).Concat(InSourceTree()).FirstOrDefault(File.Exists)
            ?? throw new CliException(ExitCode.Usage, $"{Name} was not found. Install Azurite (npm), or specify it with --azurite-program.");
    }

    private static IEnumerable<string> InSourceTree()
    {
        for (var folder = new DirectoryInfo(AppContext.BaseDirectory); folder is not null; folder = folder.Parent)
            yield return Path.Combine(folder.FullName, InSources);
    }
}
