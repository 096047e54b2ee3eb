using OrleansPim.Cli.Output;
using OrleansPim.Client.Administration;

namespace OrleansPim.Cli.Bulk;

/// <summary>The result of reverting a bad release.</summary>
/// <param name="Release">The release's version.</param>
/// <param name="Reverted">A report for each subscriber, which says how to undo the revert.</param>
/// <param name="Failures">The subscribers for whom the revert failed, with the reasons.</param>
internal sealed record RevertRun(string Release, IReadOnlyList<RevertReport> Reverted, IReadOnlyList<string> Failures)
{
    /// <summary>Reverts the release for these subscribers, or for all to whom it wrote or may have written; one that fails does not stop the others.</summary>
    public static async Task<RevertRun> RunAsync(
        AdministrationClient client, string release, string? since, string? until, IReadOnlyList<string> ids, SubscriberProgress progress, Printer? printer,
        CancellationToken cancellationToken)
    {
        if (ids.Count == 0)
        {
            var reach = await ReleaseReach.CollectAsync(client, release, since, progress, cancellationToken).ConfigureAwait(false);
            ids = [.. reach.Subscribers.Concat(reach.Unknown).Select(subscriber => subscriber.Id)];
        }

        var run = await ListRun<RevertReport>.RunAsync(client, ids, isDryRun: false, RevertAsync, printer, cancellationToken).ConfigureAwait(false);
        return new RevertRun(release, run.Done, run.Failures);

        Task<IReadOnlyList<SubscriberOutcome<RevertReport>>> RevertAsync(AdministrationClient node, IReadOnlyList<string> some, CancellationToken stop) =>
            node.RevertAsync(some, release, since, until, stop);
    }
}
