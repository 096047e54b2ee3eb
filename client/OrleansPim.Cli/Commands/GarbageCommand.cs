using System.CommandLine;
using System.Globalization;
using OrleansPim.Cli.Bulk;
using OrleansPim.Cli.Output;
using OrleansPim.Client.Administration;

namespace OrleansPim.Cli.Commands;

/// <summary><c>pim gc</c>: deletes the blobs that nothing in the retention window references; <c>--dry-run</c> only counts them.</summary>
internal static class GarbageCommand
{
    // The node may read the whole histories of a page of subscribers before it answers.
    private static readonly TimeSpan Timeout = TimeSpan.FromHours(6);

    public static Command Create(CommandContext context)
    {
        var dryRun = new Option<bool>("--dry-run") { Description = "Only count the unreferenced blobs." };
        var all = new Option<bool>("--all") { Description = "Examine every subscriber, not only those that are due. A grace below 10 minutes implies this." };
        var grace = new Option<double>("--grace")
        {
            Description = "How many minutes a blob stays marked before it is deleted, so that uploads in progress can still reference it.",
            HelpName = "MINUTES",
            DefaultValueFactory = _ => DefaultGraceMinutes,
        };
        grace.Validators.Add(static result =>
        {
            // Parses the token here: System.CommandLine reports a non-numeric value itself, and would throw if the validator read that value.
            if (result.Tokens is [{ Value: var text }] && double.TryParse(text, CultureInfo.InvariantCulture, out var minutes)
                && minutes is not (>= 0 and <= MaximumGraceMinutes))
            {
                result.AddError($"The grace period must be between 0 and {MaximumGraceMinutes} minutes.");
            }
        });
        var command = new Command(
            "gc",
            "Collect garbage: mark the blobs that nothing in the 30-day retention window references, and delete those that an earlier run marked. "
            + "Run it daily: each subscriber is due at least every 30 days. An interrupted run is resumed.")
        {
            dryRun, all, grace,
        };
        context.SetAction<object>(
            command,
            Timeout,
            async (client, parsed, printer, cancellationToken) => parsed.GetValue(dryRun)
                ? await CountAsync(client, context.NewProgress(client), cancellationToken).ConfigureAwait(false)
                : await GarbageRun.CollectAsync(
                    client,
                    parsed.GetValue(all) || parsed.GetValue(grace) < DefaultGraceMinutes,
                    TimeSpan.FromMinutes(parsed.GetValue(grace)),
                    context.NewProgress(client),
                    printer,
                    cancellationToken).ConfigureAwait(false),
            static (printer, result) =>
            {
                if (result is GarbageCount count)
                    Print(printer, count);
                else
                    ((GarbageRun)result).Print(printer);
            },
            static result => result is GarbageRun { IsComplete: false } ? ExitCode.Failed : ExitCode.Ok);
        return command;
    }

    private const double DefaultGraceMinutes = 10;
    private const double MaximumGraceMinutes = CollectionReport.MaximumGrace / 60;

    /// <summary>The number of subscribers that are queried in parallel. The node replays the history of each.</summary>
    private const int AtOnce = 8;

    private static async Task<GarbageCount> CountAsync(AdministrationClient client, SubscriberProgress progress, CancellationToken cancellationToken)
    {
        var kinds = new SortedDictionary<string, GarbageKind>(StringComparer.Ordinal);
        var subscribers = 0L;
        await foreach (var (ids, _) in progress.ListAsync(SubscriberList.DefaultLimit, cancellationToken))
        {
            var reports = await progress.FollowPageAsync(FindAllAsync(ids), () => Interlocked.Read(ref subscribers), cancellationToken).ConfigureAwait(false);
            foreach (var kind in reports.SelectMany(report => report.Kinds))
            {
                var before = kinds.GetValueOrDefault(kind.Kind) ?? kind with { Blobs = 0, Bytes = 0 };
                kinds[kind.Kind] = before with { Blobs = before.Blobs + kind.Blobs, Bytes = before.Bytes + kind.Bytes };
            }
        }

        return new GarbageCount(subscribers, [.. kinds.Values]);

        async Task<GarbageReport[]> FindAllAsync(IReadOnlyList<string> ids)
        {
            var reports = new GarbageReport[ids.Count];
            var options = new ParallelOptions { MaxDegreeOfParallelism = AtOnce, CancellationToken = cancellationToken };
            await Parallel.ForAsync(0, ids.Count, options, async (index, stop) =>
            {
                reports[index] = await client.FindGarbageAsync(ids[index], stop).ConfigureAwait(false);
                Interlocked.Increment(ref subscribers);
            }).ConfigureAwait(false);
            return reports;
        }
    }

