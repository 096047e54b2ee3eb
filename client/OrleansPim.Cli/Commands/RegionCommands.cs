using System.CommandLine;
using System.Globalization;
using OrleansPim.Cli.Connecting;
using OrleansPim.Cli.Output;
using OrleansPim.Cli.Processes;
using OrleansPim.Client.Administration;

namespace OrleansPim.Cli.Commands;

/// <summary><c>pim region check|init|quarantine|rebuild|admit|replace|resize|seal|rotate-key</c>.</summary>
internal static class RegionCommands
{
    public static Command Create(CommandContext context, CliEnvironment environment)
    {
        var command = new Command("region", "Manage regions: check, init, quarantine, rebuild, admit, replace, resize, compact, seal, rotate-key.");
        command.Subcommands.Add(new RegionCheckCommand(context).Create());
        command.Subcommands.Add(Init(environment));
        command.Subcommands.Add(Quarantine(context));
        command.Subcommands.Add(Rebuild(context));
        command.Subcommands.Add(Admit(context));
        command.Subcommands.Add(CompactCommand.Create(context));
        command.Subcommands.Add(ReplaceCommand.Create(context));
        command.Subcommands.Add(ResizeCommand.Create(context));
        command.Subcommands.Add(SealCommand.Create(context));
        command.Subcommands.Add(RotateKeyCommand.Create(context));
        return command;
    }

    private static Command Init(CliEnvironment environment)
    {
        var program = NodeProgramPath.NewOption();
        var init = new Command(
            "init", "Create the stores of all regions and form a new deployment from the node's settings (Pim__...). Nothing else creates a deployment.");
        var recreate = new Option<string[]>("--recreate")
        {
            Description = "A permanently lost region to recreate and refill from the others. Afterwards its deleted container can never be restored.",
            HelpName = "NAME",
        };
        var afterLoss = new Option<bool>("--after-total-loss")
        {
            Description = "Start again after all regions and the vault were lost. Keeps the keys, and creates accounts on hold, which protects phones.",
        };
        var locations = new LocationOptions(environment);
        foreach (var option in (Option[])[program, recreate, afterLoss, locations.Data, locations.Vault])
            init.Options.Add(option);
        init.SetAction(async (parsed, cancellationToken) =>
        {
            var node = NodeProgramPath.Find(parsed.GetValue(program), environment);
            var (role, places) = parsed.GetValue(afterLoss) ? ("startagain", locations.FindSettingsOf(parsed)) : ("init", locations.SettingsOf(parsed));
            var settings = (parsed.GetValue(recreate) ?? []).Select((name, index) => ($"Pim__Recreate__{index}", name)).Concat(places);
            return await NodeTask.RunAsync(node, settings.Append(("Pim__Role", role)), environment, cancellationToken).ConfigureAwait(false);
        });
        return init;
    }

    private static Command Quarantine(CommandContext context)
    {
        var name = Name();
        var command = new Command("quarantine", "Remove a region's vote and block its rebuild until you run pim region rebuild.") { name };
        context.SetAction(
            command,
            async (client, parsed, cancellationToken) =>
            {
                var region = parsed.GetRequiredValue(name);
                var first = await client.QuarantineAsync(region, cancellationToken).ConfigureAwait(false);
                return await Watch.UntilAsync(
                    null, first, client.GetRegionsAsync, report => IsJudged(Find(report, region)), static _ => (0, 1, string.Empty), cancellationToken)
                    .ConfigureAwait(false);
            },
            StatusTable.Print);
        return command;
    }

    private static Command Rebuild(CommandContext context)
    {
        var name = Name();
        var withoutVote = new Option<bool>("--without-vote")
        {
            Description = "Only rebuild and verify the region. Restore its vote later with pim region admit.",
        };
        var command = new Command("rebuild", "Rebuild a quarantined region from the others, verify it, and restore its vote.") { name, withoutVote };
        context.SetAction(
            command,
            ConnectionOptions.Timeout,
            async (client, parsed, printer, cancellationToken) =>
            {
                var (region, admits) = (parsed.GetRequiredValue(name), !parsed.GetValue(withoutVote));
                var first = await client.RebuildAsync(region, admits, cancellationToken).ConfigureAwait(false);
                return await WatchAsync(client, printer, region, admits, first, cancellationToken).ConfigureAwait(false);
            },
            StatusTable.Print);
        return command;
    }

