using OrleansPim.Gateway.Requests;
using OrleansPim.Gateway.Requests.Limits;
using OrleansPim.Portal.Frame;

namespace OrleansPim.Portal.Items;

/// <summary>A contact, an event or a task with its whole body.</summary>
internal sealed record WholeItem(ItemInfo Info, byte[] Body)
{
    /// <summary>It cannot be replaced in a copy, whose <see cref="Root"/> would be outdated.</summary>
    public byte[] Body { get; } = Body;

    /// <summary>The parsed body, for a page that reads it in several places.</summary>
    /// <exception cref="ContentFormatException">The body is malformed.</exception>
    public Component Root => field ??= ComponentReader.Read(Body);

    /// <returns><see langword="null"/> if there is none.</returns>
    /// <exception cref="HttpRefusal">429 or 503: there is no memory for its body.</exception>
    public static async Task<WholeItem?> FindAsync(Visit visit, CollectionId collection, ItemName name) =>
        await FindUnreadAsync(visit, collection, name) is { } item ? await ReadAsync(visit, collection, item) : null;

    /// <summary>The item as the grain returns it, without a long body; <see langword="null"/> if there is none.</summary>
    public static async Task<Item?> FindUnreadAsync(Visit visit, CollectionId collection, ItemName name) =>
        collection.IsValid && ItemName.IsValid(name.Value) ? await visit.SubscriberOf(collection).GetItemAsync(collection, name, visit.Cancellation) : null;

    /// <exception cref="HttpRefusal">429 or 503: there is no memory for its body.</exception>
    public static async Task<WholeItem> ReadAsync(Visit visit, CollectionId collection, Item item)
    {
        if (item.Body is null)
            RequestBudget.Of(visit.Http).ReserveItem(item.Info.Length);
        var body = BodyReader.ToArray(await ItemBody.ReadAsync(visit.SubscriberOf(collection), item, visit.Cancellation));
        if (collection.Kind != CollectionKind.Photos)
            RequestBudget.Of(visit.Http).ReserveParsedItem(body);
        return new(item.Info, body);
    }

    /// <summary>The item that the address names, by its parts <c>collection</c> and <c>item</c>.</summary>
    public static Task<WholeItem?> FindAsync(Visit visit, CollectionKind kind) => FindAsync(visit, new CollectionId(kind, visit.Route("collection")), new ItemName(visit.Route("item")));
}