    private static void Print(Printer printer, GarbageCount count)
    {
        foreach (var kind in count.Kinds)
            printer.Line(string.Create(CultureInfo.InvariantCulture, $"{kind.Kind,-10} {kind.Blobs,10:N0} blobs {kind.Bytes,16:N0} bytes in each region"));
        printer.Line(string.Create(
            CultureInfo.InvariantCulture,
            $"Subscribers: {count.Subscribers:N0}; unreferenced blobs: "
            + $"{count.Kinds.Sum(kind => kind.Blobs):N0} ({count.Kinds.Sum(kind => kind.Bytes):N0} bytes). Nothing was deleted."));
    }

    private sealed record GarbageCount(long Subscribers, IReadOnlyList<GarbageKind> Kinds);
}

/// <summary>One run of the garbage collection over all subscribers.</summary>
/// <param name="Subscribers">The number of subscribers that were visited.</param>
/// <param name="Condemned">The number of blobs that were marked for deletion.</param>
/// <param name="Copies">The number of copies that were deleted.</param>
/// <param name="Bytes">The total size of the deleted copies.</param>
/// <param name="Waiting">The number of marked blobs that are left for a later run.</param>
/// <param name="Failures">The messages of the first failures.</param>
internal sealed record GarbageRun(long Subscribers, long Condemned, long Copies, long Bytes, long Waiting, IReadOnlyList<string> Failures)
{
    private const int MaximumFailures = 20;

    /// <summary>Whether every subscriber could be processed, and every deletion succeeded in every region.</summary>
    public bool IsComplete => Failures.Count == 0;

    /// <summary>How many subscribers were due, so that their whole history was read.</summary>
    public long Examined { get; init; }

    /// <summary>Collects page by page; a subscriber that cannot be collected now does not stop the others.</summary>
    public static async Task<GarbageRun> CollectAsync(
        AdministrationClient client, bool examinesAll, TimeSpan grace, SubscriberProgress progress, Printer? printer, CancellationToken cancellationToken)
    {
        var run = new GarbageRun(0, 0, 0, 0, 0, []);
        await foreach (var page in progress.WalkAsync(
            after => client.CollectGarbagePageAsync(after, GarbagePage.DefaultLimit, examinesAll, grace, cancellationToken),
            page => (page.Subscribers, page.After),
            cancellationToken))
        {
            run = run.With(page);
            if (page.ResumedAfter is { } resumed)
                printer?.Line($"Resumed an interrupted run after subscriber {resumed}.");
        }

        return run;
    }

    public void Print(Printer printer)
    {
        printer.Line(string.Create(
            CultureInfo.InvariantCulture,
            $"Subscribers: {Subscribers:N0}; examined: {Examined:N0}; blobs marked: {Condemned:N0}; copies deleted: {Copies:N0} ({Bytes:N0} bytes); "
            + $"marked blobs left for a later run: {Waiting:N0}."));
        if (Copies > 0)
            printer.Line("The deleted bytes may remain in folder regions until pim region compact, and in cloud regions until their old versions expire.");
        foreach (var failure in Failures)
            printer.Line($"NOT DONE: {failure}");
    }

    private GarbageRun With(GarbagePage page) => new(
        Subscribers + page.Subscribers, Condemned + page.Condemned, Copies + page.Copies, Bytes + page.Bytes, Waiting + page.Waiting,
        [.. Failures.Union(page.Failures).Take(MaximumFailures)])
    {
        Examined = Examined + page.Examined,
    };
}
