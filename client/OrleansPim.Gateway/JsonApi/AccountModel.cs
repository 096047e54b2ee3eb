using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.JsonApi;

/// <summary>An overview of a subscriber's account.</summary>
/// <param name="Id">The subscriber.</param>
/// <param name="CreatedAt">When the account was created.</param>
/// <param name="Sequence">The sequence of the newest change. A restore to it undoes all later changes.</param>
/// <param name="Bytes">The stored bytes, excluding deleted and replaced items.</param>
/// <param name="Quota">How much may be stored, in bytes.</param>
/// <param name="Devices">The devices that have a password.</param>
/// <param name="MassDeletions">The mass deletions, oldest first.</param>
/// <param name="HistorySince">The start of the period in which a restore can reach any point in time.</param>
/// <param name="EarlierMoments">Individual earlier times that a restore can also reach, oldest first.</param>
/// <param name="Restore">The restore in progress, if any. It continues even if no request waits for it.</param>
internal sealed record AccountModel(
    string Id,
    DateTimeOffset CreatedAt,
    long Sequence,
    long Bytes,
    long Quota,
    IReadOnlyList<AccountDeviceModel> Devices,
    IReadOnlyList<MassDeletionModel> MassDeletions,
    DateTimeOffset HistorySince,
    IReadOnlyList<DateTimeOffset> EarlierMoments,
    RestoreUnderWayModel? Restore);

/// <summary>One device of the subscriber.</summary>
/// <param name="Name">Its label.</param>
/// <param name="CreatedAt">When its password was made.</param>
/// <param name="LastUsedAt">Its last use, to within an hour, or a day if it only reads; <see langword="null"/> if that is not known.</param>
/// <param name="ByStaff">Whether an operator created its password for an existing account, and so may know it.</param>
internal sealed record AccountDeviceModel(string Name, DateTimeOffset CreatedAt, DateTimeOffset? LastUsedAt, bool ByStaff);

/// <summary>A mass deletion: one device deleted a large part of a collection in a short time.</summary>
/// <param name="Device">The device that deleted the items.</param>
/// <param name="Kind">addressBook, calendar or photos.</param>
/// <param name="Collection">The collection's name.</param>
/// <param name="Before">The sequence before the deletion. A restore to it with "onlyMissing" recovers the items.</param>
/// <param name="At">When it began.</param>
/// <param name="Items">The number of deleted items, including those that were added after the deletion began.</param>
/// <param name="OutOf">The number of items in the collection when the deletion began.</param>
internal sealed record MassDeletionModel(
    string Device, [property: OneOf<CollectionKind>] string Kind, string Collection, long Before, DateTimeOffset At, int Items, int OutOf);

/// <summary>The progress of a restore.</summary>
/// <param name="Since">When it began.</param>
/// <param name="Done">The number of items and collections processed.</param>
/// <param name="Total">The number to process; 0 while the restore is reading the history.</param>
internal sealed record RestoreUnderWayModel(DateTimeOffset Since, int Done, int Total);

/// <summary>The result of deleting the account.</summary>
/// <param name="At">When the account was deleted.</param>
/// <param name="GoneAt">The time until which an operator can recover the account.</param>
internal sealed record AccountDeletionModel(DateTimeOffset At, DateTimeOffset GoneAt);

/// <summary>An admin action on the account.</summary>
/// <param name="At">The time of the action.</param>
/// <param name="What">A description of the action, in English.</param>
/// <param name="Role">The operator's role: <c>support</c>, <c>operator</c> or <c>owner</c>.</param>
internal sealed record AccountOrderModel(DateTimeOffset At, string What, string Role);
