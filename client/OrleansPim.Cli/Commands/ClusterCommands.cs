using System.CommandLine;
using OrleansPim.Cli.Processes;

namespace OrleansPim.Cli.Commands;

/// <summary><c>pim cluster</c>: a whole cluster on this machine, as real processes.</summary>
internal static class ClusterCommands
{
    /// <summary>The most processes of one kind, so that the port ranges of the kinds do not overlap.</summary>
    public const int MaximumProcesses = 9;

    public static Command Create(CliEnvironment environment)
    {
        var silos = NewCount("--silos", 3, "The number of silos.");
        var gateways = NewCount("--gateways", 2, "The number of gateways.");
        var data = new Option<string>("--data") { Description = "The folder for all files of the cluster. Default: ./data/cluster.", HelpName = "FOLDER" };
        var name = new Option<string>("--name")
        {
            Description = "The cluster's name. A different name with the same folder starts a second cluster on the same regions.",
            HelpName = "NAME",
            DefaultValueFactory = _ => "pim",
        };
        var regions = new LocalRegionOptions();
        var restart = new Option<bool>("--restart") { Description = "Restart a process when it exits, as an orchestrator would." };
        var anyPort = new Option<bool>("--any-port") { Description = "Use any free ports instead of 8080, 8090 and so on." };
        var vault = new Option<bool>("--vault") { Description = "Also start the vault process, which backs the cluster up." };
        var monitoring = new Option<bool>("--monitoring")
        {
            Description = "Also start the vault process and Prometheus with the shipped alert rules, and write Grafana's provisioning files.",
        };
        var unfinalized = new Option<bool>("--unfinalized") { Description = "Create regions that older versions can use: not sealed, and not encrypted." };
        var program = NodeProgramPath.NewOption();
        var up = new Command("up", "Start silos and gateways as separate processes, each with its own log. Ctrl+C drains and stops them all.");
        foreach (var option in (Option[])[silos, gateways, data, name, .. regions.All, anyPort, restart, vault, monitoring, unfinalized, program])
            up.Options.Add(option);
        up.SetAction(async (parsed, cancellationToken) =>
        {
            var plan = new ClusterPlan(
                NodeProgramPath.Find(parsed.GetValue(program), environment),
                Path.GetFullPath(parsed.GetValue(data) ?? Path.Combine("data", "cluster"), environment.Folder),
                parsed.GetValue(name)!,
                parsed.GetValue(silos),
                parsed.GetValue(gateways),
                parsed.GetValue(anyPort),
                parsed.GetValue(restart))
            {
                // Without a vault process, the shipped rules page for the missing backup.
                HasVault = parsed.GetValue(vault) || parsed.GetValue(monitoring),
                IsUnfinalized = parsed.GetValue(unfinalized),
                Prometheus = parsed.GetValue(monitoring) ? FindPrometheus(environment) : null,
            };
            return await RunAsync(regions.Apply(plan, parsed, environment), environment, cancellationToken).ConfigureAwait(false);
        });
        var command = new Command("cluster", "Run a cluster on this machine.");
        command.Subcommands.Add(up);
        return command;
    }

    private static async Task<int> RunAsync(ClusterPlan plan, CliEnvironment environment, CancellationToken cancellationToken)
    {
        var cluster = new LocalCluster(plan, environment);
        await using (cluster.ConfigureAwait(false))
            await cluster.RunAsync(cancellationToken).ConfigureAwait(false);
        return (int)ExitCode.Ok;
    }

    private static string? FindPrometheus(CliEnvironment environment)
    {
        var program = LocalPrometheus.Find(environment);
        if (program is null)
            environment.Error.WriteLine($"The cluster starts without alerts and dashboards: {LocalPrometheus.Missing}");
        return program;
    }

    private static Option<int> NewCount(string name, int usual, string description)
    {
        var option = new Option<int>(name)
        {
            Description = $"{description} Range: 1 to {MaximumProcesses}. Default: {usual}.",
            HelpName = "N",
            DefaultValueFactory = _ => usual,
        };
        option.Validators.Add(result =>
        {
            // Parses the token itself: System.CommandLine already reports a value that is not a number, and reading that value would throw.
            if (result.Tokens is [{ Value: var text }] && int.TryParse(text, System.Globalization.CultureInfo.InvariantCulture, out var count)
                && count is < 1 or > MaximumProcesses)
            {
                result.AddError($"{name} must be between 1 and {MaximumProcesses}.");
            }
        });
        return option;
    }
}
