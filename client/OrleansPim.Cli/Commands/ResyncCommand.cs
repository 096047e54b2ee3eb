using System.CommandLine;
using OrleansPim.Cli.Bulk;
using OrleansPim.Cli.Output;
using OrleansPim.Client.Administration;
using OrleansPim.Contracts.Sync;

namespace OrleansPim.Cli.Commands;

/// <summary><c>pim subscriber resync</c>: repairs the copies on devices after a bad version gave them wrong responses.</summary>
internal static class ResyncCommand
{
    public static Command Create(CommandContext context)
    {
        var all = new Option<bool>("--all") { Description = "Resync every subscriber." };
        var photos = new Option<bool>("--photos") { Description = "Also download all photos and videos again. By default, only missing ones are downloaded." };
        var plain = new Option<bool>("--plain-etags")
        {
            Description = "Use the ETags from before the first resync. Missing items return, but wrong copies may stay.",
        };
        var command = new Command(
            "resync", "Make subscribers' devices download their contacts and calendars again at the next sync. Devices keep their unsent edits.")
        {
            all, photos, plain,
        };
        var subscribers = new SubscriberIds(command, context.Environment, isRequired: false);
        command.Validators.Add(result =>
        {
            if (result.GetValue(all) == subscribers.IsGiven(result))
                result.AddError("Specify subscriber ids, --from FILE or --all, but only one of them.");
            if (result.GetValue(photos) && result.GetValue(plain))
                result.AddError("--photos cannot be combined with --plain-etags.");
        });
        context.SetAction(
            command,
            ListRun<ResyncReport>.Timeout,
            async (client, parsed, printer, cancellationToken) =>
            {
                var tags = parsed.GetValue(photos) ? ResyncTags.RenewWithPhotos : parsed.GetValue(plain) ? ResyncTags.Plain : ResyncTags.Renew;
                var listing = parsed.GetValue(all) ? context.NewProgress(client).ListAllAsync(cancellationToken) : Task.FromResult(subscribers.Read(parsed));
                var ids = await listing.ConfigureAwait(false);
                return await ListRun<ResyncReport>.RunAsync(
                    client, ids, isDryRun: false, (node, some, stop) => node.ResyncAsync(some, tags, stop), printer, cancellationToken).ConfigureAwait(false);
            },
            Print,
            static run => run.Failures.Count == 0 ? ExitCode.Ok : ExitCode.Failed);
        return command;
    }

    private static void Print(Printer printer, ListRun<ResyncReport> run) =>
        run.Print(printer, static (report, _) => $"{report.Id}: the devices fetch everything at their next sync.");
}
