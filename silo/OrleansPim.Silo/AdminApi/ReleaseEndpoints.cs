using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Mvc;
using OrleansPim.Client;
using OrleansPim.Client.Administration;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Silo.Security.Actions;
using OrleansPim.Silo.Security.Audit;
using OrleansPim.Silo.Security.Roles;
using OrleansPim.Silo.Subscribers;

namespace OrleansPim.Silo.AdminApi;

/// <summary>Admin routes that list which software versions wrote to each subscriber, and revert the changes of a faulty version.</summary>
internal static class ReleaseEndpoints
{
    public static void MapReleases(this IEndpointRouteBuilder routes)
    {
        routes.MapGet("/releases", ListAsync).Needs(OperatorRole.Viewer);
        routes.MapPost("/subscribers/{id}/revert", RevertAsync).NeedsToAct(OperatorRole.Operator);
        routes.MapPost("/revert", RevertManyAsync).NeedsToAct(OperatorRole.Operator);
    }

    private static ActionKind Revert(string release, string? since, string? until)
    {
        var span = (string.IsNullOrEmpty(since) ? "" : $" since {since}") + (string.IsNullOrEmpty(until) ? "" : $" until {until}");
        return AccountActions.Restore with { Description = $"undo what release {release} changed{span}" };
    }

    private static async Task<Ok<ReleasePage>> ListAsync(
        string? since, string? after, int? limit, SubscriberListing subscribers, SubscriberRound round, TimeProvider time, PimClient client, CancellationToken cancellationToken)
    {
        var earliest = ReadTime(since, time);
        var page = await subscribers.QueryAsync(after, limit, cancellationToken);
        var answers = await round.AskAsync(
            page.Subscribers, (id, stop) => AskAsync(client, id, earliest, stop), static (id, detail) => new SubscriberReleases(id, [], detail), cancellationToken);
        return TypedResults.Ok(new ReleasePage(answers, page.After));
    }

    private static DateTimeOffset? ReadTime(string? text, TimeProvider time) => string.IsNullOrEmpty(text) ? null : OrderedMoment.ReadTime(text, time);

    private static async Task<SubscriberReleases> AskAsync(PimClient client, string id, DateTimeOffset? since, CancellationToken cancellationToken)
    {
        var releases = await client.Operator.Subscriber(SubscriberId.Parse(id)).GetReleasesAsync(since, cancellationToken);
        return new SubscriberReleases(
            id,
            [.. releases.Select(one => new ReleaseFigures(one.Release, one.Entries, one.FirstSequence, one.FirstAt, one.LastSequence, one.LastAt))],
            Detail: null);
    }

    private static Task<IResult> RevertAsync(
        string id, string release, string? since, string? until, TimeProvider time, PimClient client, AdminRequest admin,
        CancellationToken cancellationToken) =>
        admin.RunAsync(Revert(release, since, until), [id], async () =>
            TypedResults.Ok(await RevertOneAsync(client, id, Read(release, since, until, time), cancellationToken)));

    private static Task<IResult> RevertManyAsync(
        [FromBody] string[] ids, string release, string? since, string? until, SubscriberRound round, TimeProvider time, PimClient client, AdminRequest admin,
        CancellationToken cancellationToken) =>
        admin.RunAsync(Revert(release, since, until), ids, async () =>
        {
            var request = Read(release, since, until, time);
            return await SubscriberListEndpoints.TreatAsync(
                ids, round, (id, stop) => RevertUnlessDeletedAsync(client, id, request, stop), SubscriberListEndpoints.MaximumParallel, cancellationToken);
        });

    // The list has every account that the release wrote to. A failure for a deleted one would repeat until its erasure.
    private static async Task<RevertReport?> RevertUnlessDeletedAsync(PimClient client, string id, RevertRequest request, CancellationToken cancellationToken)
    {
        try
        {
            return await RevertOneAsync(client, id, request, cancellationToken);
        }
        catch (InvalidException exception) when (exception.Reason == InvalidReason.AccountDeleted)
        {
            return null;
        }
    }

    private static RevertRequest Read(string release, string? since, string? until, TimeProvider time) =>
        new() { Release = release, Since = ReadTime(since, time), Until = ReadTime(until, time) };

    private static async Task<RevertReport> RevertOneAsync(PimClient client, string id, RevertRequest request, CancellationToken cancellationToken)
    {
        var result = await client.Operator.Subscriber(SubscriberId.Parse(id)).RevertReleaseAsync(request, cancellationToken);
        return new RevertReport(id, request.Release, result.Before, result.Sequence, result.Restored);
    }
}
