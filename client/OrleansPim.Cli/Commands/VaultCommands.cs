using System.CommandLine;
using System.Globalization;
using OrleansPim.Cli.Output;
using OrleansPim.Cli.Processes;
using OrleansPim.Client.Administration;

namespace OrleansPim.Cli.Commands;

/// <summary><c>pim vault</c>: manages the backup (the vault), which is separate from the regions.</summary>
internal static class VaultCommands
{
    // The first run copies everything.
    private static readonly TimeSpan Timeout = TimeSpan.FromHours(12);

    public static Command Create(CommandContext context)
    {
        var mayBegin = new Option<bool>("--new")
        {
            Description = "Start a new vault if the previous one is permanently lost and its storage location is empty.",
        };
        var run = new Command("run", "Update the backup now. Exits with 1 if it is incomplete.") { mayBegin };
        context.SetAction(
            run,
            Timeout,
            (client, parsed, _, cancellationToken) => Watch.ExplainCancellationAsync(
                context.NewProgress(client).FollowBackupAsync(client.RunVaultAsync(parsed.GetValue(mayBegin), cancellationToken), cancellationToken),
                "The backup continues in the node. pim vault status shows its progress.",
                cancellationToken),
            Print,
            JudgeRun);
        var status = new Command("status", "Show the backup's lag, contents and problems. Exits with 1 if it lists a problem or no run has completed yet.");
        context.SetAction(status, static (client, _, cancellationToken) => client.GetVaultAsync(cancellationToken), Print, JudgeStatus);
        return new Command("vault", "Manage backups (the vault): status, restore, repair, prune.")
        {
            run, status, VaultForkCommands.Show(context), VaultForkCommands.Accept(context), VaultRestoreCommand.Create(context),
            VaultRepairCommand.Create(context), VaultMissingCommands.List(context), VaultMissingCommands.GiveUp(context),
            VaultPruneCommand.Create(context), VaultKeyCommand.Create(context),
        };
    }

    /// <summary>Whether a run has backed up everything. It can, even if older files are damaged.</summary>
    public static ExitCode JudgeRun(VaultReport report) =>
        report is { Healthy: true, CompleteAt: not null, Unexamined: 0 } ? ExitCode.Ok : ExitCode.Failed;

    /// <summary>Before its first complete run, a vault has no finding, but may still be empty.</summary>
    public static ExitCode JudgeStatus(VaultReport report) =>
        report.CompleteAt is null ? ExitCode.Failed : FindingText.Judge(FindingText.Require(report.Findings));

    public static void Print(Printer printer, VaultReport report)
    {
        // The process counts during a run, so zeros before the first one do not mean that the vault is empty.
        printer.Line(report is { CompleteAt: null, Packs: 0 }
            ? $"{report.Place}: its contents have not been counted yet."
            : string.Create(
                CultureInfo.InvariantCulture,
                $"{report.Place}: {report.Subscribers:N0} {(report.Subscribers == 1 ? "subscriber" : "subscribers")} in {report.Packs:N0} "
                + $"{(report.Packs == 1 ? "pack" : "packs")}, {report.Bytes:N0} bytes."));
        printer.Line(report.CompleteAt is { } complete
            ? string.Create(
                CultureInfo.InvariantCulture,
                $"The backup is complete up to {complete.UtcDateTime:yyyy-MM-dd HH:mm:ss} UTC, {VaultText.Duration(report.SecondsBehind)} ago.")
            : $"NOT COMPLETE: no backup run has completed since the process started {VaultText.Duration(report.SecondsBehind)} ago. "
                + (report is { Error: null, Postponed.Count: 0 }
                    ? "To wait for a complete run: pim vault run"
                    : "The cause is below. After fixing it, run pim vault run"));
        if (report.Progress is not null)
            printer.Line(report.Progress);
        if (VaultText.CatchUp(report) is { } catchUp)
            printer.Line(catchUp);
        if (VaultText.Photos(report) is { } photos)
            printer.Line(photos);
        printer.Line(VaultText.Rehearsals(report));
        printer.Line(VaultText.RestoreTime(report));
        printer.Line(VaultText.Bases(report));
        printer.Line(VaultText.Verification(report));
        printer.Line(report.RecoveryKey is { } key
            ? $"The vault's keys and secrets are locked with recovery key {key}."
            : "The vault has no recovery key: anyone who can read its files can read all data and forge what is restored. "
                + "Run pim vault key to lock it with a key that you keep on paper.");
        if (report.Error is not null)
            printer.Line($"NOT UP TO DATE: {report.Error}");
        if (report.Orders is not null)
            printer.Line($"AUDIT LOG: {report.Orders} The vault's folder 'orders' may have the only copy of these entries.");
        var repair = report.Unchecked + report.Unexamined > 0 ? "is being backed up again, and the backup lacks it until then" : "was backed up again";
        foreach (var pack in report.Damaged)
            printer.Line($"DAMAGED: {pack} The data that the regions still hold {repair}.");
        foreach (var file in report.Unsealed)
            printer.Line($"UNSEALED: {file} is ignored because the vault process did not authenticate (seal) it.");
        foreach (var id in report.Forked)
            printer.Line(
                $"FORKED: the history of {id} diverges from the backup: the regions were rolled back or rewritten. The vault keeps both histories. "
                + $"See pim vault forks {id}");
        foreach (var id in report.AbandonedForks)
            printer.Line($"OLD FORK: the vault has a fork of {id} that the regions do not have, and keeps its packs. See pim vault forks {id}");
        foreach (var (id, difference) in report.Differing)
            printer.Line($"DIFFERS: {id} {difference}.");
        foreach (var (id, reason) in report.Postponed)
            printer.Line($"POSTPONED: {id}: {reason}");
        FindingText.Print(printer, report.Findings ?? [], running: "pim vault status");
    }
}

