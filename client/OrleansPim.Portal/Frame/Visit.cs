using Microsoft.AspNetCore.WebUtilities;
using OrleansPim.Client.Sharing;
using OrleansPim.Gateway.Requests;
using OrleansPim.Gateway.Requests.Xml;
using OrleansPim.Pages;

namespace OrleansPim.Portal.Frame;

/// <summary>One request for a page, of somebody who is signed in.</summary>
/// <param name="guest">The request.</param>
/// <param name="subscriber">Whose pages they are.</param>
/// <param name="session">How they signed in.</param>
/// <param name="info">What the subscriber had when the request came.</param>
internal sealed class Visit(Guest guest, SubscriberClient subscriber, Session session, SubscriberInfo info) : Guest(guest, session.WordsOf(guest, info.Profile))
{
    /// <summary>The property that has what people call a collection.</summary>
    public const string DisplayName = "{DAV:}displayname";

    private SubscriberShares? _shares;

    public SubscriberClient Subscriber => subscriber;

    /// <summary>The device with whose password they signed in.</summary>
    public DeviceId Device { get; } = new(session.Device);

    /// <summary>That device, with its rights.</summary>
    public DeviceInfo DeviceInfo => info.Devices.First(device => device.Id == Device);

    public Session Session => session;

    /// <summary>Whether times are told in UTC for want of anything better.</summary>
    public bool LacksZone => info.Profile?.TimeZone is null && session.Zone is null;

    /// <summary>In whose name changes are made: the history tells the browser from the phone whose password it has.</summary>
    public DeviceId Author => Device.InBrowser();

    /// <summary>What the subscriber had when the request came.</summary>
    public SubscriberInfo Info => info;

    /// <summary>The subscriber's address and options for invitations; <see langword="null"/> while scheduling is off.</summary>
    public SchedulingInfo? Scheduling => info.Scheduling is { IsEnabled: true } scheduling ? scheduling : null;

    /// <summary>What others share, as far as the subscriber has accepted it.</summary>
    public IReadOnlyList<ReceivedShare> Shared { get; private set; } = [];

    /// <summary>The outside calendars that are on.</summary>
    public IReadOnlyList<ShownFeed> Outside { get; set; } = [];

    /// <summary>The collections that are not in the subscriber's ledger.</summary>
    public IEnumerable<CollectionInfo> OtherCollections => Shared.Select(share => share.Collection).Concat(Outside.Select(feed => feed.Collection));

    /// <summary>The subscriber's own collections, and those of others.</summary>
    public IEnumerable<CollectionInfo> AllCollections => info.Collections.Concat(OtherCollections);

    /// <summary>The shares that this form has changed, with <see langword="null"/> for the subscriber's own ledger.</summary>
    public HashSet<CollectionId?> ChangedShares { get; } = [];

    /// <summary>Whether this form merges duplicates, which the history then says instead of "was deleted".</summary>
    public bool IsMerging { get; set; }

    /// <summary>The id of the element that has the focus on the page after this form, if it is not the notice.</summary>
    public string? NextFocus { get; set; }

    /// <summary>What the form before this page did.</summary>
    public Notice? Notice => Supplies.Envelope.Open<Notice>(NoticePurpose, Query(Notice.Parameter));

    protected override FormAccount Account => new(subscriber.Id.Value);

    private string NoticePurpose => $"notice {subscriber.Id}";

    /// <summary>What one person typed does not go into the account of the next one at the same computer.</summary>
    /// <param name="account">For whom a form was made; empty if it does not say, as those of older releases.</param>
    /// <exception cref="OtherAccountException">That is somebody else.</exception>
    public void CheckAccount(string? account)
    {
        if (!string.IsNullOrEmpty(account) && account != Account.Id)
            throw new OtherAccountException();
    }

    /// <summary>Asks the owners of what is shared; costs no call where nothing is.</summary>
    public async Task FindSharedAsync(SubscriberShares shares)
    {
        _shares = shares;
        Shared = await ListSharesAsync(link => link.State == ShareState.Accepted);
    }

    /// <summary>Asks the owners of some of the subscriber's links, and names the collections in the reader's language.</summary>
    public async Task<IReadOnlyList<ReceivedShare>> ListSharesAsync(Func<ShareLink, bool> isWanted) =>
        _shares is null ? [] : await _shares.ListAsync(info.Shares?.Links.Where(isWanted) ?? [], Words.Language.Code, Cancellation);

    /// <summary>The accepted share at an address; <see langword="null"/> for any other collection.</summary>
    public ReceivedShare? FindShare(CollectionId id) => Shared.FirstOrDefault(share => share.Collection.Id == id);

