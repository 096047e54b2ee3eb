using System.Diagnostics;
using OrleansPim.TestKit.Programs;
using OrleansPim.Tests.Tidy;

namespace OrleansPim.Tests.Silo.Hosting;

/// <summary>Goal: systemd accepts the shipped unit, and rates it as hardened. Method: <c>systemd-analyze</c>, which needs no running systemd.</summary>
[Trait("Category", "Slow")]
public sealed class SystemdUnitTests : IDisposable
{
    private static readonly string Unit = Repository.Read("silo/systemd/orleanspim.service");

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Unit_has_no_error_and_no_warning() => Assert.Equal((0, string.Empty), await AnalyzeAsync(Unit, "verify"));

    [Fact]
    public async Task Misspelt_directive_is_reported()
    {
        var (_, output) = await AnalyzeAsync(Unit.Replace("ProtectHome", "ProtectHom", StringComparison.Ordinal), "verify");

        Assert.Contains("ProtectHom", output, StringComparison.Ordinal);
    }

    /// <remarks>The scale ends at 10 for a service without any protection.</remarks>
    [Fact]
    public async Task Exposure_is_at_most_2()
    {
        var (code, output) = await AnalyzeAsync(Unit, "security", "--offline=true", "--threshold=20");

        Assert.True(code == 0, output);
    }

    [Fact]
    public void Unit_waits_for_the_disks_of_the_guide_and_requires_none()
    {
        var after = Unit.Split('\n').Single(line => line.StartsWith("After=", StringComparison.Ordinal));

        Assert.All(["disk1", "disk2", "disk3", "disk4"], disk =>
        {
            Assert.Contains($"Path=/srv/{disk}/", Repository.Read("docs/deploy/one-node.md"), StringComparison.Ordinal);
            Assert.Contains($" srv-{disk}.mount", after, StringComparison.Ordinal);
        });
        Assert.DoesNotContain("\nRequires", Unit, StringComparison.Ordinal);
    }

    // The verification looks for the program, which is not installed here.
    private async Task<(int Code, string Output)> AnalyzeAsync(string unit, params string[] arguments)
    {
        const string Program = "/usr/bin/systemd-analyze";
        Assert.SkipUnless(File.Exists(Program), "systemd-analyze is missing. Run `bash .ci/run install`.");
        var (path, stop) = (Path.Combine(_folder.Path, "orleanspim.service"), TestContext.Current.CancellationToken);
        await File.WriteAllTextAsync(path, unit.Replace("/opt/orleanspim/pim-node", "/bin/true", StringComparison.Ordinal), stop);
        var start = new ProcessStartInfo(Program, [.. arguments, path]) { RedirectStandardOutput = true, RedirectStandardError = true };
        var (code, output) = await ShortProgram.RunAsync(start, stop);
        return (code, output.Trim());
    }
}
