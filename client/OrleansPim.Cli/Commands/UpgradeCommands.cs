using System.CommandLine;
using OrleansPim.Cli.Connecting;
using OrleansPim.Client.Administration;

namespace OrleansPim.Cli.Commands;

/// <summary><c>pim upgrade</c>.</summary>
internal static class UpgradeCommands
{
    private const string Question =
        "Finalizing cannot be undone: versions before 0.8.0 will no longer start on these regions. "
        + "Every silo, gateway and vault process of every cluster must run the new version.\nFinalize now? Type yes: ";

    public static Command Create(CommandContext context)
    {
        var yes = new Option<bool>("--yes") { Description = "Do not ask for confirmation." };
        var finalize = new Command(
            "finalize", "Switch to the newest storage format, which rules out a rollback, and encrypt the regions. Refused while an older version runs.")
        {
            yes,
        };
        context.SetAction(
            finalize,
            ConnectionOptions.Timeout,
            async (client, parsed, _, cancellationToken) =>
            {
                var regions = await client.GetRegionsAsync(cancellationToken).ConfigureAwait(false);
                if (regions is not { Upgrade.Finalized: true })
                {
                    if (regions.Encryption is null or { Stage: EncryptionReport.Off })
                        await EstimateAsync(client, context.Environment, cancellationToken).ConfigureAwait(false);
                    if (!parsed.GetValue(yes))
                        await ConfirmAsync(context.Environment, cancellationToken).ConfigureAwait(false);
                }

                return await client.FinalizeUpgradeAsync(cancellationToken).ConfigureAwait(false);
            },
            (printer, report) => printer.Line(report.Describe()),
            _ => ExitCode.Ok);
        return new Command("upgrade", "Complete an upgrade to a new version.") { finalize };
    }

    private static async Task EstimateAsync(AdministrationClient client, CliEnvironment environment, CancellationToken cancellationToken)
    {
        var keys = await client.GetKeysAsync(cancellationToken).ConfigureAwait(false);
        await environment.Error.WriteLineAsync(RotateKeyCommand.DescribeRewrite(keys), CancellationToken.None).ConfigureAwait(false);
    }

    private static async Task ConfirmAsync(CliEnvironment environment, CancellationToken cancellationToken)
    {
        await environment.Error.WriteAsync(Question, CancellationToken.None).ConfigureAwait(false);
        var answer = await environment.Input.ReadLineAsync(cancellationToken).ConfigureAwait(false);
        if (answer?.Trim().ToUpperInvariant() is not ("YES" or "Y"))
            throw new CliException(ExitCode.Usage, "The upgrade was not finalized. Answer yes, or pass --yes.");
    }
}
