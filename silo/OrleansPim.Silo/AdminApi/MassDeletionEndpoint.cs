using Microsoft.AspNetCore.Http.HttpResults;
using OrleansPim.Client;
using OrleansPim.Client.Administration;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Silo.Security.Audit;
using OrleansPim.Silo.Security.Roles;
using OrleansPim.Silo.Subscribers;

namespace OrleansPim.Silo.AdminApi;

/// <summary>Finds the mass deletions that have not been undone or marked as intentional, one page of subscribers at a time.</summary>
/// <remarks>The summary in a subscriber's head lists them, so the search loads only the subscribers that seem to have an open one.</remarks>
internal static class MassDeletionEndpoint
{
    public static void MapMassDeletions(this IEndpointRouteBuilder routes) => routes.MapGet("/mass-deletions", ListAsync).Needs(OperatorRole.Support);

    /// <summary>Returns the subscribers that have open mass deletions or cannot be read.</summary>
    internal static async Task<IReadOnlyList<SubscriberMassDeletions>> FindAsync(
        IReadOnlyList<string> ids, DateTimeOffset since, SubscriberRound round, PimClient client, CancellationToken cancellationToken)
    {
        var summaries = await round.AskAsync(
            ids, (id, stop) => ReadAsync(client, id, since, stop), static (id, detail) => new Finding(id, [], detail), cancellationToken);
        var suspects = summaries.Where(one => one.Deletions.Count > 0 || one.Detail is not null).ToDictionary(one => one.Id);

        // A deletion whose history cannot be read in time stays on the list, because it may still need a restore.
        var found = await round.AskAsync(
            [.. ids.Where(suspects.ContainsKey)], (id, stop) => DropRepairedAsync(client, suspects[id], stop), (id, _) => suspects[id], cancellationToken);
        return
        [
            .. found.Where(one => one.Deletions.Count > 0 || one.Detail is not null)
                .Select(one => new SubscriberMassDeletions(one.Id, [.. one.Deletions.Select(SubscriberEndpoints.Figures)], one.Detail)),
        ];
    }

    private static async Task<Ok<MassDeletionPage>> ListAsync(
        string? since, string? after, int? limit, SubscriberListing subscribers, SubscriberRound round, TimeProvider time, PimClient client,
        CancellationToken cancellationToken)
    {
        var earliest = string.IsNullOrEmpty(since) ? DateTimeOffset.MinValue : OrderedMoment.ReadTime(since, time);
        var page = await subscribers.QueryAsync(after, limit, cancellationToken);
        var found = await FindAsync(page.Subscribers, earliest, round, client, cancellationToken);
        return TypedResults.Ok(new MassDeletionPage(page.Subscribers.Count, found, page.After));
    }

    private static async Task<Finding> ReadAsync(PimClient client, string id, DateTimeOffset since, CancellationToken cancellationToken)
    {
        var info = await client.Operator.Subscriber(SubscriberId.Parse(id)).GetInfoAsync(ReadConsistency.Bounded, cancellationToken);

        // The list is the input of a restore, which refuses a deleted account.
        var deletions = info.DeletedAt is null ? MassDeletion.ToUndo(info.MassDeletions, since) : [];
        return new Finding(id, [.. deletions.Where(deletion => !deletion.IsSettled)], Detail: null);
    }

    private static async Task<Finding> DropRepairedAsync(PimClient client, Finding finding, CancellationToken cancellationToken)
    {
        var open = new List<MassDeletion>();
        foreach (var deletion in finding.Deletions)
        {
            if (!await IsRepairedAsync(client.Operator.Subscriber(SubscriberId.Parse(finding.Id)).History, deletion, cancellationToken))
                open.Add(deletion);
        }

        return finding with { Deletions = open };
    }

    private static async Task<bool> IsRepairedAsync(SubscriberHistory history, MassDeletion deletion, CancellationToken cancellationToken)
    {
        try
        {
            return SubscriberHistory.IsRepaired(await history.PreviewMassDeletionAsync([deletion], cancellationToken));
        }
        catch (PimException)
        {
            // The silo is busy or the history is gone.
            return false;
        }
    }

    private sealed record Finding(string Id, List<MassDeletion> Deletions, string? Detail);
}