/// <summary><c>pim vault prune</c>: deletes the backup data that no restore point within the retention period needs.</summary>
internal static class VaultPruneCommand
{
    public static Command Create(CommandContext context)
    {
        var (vault, key, program) = (VaultFolderOption.New(), VaultFolderOption.NewKey(), NodeProgramPath.NewOption());
        var dryRun = new Option<bool>("--dry-run") { Description = "Only show what would be deleted." };
        var command = new Command(
            "prune",
            "Delete backup data that no restore point within the vault's retention period needs. "
            + "Requires a credential with delete permission, which no other process has.")
        {
            vault, key, dryRun, program,
        };
        command.SetAction((parsed, cancellationToken) =>
        {
            var environment = context.Environment;
            return NodeTask.RunAsync(
                NodeProgramPath.Find(parsed.GetValue(program), environment),
                [("Pim__Role", "prune"), ("Pim__Vault__DryRun", parsed.GetValue(dryRun) ? "true" : "false"), .. VaultFolderOption.SettingOf(parsed.GetValue(vault), environment), .. VaultFolderOption.KeySettingOf(parsed.GetValue(key), environment)],
                environment,
                cancellationToken);
        });
        return command;
    }
}

/// <summary><c>pim vault key</c>: makes the recovery key, prints it once, and locks the vault's keys and secrets with it.</summary>
internal static class VaultKeyCommand
{
    private const int Attempts = 3;

    private const string SettingsStep =
        "The key is not in use yet. Next step: set it as Pim:Vault:RecoveryKeys:0 of the vault process, set the previous key, if any, "
        + "as Pim:Vault:RecoveryKeys:1, and restart that process.";

    // Setting the recovery key rewrites all keys in the vault.
    private static readonly TimeSpan Timeout = TimeSpan.FromHours(1);

    public static Command Create(CommandContext context)
    {
        var command = new Command(
            "key",
            "Create a recovery key and print it once. From then on the vault cannot be read without it, and a full restore requires it. "
            + "Run the command again to replace a lost or exposed key.");
        command.SetAction((parsed, cancellationToken) => RunAsync(context, parsed, cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(CommandContext context, ParseResult parsed, CancellationToken cancellationToken)
    {
        var (http, client) = context.Connection.Connect(parsed, Timeout);
        using (http)
        {
            var key = await client.ProposeRecoveryKeyAsync(cancellationToken).ConfigureAwait(false);
            var output = context.Environment.Output;
            await output.WriteLineAsync(
                $"Recovery key {key.Id}:\n\n  {key.Text}\n\nWrite it down and store it away from this machine. "
                + "It is the only secret that you need to keep: it restores all others from the vault. "
                + "It is not shown again, and without it the backup cannot be restored.",
                CancellationToken.None).ConfigureAwait(false);
            if (key.ForSettings)
            {
                await output.WriteLineAsync(SettingsStep, CancellationToken.None).ConfigureAwait(false);
                return (int)ExitCode.Ok;
            }

            if (!await IsNotedAsync(context.Environment, key, cancellationToken).ConfigureAwait(false))
                throw new CliException(
                    ExitCode.Usage,
                    "The characters do not match the end of the key, so the key was discarded. Nothing was changed. Run the command again for a new key.");
            var report = await client.SetRecoveryKeyAsync(key, cancellationToken).ConfigureAwait(false);
            var outcome = report.Error is null
                ? $"The keys and secrets in {report.Place} are locked with recovery key {key.Id}. "
                    + $"Files written earlier are removed by pim vault prune after 35 days."
                : $"NOT LOCKED YET: {report.Error} The next backup run retries, and recovery key {key.Id} applies from then on.";
            await output.WriteLineAsync(outcome, CancellationToken.None).ConfigureAwait(false);
            return (int)(report.Error is null ? ExitCode.Ok : ExitCode.Failed);
        }
    }

    private static async Task<bool> IsNotedAsync(CliEnvironment environment, RecoveryKeyReport key, CancellationToken cancellationToken)
    {
        for (var attempt = 0; attempt < Attempts; attempt++)
        {
            await environment.Output.WriteAsync(
                "Type the last five characters of the key from your written copy: ", CancellationToken.None).ConfigureAwait(false);
            await environment.Output.FlushAsync(cancellationToken).ConfigureAwait(false);
            if (await environment.Input.ReadLineAsync(cancellationToken).ConfigureAwait(false) is not { } line)
                return false;
            if (string.Equals(line.Trim(), key.Text[(key.Text.LastIndexOf('-') + 1)..], StringComparison.OrdinalIgnoreCase))
                return true;
        }

        return false;
    }
}
