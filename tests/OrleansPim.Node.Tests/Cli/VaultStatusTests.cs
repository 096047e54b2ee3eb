using OrleansPim.Cli;
using OrleansPim.Cli.Commands;
using OrleansPim.Cli.Output;
using OrleansPim.Client.Administration;

namespace OrleansPim.Tests.Cli;

/// <summary>Goal: exit code 0 of pim vault status means that the backup is complete. Method: the reports of a process that has just started.</summary>
public sealed class VaultStatusTests
{
    [Theory, InlineData(null, "To wait for a complete run: pim vault run"), InlineData("The disk is full.", "NOT UP TO DATE: The disk is full.")]
    public void Vault_without_a_complete_run_fails_and_names_the_cause(string? error, string cause)
    {
        using var output = new StringWriter();
        var report = new VaultReport("vault", CompleteAt: null, SecondsBehind: 3, 0, 0, 0, error, [], [], new Dictionary<string, string>());

        VaultCommands.Print(new Printer(output, TextWriter.Null), report);

        Assert.Equal(ExitCode.Failed, VaultCommands.JudgeStatus(report));
        Assert.Equal(ExitCode.Ok, VaultCommands.JudgeStatus(report with { CompleteAt = DateTimeOffset.UnixEpoch, Error = null, Findings = [] }));
        Assert.Contains("no backup run has completed since the process started 3 s ago", output.ToString(), StringComparison.Ordinal);
        Assert.DoesNotContain("0 subscribers", output.ToString(), StringComparison.Ordinal);
        Assert.Contains(cause, output.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void Status_without_findings_is_refused()
    {
        var report = new VaultReport("vault", DateTimeOffset.UnixEpoch, SecondsBehind: 3, 0, 0, 0, Error: null, [], [], new Dictionary<string, string>());

        Assert.Equal(ExitCode.Failed, Assert.Throws<CliException>(() => VaultCommands.JudgeStatus(report)).ExitCode);
    }
}