    private static Command Admit(CommandContext context)
    {
        var name = Name();
        var command = new Command("admit", "Verify a region that was rebuilt with --without-vote once more, and restore its vote.") { name };
        context.SetAction(
            command,
            ConnectionOptions.Timeout,
            async (client, parsed, printer, cancellationToken) =>
            {
                var region = parsed.GetRequiredValue(name);
                var first = await client.AdmitAsync(region, cancellationToken).ConfigureAwait(false);
                return await WatchAsync(client, printer, region, admits: true, first, cancellationToken).ConfigureAwait(false);
            },
            StatusTable.Print);
        return command;
    }

    private static Task<RegionsReport> WatchAsync(
        AdministrationClient client, Printer? printer, string name, bool admits, RegionsReport first, CancellationToken cancellationToken) => Watch.UntilAsync(
            printer,
            first,
            client.GetRegionsAsync,
            report => IsOver(Find(report, name), admits),
            report => Describe(Find(report, name), admits),
            cancellationToken);

    private static RegionReport Find(RegionsReport report, string name) =>
        report.Regions.First(region => string.Equals(region.Name, name, StringComparison.Ordinal));

    private static bool IsOver(RegionReport region, bool admits) => region.Rebuild is null && (region.HasVote || (!admits && region.Verified)) && IsJudged(region);

    // Whether the diagnosis agrees with the region's vote. It is updated once a second, so it may be stale right after an admin action.
    private static bool IsJudged(RegionReport region) => region.Diagnosis?.Kind switch
    {
        "quarantined" or "rebuilding" or "without-vote" => !region.HasVote,
        DiagnosisReport.Healthy or DiagnosisReport.FillingUp or DiagnosisReport.Expiring or "behind" or "slow" => region.HasVote,
        _ => true,
    };

    private static (long Done, long Total, string Text) Describe(RegionReport region, bool admits)
    {
        if (IsOver(region, admits))
            return (1, 1, region.HasVote ? "votes" : "verified");
        if (region.Rebuild is not { } rebuild)
            return (0, 1, region.Reason.Length > 0 ? region.Reason : "waiting");
        var seconds = (TimeProvider.System.GetUtcNow() - rebuild.StartedAt).TotalSeconds;
        var rate = seconds > 0 ? rebuild.Done / seconds : 0;
        return (rebuild.Done, rebuild.Total ?? 1, string.Create(CultureInfo.InvariantCulture, $"{rebuild.Done:N0} blobs, {rate:N0} per second"));
    }

    private static Argument<string> Name() => new("name") { Description = "The region's name." };
}

/// <summary><c>pim region replace OLD NEW</c>.</summary>
internal static class ReplaceCommand
{
    public static Command Create(CommandContext context)
    {
        var old = new Argument<string>("old") { Description = "The region to replace." };
        var by = new Argument<string>("new")
        {
            Description = "The replacement region. It must be Pim:Standby in the settings of the silo that you connect to, with a new, empty store.",
        };
        var givesUp = new Option<bool>("--give-up")
        {
            Description = "Abandon an unfinished replacement. The old region is then rebuilt as after a quarantine.",
        };
        var command = new Command(
            "replace",
            "Replace a region without interrupting service. Refused while any data is under-replicated or any region is quarantined or being rebuilt.")
        {
            old, by, givesUp,
        };
        context.SetAction(
            command,
            ConnectionOptions.Timeout,
            async (client, parsed, printer, cancellationToken) =>
            {
                var (leaving, newcomer) = (parsed.GetRequiredValue(old), parsed.GetRequiredValue(by));
                if (parsed.GetValue(givesUp))
                    return await client.GiveUpReplacementAsync(leaving, newcomer, cancellationToken).ConfigureAwait(false);
                var first = await client.ReplaceAsync(leaving, newcomer, cancellationToken).ConfigureAwait(false);
                var last = await Watch.UntilAsync(
                    printer, first, client.GetRegionsAsync, report => report.Replacement is not { Running: true }, Describe, cancellationToken).ConfigureAwait(false);
                return last.Replacement is not null ? last : throw new CliException(
                    ExitCode.Failed,
                    $"The silo no longer runs this replacement: it was restarted, or the replacement was abandoned. Keep the store of {leaving}. "
                        + $"Run the command again, or pim status if the settings already list {newcomer}.");
            },
            ReplacementText.Print,
            report => report.Replacement is { Running: false, Stage: not ReplacementReport.Finished } ? ExitCode.Failed : ExitCode.Ok);
        return command;
    }

