namespace OrleansPim.Client.Checks;

/// <summary>Sees what a <see cref="SubscriberClient"/> asks of the grain or of a collection source, and what they return, before any other code does.</summary>
/// <remarks>A response check records these results, and later compares them with the response that was built from them.</remarks>
internal abstract class CallObserver
{
    /// <summary>Gets the caller's name in the log of a failed check.</summary>
    public virtual string Route => FailedChecks.Library;

    /// <summary>The subscriber's information was read.</summary>
    public virtual void Described(SubscriberInfo info)
    {
    }

    /// <summary>All collections were read.</summary>
    public virtual void Enumerated(IReadOnlyList<CollectionInfo> collections)
    {
    }

    /// <summary>A page of items was read.</summary>
    public virtual void Listed(ListRequest request, ItemPage? page)
    {
    }

    /// <summary>One item was read by its name.</summary>
    public virtual void Found(CollectionId collection, ItemName name, Item? item)
    {
    }

    /// <summary>The chunks of a long body were read, and the whole was verified.</summary>
    public virtual void Downloaded(ItemInfo item, byte[] body)
    {
    }

    /// <summary>A page of changes was read.</summary>
    public virtual void Synced(SyncRequest request, SyncPage? page)
    {
    }

    /// <summary>The owner of a share answered.</summary>
    public virtual void ReadShare(ShareId share, ShareStanding standing)
    {
    }

    /// <summary>A change is about to be sent. An exception stops it.</summary>
    /// <param name="request">The change.</param>
    /// <param name="isAtOwner">Whether a share passes it on to the owner's grain. It was then seen before, as the recipient sent it.</param>
    public virtual void Changing(ChangeRequest request, bool isAtOwner)
    {
    }

    /// <summary>A change was committed or refused.</summary>
    public virtual void Changed(ChangeResult result, bool isAtOwner)
    {
    }

    /// <summary>One of the library's own checks failed in an observed call.</summary>
    public virtual void Failed()
    {
    }
}

/// <summary>Passes the results of calls to the client's <see cref="CallObserver"/>, and verifies the inline bodies among them.</summary>
internal static class ObservedCalls
{
    public static async Task<SubscriberInfo> ObserveAsync(this SubscriberClient subscriber, Task<SubscriberInfo> call)
    {
        var info = await call.ConfigureAwait(false);
        subscriber.Observer?.Described(info);
        return info;
    }

    public static async Task<IReadOnlyList<CollectionInfo>> ObserveAsync(this SubscriberClient subscriber, Task<IReadOnlyList<CollectionInfo>> call)
    {
        var collections = await call.ConfigureAwait(false);
        subscriber.Observer?.Enumerated(collections);
        return collections;
    }

    public static async Task<ItemPage?> ObserveAsync(this SubscriberClient subscriber, ListRequest request, Task<ItemPage?> call)
    {
        var page = await call.ConfigureAwait(false);
        if (page is not null && request.WithBodies)
            page = page with { Items = [.. page.Items.Select(subscriber.WithVerifiedBody)] };
        subscriber.Observer?.Listed(request, page);
        return page;
    }

    public static async Task<IReadOnlyList<Item?>> ObserveAsync(
        this SubscriberClient subscriber, CollectionId collection, IReadOnlyList<ItemName> names, Task<IReadOnlyList<Item?>> call)
    {
        var found = await call.ConfigureAwait(false);
        var items = new Item?[found.Count];
        for (var index = 0; index < items.Length; index++)
        {
            items[index] = found[index] is { } item ? subscriber.WithVerifiedBody(item) : null;
            subscriber.Observer?.Found(collection, names[index], items[index]);
        }

        return items;
    }

    public static async Task<SyncPage?> ObserveAsync(this SubscriberClient subscriber, SyncRequest request, Task<SyncPage?> call)
    {
        var page = await call.ConfigureAwait(false);
        subscriber.Observer?.Synced(request, page);
        return page;
    }

    public static async Task<SharedAnswer> ObserveAsync(this SubscriberClient owner, SharedRead read, Task<SharedAnswer> call)
    {
        var answer = await call.ConfigureAwait(false);
        owner.Observer?.ReadShare(read.Pass.Id, answer.Standing);
        return answer;
    }

    public static async Task<ChangeResult> ObserveAsync(
        this SubscriberClient subscriber, ChangeRequest request, bool isAtOwner, Func<ChangeRequest, Task<ChangeResult>> send)
    {
        subscriber.Observer?.Changing(request, isAtOwner);
        var result = await send(request).ConfigureAwait(false);
        subscriber.Observer?.Changed(result, isAtOwner);
        return result;
    }

    /// <summary>Removes an inline body that does not hash to its ETag. The item stays listed and can be replaced or deleted; only reading it fails.</summary>
    public static Item WithVerifiedBody(this SubscriberClient subscriber, Item item)
    {
        // The ETag of a body stored in chunks is only declared by its writer, so such a body is compared with its chunk's hash instead.
        if (item.Body is not { } body || BodyDigest.HasTag(body, item.Info.Content is { Chunks: [var chunk] } ? new ETag(chunk.Value) : item.Info.ETag))
            return item;
        subscriber.Fail(CheckKind.Body, "a stored body does not hash to its ETag");
        return item with { Body = null };
    }
}
