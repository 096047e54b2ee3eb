using OrleansPim.TestKit.Programs;

namespace OrleansPim.ClusterTests.Scale;

/// <summary>Goal: the benchmark <c>million</c> works, and loses nothing. Method: its real processes at a small size, from a build of the solution.</summary>
[Trait("Category", "Slow")]
public sealed class MillionBenchmarkTests
{
    [Fact]
    public async Task A_small_run_survives_all_its_disasters()
    {
        var folder = AppContext.BaseDirectory.Replace("OrleansPim.ClusterTests", "OrleansPim.Benchmarks", StringComparison.Ordinal);
        string[] size = ["--accounts", "500", "--realistic", "1", "--interval-seconds", "10"];

        var (code, output) = await ShortProgram.RunAsync(
            "dotnet", [Path.Combine(folder, "OrleansPim.Benchmarks.dll"), "million", .. size], TestContext.Current.CancellationToken);

        Assert.True(code == 0, output);
        Assert.Contains("nothing is lost but", output, StringComparison.Ordinal);
    }
}
