using System.Diagnostics;
using OrleansPim.TestKit.Programs;
using OrleansPim.Tests.Silo;
using OrleansPim.Tests.Tidy;

namespace OrleansPim.Tests.Kubernetes;

/// <summary>Goal: <c>run-job.sh</c> loses no line of a long job, and reports how its shards ended. Method: a stand-in for kubectl.</summary>
[Trait("Category", "Slow")]
public sealed class RunJobScriptTests : IDisposable
{
    // The first stream ends within a line while the pod runs. The second starts at a whole second, as the kubelet's does, and the pod ends during it.
    private const string Kubectl =
        """
        #!/bin/sh
        first='2030-01-01T04:00:00.100000000Z one
        2030-01-01T04:00:00.200000000Z two'
        rest='2030-01-01T04:00:00.300000000Z three
        2030-01-01T09:00:00.000000000Z the report'
        case "$*" in
        *--since-time\ 2030-01-01T04:00:00.2*) printf '%s\n' "$first" "$rest"; : >ended ;;
        *--since-time\ 2030-01-01T09* | *--tail*) echo "$rest" | tail -n 1 ;;
        *--follow*) printf '%s\n%s' "$first" '2030-01-01T04:00:00.300000000Z thr'; exit 1 ;;
        *"get pod pod-0"*) if [ -e ended ] || [ -n "$SHARDS" ]; then echo Succeeded; else echo Running; fi ;;
        *status.conditions*) if [ -n "$SHARDS" ]; then echo Failed; elif [ -e ended ] || [ "$(echo >>polls; wc -l <polls)" -gt 30 ]; then echo Complete; fi ;;
        *backoffLimitPerIndex*) echo 6 ;;
        *phase!=Pending*) echo pod-0/0 ;;
        *exitCode}*) echo "$SHARDS" | tr , '\n' ;;
        *"get pods"*"--output name"*) echo pod/pod-0 ;;
        esac
        """;

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Log_is_followed_again_without_losing_or_repeating_a_line_and_its_end_is_printed_again()
    {
        var (exitCode, output) = await RunAsync(shards: "");

        Assert.True(exitCode == 0, output);
        Assert.StartsWith(
            "[shard 0] one\n[shard 0] two\n[shard 0] thr\n[shard 0] three\n[shard 0] the report\nThe last lines of pod-0:\n[shard 0] the report\n",
            output,
            StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("shard0 Failed 8,shard1 Succeeded 0", 8), InlineData("shard0 Failed 1,shard0 Failed 8", 8)]
    [InlineData("shard0 Failed 8,shard1 Failed 1", 1), InlineData("shard0 Failed 8,shard1 Failed 3", 3), InlineData("shard0 Failed 8,shard1 Failed", 1)]
    public async Task Job_has_finished_with_gaps_only_if_no_shard_failed_otherwise(string shards, int expected)
    {
        var (exitCode, output) = await RunAsync(shards);

        Assert.Equal(expected, exitCode);
        Assert.Equal(expected == 8, output.Contains("finished with gaps", StringComparison.Ordinal));
    }

    private async Task<(int ExitCode, string Output)> RunAsync(string shards)
    {
        var stop = TestContext.Current.CancellationToken;
        await File.WriteAllTextAsync(Path.Combine(_folder.Path, "script"), Kubectl, stop);

        // A file that this process wrote cannot be executed while another test's child still has it open, so the shell copies it.
        var start = new ProcessStartInfo("sh", ["-c", "install script kubectl && PATH=$PWD:$PATH exec sh \"$0\" east vault-restore", Script])
        {
            WorkingDirectory = _folder.Path,
            RedirectStandardOutput = true,
        };
        start.Environment["SHARDS"] = shards;
        return await ShortProgram.RunAsync(start, stop);
    }

    private static string Script => Path.Combine(Repository.Root, "k8s", "scripts", "run-job.sh");
}
