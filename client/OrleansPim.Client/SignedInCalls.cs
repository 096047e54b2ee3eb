using OrleansPim.Client.Fields;
using OrleansPim.Client.Invitations;
using OrleansPim.Client.Photos;
using OrleansPim.Client.Queries;
using OrleansPim.Client.Sharing;
using OrleansPim.Client.Uploads;
using OrleansPim.Contracts.Feeds;
using OrleansPim.Contracts.History;
using OrleansPim.Contracts.Photos;

namespace OrleansPim.Client;

/// <summary>Short forms of the calls of a signed-in client. They name its device, and make their own request id.</summary>
/// <remarks>
/// The calls on items also work in a share that the client has opened. Each throws what its long form documents.
/// The library's own retries keep the request id. To repeat a change yourself after an
/// <see cref="UnknownOutcomeException"/>, use the long form. On an operator's client, which has no device, they throw <see cref="InvalidException"/>.
/// </remarks>
public static class SignedInCalls
{
    private static readonly RequestIdSource RequestIds = new();

    /// <summary>Commits up to 100 changes atomically.</summary>
    public static Task<ChangeResult> ChangeAsync(this ISubscriberClient client, IReadOnlyList<Change> changes, CancellationToken cancellationToken = default) =>
        client.ChangeAsync(DeviceOf(client), changes, cancellationToken);

    /// <summary>Deletes an item. With <paramref name="ifMatch"/>, the deletion is refused if the item has another ETag.</summary>
    public static Task<ChangeResult> DeleteItemAsync(
        this ISubscriberClient client, CollectionId collection, ItemName name, ETag? ifMatch = null, CancellationToken cancellationToken = default) =>
        client.ChangeAsync([new DeleteItem { Collection = collection, Name = name, IfMatch = ifMatch }], cancellationToken);

    /// <summary>Deletes an item under an idempotency key, so that a retry returns the first result. Without one, a new key is generated.</summary>
    public static Task<ChangeResult> DeleteItemAsync(
        this ISubscriberClient client, CollectionId collection, ItemName name, ETag? ifMatch, RequestId? requestId,
        CancellationToken cancellationToken = default)
    {
        var deletion = new DeleteItem { Collection = collection, Name = name, IfMatch = ifMatch };
        var request = new ChangeRequest { RequestId = requestId ?? RequestIds.Next(), Device = DeviceOf(client), Changes = [deletion] };
        return client.ChangeAsync(request, cancellationToken);
    }

    /// <summary>Lists the collections for a device, which may delete those that the list lacks.</summary>
    /// <exception cref="UnavailableException">The list is paused, because a restore or a recovery may have lost collections.</exception>
    public static async Task<IReadOnlyList<CollectionInfo>> ListCollectionsAsync(this ISubscriberClient client, CancellationToken cancellationToken = default)
    {
        // The grain cannot refuse this list, because uploads need it too.
        var collections = await client.GetCollectionsAsync(cancellationToken).ConfigureAwait(false);
        var info = await client.GetInfoAsync(ReadConsistency.Bounded, cancellationToken).ConfigureAwait(false);
        var paused = info.ListingPause?.Listings ?? PausedListings.None;

        // The list has the photo folders, of which a restore may have removed some.
        if (paused.HasFlag(PausedListings.Collections) || paused.HasFlag(PausedListings.PhotoChanges))
            throw UnavailableException.OfPausedListing();
        return collections;
    }

    /// <summary>Lists a whole collection, ordered by name. A missing collection throws, and is never reported as empty.</summary>
    public static IAsyncEnumerable<Item> ListItemsAsync(
        this ISubscriberClient client, CollectionId collection, CancellationToken cancellationToken = default) =>
        client.ListItemsAsync(new ListRequest { Collection = collection }, cancellationToken);

    /// <summary>Yields the changes since a position, or all items if it is <see langword="null"/>, in at least one page.</summary>
    public static IAsyncEnumerable<ChangePage> CatchUpAsync(
        this ISubscriberClient client, CollectionId collection, string? position, CancellationToken cancellationToken = default) =>
        client.CatchUpAsync(collection, position, DeviceOf(client), cancellationToken);

    /// <summary>Yields the changes since a position, and then further changes as they happen.</summary>
    public static IAsyncEnumerable<ChangePage> FollowAsync(
        this ISubscriberClient client, CollectionId collection, string? position, CancellationToken cancellationToken = default) =>
        client.FollowAsync(collection, position, DeviceOf(client), cancellationToken);

