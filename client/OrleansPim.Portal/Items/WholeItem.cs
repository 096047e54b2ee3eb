using OrleansPim.Gateway.Requests;
using OrleansPim.Portal.Frame;

namespace OrleansPim.Portal.Items;

/// <summary>A contact, an event or a task with its whole body.</summary>
internal sealed record WholeItem(ItemInfo Info, byte[] Body)
{
    /// <returns><see langword="null"/> if there is none.</returns>
    public static async Task<WholeItem?> FindAsync(Visit visit, CollectionId collection, ItemName name) =>
        collection.IsValid && ItemName.IsValid(name.Value)
        && await visit.SubscriberOf(collection).GetItemAsync(collection, name, visit.Cancellation) is { } item
            ? new(item.Info, BodyReader.ToArray(await ItemBody.ReadAsync(visit.SubscriberOf(collection), item, visit.Cancellation)))
            : null;

    /// <summary>The item that the address names, by its parts <c>collection</c> and <c>item</c>.</summary>
    public static Task<WholeItem?> FindAsync(Visit visit, CollectionKind kind) => FindAsync(visit, new CollectionId(kind, visit.Route("collection")), new ItemName(visit.Route("item")));
}
