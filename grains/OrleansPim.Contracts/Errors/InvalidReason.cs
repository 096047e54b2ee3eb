namespace OrleansPim.Contracts.Errors;

/// <summary>Which rule a request broke.</summary>
[GenerateSerializer, Alias("pim.InvalidReason")]
public enum InvalidReason
{
    /// <summary>Not a subscriber id.</summary>
    SubscriberId = 1,

    /// <summary>No such subscriber was ever provisioned.</summary>
    UnknownSubscriber = 2,

    /// <summary>Not a collection id.</summary>
    CollectionId = 3,

    /// <summary>Not an item name.</summary>
    ItemName = 4,

    /// <summary>Not a device id.</summary>
    DeviceId = 5,

    /// <summary>The empty request id, or one that was used for something else before: nothing was done.</summary>
    RequestId = 6,

    /// <summary>No change, or more than <see cref="ChangeRequest.MaximumChanges"/>.</summary>
    ChangeCount = 7,

    /// <summary>An item, a property or the whole request is over its limit.</summary>
    TooLarge = 8,

    /// <summary>A page limit outside its range.</summary>
    Limit = 9,

    /// <summary>A content reference that is malformed.</summary>
    Content = 10,

    /// <summary>A property's name or value.</summary>
    Property = 11,

    /// <summary>Content that was not uploaded, or was deleted as garbage before anything named it: upload it again.</summary>
    ContentMissing = 12,

    /// <summary>The silo that answers runs the release whose changes are to be reverted: replace the silos first.</summary>
    ReleaseInUse = 13,

    /// <summary>The subscriber is not held, or for something that cannot be accepted.</summary>
    NotHeld = 14,

    /// <summary>The history has a gap since a part of it is lost, and what was asked for lies in it.</summary>
    HistoryLost = 15,

    /// <summary>The account is not deleted.</summary>
    NotDeleted = 16,

    /// <summary>A body that is no vCard or calendar object, or not the one that its change names. The client library finds it, before anything is sent.</summary>
    Format = 17,

    /// <summary>There is no such collection, and so nothing to list or to follow. The client library says it.</summary>
    CollectionMissing = 18,

    /// <summary>A part of a profile has not the shape that it needs, or the account is deleted.</summary>
    Profile = 19,

    /// <summary>A share with oneself, with nobody, or of what is neither a calendar nor an address book.</summary>
    Share = 30,

    /// <summary>An argument is malformed, or does not fit the other arguments or the account.</summary>
    Argument = 35,

    /// <summary>The change, item or moment that the request names is not in the history.</summary>
    NotFound = 36,

    /// <summary>A secret link or a feed has not the shape that it needs.</summary>
    Feed = 40,

    /// <summary>The caller has written into another subscriber's ledger too often. Unlike the other reasons this one passes: ask again later.</summary>
    RateLimited = 55,
}