    /// <summary>Gets the subscriber's devices, collections, shares and storage use, which may miss another cluster's changes of the last 5 s.</summary>
    /// <remarks>It also answers while listings are paused, so give a device the list of <see cref="ListCollectionsAsync"/>.</remarks>
    public static Task<SubscriberInfo> GetInfoAsync(this ISubscriberClient client, CancellationToken cancellationToken = default) =>
        client.GetInfoAsync(ReadConsistency.Bounded, cancellationToken);

    /// <summary>Replaces the subscriber's profile.</summary>
    public static Task SetProfileAsync(this ISignedInClient client, SubscriberProfile profile, CancellationToken cancellationToken = default) =>
        client.SetProfileAsync(RequestIds.Next(), client.Device, profile, cancellationToken);

    /// <summary>Adds a device with data rights, and returns its password. The client must own the account.</summary>
    public static Task<AddDeviceResult> AddDeviceAsync(this ISignedInClient client, DeviceId device, CancellationToken cancellationToken = default) =>
        client.AddDeviceAsync(RequestIds.Next(), device, cancellationToken);

    /// <summary>Revokes a device, and returns whether it existed. The client must own the account.</summary>
    public static Task<bool> RevokeDeviceAsync(this ISignedInClient client, DeviceId device, CancellationToken cancellationToken = default) =>
        client.RevokeDeviceAsync(RequestIds.Next(), device, cancellationToken);

    /// <summary>Reads one page of the changes since a position, with their bodies.</summary>
    public static Task<ChangePage> ReadChangesAsync(
        this SubscriberQueries queries, CollectionId collection, string? position, CancellationToken cancellationToken = default) =>
        queries.ReadChangesAsync(collection, position, queries.OwnDevice, cancellationToken);

    /// <summary>Undoes events of the history.</summary>
    public static Task<UndoResult> UndoAsync(this SubscriberHistory history, IReadOnlyList<ChangeSpan> spans, CancellationToken cancellationToken = default) =>
        history.UndoAsync(new UndoRequest { Order = RequestIds.Next(), By = history.OwnDevice, Spans = spans }, cancellationToken);

    /// <summary>Brings back the items of mass deletions.</summary>
    public static Task<UndoResult> UndoMassDeletionAsync(
        this SubscriberHistory history, IReadOnlyList<MassDeletion> deletions, CancellationToken cancellationToken = default) =>
        history.UndoMassDeletionAsync(deletions, RequestIds.Next(), history.OwnDevice, cancellationToken);

    /// <summary>Offers a collection to another subscriber, or changes the access of its share.</summary>
    /// <returns><see langword="null"/> on success; otherwise why nothing was offered.</returns>
    public static Task<RefusalReason?> GiveAsync(this SubscriberShares shares, GiveShare share, CancellationToken cancellationToken = default) =>
        shares.GiveAsync(RequestIds.Next(), shares.OwnDevice, share, cancellationToken);

    /// <summary>Revokes a share.</summary>
    public static Task EndAsync(this SubscriberShares shares, EndShare share, CancellationToken cancellationToken = default) =>
        shares.EndAsync(RequestIds.Next(), shares.OwnDevice, share, cancellationToken);

    /// <summary>Accepts or declines a share that was offered.</summary>
    public static Task<bool> AnswerAsync(this SubscriberShares shares, ShareId share, ShareState state, CancellationToken cancellationToken = default) =>
        shares.AnswerAsync(RequestIds.Next(), shares.OwnDevice, share, state, cancellationToken);

    /// <summary>Copies an accepted share into a new collection of the subscriber.</summary>
    /// <returns><see langword="null"/> if there is no such share, or it has ended.</returns>
    public static Task<ShareCopyResult?> CopyAsync(this SubscriberShares shares, ShareId share, CancellationToken cancellationToken = default) =>
        shares.CopyAsync(shares.OwnDevice, share, cancellationToken);

    /// <summary>Answers the invitation that an event of a calendar holds.</summary>
    public static Task<AnswerResult> AnswerAsync(
        this SubscriberScheduling scheduling, CollectionId calendar, ItemName name, InvitationAnswer answer, CancellationToken cancellationToken = default) =>
        scheduling.AnswerAsync(name, new InvitationReply(RequestIds.Next(), scheduling.OwnDevice, calendar, answer), cancellationToken);

