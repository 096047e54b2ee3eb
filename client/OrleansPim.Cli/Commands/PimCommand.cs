using System.CommandLine;

namespace OrleansPim.Cli.Commands;

/// <summary>The whole command line.</summary>
internal static class PimCommand
{
    public static RootCommand Create(CliEnvironment environment)
    {
        var context = new CommandContext(environment);
        var root = new RootCommand(
            """
            Manage an OrleansPim node or cluster through its admin API. If data is missing or the node does not start, run pim doctor.

            Exit codes: 0 success, 1 failed or unhealthy, 2 usage error, 3 not found, 4 node unreachable or unavailable,
            5 token missing or invalid or role too low, 6 already exists, 7 drill inconclusive.
            """);
        context.AddTo(root);
        root.Subcommands.Add(DoctorCommand.Create(context));
        root.Subcommands.Add(StatusCommand.Create(context));
        root.Subcommands.Add(CheckCommand.Create(context));
        root.Subcommands.Add(SmokeTestCommand.Create(context));
        root.Subcommands.Add(SubscriberCommands.Create(context));
        root.Subcommands.Add(DeviceCommands.Create(context));
        root.Subcommands.Add(TrafficCommands.CreateTop(context));
        root.Subcommands.Add(TrafficCommands.CreateSuspension(context));
        root.Subcommands.Add(OperatorCommands.Create(context));
        root.Subcommands.Add(AuditCommands.Create(context));
        root.Subcommands.Add(ApproveCommand.Create(context));
        root.Subcommands.Add(ImpactCommand.Create(context));
        root.Subcommands.Add(RecoverCommand.Create(context));
        root.Subcommands.Add(ReleaseCommands.Create(context));
        root.Subcommands.Add(RolloutCommands.Create(context));
        root.Subcommands.Add(UpgradeCommands.Create(context));
        root.Subcommands.Add(VerifyCommand.Create(context));
        root.Subcommands.Add(ScrubCommand.Create(context));
        root.Subcommands.Add(RegionCommands.Create(context, environment));
        root.Subcommands.Add(ClusterCommands.Create(environment));
        root.Subcommands.Add(GarbageCommand.Create(context));
        root.Subcommands.Add(VaultCommands.Create(context));
        root.Subcommands.Add(MailCommands.Create(context));
        root.Subcommands.Add(new DebugCommands(context).Create());
        root.Subcommands.Add(DrillCommands.Create(context));
        return root;
    }
}
