using System.Diagnostics;
using System.Globalization;
using System.Xml.Linq;

namespace OrleansPim.Ci.Planning;

/// <summary>The facts about the checkout that a plan depends on.</summary>
/// <param name="Commit">The hash of its commit.</param>
/// <param name="CommitCount">The length of its history, which turns the rotation.</param>
/// <param name="Assemblies">Its test programs.</param>
/// <param name="TestVariables">The environment that <c>dotnet test</c> gives to tests.</param>
/// <param name="LogFolder">The folder for the logs of this run.</param>
internal sealed record Checkout(
    string Commit, int CommitCount, IReadOnlyList<string> Assemblies, IReadOnlyDictionary<string, string> TestVariables, string LogFolder)
{
    /// <summary>Whether files differ from the commit.</summary>
    public bool IsModified { get; init; }

    /// <summary>The first of up to 10,000 seeds that follow from the commit, so that repeating a run cannot hide a failure.</summary>
    /// <remarks>They lie between 1,000,001 and 100,000,000: above those of <c>--nightly</c>, and below those of the added scenarios.</remarks>
    public long FirstNewSeed => 1_000_001 + (Convert.ToInt64(Commit[..8], 16) % 9_900 * 10_000);

    /// <summary>Reads the checkout whose root is the working directory.</summary>
    /// <exception cref="InvalidOperationException">It is not a git repository.</exception>
    public static Checkout Read(string logFolder)
    {
        var variables = XDocument.Load("tests/.runsettings").Descendants("EnvironmentVariables").Elements()
            .ToDictionary(variable => variable.Name.LocalName, variable => variable.Value);
        var count = int.Parse(Git("rev-list", "--count", "HEAD"), CultureInfo.InvariantCulture);
        return new Checkout(Git("rev-parse", "HEAD"), count, TestCatalog.FindAssemblies(), variables, logFolder)
        {
            IsModified = Git("status", "--porcelain").Length > 0,
        };
    }

    private static string Git(params string[] arguments)
    {
        using var git = Process.Start(new ProcessStartInfo("git", arguments) { RedirectStandardOutput = true })!;
        var output = git.StandardOutput.ReadToEnd();
        git.WaitForExit();
        if (git.ExitCode != 0)
            throw new InvalidOperationException($"'git {string.Join(' ', arguments)}' failed. The run needs a clone with its history.");
        return output.Trim();
    }
}
