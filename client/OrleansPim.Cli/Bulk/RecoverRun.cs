using System.Globalization;
using OrleansPim.Cli.Output;
using OrleansPim.Client;
using OrleansPim.Client.Administration;

namespace OrleansPim.Cli.Bulk;

/// <summary>One look at subscribers while the deployment recovers, or their release.</summary>
/// <param name="Recovery">The state of the deployment, as it was at the end.</param>
/// <param name="Checked">How many were looked at.</param>
/// <param name="Served">How many are served.</param>
/// <param name="Released">How many were released by this run.</param>
/// <param name="Waiting">How many are held only because nobody has released them.</param>
/// <param name="MayBeMissing">How many acknowledged changes may be missing, at most, of those of whom that is known.</param>
/// <param name="Affected">Those of whom more is known.</param>
/// <param name="Seconds">How long it took.</param>
internal sealed record RecoverRun(
    RecoveryReport Recovery, long Checked, long Served, long Released, long Waiting, long MayBeMissing, IReadOnlyList<AffectedSubscriber> Affected, double Seconds)
{
    /// <summary>Whether nobody is left whom this run was to help.</summary>
    public bool IsDone { get; private init; }

    /// <summary>Does it.</summary>
    /// <param name="client">The node.</param>
    /// <param name="ids">For whom; empty for everybody.</param>
    /// <param name="releases">Whether they are released.</param>
    /// <param name="time">Measures it.</param>
    /// <param name="printer">Shows how far it is; <see langword="null"/> where nobody watches.</param>
    /// <param name="cancellationToken">Stops it; the same command goes on from there.</param>
    public static async Task<RecoverRun> RunAsync(
        AdministrationClient client, IReadOnlyList<string> ids, bool releases, TimeProvider time, Printer? printer, CancellationToken cancellationToken)
    {
        var start = time.GetTimestamp();
        var recovery = await client.GetRecoveryAsync(cancellationToken).ConfigureAwait(false);
        var run = new RecoverRun(recovery, 0, 0, 0, 0, 0, [], 0);
        if (recovery.State != RecoveryReport.Recovering && (ids.Count == 0 || recovery.State != RecoveryReport.None))
            return run with { IsDone = recovery.State == RecoveryReport.None };
        run = printer is null
            ? await run.GoAsync(client, ids, releases, static (_, _, _) => { }, cancellationToken).ConfigureAwait(false)
            : await printer.WatchAsync("subscribers", show => run.GoAsync(client, ids, releases, show, cancellationToken)).ConfigureAwait(false);

        // Who could not be told of may still be waiting. Whose history is damaged in the regions stays held, and keeps nobody else from being served.
        var isComplete = ids.Count > 0 ? run.Served == run.Checked : run.Waiting == 0 && run.Affected.All(static one => one.State != AffectedSubscriber.Unknown);
        if (releases && ids.Count == 0 && isComplete)
            recovery = await client.EndRecoveryAsync(recovery.Id!.Value, cancellationToken).ConfigureAwait(false);
        return run with { Recovery = recovery, IsDone = releases && isComplete, Seconds = time.GetElapsedTime(start).TotalSeconds };
    }

    private async Task<RecoverRun> GoAsync(
        AdministrationClient client, IReadOnlyList<string> ids, bool releases, Action<long, long, string> show, CancellationToken cancellationToken)
    {
        var run = this;
        if (ids.Count > 0)
        {
            await ListOrder.GiveAsync(client, ids, RecoveryRequest.MaximumLimit, async (node, some) =>
            {
                run = run.With(await node.RecoverAsync(new RecoveryRequest { Subscribers = some, Release = releases }, cancellationToken).ConfigureAwait(false));
                show(run.Checked, ids.Count, run.Describe());
            }).ConfigureAwait(false);
            return run;
        }

        var total = await Paging
            .ReadAsync((string? after) => client.ListSubscribersAsync(after, SubscriberList.MaximumLimit, cancellationToken), page => page.After)
            .Select(page => (long)page.Subscribers.Count).SumAsync(cancellationToken);
        await foreach (var page in Paging.ReadAsync(
            (string? after) => client.RecoverAsync(new RecoveryRequest { After = after, Release = releases }, cancellationToken), page => page.After))
        {
            run = run.With(page);
            show(run.Checked, Math.Max(total, run.Checked), run.Describe());
        }

        return run;
    }

    private string Describe() => string.Create(CultureInfo.InvariantCulture, $"{Checked:N0} subscribers, {Served:N0} served");

    private RecoverRun With(RecoveryPage page) => this with
    {
        Checked = Checked + page.Checked,
        Served = Served + page.Served,
        Released = Released + page.Released,
        Waiting = Waiting + page.Waiting,
        MayBeMissing = MayBeMissing + page.Affected.Sum(one => one.MayBeMissing ?? 0),
        Affected = [.. Affected, .. page.Affected],
    };
}
