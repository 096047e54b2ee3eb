using OrleansPim.Gateway.Dav.Resources;

namespace OrleansPim.Gateway.Dav.Dispatch;

/// <summary>Writes the response to OPTIONS: the supported compliance classes and methods.</summary>
internal static class OptionsAnswer
{
    /// <summary>The value of the <c>DAV</c> header.</summary>
    public const string Compliance = "1, 2, 3, access-control, extended-mkcol, addressbook, calendar-access, sync-collection, calendarserver-sharing, webdav-push";

    private const string AllMethods = "OPTIONS, GET, HEAD, PUT, DELETE, PROPFIND, PROPPATCH, REPORT, MKCOL, MKCALENDAR, COPY, MOVE, LOCK, UNLOCK, ACL";
    private const string EntranceMethods = "OPTIONS, GET, HEAD, PROPFIND, REPORT, ACL";

    public static string AllowOf(DavPath? path) => AllowBesidePost(path) + (path is { } known && TakesPost(known) ? ", POST" : string.Empty);

    /// <summary>Whether a path accepts POST, which is used to share a collection, accept a share or register for push.</summary>
    public static bool TakesPost(DavPath path) => path
        is { Kind: DavPathKind.Home or DavPathKind.Collection, Collection.Kind: CollectionKind.Calendar }
        or { Kind: DavPathKind.Collection, Collection.Kind: CollectionKind.AddressBook };

    private static string AllowBesidePost(DavPath? path) => path switch
    {
        null => AllMethods,
        { Kind: DavPathKind.Notifications } => "OPTIONS, GET, HEAD, DELETE, PROPFIND",
        { Kind: DavPathKind.Root or DavPathKind.Principal } => EntranceMethods,
        { Kind: DavPathKind.Home } => EntranceMethods + ", PROPPATCH",
        { Kind: DavPathKind.Collection } => "OPTIONS, GET, HEAD, DELETE, PROPFIND, PROPPATCH, REPORT, MKCOL, MKCALENDAR, COPY, MOVE, LOCK, UNLOCK, ACL",
        _ => AllMethods,
    };

    /// <summary>Returns the Allow header of a 405 response, without the refused method.</summary>
    public static string AllowOf(DavPath path, string refused) => string.Join(", ", AllowOf(path).Split(", ").Where(method => method != refused));

    public static void Write(HttpContext http, DavPath? path = null, bool schedules = false)
    {
        http.Response.StatusCode = StatusCodes.Status200OK;
        http.Response.Headers["DAV"] = schedules ? Compliance + ", calendar-auto-schedule" : Compliance;
        http.Response.Headers.Allow = AllowOf(path);
        http.Response.ContentLength = 0;
    }
}
