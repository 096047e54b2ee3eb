using OrleansPim.Gateway.Dav.Dispatch;
using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.Dav.Rfc6638Scheduling;

/// <summary>Lets <c>If-Match</c> name an event's schedule tag, which is the ETag of the last body that a person stored.</summary>
/// <remarks>
/// Delivery statuses change the ETag a moment after every invitation. Without this, a client that knows no schedule tags would report a conflict for the next
/// edit. The change is repeated as under <c>If-Schedule-Tag-Match</c>, so the replies that have arrived are kept.
/// </remarks>
internal static class ScheduleTagFallback
{
    /// <summary>Commits the change of a PUT or DELETE. Only a failed <c>If-Match</c> on a calendar item costs further calls.</summary>
    public static async Task<ChangeResult> ChangeAsync(DavCall call, Change change)
    {
        var result = await call.Subscriber.ChangeAsync(call.Device, [change], call.Cancellation);
        return result.Refusal is { Reason: RefusalReason.PreconditionFailed } && UnderScheduleTag(change) is var (tag, repeated)
            && (await call.Subscriber.GetItemAsync(call.Path.Collection, call.Path.Item, call.Cancellation))?.Info is { } item && Matches(call, item, tag)
            ? await call.Subscriber.ChangeAsync(call.Device, [repeated], call.Cancellation)
            : result;
    }

    /// <summary>Whether the tag is the item's schedule tag, and comes from <c>If-Match</c> rather than from another condition.</summary>
    public static bool Matches(DavCall call, ItemInfo item, ETag tag) =>
        item.ScheduleTag == tag && EntityTags.IsSame(call.Http.Request.Headers.IfMatch.ToString(), tag);

    private static (ETag Tag, Change Change)? UnderScheduleTag(Change change) => change switch
    {
        PutItem { IfMatch: { } tag, Scheduling: { IfScheduleTagMatch: null } intent } put =>
            (tag, put with { IfMatch = null, Scheduling = intent with { IfScheduleTagMatch = tag } }),
        DeleteItem { IfMatch: { } tag, Scheduling: { IfScheduleTagMatch: null } intent } delete =>
            (tag, delete with { IfMatch = null, Scheduling = intent with { IfScheduleTagMatch = tag } }),
        _ => null,
    };
}
