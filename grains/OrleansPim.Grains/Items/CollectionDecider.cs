using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;

namespace OrleansPim.Grains.Items;

/// <summary>Decides changes of whole collections. Pure.</summary>
internal static class CollectionDecider
{
    private static readonly string[] KnownComponents = ["VEVENT", "VTODO", "VJOURNAL", "VFREEBUSY"];
    private static readonly string[] UsualComponents = ["VEVENT", "VTODO"];

    private static readonly (CollectionId Id, string[] Components)[] Defaults =
    [
        (CollectionId.Contacts, []),

        // Many clients support only one calendar, and store all kinds of components in it.
        (CollectionId.Calendar, ["VEVENT", "VTODO", "VJOURNAL"]),
        (CollectionId.Tasks, ["VTODO"]),
        (CollectionId.Photos, []),
    ];

    /// <summary>Returns the mutations that create the default collections.</summary>
    public static IEnumerable<Mutation> CreateDefaults() => Defaults.Select(collection => Create(collection.Id, collection.Components, null));

    /// <summary>Whether this is a default collection. It must always exist, because phones are configured with its address.</summary>
    public static bool IsDefault(CollectionId id) => Defaults.Any(always => always.Id == id);

    public static Step Decide(SubscriberState state, CreateCollection change)
    {
        var id = change.Collection;
        if (state.FindCollection(id) is not null)
            return Step.Refuse(RefusalReason.CollectionExists);
        if (CheckParent(state, id) is { } reason)
            return Step.Refuse(reason);
        var collections = state.CollectionsAgainst(id.Kind);
        var maximum = KindLimits.MaximumCollectionsOf(id.Kind);
        if (collections >= maximum)
            return Step.Refuse(new ReachedLimit(LimitKind.Collections, collections, maximum));
        var components = change.Components.Distinct(StringComparer.Ordinal).ToArray();
        if (id.Kind != CollectionKind.Calendar)
            components = [];
        else if (components.Length == 0)
            components = UsualComponents;
        else if (components.Except(KnownComponents).Any())
            return Step.Refuse(RefusalReason.ComponentNotAccepted);

        var properties = PropertyList.Change(null, PropertyList.ToChanges(change.Properties!));
        return Step.Do(Create(id, components, properties), created: true);
    }

    public static Step Decide(SubscriberState state, CollectionState collection, DeleteCollection change)
    {
        if (IsDefault(collection.Id))
            return Step.Refuse(RefusalReason.DefaultCollection);
        if (change.UnchangedSince is { } seen && FolderTree.SequenceOf(state, collection) > seen)
            return Step.Refuse(RefusalReason.PreconditionFailed);
        return change.MustBeEmpty && FolderTree.CountItems(state, collection) > 0
            ? Step.Refuse(RefusalReason.CollectionNotEmpty)
            : Step.Do(Remove(state, collection), created: false);
    }

    /// <summary>Returns the mutations that delete a collection with its contents. A subfolder leaves a tombstone in its parent.</summary>
    public static IReadOnlyList<Mutation> Remove(SubscriberState state, CollectionState collection) =>
    [
        .. FolderTombstone.Leave(state, collection),
        new Mutation { CollectionDeleted = new CollectionDeleted { Key = collection.Stored.Key, Items = FolderTree.CountItems(state, collection) } },
        .. KeepLimit(state, collection.Id),
    ];

    /// <summary>Returns the mutations that keep the parent within its tombstone limit when a folder is removed.</summary>
    public static IEnumerable<Mutation> KeepLimit(SubscriberState state, CollectionId gone) =>
        FolderTree.ParentOf(gone) is { } above && state.FindCollection(above) is { } parent ? TombstoneLimit.Keep(parent) : [];

    /// <summary>Returns a refusal if a photo folder's parent is missing or contains a photo of the same name.</summary>
    public static RefusalReason? CheckParent(SubscriberState state, CollectionId id)
    {
        if (FolderTree.ParentOf(id) is not { } above)
            return null;
        if (state.FindCollection(above) is not { } parent)
            return RefusalReason.CollectionMissing;
        return parent.Items.Find(FolderTree.LeafOf(id)) is null ? null : RefusalReason.CollectionExists;
    }

    public static Step Decide(CollectionState collection, PutCollectionProperties change)
    {
        var mutation = new CollectionPropertiesSet { Key = collection.Stored.Key };
        mutation.Changes.AddRange(PropertyList.ToChanges(change.Properties));
        var after = PropertyList.Change(collection.Stored.Properties, mutation.Changes);
        return PropertyLimit.FindForCollection(collection.Id, collection.Stored.Properties, after) is { } limit
            ? Step.Refuse(limit)
            : Step.Do(new Mutation { CollectionPropertiesSet = mutation }, created: false);
    }

    private static Mutation Create(CollectionId id, IEnumerable<string> components, StoredProperties? properties)
    {
        var collection = new StoredCollection { Key = id.ToKey(), Properties = properties };
        collection.Components.AddRange(components);
        return new Mutation { CollectionCreated = new CollectionCreated { Collection = collection } };
    }
}
