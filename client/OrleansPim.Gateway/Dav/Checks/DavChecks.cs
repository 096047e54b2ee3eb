using OrleansPim.Client.Checks;
using OrleansPim.Gateway.Dav.Dispatch;
using OrleansPim.Gateway.Requests.Checks;
using OrleansPim.Gateway.Requests.Xml;

namespace OrleansPim.Gateway.Dav.Checks;

/// <summary>Chooses the check that compares a DAV response with the grain's results. It parses the URL independently of the handlers.</summary>
internal static class DavChecks
{
    /// <summary>Returns the check of a method. That of PROPFIND and REPORT is replaced once the request's XML is read.</summary>
    /// <returns><see langword="null"/> for a method whose response makes no phone delete or overwrite an item.</returns>
    public static ResponseCheck? Select(CheckedRequest request) => request.Http.Request.Method switch
    {
        "GET" or "HEAD" => new ContentCheck(request, FormOf(request)),
        "PUT" or "DELETE" => new ItemChangeCheck(request),
        "MOVE" when AssemblyCheck.FindDestination(request.Http.Request) is not null => new AssemblyCheck(request),
        "COPY" or "MOVE" => new TransferCheck(request),
        "PROPFIND" or "REPORT" => new PendingCheck(request),
        _ => null,
    };

    /// <summary>Chooses the check of a PROPFIND or REPORT by its XML.</summary>
    public static void Refine(HttpContext http, DavElement? body)
    {
        if (CheckedRequest.Of(http) is not { Check: PendingCheck pending } request)
            return;
        request.Check = (http.Request.Method, body?.Name.Local) switch
        {
            ("PROPFIND", _) => new PropfindCheck(request, body),
            (_, "sync-collection") => new SyncReportCheck(request, body!),
            (_, "addressbook-multiget" or "calendar-multiget") => new MultigetCheck(request, body!),
            (_, "addressbook-query" or "calendar-query") => new QueryCheck(request, body!),
            _ => pending.Exempt(),
        };
    }

    /// <summary>Reads the target of a request that the handlers accept. For one that they refuse, the result does not matter.</summary>
    /// <returns><see langword="null"/> if it is no home, collection or item.</returns>
    public static CheckedTarget? ReadTarget(string url)
    {
        if (!url.StartsWith('/') && url.IndexOf("://", StringComparison.Ordinal) is > 0 and var scheme)
            url = url.IndexOf('/', scheme + "://".Length) is >= 0 and var start ? url[start..] : "/";
        var path = url.IndexOf('?', StringComparison.Ordinal) is >= 0 and var query ? url[..query] : url;
        string[] segments = [.. path.Split('/').Where(segment => segment is not ("" or ".")).Select(Uri.UnescapeDataString)];
        return segments switch
        {
            ["dav", var home, var user, .. var names] when SubscriberId.TryParse(user, out var owner) => ReadTarget(path, home, owner, names),

            // The owner of a Nextcloud address is known only after authentication, so it stays default here.
            ["remote.php", "webdav", .. var names] when ReadTarget(path, "photos", default, names) is { } file => file with { Root = "/remote.php/webdav/" },
            ["remote.php", "dav", "files", var user, .. var names] when ReadTarget(path, "photos", default, names) is { } file =>
                file with { Root = $"/remote.php/dav/files/{ExpectedMembers.Encode(user)}/" },
            _ => null,
        };
    }

    private static CheckedTarget? ReadTarget(string path, string home, SubscriberId owner, string[] names)
    {
        var kind = home == "calendars" ? CollectionKind.Calendar : CollectionKind.AddressBook;
        var target = (home, names) switch
        {
            ("photos", [.. var folders, var name]) when !path.EndsWith('/') =>
                new CheckedTarget(owner, FolderOf(folders), new ItemName(name)) { Folder = FolderOf(names) },
            ("photos", _) => new CheckedTarget(owner, FolderOf(names)),
            (not ("addressbooks" or "calendars"), _) => null,
            (_, []) => new CheckedTarget(owner, new CollectionId(kind, string.Empty)) { IsHome = true },
            (_, [var name]) => new CheckedTarget(owner, new CollectionId(kind, name)),
            (_, [var name, var item]) => new CheckedTarget(owner, new CollectionId(kind, name), new ItemName(item)),
            _ => null,
        };
        return target is { IsHome: true } || (target is { Collection.IsValid: true } && (target.Item is not { } one || ItemName.IsValid(one.Value)))
            ? target
            : null;
    }

    private static CollectionId FolderOf(string[] names) => new(CollectionKind.Photos, string.Join('/', names));

    private static BodyForm FormOf(CheckedRequest request)
    {
        if (request.Target.Collection.Kind != CollectionKind.AddressBook)
            return BodyForm.Stored;
        var accepted = request.Http.Request.Headers.Accept.ToString();
        if (!accepted.Contains("version", StringComparison.OrdinalIgnoreCase))
            return KnownClients.IsAppleContacts(request.Http.Request) ? BodyForm.OlderCard : BodyForm.Stored;
        return accepted.Contains("3.0", StringComparison.Ordinal) ? BodyForm.OlderCard : BodyForm.NewerCard;
    }

    /// <summary>Lets no multistatus through before its request was read, so that a handler cannot bypass its check by reading the XML another way.</summary>
    private sealed class PendingCheck(CheckedRequest request) : ResponseCheck(CheckKind.Listing)
    {
        private bool _isExempt;

        public PendingCheck Exempt()
        {
            _isExempt = true;
            return this;
        }

        public override bool Begin(HttpResponse response)
        {
            Require(_isExempt || response.StatusCode != StatusCodes.Status207MultiStatus, "a multistatus without a check");
            Require(_isExempt || response.StatusCode != StatusCodes.Status404NotFound || request.IsMissing, "a 404 that the grain did not report");
            return false;
        }
    }
}
