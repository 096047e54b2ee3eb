using System.CommandLine;
using OrleansPim.Cli.Processes;
using OrleansPim.Contracts.Identity;

namespace OrleansPim.Cli.Commands;

/// <summary><c>pim vault repair</c>: copies from a vault what the regions name and lack. This machine reads the vault and writes the regions.</summary>
internal static class VaultRepairCommand
{
    /// <summary>The ids are passed on in one environment variable.</summary>
    private const int MaximumIds = 1_000;

    public static Command Create(CommandContext context)
    {
        var all = new Option<bool>("--all") { Description = "Repair all subscribers. This also finishes the second phase of a full restore." };
        var (vault, key, program) = (VaultFolderOption.New(), VaultFolderOption.NewKey(), NodeProgramPath.NewOption());
        var data = VaultFolderOption.NewData("The node's data folder. A cluster needs Pim__Regions__... instead.");
        var shard = new Option<string>("--shard") { Description = "With --all: repair only one share of the subscribers.", HelpName = "INDEX/COUNT" };
        var auditLog = new Option<bool>("--audit-log")
        {
            Description = "Repair only the audit log: copy back the entries that only the vault has. Later entries in the regions get new numbers.",
        };
        var command = new Command(
            "repair",
            "Copy photos and history that are missing or damaged in all regions from any vault of this deployment, while the service runs. "
            + "It changes no item. Exits with 8 if data is still missing.")
        {
            all, auditLog, vault, key, data, shard, program,
        };
        var subscribers = new SubscriberIds(command, context.Environment, isRequired: false);
        command.SetAction((parsed, cancellationToken) =>
        {
            var (ids, environment) = (subscribers.Read(parsed), context.Environment);
            var isList = subscribers.IsGiven(parsed.CommandResult);
            bool[] choices = [isList, parsed.GetValue(all), parsed.GetValue(auditLog)];
            var mistake = choices.Count(isChosen => isChosen) != 1 ? "Specify subscriber ids, a list with --from FILE, --all, or --audit-log."
                : isList && ids.Count is 0 or > MaximumIds ? $"The list must have 1 to {MaximumIds} subscribers. For more, use --all."
                : !parsed.GetValue(all) && parsed.GetValue(shard) is not null ? "--shard requires --all."
                : ids.FirstOrDefault(id => !SubscriberId.TryParse(id, out _)) is { } invalid ? $"'{invalid}' is not a valid subscriber id."
                : null;
            return mistake is not null ? throw new CliException(ExitCode.Usage, mistake) : NodeTask.RunAsync(
                NodeProgramPath.Find(parsed.GetValue(program), environment),
                [
                    ("Pim__Role", "restore"),
                    ("Pim__Restore__Repair", "true"),
                    ("Pim__Restore__AuditLog", parsed.GetValue(auditLog) ? "true" : "false"),
                    ("Pim__Restore__Subscriber", string.Join(',', ids)),
                    ("Pim__Restore__Shard", parsed.GetValue(shard) ?? string.Empty),
                    VaultFolderOption.DataSettingOf(parsed.GetValue(data), environment),
                    .. VaultFolderOption.SettingOf(
                        parsed.GetValue(vault), environment, VaultFolderOption.DataSettingOf(parsed.GetValue(data), environment).Value),
                    .. VaultFolderOption.KeySettingOf(parsed.GetValue(key), environment),
                ],
                environment,
                cancellationToken);
        });
        return command;
    }
}
