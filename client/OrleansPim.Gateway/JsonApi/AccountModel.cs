using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.JsonApi;

/// <summary>What a subscriber may want to know about all that it has here.</summary>
/// <param name="Id">The subscriber.</param>
/// <param name="CreatedAt">Since when.</param>
/// <param name="Sequence">The newest change: a restore to it undoes what comes after.</param>
/// <param name="Bytes">How much is stored, without what was deleted or replaced.</param>
/// <param name="Quota">How much may be stored, in bytes.</param>
/// <param name="Devices">What has a password.</param>
/// <param name="MassDeletions">When one device deleted much at once, oldest first.</param>
/// <param name="HistorySince">From when on a restore can go back to every moment.</param>
/// <param name="EarlierMoments">Single moments before that to which it can go back as well, oldest first.</param>
/// <param name="Restore">A restore that goes on, whether or not somebody waits for it.</param>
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
/// <param name="LastUsedAt">When it was used last, to within an hour; <see langword="null"/> if that is not known.</param>
/// <param name="ByStaff">Whether somebody of the service made its password for an existing account, and so may know it.</param>
internal sealed record AccountDeviceModel(string Name, DateTimeOffset CreatedAt, DateTimeOffset? LastUsedAt, bool ByStaff);

/// <summary>One device deleted much of a collection in a short time.</summary>
/// <param name="Device">Which device.</param>
/// <param name="Kind">addressBook, calendar or photos.</param>
/// <param name="Collection">The collection's name.</param>
/// <param name="Before">The change before it: a restore to it with "onlyMissing" brings back what was deleted.</param>
/// <param name="At">When it began.</param>
/// <param name="Items">How many items were deleted, those among them that came while it went on.</param>
/// <param name="OutOf">How many there were when it began.</param>
internal sealed record MassDeletionModel(
    string Device, [property: OneOf<CollectionKind>] string Kind, string Collection, long Before, DateTimeOffset At, int Items, int OutOf);

/// <summary>How far a restore is.</summary>
/// <param name="Since">When it began.</param>
/// <param name="Done">How many items and collections it has looked after.</param>
/// <param name="Total">Out of how many; 0 while it reads the history.</param>
internal sealed record RestoreUnderWayModel(DateTimeOffset Since, int Done, int Total);

/// <summary>That the account is deleted.</summary>
/// <param name="At">When.</param>
/// <param name="GoneAt">Until when the service's staff can bring it back.</param>
internal sealed record AccountDeletionModel(DateTimeOffset At, DateTimeOffset GoneAt);

/// <summary>What an operator did to the account.</summary>
/// <param name="At">When.</param>
/// <param name="What">What was ordered, in English words.</param>
/// <param name="Role">The role of whoever ordered it: <c>support</c>, <c>operator</c> or <c>owner</c>.</param>
internal sealed record AccountOrderModel(DateTimeOffset At, string What, string Role);
