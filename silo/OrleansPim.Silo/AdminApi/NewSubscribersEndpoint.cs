using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Mvc;
using OrleansPim.Client;
using OrleansPim.Client.Administration;
using OrleansPim.Contracts.Access;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Silo.Security.Actions;
using OrleansPim.Silo.Security.Audit;
using OrleansPim.Silo.Security.Roles;
using OrleansPim.Silo.Subscribers;
using OrleansPim.Silo.Subscribers.Accounts;

namespace OrleansPim.Silo.AdminApi;

/// <summary>Admin routes that add the subscribers of a list in batches, and reissue their one-time links.</summary>
/// <remarks>All batches name the same list, so they count as one admin action. The key is in the body, which the audit log does not record.</remarks>
internal static class NewSubscribersEndpoint
{
    private static readonly RoundPace Pace = new(SubscriberListEndpoints.MaximumParallel, SubscriberListEndpoints.Patience);

    public static void MapNewSubscribers(this IEndpointRouteBuilder routes)
    {
        routes.MapPost("/subscribers", AddAsync).NeedsToAct(OperatorRole.Operator);
        routes.MapPost("/reissue-links", ReissueAsync).NeedsToAct(OperatorRole.Operator);
    }

    private static Task<IResult> ReissueAsync(
        [FromBody] string[] ids, int days, SubscriberRound round, PimClient client, AdminRequest admin, CancellationToken cancellationToken) =>
        admin.RunAsync(AccountActions.ReissueLink, ids, async () =>
        {
            if (days < 1 || days > LinkRequest.MaximumLifetime.Days)
                throw new InvalidException(InvalidReason.Limit, $"A link must be valid for 1 to {LinkRequest.MaximumLifetime.Days} days.");
            return await SubscriberListEndpoints.TreatAsync(ids, round, ReissueOneAsync, SubscriberListEndpoints.MaximumParallel, cancellationToken);

            async Task<FirstSecret?> ReissueOneAsync(string id, CancellationToken stop) =>
                (await client.Operator.Subscriber(SubscriberId.Parse(id)).Access.ReissueLinkAsync(TimeSpan.FromDays(days), stop)).Link is { } link
                    ? new FirstSecret(Password: null, link.Path, link.Until)
                    : null;
        });

    private static Task<IResult> AddAsync(
        string list, NewSubscribers part, SubscriberRound round, PimClient client, AccountNumbers numbers, AdminRequest admin,
        CancellationToken cancellationToken) =>
        admin.RunAsync(new ActionKind($"add the subscribers of the list {list}", AuditRule.LogHourly), async () =>
        {
            Check(list, part);
            var device = SubscriberEndpoints.Device(part.Device ?? SubscriberEndpoints.DefaultDevice);
            var profiles = part.Subscribers.ToDictionary(one => one.Id, one => one.Profile, StringComparer.Ordinal);
            return TypedResults.Ok(await round.AskAsync(
                [.. part.Subscribers.Select(one => one.Id)],
                Pace,
                (id, stop) => AddOneAsync(client, numbers, id, NewRequest(part, id, device, profiles[id]), stop),
                static (id, failure) => new SubscriberOutcome<FirstSecret>(id, Report: null, failure),
                cancellationToken));
        });

    private static void Check(string list, NewSubscribers part)
    {
        var mistake = part switch
        {
            _ when list.Length is 0 or > AuditRecord.MaximumLength => $"The name of a list must have 1 to {AuditRecord.MaximumLength} characters.",
            not { Key.Length: >= NewSubscribers.MinimumKeyLength, Run: > 0 } =>
                $"The list key must have at least {NewSubscribers.MinimumKeyLength} characters, and run numbers start at 1.",
            not { Subscribers.Count: > 0 and <= SubscriberList.MaximumLimit } =>
                $"Each batch of a list must have 1 to {SubscriberList.MaximumLimit} subscribers.",
            _ when part.Subscribers.Select(one => one?.Id).OfType<string>().Distinct().Count() < part.Subscribers.Count =>
                "Each subscriber in a list must have an id and appear only once.",
            _ when part.LinkDays < 1 || part.LinkDays > LinkRequest.MaximumLifetime.Days =>
                $"A link must be valid for 1 to {LinkRequest.MaximumLifetime.Days} days.",
            _ => null,
        };
        if (mistake is not null)
            throw new InvalidException(InvalidReason.Limit, mistake);
    }

    // The request id depends on the kind of secret, so a caller who asked for a link cannot obtain a password with the same key.
    private static ProvisionRequest NewRequest(NewSubscribers part, string id, DeviceId device, SubscriberProfile? profile) => new()
    {
        RequestId = new RequestId(new Guid(SHA256.HashData(Encoding.UTF8.GetBytes($"{part.Key}\n{part.LinkDays is null}\n{id}")).AsSpan(0, 16))),
        Device = device,
        Profile = profile,
        LinkLifetime = part.LinkDays is { } days ? TimeSpan.FromDays(days) : null,
        Run = part.Run,
        IsNew = part.AreNew,
    };

    private static async Task<SubscriberOutcome<FirstSecret>> AddOneAsync(
        PimClient client, AccountNumbers numbers, string id, ProvisionRequest request, CancellationToken cancellationToken)
    {
        var subscriber = client.Operator.Subscriber(SubscriberId.Parse(id));
        await numbers.RequireFreeNameAsync(subscriber.Id, cancellationToken);
        var result = await subscriber.ProvisionAsync(request, cancellationToken);
        if (!result.Created)
            return new SubscriberOutcome<FirstSecret>(id, Report: null, Failure: null);
        return new SubscriberOutcome<FirstSecret>(id, new FirstSecret(result.Credential?.Password, result.Link?.Path, result.Link?.Until), Failure: null);
    }
}
