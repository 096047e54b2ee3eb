using OrleansPim.ClusterTests.Nodes;
using OrleansPim.ClusterTests.Operators;
using OrleansPim.ClusterTests.Programs;
using OrleansPim.TestKit.Programs;

namespace OrleansPim.ClusterTests.Manual;

/// <summary>Goal: the tutorial works as written. Method: run its commands in one shell, on free ports, and compare what each prints.</summary>
public sealed class TutorialTests
{
    private const string EndOfCommand = "--- end of command ---";

    [Fact, Trait("Category", "Slow")]
    [Trait("Category", "Promise")]
    public async Task Every_command_succeeds_and_prints_what_the_page_shows()
    {
        ExternalProgram.Require("curl");
        ExternalProgram.Require("jq");
        using var folder = new TemporaryFolder();
        var ports = NodePorts.Take();
        var page = (await File.ReadAllTextAsync(Path.Combine(Checkout.Root, "docs/start/tutorial.md"), TestContext.Current.CancellationToken))
            .Replace(":8080", $":{ports.Gateway}", StringComparison.Ordinal)
            .Replace(":8081", $":{ports.Administration}", StringComparison.Ordinal)
            .Replace("/tmp/tutorial", Path.Combine(folder.Path, "tutorial"), StringComparison.Ordinal);
        var steps = Transcript.Parse(page).ToList();

        // The timeout ends a loop that waits in vain, and the node, so that the test can name the command.
        var shell = new ExternalProgram("timeout") { TimeLimit = TimeSpan.FromMinutes(11) };
        var run = await shell.RunAsync(folder.Path, Settings(ports), "10m", "bash", "-c", Script(steps));

        var outputs = run.Output.Split(EndOfCommand);
        Assert.NotEmpty(steps);
        foreach (var (step, output) in steps.Zip(outputs))
            Assert.True(step.Matches(output), $"$ {step.Command}\nThe page shows:\n{step.Shown}\nThe command printed:{output}");
        Assert.True(outputs.Length > steps.Count, $"This command failed or did not end: {steps.ElementAtOrDefault(outputs.Length - 1)?.Command}{outputs[^1]}");
    }

    [Theory]
    [InlineData("Restored 30 items (entry 62).", "Restored 30 items (entry 7).", true)]
    [InlineData("Restored 30 items (entry 62).", "Restored 29 items (entry 62).", false)]
    [InlineData("a\n...\nd", "a\nb\nc\nd\n", true), InlineData("a\n...\nd", "a\nb\nc\n", false)]
    [InlineData("a", "a\nb\n", false), InlineData("", "error\n", false), InlineData("201", "", false)]
    public void Only_ids_times_and_omitted_lines_may_differ(string shown, string output, bool matches) =>
        Assert.Equal(matches, new Transcript("command", shown).Matches(output));

    private static string Script(IEnumerable<Transcript> steps) => $"""
        exec 2>&1
        trap 'jobs -p | xargs -r kill' EXIT
        set -o pipefail
        shopt -s expand_aliases
        alias pim='dotnet "{Checkout.Pim}"' pim-node='dotnet "{Path.Combine(AppContext.BaseDirectory, "OrleansPim.Silo.dll")}"'
        {string.Join('\n', steps.Select(step => $"{step.Command}\n(($? == 0)) || exit\necho '{EndOfCommand}'"))}
        """;

    private static Dictionary<string, string> Settings(NodePorts ports) => new(PatientTimeouts.Variables.ToDictionary())
    {
        ["Pim__Gateway__Url"] = $"http://127.0.0.1:{ports.Gateway}",
        ["Pim__Admin__Url"] = $"http://127.0.0.1:{ports.Administration}",
        ["Pim__Silo__Port"] = $"{ports.Silo}",
        ["Pim__Silo__GatewayPort"] = $"{ports.SiloGateway}",
    };
}
