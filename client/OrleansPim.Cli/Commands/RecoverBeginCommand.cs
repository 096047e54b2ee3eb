using System.CommandLine;
using System.CommandLine.Invocation;
using OrleansPim.Cli.Bulk;
using OrleansPim.Cli.Processes;
using OrleansPim.Client.Administration;

namespace OrleansPim.Cli.Commands;

/// <summary><c>pim recover begin</c>: begins a recovery from this machine and with the vault, or through a running node and without it.</summary>
internal sealed class RecoverBeginCommand(CommandContext context)
{
    private readonly LocationOptions _locations = new(context.Environment);
    private readonly Option<string> _key = VaultFolderOption.NewKey();
    private readonly Option<string> _program = NodeProgramPath.NewOption();
    private readonly Option<bool> _dryRun = new("--dry-run") { Description = "Only show the data that the recovery would start from. Needs a running node." };

    private readonly Option<bool> _holdAll = new("--hold-all")
    {
        Description = "The data folder may be as old as the regions: set its high-water marks aside, so that they release no subscriber. Stop the node first.",
    };

    public Command Create()
    {
        var command = new Command(
            "begin",
            "Start or resume a recovery, as pim doctor prints it: merge the remaining regions, put the subscribers on hold, and continue each from the "
            + "vault if that has more. With --data or --vault it needs no running node. Without them it asks a node, which does not use the vault.")
        {
            _locations.Data, _locations.Vault, _key, _holdAll, _dryRun, _program,
        };
        AskNode(command);
        var askNode = (AsynchronousCommandLineAction)command.Action!;
        command.SetAction((parsed, cancellationToken) =>
            IsDirect(parsed) ? RunHereAsync(parsed, cancellationToken) : askNode.InvokeAsync(parsed, cancellationToken));
        return command;
    }

    private bool IsDirect(ParseResult parsed)
    {
        Option[] options = [_locations.Data, _locations.Vault, _key, _holdAll];
        return Array.Exists(options, option => parsed.GetResult(option) is { Implicit: false });
    }

    private Task<int> RunHereAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        if (parsed.GetValue(_dryRun))
            throw new CliException(ExitCode.Usage, "--dry-run needs a running node. Without one, pim doctor shows what is left. Nothing was changed.");
        var environment = context.Environment;
        return NodeTask.RunAsync(
            NodeProgramPath.Find(parsed.GetValue(_program), environment),
            [
                ("Pim__Role", "restore"),
                ("Pim__Restore__Recover", "true"),
                ("Pim__Restore__HoldAll", parsed.GetValue(_holdAll) ? "true" : "false"),
                .. _locations.FindSettingsOf(parsed),
                .. VaultFolderOption.KeySettingOf(parsed.GetValue(_key), environment),
            ],
            environment,
            cancellationToken);
    }

    private void AskNode(Command command) => context.SetAction(
        command,
        RecoverCommand.Timeout,
        async (client, parsed, printer, cancellationToken) =>
        {
            if (parsed.GetValue(_dryRun))
                return await client.GetRecoveryAsync(cancellationToken).ConfigureAwait(false);
            var first = await client.BeginRecoveryAsync(cancellationToken).ConfigureAwait(false);
            return await Watch.UntilAsync(
                printer, first, client.GetRecoveryAsync,
                static report => report.State != RecoveryReport.Uniting,
                static report => (0, 1, $"{report.Done:N0} blobs merged"),
                cancellationToken).ConfigureAwait(false);
        },
        RecoveryTable.Print,
        static report => report.State is RecoveryReport.Recovering or RecoveryReport.None ? ExitCode.Ok : ExitCode.Failed);
}
