using System.Diagnostics;
using System.Text.Json;
using OrleansPim.Ci.Jobs;

namespace OrleansPim.Ci.Planning;

/// <summary>Asks the built test programs for their tests, so that no list of classes needs upkeep.</summary>
internal static class TestCatalog
{
    private const string Heavy = "Heavy";
    private const string Background = "Background";

    private static readonly Selection[] Selections = [Selection.Slow, Selection.Promise, Selection.Timed];

    /// <summary>The paths of the test programs, relative to the repository's root, which is the working directory.</summary>
    public static IReadOnlyList<string> FindAssemblies() =>
    [
        .. Directory.GetDirectories("tests", "OrleansPim.*Tests")
            .Order(StringComparer.Ordinal)
            .Select(folder => Path.Combine(folder, "bin", "Debug", "net11.0", Path.GetFileName(folder) + ".dll")),
    ];

    /// <summary>Lists the classes of one test program, once for each selection that takes one of their tests.</summary>
    /// <exception cref="InvalidOperationException">The program did not list its tests.</exception>
    public static async Task<IReadOnlyList<TestClass>> ListAsync(string assembly, CancellationToken cancellationToken)
    {
        var filter = Selections.SelectMany(selection => new[] { "-trait", $"Category={selection.Category}" });
        string[] arguments = [assembly, "-noColor", "-list", "full/json", TestClass.WithTheoryRows, .. filter];
        var start = new ProcessStartInfo("dotnet", arguments) { RedirectStandardOutput = true };
        using var process = Process.Start(start)!;
        var output = await process.StandardOutput.ReadToEndAsync(cancellationToken);
        await process.WaitForExitAsync(cancellationToken);
        if (process.ExitCode != 0)
            throw new InvalidOperationException($"{assembly} did not list its tests, and ended with exit code {process.ExitCode}:\n{output}");
        return Parse(assembly, output);
    }

    /// <summary>Reads the output of xunit's <c>-list full/json</c>.</summary>
    public static IReadOnlyList<TestClass> Parse(string assembly, string listing)
    {
        var tests = JsonSerializer.Deserialize<List<Test>>(listing)!;
        var classes = new List<TestClass>();
        foreach (var selection in Selections)
        {
            foreach (var ofClass in tests.Where(test => selection.Takes(test.Categories)).GroupBy(test => test.Class))
            {
                var isHeavy = ofClass.Any(test => test.Categories.Contains(Heavy));
                var isBackground = ofClass.All(test => test.Categories.Contains(Background));
                classes.Add(new TestClass(assembly, ofClass.Key, selection, isHeavy) { IsBackground = isBackground });
            }
        }

        return classes;
    }

    private sealed record Test(string Class, Dictionary<string, string[]> Traits)
    {
        public IReadOnlyList<string> Categories => Traits["Category"];
    }
}