    /// <summary>The calls that serve one collection, whoever's it is.</summary>
    public SubscriberClient SubscriberOf(CollectionId id) =>
        Outside.FirstOrDefault(feed => feed.Collection.Id == id) is { } shown ? subscriber.With(info, shown.Source)
        : ShareId.Of(id) is null || _shares is null || info.Collections.Any(own => own.Id == id) ? subscriber : subscriber.With(info, _shares.Open(info, id));

    /// <summary>The calls on the invitations of the subscriber, or of a share's owner.</summary>
    public SubscriberScheduling SchedulingOf(SubscriberId? owner = null) =>
        Http.RequestServices.GetRequiredService<PimClient>().SchedulingOf(subscriber, owner);

    /// <summary>The history that has an author's changes: the subscriber's own, or a share's.</summary>
    /// <exception cref="HttpRefusal">404: the share has ended.</exception>
    public IUndoableHistory HistoryOf(DeviceId? author) => SharedHistory.ShareOf(author) is null
        ? subscriber.History
        : _shares!.HistoryOf((FindShare(author) ?? throw HttpRefusal.NotFound()).Link);

    /// <summary>The accepted share whose changes have an author; <see langword="null"/> for any other author.</summary>
    public ReceivedShare? FindShare(DeviceId? author) => Shared.FirstOrDefault(share => share.Link.Id == SharedHistory.ShareOf(author));

    /// <summary>Whether a collection is shared with the subscriber for writing, but without its private events.</summary>
    public bool ProtectsPrivate(CollectionId id) => FindShare(id) is { Link.Access: ShareAccess.ReadWriteExceptPrivate };

    /// <summary>Whether the items of a collection can be changed.</summary>
    public bool MayChange(CollectionId id) => !OtherCollections.Any(other => other is { Origin.IsReadOnly: true } && other.Id == id);

    /// <summary>Commits changes together, or none of them, under the id of the form.</summary>
    public Task<ChangeResult> ChangeAsync(IReadOnlyList<Change> changes) =>
        subscriber.ChangeAsync(new ChangeRequest { RequestId = Request, Device = Author, Changes = changes }, Cancellation);

    /// <summary>Saves the fields in which a profile differs from the one that was read. Concurrent changes of other fields stay.</summary>
    public async Task EditProfileAsync(RequestId requestId, SubscriberProfile read, SubscriberProfile edited)
    {
        ProfileEdit.Announce(read, edited);

        // An aborted request must not change the address without the notice to the old one.
        await subscriber.SetProfileAsync(requestId, Author, edited, CancellationToken.None);
    }

    /// <summary>The answer to a form: a page that says at its top what happened, also after it was reloaded.</summary>
    /// <param name="address">The page.</param>
    /// <param name="title">What happened.</param>
    /// <param name="undo">How it is taken back.</param>
    /// <param name="text">A sentence more.</param>
    public IResult Done(string address, string title, Undo? undo, string? text = null) => Tell(address, new Notice(title, text, undo));

    /// <summary>The same for any message.</summary>
    public IResult Tell(string address, Notice notice)
    {
        var closed = Supplies.Envelope.Close(NoticePurpose, notice.Shortened() with { Undo = notice.Undo?.In(ChangedShares) });
        return new SeeOther($"{QueryHelpers.AddQueryString(address, Notice.Parameter, closed)}#{NextFocus ?? notice.Kind}");
    }

    /// <summary>What the person calls an address book, calendar or folder.</summary>
    public string NameOf(CollectionId id) => NameOf(id, AllCollections.FirstOrDefault(collection => collection.Id == id)?.Properties);

    /// <summary>The name of a collection that another subscriber shares, in the reader's language.</summary>
    public string NameOf(ShareLink link) => SharedNames.Of(link, Words.Language.Code);

    /// <summary>What the person called one while it had some properties.</summary>
    public string NameOf(CollectionId id, IReadOnlyDictionary<string, string>? properties) => NameOf(id, properties, Words);

    /// <summary>The same for a message.</summary>
    public static string NameOf(CollectionId id, IReadOnlyDictionary<string, string>? properties, Words words) =>
        properties?.GetValueOrDefault(DisplayName) is { } name && DeadPropertyCodec.TextOf(name).Trim() is { Length: > 0 } text ? text
        : id == CollectionId.Contacts ? words["nav.contacts"]
        : id == CollectionId.Calendar ? words["nav.agenda"]
        : id == CollectionId.Tasks ? words["nav.tasks"]
        : id == CollectionId.Photos ? words["nav.photos"]
        : id.Name[(id.Name.LastIndexOf('/') + 1)..];
}

/// <summary>A form was made for another account than the one that is signed in.</summary>
internal sealed class OtherAccountException() : Exception("The form was created for another account.");