    /// <summary>Answers a stranger's waiting invitation, and stores its event in a calendar.</summary>
    public static Task<AnswerResult> AnswerPendingAsync(
        this SubscriberScheduling scheduling, Guid invitation, CollectionId calendar, InvitationAnswer answer, CancellationToken cancellationToken = default) =>
        scheduling.AnswerPendingAsync(invitation, new InvitationReply(RequestIds.Next(), scheduling.OwnDevice, calendar, answer), cancellationToken);

    /// <summary>Changes the inbox, the blocked senders or the options of scheduling.</summary>
    public static Task<RefusalReason?> ChangeAsync(
        this SubscriberScheduling scheduling, SchedulingChange change, CancellationToken cancellationToken = default) =>
        scheduling.ChangeAsync(scheduling.OwnDevice, change, cancellationToken);

    /// <summary>Changes the records of photos, such as their albums.</summary>
    public static Task<PhotoEditResult> EditAsync(
        this SubscriberPhotos photos, IReadOnlyList<PhotoPlace> places, PhotoEdit edit, CancellationToken cancellationToken = default) =>
        photos.EditAsync(RequestIds.Next(), photos.OwnDevice, places, edit, cancellationToken);

    /// <summary>Creates an empty album.</summary>
    /// <returns>The result, and the id that the album has if the result is committed.</returns>
    public static async Task<(ChangeResult Result, AlbumId Album)> CreateAlbumAsync(
        this SubscriberPhotos photos, string title, CancellationToken cancellationToken = default)
    {
        var requestId = RequestIds.Next();
        var result = await photos.CreateAlbumAsync(requestId, photos.OwnDevice, title, cancellationToken).ConfigureAwait(false);
        return (result, SubscriberPhotos.AlbumIdOf(requestId));
    }

    /// <summary>Chooses an album's cover by the photo's ETag, or with <see langword="null"/> removes the choice.</summary>
    public static Task<ChangeResult> SetCoverAsync(this SubscriberPhotos photos, AlbumId album, ETag? cover, CancellationToken cancellationToken = default) =>
        photos.SetCoverAsync(RequestIds.Next(), photos.OwnDevice, album, cover, cancellationToken);

    /// <summary>Renames an album.</summary>
    public static Task<ChangeResult> RenameAlbumAsync(
        this SubscriberPhotos photos, AlbumId album, string title, CancellationToken cancellationToken = default) =>
        photos.RenameAlbumAsync(RequestIds.Next(), photos.OwnDevice, album, title, cancellationToken);

    /// <summary>Deletes an album. Its photos stay.</summary>
    public static Task<ChangeResult> DeleteAlbumAsync(this SubscriberPhotos photos, AlbumId album, CancellationToken cancellationToken = default) =>
        photos.DeleteAlbumAsync(RequestIds.Next(), photos.OwnDevice, album, cancellationToken);

    /// <summary>Lists the device's unfinished uploads.</summary>
    public static Task<IReadOnlyList<UploadInfo>> ListAsync(this SubscriberUploads uploads, CancellationToken cancellationToken = default) =>
        uploads.ListAsync(uploads.OwnDevice, cancellationToken);

    /// <summary>Changes the secret calendar URLs, the birthday calendar or the external calendars.</summary>
    public static Task<RefusalReason?> ChangeAsync(this SubscriberFeeds feeds, FeedChange change, CancellationToken cancellationToken = default) =>
        feeds.ChangeAsync(feeds.OwnDevice, change, cancellationToken);

    /// <summary>Signs a device out. An owner can let it in again.</summary>
    public static Task<RefusalReason?> SignOutAsync(this SubscriberAccess access, DeviceId device, CancellationToken cancellationToken = default) =>
        access.SignOutAsync(RequestIds.Next(), device, access.OwnDevice, cancellationToken);

    /// <summary>Lets a device in again that was signed out. The client must own the account.</summary>
    public static Task<RefusalReason?> LetInAsync(this SubscriberAccess access, DeviceId device, CancellationToken cancellationToken = default) =>
        access.LetInAsync(RequestIds.Next(), device, access.OwnDevice, cancellationToken);

    private static DeviceId DeviceOf(ISubscriberClient client) => client switch
    {
        ISignedInClient signedIn => signedIn.Device,
        SubscriberClient other => other.Policy.OwnDevice,
        _ => throw CallPolicy.UnknownDevice(),
    };
}
