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

    private static async Task<Ok<MassDeletionPage>> ListAsync(
        string? since, string? after, int? limit, SubscriberListing subscribers, SubscriberRound round, TimeProvider time, PimClient client,
        CancellationToken cancellationToken)
    {
        var earliest = string.IsNullOrEmpty(since) ? DateTimeOffset.MinValue : OrderedMoment.ReadTime(since, time);
        var page = await subscribers.QueryAsync(after, limit, cancellationToken);
        var answers = await round.AskAsync(
            page.Subscribers, (id, stop) => AskAsync(client, id, earliest, stop), static (id, detail) => new SubscriberMassDeletions(id, [], detail),
            cancellationToken);
        return TypedResults.Ok(new MassDeletionPage(answers.Length, [.. answers.Where(one => one.Deletions.Count > 0 || one.Detail is not null)], page.After));
    }

    private static async Task<SubscriberMassDeletions> AskAsync(PimClient client, string id, DateTimeOffset since, CancellationToken cancellationToken)
    {
        var subscriber = client.Subscriber(SubscriberId.Parse(id));
        var info = await subscriber.GetInfoAsync(ReadConsistency.Bounded, cancellationToken);
        var open = new List<MassDeletionFigures>();
        foreach (var deletion in MassDeletion.ToUndo(info.MassDeletions, since))
        {
            if (!deletion.IsSettled && !await IsRepairedAsync(subscriber.History, deletion, cancellationToken))
                open.Add(SubscriberEndpoints.Figures(deletion));
        }

        return new SubscriberMassDeletions(id, open, Detail: null);
    }

    private static async Task<bool> IsRepairedAsync(SubscriberHistory history, MassDeletion deletion, CancellationToken cancellationToken)
    {
        try
        {
            return SubscriberHistory.IsRepaired(await history.PreviewMassDeletionAsync([deletion], cancellationToken));
        }
        catch (PimException)
        {
            // The silo is busy or the history is gone. The deletion stays on the list, because it may still need a restore.
            return false;
        }
    }
}
