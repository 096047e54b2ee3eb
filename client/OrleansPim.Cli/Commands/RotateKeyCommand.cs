using System.CommandLine;
using System.Globalization;
using OrleansPim.Cli.Output;
using OrleansPim.Client.Administration;

namespace OrleansPim.Cli.Commands;

/// <summary><c>pim region rotate-key</c>.</summary>
internal static class RotateKeyCommand
{
    /// <summary>Long, because a single node brings its vault up to date before it rotates the key.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromHours(1);

    public static Command Create(CommandContext context)
    {
        var photos = new Option<bool>("--rewrite-photos")
        {
            Description = "Also encrypt the existing photos with the new key, as after a leak. Prints the time and the price, and asks for confirmation.",
        };
        var yes = new Option<bool>("--yes") { Description = "Do not ask for confirmation." };
        var command = new Command(
            "rotate-key",
            "Replace the integrity key and retire the former one, without interrupting service. A single node generates the key. In a cluster, first set "
                + "it as Pim:Replication:RecordKeys:0 and the former one as :1. Repeat the command to resume.") { photos, yes };
        context.SetAction(
            command,
            Timeout,
            async (client, parsed, printer, cancellationToken) =>
            {
                var (report, error) = (await client.GetKeysAsync(cancellationToken).ConfigureAwait(false), context.Environment.Error);
                if (report is { Running: true, Unfinished: true } && !parsed.GetValue(photos))
                {
                    await error.WriteLineAsync(
                        $"The rotation to key {report.ActiveKey} is in progress, so no second one was started. Waiting for it.", CancellationToken.None)
                        .ConfigureAwait(false);
                }
                else
                {
                    if (parsed.GetValue(photos))
                        await ConfirmAsync(context.Environment, report, asks: !parsed.GetValue(yes), cancellationToken).ConfigureAwait(false);
                    report = await client.RotateKeyAsync(parsed.GetValue(photos), cancellationToken).ConfigureAwait(false);
                }

                return await Watch.UntilAsync(printer, report, client.GetKeysAsync, now => !now.Running, Describe, cancellationToken).ConfigureAwait(false);
            },
            Print,
            report => IsFinished(report) ? ExitCode.Ok : ExitCode.Failed);
        return command;
    }

    /// <summary>Describes the cost of rewriting all blobs, for this command and for <c>pim upgrade finalize</c>.</summary>
    public static string DescribeRewrite(KeysReport report) => report.Rewrite?.Describe()
        ?? "Every blob in the regions is rewritten. The regions have not been counted yet: for the time and the price, try again in a few minutes.";

    private static bool IsFinished(KeysReport report) => report is { Unfinished: false, Failure: null };

    private static async Task ConfirmAsync(CliEnvironment environment, KeysReport report, bool asks, CancellationToken cancellationToken)
    {
        await environment.Error.WriteLineAsync(DescribeRewrite(report), CancellationToken.None).ConfigureAwait(false);
        if (!asks)
            return;
        await environment.Error.WriteAsync("Rewrite the photos? Type yes: ", CancellationToken.None).ConfigureAwait(false);
        if ((await environment.Input.ReadLineAsync(cancellationToken).ConfigureAwait(false))?.Trim().ToUpperInvariant() is not ("YES" or "Y"))
            throw new CliException(ExitCode.Usage, "Nothing was changed. Answer yes, pass --yes, or leave out --rewrite-photos.");
    }

    private static (long Done, long Total, string Text) Describe(KeysReport report) =>
        (report.Done, Math.Max(report.Done, 1), string.Create(CultureInfo.InvariantCulture, $"sealing with the new key, {report.Done:N0} records"));

    private static void Print(Printer printer, KeysReport report)
    {
        if (!IsFinished(report))
        {
            printer.Line($"The rotation was interrupted, and no data is affected. {report.Failure} Keep all keys. When all regions are healthy, resume it:");
            printer.Line("  pim region rotate-key");
            return;
        }

        printer.Line($"Integrity key {report.ActiveKey} is active. Keep a copy of it outside this machine's snapshots, unless the vault has it.");
        if (report.RetiredKeys.Count > 0)
            printer.Line($"Retired, and needed only for older copies of regions: {string.Join(", ", report.RetiredKeys)}.");
        printer.Line(report.KeepsPhotos
            ? "Existing data is encrypted with the new key in the background, except the photos, which an earlier key still opens. See --rewrite-photos."
            : "Existing data, including the photos, is encrypted with the new key in the background. pim status shows the progress.");
    }
}
