using System.Diagnostics;
using System.Text;
using OrleansPim.TestKit.Sources;

namespace OrleansPim.Simulation.Mutants;

/// <summary>Builds the product and this program once more, with all mutants in it, each behind a switch.</summary>
/// <remarks>The product itself holds no switches: the faults are put into a copy of its source.</remarks>
internal sealed class MutantBuild(TextWriter output)
{
    /// <summary>The folder that the paths of the edits are relative to.</summary>
    public const string Product = "grains/OrleansPim.Replication";

    private static readonly string[] Parts =
    [
        Product, "grains/OrleansPim.Contracts", "grains/OrleansPim.Grains", "client/OrleansPim.Formats", "client/OrleansPim.Client", "client/OrleansPim.Drills",
        "grains/OrleansPim.Vault", "k8s/monitoring", "tests/OrleansPim.TestKit", "tests/OrleansPim.Simulation", "tests/OrleansPim.Fixtures/Vault",
    ];

    private static readonly string[] Files =
        ["Directory.Build.props", "Directory.Packages.props", "global.json", "nuget.config", "BannedSymbols.txt"];

    /// <summary>Checks that every mutant applies to the source. It writes and builds nothing.</summary>
    /// <returns>The exit code.</returns>
    public int Check() => Report(new MutantPatches(new SourcePatches(Path.Combine(FindRoot(), Product))));

    /// <summary>Copies, changes, builds and runs.</summary>
    /// <returns>The exit code of the run.</returns>
    public int Run(string[] arguments)
    {
        var source = FindRoot();
        var copy = Path.Combine(source, "tests", "OrleansPim.Simulation", "bin", "mutants");
        var patches = new MutantPatches(new SourcePatches(Path.Combine(source, Product)));
        if (patches.Problems.Count > 0)
            return Report(patches);
        Update(copy, ReadMutated(source, patches));
        output.WriteLine($"building a copy with {MutantCatalog.All.Count} mutants ...");
        var project = Path.Combine(copy, "tests", "OrleansPim.Simulation");
        var built = Start("dotnet", ["build", project, "-c", "Release", "-v", "q", "-p:RunAnalyzers=false", "-p:TreatWarningsAsErrors=false"]);
        return built != 0 ? built : Start("dotnet", [Path.Combine(project, "bin", "Release", "net11.0", "OrleansPim.Simulation.dll"), .. arguments]);
    }

    /// <summary>The folder of the solution. The copy is below it and has no solution file, so it finds the same folder.</summary>
    public static string FindRoot()
    {
        var folder = new DirectoryInfo(AppContext.BaseDirectory);
        while (folder is not null && !File.Exists(Path.Combine(folder.FullName, "OrleansPim.sln")))
            folder = folder.Parent;
        return folder?.FullName ?? throw new InvalidOperationException("The mutants need the source that this program was built from.");
    }

    private int Report(MutantPatches patches)
    {
        foreach (var problem in patches.Problems)
            output.WriteLine(problem);
        output.WriteLine($"{MutantCatalog.All.Count - patches.Problems.Count} of {MutantCatalog.All.Count} mutants apply");
        return patches.Problems.Count == 0 ? 0 : 1;
    }

    private static Dictionary<string, byte[]> ReadMutated(string source, MutantPatches patches)
    {
        var files = Files.Where(name => File.Exists(Path.Combine(source, name))).Concat(Parts.SelectMany(part => FilesBelow(source, part)))
            .ToDictionary(below => below, below => File.ReadAllBytes(Path.Combine(source, below)));
        foreach (var (path, text) in patches.Files.Append(new(Path.Combine(source, Product, "Mutation.cs"), MutationSource.Text)))
            files[Path.GetRelativePath(source, path)] = Encoding.UTF8.GetBytes(text);
        return files;
    }

    private static void Update(string copy, Dictionary<string, byte[]> files)
    {
        foreach (var below in Parts.SelectMany(part => FilesBelow(copy, part)).Where(below => !files.ContainsKey(below)))
            File.Delete(Path.Combine(copy, below));
        foreach (var (below, content) in files)
            SourcePatches.WriteIfChanged(Path.Combine(copy, below), content);
    }

    private static List<string> FilesBelow(string root, string part)
    {
        var folder = Path.Combine(root, part);
        return !Directory.Exists(folder) ? [] :
        [
            .. Directory.EnumerateFiles(folder, "*", SearchOption.AllDirectories)
                .Select(file => Path.GetRelativePath(root, file))
                .Where(below => below.Split(Path.DirectorySeparatorChar) is var names && !names.Contains("obj") && !names.Contains("bin")),
        ];
    }

    private static int Start(string program, IEnumerable<string> arguments)
    {
        using var process = Process.Start(new ProcessStartInfo(program, arguments) { UseShellExecute = false })!;
        process.WaitForExit();
        return process.ExitCode;
    }
}

/// <summary>The switch that the copy of the product gets, and code that only mutants need.</summary>
internal static class MutationSource
{
    /// <summary>The source.</summary>
    public const string Text = """
        using OrleansPim.Replication.Register;
        using OrleansPim.Replication.Regions;

        namespace OrleansPim.Replication;

        internal static class Mutation
        {
            public static volatile string Active = string.Empty;

            public static bool Is(string name) => ReferenceEquals(Active, name) || Active == name;

            public static async ValueTask<RegisterRecord?> CopyAsync(RegisterName name, RegionSet regions, Region target, RepairContext context)
            {
                foreach (var region in regions.Regions)
                {
                    if (region == target || !region.Standing.HasVote)
                        continue;
                    var answer = await ReplicaReader.ReadAsync(region, name, regions.ConfigurationId, context.Clock, default);
                    if (answer.Record is { Accepted.Version: > 0 } record)
                        return record;
                }

                return null;
            }
        }
        """;
}
