using System.Text.Json;
using OrleansPim.Client.Administration;
using OrleansPim.Tests.Stores.Azure;

namespace OrleansPim.Tests.Cli;

/// <summary>Goal: a replacement or resize exits with 0 only if it got the requested result. Method: a server plays a silo's two reports.</summary>
public sealed class RegionChangeExitTests
{
    private static readonly string[] Five = ["a", "b", "c", "d", "e"];

    [Theory, InlineData(true, 0), InlineData(false, 1)]
    public async Task Replacement_that_the_silo_has_forgotten_is_no_success(bool isDone, int exitCode)
    {
        var running = Voting("abc") with { Replacement = new ReplacementReport("a", "d", "copying", Running: true) };
        var last = Voting("bc") with { Replacement = isDone ? new ReplacementReport("a", "d", ReplacementReport.Finished, Running: false) : null };

        var result = await RunAsync(running, last, "replace", "a", "d");

        Assert.Equal((exitCode, !isDone), (result.ExitCode, result.Error.Contains("Keep the store of a", StringComparison.Ordinal)));
    }

    [Theory, InlineData("abcde", "abcde", 0), InlineData("abc", "abc", 0), InlineData("abcde", "abc", 1), InlineData("abc", "abd", 1)]
    public async Task Resize_that_another_command_has_reversed_is_no_success(string requested, string reached, int exitCode)
    {
        string[] names = [.. Five.Where(name => requested.Contains(name, StringComparison.Ordinal))];
        var running = Voting("abcd") with { Resize = new ResizeReport(names, Five[..4], Running: true) };

        var result = await RunAsync(running, Voting(reached), ["resize", .. names]);

        Assert.Equal((exitCode, exitCode != 0), (result.ExitCode, result.Error.Contains("another command", StringComparison.Ordinal)));
    }

    private static RegionsReport Voting(string voters) => new(
        voters.Length, (voters.Length / 2) + 1, voters.Length, HasQuorum: true, Healthy: false,
        [.. Five.Select(name => new RegionReport(name, true, voters.Contains(name, StringComparison.Ordinal), true, null, string.Empty, null, null))])
    { Findings = [] };

    private static async Task<CommandLine> RunAsync(RegionsReport first, RegionsReport last, params string[] arguments)
    {
        await using var server = new ScriptedServer(Answer(first), Answer(last));
        var variables = new Dictionary<string, string> { ["PIM_ADMIN_URL"] = server.Address.ToString(), ["PIM_ADMIN_TOKEN"] = "token" };
        return await CommandLine.RunInAsync(AppContext.BaseDirectory, variables, ["region", .. arguments]);

        static string Answer(RegionsReport report) =>
            ScriptedServer.Answer("200 OK", "Content-Type: application/json\r\n", JsonSerializer.Serialize(report, JsonSerializerOptions.Web));
    }
}
