namespace OrleansPim.Client;

/// <summary>Lets the <c>IfMatch</c> of a person's change of an event name its schedule tag, which is the ETag of the last body that a person stored.</summary>
/// <remarks>
/// Delivery statuses change the ETag a moment after every invitation, so an organizer's next edit would be a conflict. The change is sent under
/// <see cref="SchedulingIntent.IfScheduleTagMatch"/> instead, which the grain checks with the commit, and which keeps the replies that have arrived.
/// A caller's request id is never replaced, so the request takes effect once (rule L4): the grain does not compare the conditions of a retry.
/// </remarks>
internal static class ScheduleTagRule
{
    /// <summary>Sends a request again if its failed condition names the event's schedule tag. Otherwise it returns the refusal.</summary>
    /// <param name="subscriber">The client that serves the collections.</param>
    /// <param name="request">The request.</param>
    /// <param name="refused">The result of the first attempt.</param>
    /// <param name="ids">Gives the second attempt a new id if the caller has not chosen one; otherwise <see langword="null"/>.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public static async Task<ChangeResult> RetryAsync(
        SubscriberClient subscriber, ChangeRequest request, ChangeResult refused, RequestIdSource? ids, CancellationToken cancellationToken)
    {
        if (refused.Refusal is not { Index: var index } || ConditionOf(request.Changes[index]) is null)
            return refused;
        var converted = await ConvertAsync(subscriber, request, cancellationToken).ConfigureAwait(false);
        return ConditionOf(converted.Changes[index]) is null
            ? await subscriber.RouteAsync(converted with { RequestId = ids?.Next() ?? request.RequestId }, cancellationToken).ConfigureAwait(false)
            : refused;
    }

    /// <summary>Replaces each <c>IfMatch</c> that names the schedule tag of its event.</summary>
    public static async Task<ChangeRequest> ConvertAsync(SubscriberClient subscriber, ChangeRequest request, CancellationToken cancellationToken)
    {
        if (request.Changes?.Any(change => ConditionOf(change) is not null) is not true)
            return request;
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
