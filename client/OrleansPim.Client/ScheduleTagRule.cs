namespace OrleansPim.Client;

/// <summary>Lets the <c>IfMatch</c> of a person's change of an event name its schedule tag, which is the ETag of the last body that a person stored.</summary>
/// <remarks>
/// Delivery statuses change the ETag a moment after every invitation, so an organizer's next edit would be a conflict. The change is sent under
/// <see cref="SchedulingIntent.IfScheduleTagMatch"/> instead, which the grain checks with the commit, and which keeps the replies that have arrived.
/// A caller's request id is never replaced, so the request takes effect once (rule L4): the grain does not compare the conditions of a retry.
/// </remarks>
internal static class ScheduleTagRule
{
    /// <summary>Commits a request. A first attempt costs further calls only after a failed condition on an event.</summary>
    /// <param name="subscriber">The client that serves the collections.</param>
    /// <param name="request">The request.</param>
    /// <param name="ids">Gives the second attempt a new id if the caller has not chosen one; otherwise <see langword="null"/>.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public static Task<ChangeResult> ChangeAsync(
        SubscriberClient subscriber, ChangeRequest request, RequestIdSource? ids, CancellationToken cancellationToken) =>
        request.Changes?.Any(change => ConditionOf(change) is not null) is true
            ? ChangeEventsAsync(subscriber, request, ids, cancellationToken)
            : subscriber.RouteAsync(request, cancellationToken);

    private static async Task<ChangeResult> ChangeEventsAsync(
        SubscriberClient subscriber, ChangeRequest request, RequestIdSource? ids, CancellationToken cancellationToken)
    {
        // The refusal of a repeated request is recorded under its id, so such a request has only one attempt.
        if (request.IsRepeated)
            request = await ConvertAsync(subscriber, request, cancellationToken).ConfigureAwait(false);
        var result = await subscriber.RouteAsync(request, cancellationToken).ConfigureAwait(false);
        if (request.IsRepeated || result.Refusal is not { Reason: RefusalReason.PreconditionFailed, Index: var index }
            || ConditionOf(request.Changes[index]) is null)
        {
            return result;
        }

        var converted = await ConvertAsync(subscriber, request, cancellationToken).ConfigureAwait(false);
        return ConditionOf(converted.Changes[index]) is null
            ? await subscriber.RouteAsync(converted with { RequestId = ids?.Next() ?? request.RequestId }, cancellationToken).ConfigureAwait(false)
            : result;
    }

    private static async Task<ChangeRequest> ConvertAsync(SubscriberClient subscriber, ChangeRequest request, CancellationToken cancellationToken)
    {
        var changes = request.Changes.ToArray();
        for (var index = 0; index < Math.Min(changes.Length, ChangeRequest.MaximumChanges); index++)
        {
            if (ConditionOf(changes[index]) is var (name, tag)
                && (await subscriber.GetItemAsync(changes[index].Collection, name, cancellationToken).ConfigureAwait(false))?.Info.ScheduleTag == tag)
            {
                changes[index] = changes[index] switch
                {
                    PutItem put => put with { IfMatch = null, Scheduling = put.Scheduling! with { IfScheduleTagMatch = tag } },
                    DeleteItem delete => delete with { IfMatch = null, Scheduling = delete.Scheduling! with { IfScheduleTagMatch = tag } },
                    var other => other,
                };
            }
        }

        return request with { Changes = changes };
    }

    private static (ItemName Name, ETag Tag)? ConditionOf(Change change) => change switch
    {
        PutItem { IfMatch: { } tag, Scheduling.IfScheduleTagMatch: null } put => (put.Name, tag),
        DeleteItem { IfMatch: { } tag, Scheduling.IfScheduleTagMatch: null } delete => (delete.Name, tag),
        _ => null,
    };
}