    private static (long Done, long Total, string Text) Describe(RegionsReport report)
    {
        if (report.Replacement is not { } replacement)
            return (0, 1, "waiting");
        var text = string.Create(CultureInfo.InvariantCulture, $"{replacement.Stage}, {replacement.Done:N0} of {replacement.Total:N0}");
        return (replacement.Done, Math.Max(replacement.Total, 1), replacement.Failure is { } failure ? $"{text}, retrying after: {failure}" : text);
    }
}

/// <summary><c>pim region seal</c>.</summary>
internal static class SealCommand
{
    private const string Warning =
        "Sealing cannot be undone and rules out a rollback: a version without seal support serves nothing from sealed regions. "
        + "From then on, every silo and the vault process need the integrity key (Pim:Replication:RecordKeys). Keep a copy of it.";

    public static Command Create(CommandContext context)
    {
        var yes = new Option<bool>("--yes")
        {
            Description = "Do not ask for confirmation before the first seal, which rules out a rollback to a version without seal support. Implied by --json.",
        };
        var command = new Command(
            "seal",
            "Authenticate (seal) all records in the regions with the silos' integrity key, without interrupting service. "
                + "Afterwards an attacker with write access to one region can harm only that region.") { yes };
        context.SetAction(
            command,
            ConnectionOptions.Timeout,
            async (client, parsed, printer, cancellationToken) =>
            {
                if (await client.GetRegionsAsync(cancellationToken).ConfigureAwait(false) is { Seals.Stage: SealReport.Unsealed })
                    await WarnAsync(context.Environment, asks: !parsed.GetValue(yes) && !context.IsJson(parsed), cancellationToken).ConfigureAwait(false);
                var first = await client.SealAsync(cancellationToken).ConfigureAwait(false);
                return await Watch.UntilAsync(
                    printer, first, client.GetRegionsAsync, report => report.Seals is not { Running: true }, Describe, cancellationToken).ConfigureAwait(false);
            },
            StatusTable.Print,
            report => report.Seals is { Stage: SealReport.Sealed, Failure: null } ? ExitCode.Ok : ExitCode.Failed);
        return command;
    }

    private static async Task WarnAsync(CliEnvironment environment, bool asks, CancellationToken cancellationToken)
    {
        await environment.Error.WriteLineAsync(Warning, CancellationToken.None).ConfigureAwait(false);
        if (!asks)
            return;
        await environment.Error.WriteAsync("Seal now? Type yes: ", CancellationToken.None).ConfigureAwait(false);
        var answer = await environment.Input.ReadLineAsync(cancellationToken).ConfigureAwait(false);

        // Scripts that predate this prompt supply no input, and must keep working.
        if (answer is null && !environment.IsInteractive)
            await environment.Error.WriteLineAsync("no interactive input, continuing.", CancellationToken.None).ConfigureAwait(false);
        else if (answer?.Trim().ToUpperInvariant() is not ("YES" or "Y"))
            throw new CliException(ExitCode.Usage, "Nothing was sealed. When you no longer need to roll back, answer yes or pass --yes.");
    }

    private static (long Done, long Total, string Text) Describe(RegionsReport report) => report.Seals is { } seals
        ? (seals.Done, Math.Max(seals.Done, 1), string.Create(CultureInfo.InvariantCulture, $"{seals.Stage}, {seals.Done:N0} records"))
        : (0, 1, "waiting");
}
