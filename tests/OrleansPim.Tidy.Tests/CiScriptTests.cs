using System.Diagnostics;
using System.Runtime.Versioning;
using OrleansPim.TestKit.Programs;

namespace OrleansPim.Tests.Tidy;

/// <summary>Goal: <c>.ci/run</c> passes only if its tests ran and passed. Method: the real script, with a <c>dotnet</c> that writes a given result.</summary>
[Trait("Category", "Integration")]
[UnsupportedOSPlatform("windows")]
public sealed class CiScriptTests : IDisposable
{
    private const string Passed = """<Counters total="2" executed="2" passed="2" failed="0" />""";

    private readonly string _root = Directory.CreateTempSubdirectory("pim-ci-").FullName;

    [Theory]
    [InlineData(Passed, 0, 0, "3 passed, 0 failed")]
    [InlineData("""<Counters total="2" executed="2" passed="1" failed="1" />""", 1, 1, "2 passed, 1 failed")]
    [InlineData("""<Counters total="2" executed="1" passed="1" failed="0" />""", 0, 1, "1 skipped: here")]
    [InlineData(Passed, 134, 1, "ended with exit code 134")]
    [InlineData("<TestRun><Results>", 1, 1, "left an incomplete result file")]
    [InlineData("""<Counters total="0" executed="0" passed="0" failed="0" />""", 0, 1, "the part tests found no test")]
    public async Task The_result_decides_the_exit_code_and_later_parts_still_run(string result, int runnerCode, int expectedCode, string expectedText)
    {
        Write(".ci/run", Repository.Read(".ci/run"));
        Write(".ci/conda-forge.sh", "conda_forge() { :; }");
        Write("tests/azurite/package.json", "{}");
        Write("bin/npm", "#!/bin/sh");
        Write("bin/dpkg-query", "#!/bin/sh\necho installed");
        Write("bin/dotnet", $"#!/bin/sh\n[ \"$1\" = test ] || exit 0\necho '{result}' >\"$VSTestResultsDirectory/a.trx\"\nexit {runnerCode}");
        var start = new ProcessStartInfo("bash", [Path.Combine(_root, ".ci/run"), "tests", "fuzz"])
        {
            RedirectStandardOutput = true,
            Environment = { ["PATH"] = $"{_root}/bin:{Environment.GetEnvironmentVariable("PATH")}" },
        };

        var (exitCode, output) = await ShortProgram.RunAsync(start, TestContext.Current.CancellationToken);

        Assert.Contains(expectedText, output, StringComparison.Ordinal);
        Assert.Contains("== fuzz", output, StringComparison.Ordinal);
        Assert.Equal(expectedCode, exitCode);
    }

    public void Dispose() => Directory.Delete(_root, recursive: true);

    private void Write(string name, string text)
    {
        var path = Path.Combine(_root, name);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, text + "\n");
        File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
    }
}
