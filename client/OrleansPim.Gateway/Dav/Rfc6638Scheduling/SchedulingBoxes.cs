using System.Collections.ObjectModel;
using OrleansPim.Gateway.Dav.Dispatch;
using OrleansPim.Gateway.Dav.Resources;
using OrleansPim.Gateway.Dav.Rfc4918WebDav;
using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.Dav.Rfc6638Scheduling;

/// <summary>The scheduling inbox and outbox in the calendar home (RFC 6638 sections 2.1 and 2.2). Neither is a collection of the ledger.</summary>
/// <remarks>The names avoid "inbox" and "outbox", which calendars may have. A subscriber whose own calendar has the name of a box gets no boxes.</remarks>
internal static class SchedulingBoxes
{
    private static readonly CollectionOrigin Origin = new() { IsReadOnly = true };

    public static CollectionId Inbox { get; } = new(CollectionKind.Calendar, "scheduling-inbox");

    public static CollectionId Outbox { get; } = new(CollectionKind.Calendar, "scheduling-outbox");

    /// <summary>Whether the subscriber has both boxes.</summary>
    public static bool AreOffered(SubscriberInfo? info) =>
        info?.Scheduling is { IsActive: true } && !info.Collections.Any(collection => collection.Origin is null && Named(collection.Id) is not null);

    /// <summary>Asks whether the subscriber of a request has both boxes.</summary>
    public static async Task<bool> AreOfferedAsync(DavCall call) => AreOffered(await call.Subscriber.GetInfoAsync(ReadConsistency.Bounded, call.Cancellation));

    /// <summary>The box that has this name if it is offered.</summary>
    public static SchedulingBox? Named(CollectionId id) => id == Inbox ? SchedulingBox.Inbox : id == Outbox ? SchedulingBox.Outbox : null;

    /// <summary>The box that a request addresses, or that holds the addressed message.</summary>
    public static SchedulingBox? Of(DavCall call) => call.Subscriber.Source is BoxSource source ? Named(source.Id) : null;

    /// <summary>The box that a resource is, or that holds it.</summary>
    public static SchedulingBox? Of(DavResource resource, PropertyContext context) =>
        context.OriginOf(resource) is null ? null : Named(resource.Item?.Collection ?? resource.Collection!.Id);

    /// <summary>The boxes in a subscriber's home.</summary>
    public static IReadOnlyList<CollectionInfo> List(SubscriberInfo info) => AreOffered(info) ? [Describe(info, Inbox), Describe(info, Outbox)] : [];

    /// <summary>Describes a box without reading its messages, so its item count is 0.</summary>
    public static CollectionInfo Describe(SubscriberInfo info, CollectionId id) => new()
    {
        Id = id,
        Components = ["VEVENT"],
        Properties = ReadOnlyDictionary<string, string>.Empty,
        Sequence = id == Inbox ? info.Scheduling!.InboxSequence : 0,
        ItemCount = 0,
        CreatedAt = info.CreatedAt,
        CreatedSequence = 0,
        Origin = Origin with { Epoch = info.Epoch },
    };

    /// <summary>The methods of a box, or of a message in it.</summary>
    public static string[] MethodsOf(SchedulingBox box, DavPath path) =>
        path.Kind == DavPathKind.Item ? ["OPTIONS", "GET", "HEAD", "DELETE", "PROPFIND", "REPORT"]
        : box == SchedulingBox.Inbox ? ["OPTIONS", "GET", "HEAD", "PROPFIND", "PROPPATCH", "REPORT"]
        : ["OPTIONS", "GET", "HEAD", "PROPFIND", "PROPPATCH", "REPORT", "POST"];

    /// <exception cref="HttpRefusal">405: the request's method is not among <see cref="MethodsOf"/>.</exception>
    public static void CheckMethod(SchedulingBox box, DavCall call)
    {
        if (MethodsOf(box, call.Path).Contains(call.Http.Request.Method))
            return;
        throw new HttpRefusal(StatusCodes.Status405MethodNotAllowed, box == SchedulingBox.Inbox
            ? "Messages in the scheduling inbox can only be listed, read and deleted. To reply, store the event in a calendar."
            : "The scheduling outbox accepts only a POST that asks for busy time. To invite guests, store the event in a calendar.");
    }
}

/// <summary>The two scheduling collections.</summary>
internal enum SchedulingBox
{
    Inbox = 1,
    Outbox = 2,
}
