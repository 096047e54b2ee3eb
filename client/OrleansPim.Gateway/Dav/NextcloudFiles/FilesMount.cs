using OrleansPim.Gateway.Dav.Resources;
using OrleansPim.Gateway.Requests;
using OrleansPim.Gateway.Requests.Rfc7617BasicAuthentication;

namespace OrleansPim.Gateway.Dav.NextcloudFiles;

/// <summary>The photos under the addresses at which Nextcloud's apps look for files. It translates addresses, so that the usual methods serve them.</summary>
/// <param name="Device">The device that sent the request.</param>
/// <param name="Root">The address of the root folder as the request spells it, with a slash at its end.</param>
internal sealed record FilesMount(AuthenticatedDevice Device, string Root)
{
    /// <summary>What all these addresses begin with.</summary>
    public const string Prefix = "/remote.php";

    /// <summary>The address above all users.</summary>
    public const string Entrance = Prefix + "/dav/";

    /// <summary>The methods that are served. Reports and locks name further addresses, and the apps work without them.</summary>
    public const string Methods = "OPTIONS, GET, HEAD, PUT, DELETE, PROPFIND, PROPPATCH, MKCOL, COPY, MOVE";

    /// <summary>The address of the request's upload folder and what follows it; <see langword="null"/> if the request is not for a chunked upload.</summary>
    public UploadAddress? Upload { get; private init; }

    private string Home => Hrefs.Home(Device.Subscriber, CollectionKind.Photos);

    /// <summary>The user id that the apps put into addresses. It has no plus sign, because the Android app uses it in a regular expression.</summary>
    public static string UserOf(SubscriberId subscriber) => subscriber.Value.Replace('+', '~');

    /// <summary>The address of a subscriber's photos for a program that does not ask for the user id.</summary>
    public static string RootOf(SubscriberId subscriber) => $"{Entrance}files/{HrefCodec.Encode(UserOf(subscriber))}/";

    /// <summary>Reads the target of a request.</summary>
    /// <returns><see langword="null"/> if it is not below <see cref="Prefix"/>.</returns>
    /// <exception cref="HttpRefusal">403: it names another user.</exception>
    public static FilesMount? Find(string target, AuthenticatedDevice device) => Split(target) switch
    {
        ["remote.php", "webdav", ..] => new FilesMount(device, $"{Prefix}/webdav/"),
        ["remote.php", "dav", "files", var user, ..] => new FilesMount(device, $"{Entrance}files/{Spell(user, device)}/"),
        ["remote.php", "dav", "uploads", var user, .. var names] => new FilesMount(device, $"{Entrance}files/{Spell(user, device)}/")
        {
            Upload = UploadAddress.Read($"{Entrance}uploads/{Spell(user, device)}/", names),
        },
        ["remote.php", ..] => new FilesMount(device, Entrance),
        _ => null,
    };

    /// <summary>Reads the address that the request itself is for. That of a chunked upload stands for the root folder.</summary>
    /// <exception cref="HttpRefusal">As <see cref="DavPath.Parse"/>.</exception>
    public DavPath ParseTarget(string target, Func<string, DavPath> parse) =>
        Upload is not null ? parse(Home)
        : Split(target) is ["remote.php", "dav"] ? new DavPath(DavPathKind.Root) { Entrance = Entrance }
        : parse(ToOwn(target));

    /// <summary>Translates the URL of a file into our address. Any other URL is returned as it is.</summary>
    /// <exception cref="HttpRefusal">403: it names another user.</exception>
    public string ToOwn(string url)
    {
        var names = Split(url) switch
        {
            ["remote.php", "webdav", .. var rest] => rest,
            ["remote.php", "dav", "files", var user, .. var rest] when Spell(user, Device).Length > 0 => rest,
            _ => null,
        };
        return names is null ? url : Home + string.Join('/', names) + (names.Length > 0 && url.Split('?')[0].EndsWith('/') ? "/" : string.Empty);
    }

    /// <summary>Translates one of our addresses for the response.</summary>
    public string ToShown(string href) => href.StartsWith(Home, StringComparison.Ordinal) ? Root + href[Home.Length..] : href;

    // The apps join paths carelessly, and Nextcloud ignores the empty segments.
    private static string[] Split(string url) =>
        url.Length <= DavPath.MaximumLength && DavPath.TryFindPath(url, out var path) && path.StartsWith(Prefix)
            ? path.ToString().Split('/', StringSplitOptions.RemoveEmptyEntries)
            : [];

    // Checks that the URL names the device's own user. The refusal does not reveal whether another subscriber exists.
    private static string Spell(string segment, AuthenticatedDevice device) =>
        HrefCodec.TryDecode(segment, out var user) && (user == UserOf(device.Subscriber) || device.IsNamed(user))
            ? HrefCodec.Encode(user)
            : throw HttpRefusal.Forbidden("You do not have access to this URL.");
}

/// <summary>An address of a chunked upload.</summary>
/// <param name="Href">The address of its folder, with a slash at its end.</param>
/// <param name="Name">The name that the app has given the folder.</param>
/// <param name="Part">The name within the folder; <see langword="null"/> for the folder itself.</param>
internal sealed record UploadAddress(string Href, string Name, string? Part)
{
    /// <exception cref="HttpRefusal">The segments name neither an upload nor a part of one.</exception>
    public static UploadAddress Read(string parent, string[] segments) =>
        segments is [var folder, .. { Length: <= 1 } part] && HrefCodec.TryDecode(folder, out var name) && ItemName.IsValid(name)
            ? new UploadAddress($"{parent}{HrefCodec.Encode(name)}/", name, part.FirstOrDefault())
            : throw HttpRefusal.BadRequest("The address must name the folder of an upload, or a chunk in it.");
}
