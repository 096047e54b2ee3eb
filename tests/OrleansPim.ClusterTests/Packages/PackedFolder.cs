using System.Diagnostics;
using OrleansPim.ClusterTests.Operators;
using OrleansPim.TestKit.Programs;

namespace OrleansPim.ClusterTests.Packages;

/// <summary>What <c>dotnet pack</c> makes of the build that these tests belong to. Nothing is compiled again.</summary>
public sealed class PackedFolder : IAsyncLifetime
{
    /// <summary>The environment of a build in a test.</summary>
    /// <remarks>A reused MSBuild node would keep the build's output open. The analyzers have already checked the same sources in the main build.</remarks>
    public static readonly IReadOnlyDictionary<string, string> BuildVariables =
        new Dictionary<string, string> { ["MSBUILDDISABLENODEREUSE"] = "1", ["RunAnalyzers"] = "false" };

    private readonly TemporaryFolder _folder = new();

    /// <summary>The folder into which NuGet has unpacked the packages that the checkout uses.</summary>
    public static string Unpacked => Environment.GetEnvironmentVariable("NUGET_PACKAGES")
        ?? System.IO.Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".nuget", "packages");

    /// <summary>The folder of the packages.</summary>
    public string Path => _folder.Path;

    /// <summary>Runs one <c>dotnet</c> command in the checkout that ends by itself.</summary>
    /// <returns>Its exit code, and all that it wrote.</returns>
    public static async Task<(int ExitCode, string Output)> RunAsync(params string[] arguments)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(10));
        var start = new ProcessStartInfo("dotnet", arguments) { WorkingDirectory = Checkout.Root, RedirectStandardOutput = true };
        foreach (var (name, value) in BuildVariables)
            start.Environment[name] = value;
        return await ShortProgram.RunAsync(start, limit.Token);
    }

    /// <inheritdoc/>
    public async ValueTask InitializeAsync()
    {
        var (code, output) = await RunAsync(
            "pack", "OrleansPim.sln", "--no-build", "--configuration", Checkout.Build, $"-p:PackageOutputPath={Path}", "--nologo");
        Assert.True(code == 0, output);
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync()
    {
        _folder.Dispose();
        return ValueTask.CompletedTask;
    }
}
