using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;

namespace OrleansPim.Grains.Items;

/// <summary>Checks whether an item may be stored in a collection under a name. Pure.</summary>
internal static class Placement
{
    private const string ContactComponent = "VCARD";

    /// <summary>Returns the refusal, or <see langword="null"/> if the item may be stored.</summary>
    /// <param name="state">The state against which limits are checked.</param>
    /// <param name="collection">The target collection.</param>
    /// <param name="name">The target name.</param>
    /// <param name="component">The component in its body.</param>
    /// <param name="existing">The item that has this name now, if any.</param>
    public static Step? Check(SubscriberState state, CollectionState collection, string name, string? component, StoredItem? existing)
    {
        var id = collection.Id;
        var isAccepted = id.Kind switch
        {
            CollectionKind.AddressBook => component is null or "" or ContactComponent,
            CollectionKind.Calendar => collection.Stored.Components.Contains(component ?? string.Empty),
            _ => true,
        };
        if (!isAccepted)
            return Step.Refuse(RefusalReason.ComponentNotAccepted);
        if (id.Kind == CollectionKind.Photos && state.FindCollection(id with { Name = id.Name.Length == 0 ? name : $"{id.Name}/{name}" }) is not null)
            return Step.Refuse(RefusalReason.CollectionExists);
        return existing is null && state.ItemsAgainst(id.Kind) is >= SubscriberLimits.Items and var items
            ? Step.Refuse(new ReachedLimit(LimitKind.Items, items, SubscriberLimits.Items))
            : null;
    }
}
