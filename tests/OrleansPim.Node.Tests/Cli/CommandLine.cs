using System.Text.Json;
using OrleansPim.Cli;
using OrleansPim.Contracts.Identity;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Silo;

namespace OrleansPim.Tests.Cli;

/// <summary>Runs <c>pim</c> in this process and keeps what it printed.</summary>
internal sealed record CommandLine(int ExitCode, string Output, string Error)
{
    /// <summary>Runs it against a node, from the folder that has the node's data folder.</summary>
    public static Task<CommandLine> RunAsync(RunningNode node, params string[] arguments) =>
        RunInAsync(node.Folder, VariablesOf(node), arguments);

    /// <summary>Runs a command until it reports no problem, and fails with its last output otherwise.</summary>
    /// <remarks>A write to the slowest region can time out after it was acknowledged, so a node that was just healthy may briefly report a repair.</remarks>
    public static async Task<CommandLine> RunUntilClearAsync(RunningNode node, params string[] arguments)
    {
        CommandLine? result = null;
        await Eventually.HoldsAsync($"pim {string.Join(' ', arguments)} succeeds", async () => (result = await RunAsync(node, arguments)).ExitCode == 0,
            () => $"It exited with {result!.ExitCode}: {result.Output}{result.Error}");
        return result!;
    }

    /// <summary>Fails with the command's output unless it exited with 0.</summary>
    public void Succeeded() => Assert.True(ExitCode == 0, $"pim exited with {ExitCode}: {Output}{Error}");

    /// <summary>Runs it against a node, with something piped in.</summary>
    public static Task<CommandLine> PipeAsync(RunningNode node, string input, params string[] arguments) =>
        RunAsync(node.Folder, VariablesOf(node), input, arguments);

    /// <summary>Runs it in a folder, with these environment variables and no others.</summary>
    public static Task<CommandLine> RunInAsync(string folder, Dictionary<string, string> variables, params string[] arguments) =>
        RunAsync(folder, variables, string.Empty, arguments);

    /// <summary>Adds a subscriber, and makes a phone of what was printed.</summary>
    public static async Task<Phone> AddPhoneAsync(RunningNode node, string id)
    {
        var added = await RunAsync(node, "subscriber", "add", id, "--json");
        using var answer = JsonDocument.Parse(added.Output);
        return new Phone(node.Gateway, SubscriberId.Parse(id), answer.RootElement.GetProperty("password").GetString());
    }

    private static Dictionary<string, string> VariablesOf(RunningNode node) => new() { ["PIM_ADMIN_URL"] = node.Administration.ToString() };

    private static async Task<CommandLine> RunAsync(string folder, Dictionary<string, string> variables, string input, string[] arguments)
    {
        using var output = new StringWriter();
        using var error = new StringWriter();
        using var reader = new StringReader(input);
        var exitCode = await PimProgram.RunAsync(arguments, new CliEnvironment(output, error, variables.GetValueOrDefault, folder) { Input = reader });
        return new CommandLine(exitCode, output.ToString(), error.ToString());
    }
}
