using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.Dav.Rfc6638Scheduling;

/// <summary>Serves the messages of the inbox as the items of a collection, for one request. The outbox is always empty.</summary>
internal sealed class BoxSource(SubscriberClient own, SubscriberScheduling scheduling, CollectionInfo box) : ICollectionSource
{
    private Dictionary<ItemName, InboxMessage>? _messages;

    public CollectionId Id => box.Id;

    public CollectionOrigin Origin => box.Origin!;

    /// <summary>Returns the client for a collection that has the name of a box. If the subscriber has no boxes, it is an ordinary calendar.</summary>
    public static async Task<SubscriberClient> OpenAsync(PimClient client, SubscriberClient own, CollectionId id, HttpContext http)
    {
        // The returned client caches this SubscriberInfo, so a request for a fresh read must be honoured now; later it would not reach the grain.
        await FreshRead.EnsureAsync(http.Request, own, http.RequestAborted);
        var info = await own.GetInfoAsync(ReadConsistency.Bounded, http.RequestAborted);
        return SchedulingBoxes.AreOffered(info) ? own.With(info, new BoxSource(own, client.SchedulingOf(own), SchedulingBoxes.Describe(info, id))) : own;
    }

    public Task<CollectionInfo?> DescribeAsync(ReadConsistency consistency, CancellationToken cancellationToken) => Task.FromResult<CollectionInfo?>(box);

    // The inbox is so small that it always fits into one page.
    public async Task<ItemPage?> ListAsync(ListRequest request, CancellationToken cancellationToken) =>
        new() { Items = [.. (await ReadAsync(cancellationToken)).Values.Select(ToItem)], Collection = box };

    public async Task<IReadOnlyList<Item?>> GetItemsAsync(IReadOnlyList<ItemName> names, CancellationToken cancellationToken)
    {
        var messages = await ReadAsync(cancellationToken);
        return [.. names.Select(name => messages.TryGetValue(name, out var message) ? ToItem(message) : null)];
    }

    // The inbox keeps no tombstones, so a sync could not report removals.
    public Task<SyncPage?> SyncAsync(SyncRequest request, CancellationToken cancellationToken) =>
        throw HttpRefusal.Refused(Preconditions.SupportedReport, "A scheduling collection has no sync token. Compare its CTag, and list it with PROPFIND.");

    public async Task<ChangeResult> ChangeAsync(ChangeRequest request, CancellationToken cancellationToken) =>
        (request.Changes is [DeleteItem delete] ? await RemoveAsync(request, delete, cancellationToken) : RefusalReason.NotAllowed) is { } reason
            ? new ChangeResult { Sequence = 0, Refusal = new ChangeRefusal(0, reason) }
            : new ChangeResult { Sequence = 0, Outcomes = [default] };

    public Task<byte[]?> ReadChunkAsync(ChunkId chunk, CancellationToken cancellationToken) => own.ReadChunkAsync(chunk, cancellationToken);

    private static ItemName NameOf(InboxMessage message) => new($"{message.Id:N}.ics");

    private static ETag TagOf(InboxMessage message) => new(message.Content.Sha256[..ETag.Length]);

    // A message never changes, so its condition need not be checked in the commit.
    private async Task<RefusalReason?> RemoveAsync(ChangeRequest request, DeleteItem delete, CancellationToken cancellationToken) =>
        !(await ReadAsync(cancellationToken)).TryGetValue(delete.Name, out var message) ? RefusalReason.ItemMissing
        : delete.IfMatch is { } tag && tag != TagOf(message) ? RefusalReason.PreconditionFailed
        : await scheduling.ChangeAsync(request.RequestId, request.Device, new RemoveInboxMessage(message.Id, KeepsWaiting: true), cancellationToken);

    private async ValueTask<Dictionary<ItemName, InboxMessage>> ReadAsync(CancellationToken cancellationToken) => _messages ??= Id == SchedulingBoxes.Inbox
        ? (await scheduling.GetInboxAsync(cancellationToken)).Messages.Where(message => !message.IsHidden).ToDictionary(NameOf)
        : [];

    private Item ToItem(InboxMessage message) => new()
    {
        Info = new ItemInfo
        {
            Collection = Id,
            Name = NameOf(message),
            Uid = message.Uid,
            Component = "VEVENT",
            ContentType = $"{CalendarObject.MediaType}; charset=utf-8",
            Length = message.Content.Length,
            ETag = TagOf(message),
            Sequence = box.Sequence,
            CreatedAt = message.ReceivedAt,
            ModifiedAt = message.ReceivedAt,
            Content = message.Content,
        },
    };
}
