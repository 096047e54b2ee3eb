namespace OrleansPim.Contracts.Changes;

/// <summary>Specifies why a change was refused.</summary>
[GenerateSerializer, Alias("pim.RefusalReason")]
public enum RefusalReason
{
    /// <summary>The item has a different ETag, or exists although it must not.</summary>
    PreconditionFailed = 1,

    /// <summary>The item does not exist.</summary>
    ItemMissing = 2,

    /// <summary>The collection or its parent folder does not exist.</summary>
    CollectionMissing = 3,

    /// <summary>The collection already exists, or an item has its name.</summary>
    CollectionExists = 4,

    /// <summary>Another item in the collection has the UID, or the item to replace has a different UID.</summary>
    UidConflict = 5,

    /// <summary>The calendar does not accept the component.</summary>
    ComponentNotAccepted = 6,

    /// <summary>The subscriber's limit on items, collections or devices is reached.</summary>
    LimitReached = 7,

    /// <summary>The operation is not allowed on this collection, for example copying it into itself.</summary>
    NotAllowed = 8,

    /// <summary>The change would exceed the subscriber's storage quota.</summary>
    QuotaExceeded = 9,

    /// <summary>The collection must be empty, but it or a subfolder contains items.</summary>
    CollectionNotEmpty = 10,

    /// <summary>The collection is a default collection, which cannot be deleted, moved or replaced.</summary>
    DefaultCollection = 11,

    /// <summary>The subscriber's silo runs a version that does not know the access level. The client library reports this. Retry after the upgrade.</summary>
    UpgradePending = 12,

    /// <summary>The components of an event name different organizers.</summary>
    DifferentOrganizers = 13,

    /// <summary>A guest changed the organizer of an event.</summary>
    OrganizerChanged = 14,

    /// <summary>
    /// A guest changed a copy of an event from before the organizer's latest message, or a changed answer crossed that guest's reply. Read the event again,
    /// and repeat the change.
    /// </summary>
    OutdatedInvitation = 15,
}
