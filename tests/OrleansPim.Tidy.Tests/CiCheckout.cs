using System.Diagnostics;
using System.Runtime.Versioning;
using System.Text.RegularExpressions;
using OrleansPim.TestKit.Programs;

namespace OrleansPim.Tests.Tidy;

/// <summary>A git repository with the real CI scripts, and stand-ins for the clock and for every program that installs, builds or tests.</summary>
[UnsupportedOSPlatform("windows")]
internal sealed partial class CiCheckout : IDisposable
{
    public const string Passed = """<Counters total="2" executed="2" passed="2" failed="0" />""";

    private static readonly string[] RealFiles =
        [".ci/run", ".ci/inputs.sh", ".ci/install.sh", ".ci/part.sh", ".ci/records.sh", ".ci/parts", ".gitignore", "tests/.runsettings"];

    private static readonly string[] IdlePrograms = ["bin/npm", "bin/apt-get", ".ci/release", "tests/models/run", "tests/kubernetes/install"];
    private static readonly string[] Folders = ["azurite", "identity", "typescript", "OrleansPim.Node.Tests", "OrleansPim.ClusterTests"];

    private readonly string _root = Directory.CreateTempSubdirectory("pim-ci-").FullName;

    public CiCheckout()
    {
        foreach (var name in RealFiles)
            Write(name, Repository.Read(name));
        foreach (var name in IdlePrograms)
            Write(name, "#!/bin/sh");
        foreach (var name in Folders)
            Directory.CreateDirectory(Path.Combine(_root, "tests", name));
        Write(".ci/conda-forge.sh", "conda_forge() { :; }");
        Write("bin/dpkg-query", "#!/bin/sh\necho installed");

        // The clock advances only when a stand-in calls `spend MINUTES`.
        Write("bin/clock", "1800000000");
        Write("bin/date", "#!/bin/sh\ncat bin/clock");
        Write("bin/spend", "#!/bin/sh\necho $(($(cat bin/clock) + 60 * $1)) >bin/clock.new && mv bin/clock.new bin/clock");
        OnDotnet("*", ":");
        Git("init", "--quiet");
        Commit();
    }

    /// <summary>Makes <c>dotnet</c> run shell commands if its arguments match a pattern of <c>case</c>. Everything else passes.</summary>
    public void OnDotnet(string pattern, string commands) => Write("bin/dotnet", $"""
        #!/bin/sh
        echo "dotnet $*"
        [ "$1" != test ] || echo '{Passed}' >"$VSTestResultsDirectory/a.trx"
        case "$*" in {pattern}) {commands} ;; esac
        """);

    public void Commit()
    {
        Git("add", "--all");
        Git("-c", "user.name=Test", "-c", "user.email=test@example.org", "-c", "commit.gpgsign=false", "commit", "--quiet", "--allow-empty", "-m", "Change");
    }

    /// <summary>Runs the script. The stand-ins find its process id in <c>$SCRIPT</c>.</summary>
    public async Task<Run> RunAsync(string arguments)
    {
        var start = new ProcessStartInfo("bash", ["-c", $"export SCRIPT=$$; exec bash .ci/run {arguments}"])
        {
            WorkingDirectory = _root,
            RedirectStandardOutput = true,
            Environment = { ["PATH"] = $"{_root}/bin:{Environment.GetEnvironmentVariable("PATH")}" },
        };
        var (exitCode, output) = await ShortProgram.RunAsync(start, TestContext.Current.CancellationToken);
        return new Run(exitCode, output, string.Join(' ', Heading().Matches(output).Select(match => match.Groups[1].Value)));
    }

    public string Read(string name) => File.ReadAllText(Path.Combine(_root, name));

    public void Write(string name, string text)
    {
        var path = Path.Combine(_root, name);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, text + "\n");
        File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
    }

    public void Delete(string name) => File.Delete(Path.Combine(_root, name));

    /// <summary>Leaves only what a new clone would have.</summary>
    public void DeleteRecords() => Directory.Delete(Path.Combine(_root, "TestResults"), recursive: true);

    public void Dispose() => Directory.Delete(_root, recursive: true);

    private void Git(params string[] arguments) => Assert.Equal(0, ShortProgram.Run("git", ["-C", _root, .. arguments]));

    [GeneratedRegex(@"^== ([\w-]+) \(", RegexOptions.Multiline)]
    private static partial Regex Heading();

    /// <summary>The result of one run of the script.</summary>
    /// <param name="ExitCode">Its exit code.</param>
    /// <param name="Output">Its standard output and standard error.</param>
    /// <param name="Parts">The parts that ran, in their order, separated by spaces.</param>
    public sealed record Run(int ExitCode, string Output, string Parts)
    {
        /// <summary>Asserts the exit code, the parts, and that the output contains each text.</summary>
        public void Expect(int exitCode, string parts, params string[] texts) => Assert.True(
            ExitCode == exitCode && Parts == parts && texts.All(text => Output.Contains(text, StringComparison.Ordinal)),
            $"Expected {exitCode} after '{parts}' with [{string.Join(", ", texts)}], but got {ExitCode} after '{Parts}':\n{Output}");
    }
}
