using System.Text;
using OrleansPim.ClusterTests.Operators;
using OrleansPim.ClusterTests.Packages;
using OrleansPim.TestKit.Sources;

namespace OrleansPim.ClusterTests.Regressions;

/// <summary>The node's program with all regressions, each behind a switch. Only the patched assemblies are compiled again, once for all tests.</summary>
/// <remarks>The product itself has no switches. <c>BadBuild.targets</c> gives the compiler patched copies instead of the checkout's files.</remarks>
internal static class BadBuild
{
    /// <summary>The version that its processes report, and write into entries.</summary>
    public const string Version = "9.0.0+regressions";

    private const string Node = "OrleansPim.Silo";

    private static readonly Lazy<Task<string>> Built = new(BuildAsync);

    private static string Tests => Path.Combine(Checkout.Root, "tests", "OrleansPim.ClusterTests");

    /// <summary>Returns the path of the program.</summary>
    public static Task<string> GetProgramAsync() => Built.Value;

    /// <summary>Applies all regressions in memory, and fails the test if one does not apply.</summary>
    public static SourcePatches Patch() => Patch(new SourcePatches(Checkout.Root));

    /// <inheritdoc cref="Patch()"/>
    public static SourcePatches Patch(SourcePatches patches)
    {
        var problems = (
            from regression in RegressionCatalog.All
            from edit in regression.Edits
            let problem = patches.Apply(edit.File, edit.Method, edit.Original, RegressionSwitches.Insert(regression, edit.Changed))
            where problem is not null
            select $"The regression '{regression.Name}' does not apply: {problem}. Update it.").ToList();
        Assert.True(problems.Count == 0, string.Join('\n', problems));
        return patches;
    }

    private static async Task<string> BuildAsync()
    {
        var folder = Path.Combine(Tests, "bin", "regressions", Checkout.Build);
        var program = Path.Combine(folder, "program");
        Copy(Path.Combine(Checkout.Root, "silo", Node, "bin", Checkout.Build, "net11.0"), program);
        foreach (var files in Patch().Files.GroupBy(file => ProjectOf(file.Key)))
        {
            var name = Path.GetFileName(files.Key);
            var copy = Path.Combine(folder, name);
            WriteSources(Path.Combine(copy, "source"), files.ToDictionary(file => Path.GetRelativePath(files.Key, file.Key), file => file.Value));
            var (code, output) = await PackedFolder.RunAsync(
                "msbuild", Path.Combine(files.Key, $"{name}.csproj"), "-nologo", "-v:q", "-t:CompileBadBuild", $"-p:Configuration={Checkout.Build}",
                $"-p:CustomAfterMicrosoftCommonTargets={Path.Combine(Tests, "Regressions", "BadBuild.targets")}", "-p:BuildProjectReferences=false",
                $"-p:IntermediateOutputPath={copy}/obj/", $"-p:PatchedSource={copy}/source/", $"-p:BadVersion={Version}");
            Assert.True(code == 0, $"The regressions in {name} do not compile:\n{output}");
            File.Copy(Path.Combine(copy, "obj", $"{name}.dll"), Path.Combine(program, $"{name}.dll"), overwrite: true);
        }

        return Path.Combine(program, $"{Node}.dll");
    }

    private static string ProjectOf(string file) =>
        Path.Combine([Checkout.Root, .. Path.GetRelativePath(Checkout.Root, file).Split(Path.DirectorySeparatorChar)[..2]]);

    private static void WriteSources(string folder, Dictionary<string, string> files)
    {
        files.Add("RegressionSwitch.cs", RegressionSwitches.Source);
        foreach (var (name, text) in files)
            SourcePatches.WriteIfChanged(Path.Combine(folder, name), Encoding.UTF8.GetBytes(text));
        foreach (var path in Directory.GetFiles(folder, "*", SearchOption.AllDirectories).Where(path => !files.ContainsKey(Path.GetRelativePath(folder, path))))
            File.Delete(path);
    }

    private static void Copy(string source, string target)
    {
        if (Directory.Exists(target))
            Directory.Delete(target, recursive: true);
        foreach (var file in Directory.EnumerateFiles(source, "*", SearchOption.AllDirectories))
        {
            var path = Path.Combine(target, Path.GetRelativePath(source, file));
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            File.Copy(file, path);
        }
    }
}
