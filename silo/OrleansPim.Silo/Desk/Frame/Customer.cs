using NodaTime;
using OrleansPim.Client;
using OrleansPim.Contracts.Access;
using OrleansPim.Contracts.Collections;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Formats.Fields;
using OrleansPim.Formats.Rfc5545ICalendar;
using OrleansPim.Gateway.Requests.Xml;
using OrleansPim.Pages;

namespace OrleansPim.Silo.Desk.Frame;

/// <summary>The support desk's view of a subscriber: statistics and devices, but no item contents.</summary>
internal sealed record Customer(SubscriberInfo Info, AccessInfo Access)
{
    /// <summary>The devices' photo backups. Only the overview reads them.</summary>
    public IReadOnlyList<PhotoBackup> PhotoBackups { get; init; } = [];

    /// <summary>Why the customer's devices are refused.</summary>
    public IReadOnlyList<AccountRefusal> Refusals { get; init; } = [];

    public SubscriberProfile Profile => Info.Profile ?? SubscriberProfile.Empty;

    public AccountPhone Phone => AccountPhone.Of(Info);

    public string Name => Profile.Name ?? Info.Id.Value;

    public string Path => PathOf(Info.Id.Value);

    public bool HasOwner => Access.Devices.Any(device => device is { OwnsAccount: true, IsPasswordEnded: false });

    /// <summary>Where the customer lives; <see langword="null"/> if the profile does not say.</summary>
    public DateTimeZone? Zone => Profile.TimeZone is { } id ? ZoneDatabase.Current.Zones.GetZoneOrNull(id) : null;

    // No character of an id needs escaping in a path.
    public static string PathOf(string id) => $"{DeskEndpoints.Home}/{id}";

    /// <summary>The city of a zone id, such as Stockholm for Europe/Stockholm.</summary>
    public static string PlaceOf(DateTimeZone zone) => zone.Id[(zone.Id.LastIndexOf('/') + 1)..].Replace('_', ' ');

    /// <summary>The first letters of the first and the last word of a name.</summary>
    public static string InitialsOf(string name) => PersonName.WordsOf(name) switch
    {
        [var first, .., var last] => Initial(first) + Initial(last),
        [var only] => Initial(only),
        _ => Initial(name),
    };

    /// <summary>How many items all collections of a kind have.</summary>
    public int Count(CollectionKind kind) => Info.Collections.Where(one => one.Id.Kind == kind).Sum(one => one.ItemCount);

    /// <summary>The display name of a device, which may be signed out. That tells it from a successor with the same name.</summary>
    public string NameOf(DeviceId device, Words words)
    {
        if (Find(device) is not { } found)
            return device.Value;
        var name = NameOf(found, words);
        var hasNamesake = Known.Any(other => other.Id != device && NameOf(other, words) == name);
        var former = Access.SignedOut.FirstOrDefault(one => one.Device.Id == device);
        return hasNamesake && former is not null ? words["desk.device.former", name, words.Moment(former.At)] : name;
    }

    /// <summary>An author as the subject of a sentence. A password deletes nothing, but a device does.</summary>
    public string SubjectOf(DeviceId author, Words words) => Find(author).IsInitial() ? words["desk.by.initial"] : AuthorOf(author, words);

    public CollectionInfo? Find(CollectionId id) => Info.Collections.FirstOrDefault(one => one.Id == id);

    /// <summary>The kind and the display name of a collection: Calendar “Family”.</summary>
    public string NameOf(CollectionId id, Words words)
    {
        var key = $"desk.place.{Counts.NameOf(id.Kind)}";
        if (Find(id) is not { } collection)
            return words[$"{key}.deleted"];
        var name = collection.Properties.GetValueOrDefault("{DAV:}displayname") is { } stored ? DeadPropertyCodec.TextOf(stored).Trim() : string.Empty;
        key = collection.Components is ["VTODO"] ? "desk.place.tasks" : key;
        var isDefault = id == CollectionId.Contacts || id == CollectionId.Calendar || id == CollectionId.Tasks;
        return name.Length > 0 ? words[key, name] : isDefault ? words[$"desk.place.default.{id.Name}"] : words[key, id.Name];
    }

    public string NamesOf(IEnumerable<CollectionId> ids, Words words) => words.List([.. ids.Select(id => NameOf(id, words))]);

    /// <summary>The display name of a change's author.</summary>
    public string AuthorOf(DeviceId? author, Words words) => author is not { } device || device == DeviceId.Administration ? words["desk.by.staff"]
        : device == DeviceId.Scheduling ? words["desk.by.scheduling"]
        : device.SignedInWith() is { } password ? words["desk.by.browser", NameOf(password, words)]
        : device.Person() is { } person ? words["desk.by.person", person]
        : NameOf(device, words);

    private IEnumerable<DeviceInfo> Known => Access.Devices.Concat(Access.SignedOut.Select(one => one.Device));

    private DeviceInfo? Find(DeviceId device) => Known.FirstOrDefault(one => one.Id == device);

    private static string NameOf(DeviceInfo device, Words words) => device switch
    {
        { Kind: DeviceKind.Account } => words["desk.device.account"],
        _ when device.IsInitial() => words["desk.device.initial"],
        _ => device.Name ?? device.Id.Value,
    };

    private static string Initial(string word) => System.Globalization.StringInfo.GetNextTextElement(word).ToUpperInvariant();
}
