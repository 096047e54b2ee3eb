using System.Net.Sockets;
using System.Text;
using System.Xml.Linq;

namespace OrleansPim.TestKit.Phones;

/// <summary>A device with its own copy of some collections, which believes every response.</summary>
/// <remarks>It uploads with <c>If-Match</c>, lets the server win a conflict, and deletes what a sync removes or a full listing lacks.</remarks>
/// <param name="usesTokens">Whether it syncs contacts and events with <c>sync-collection</c>. Otherwise it lists them, as it does photos.</param>
/// <param name="usesMultiget">Whether it fetches contacts with <c>addressbook-multiget</c> instead of GET.</param>
internal sealed class MirrorDevice(bool usesTokens, bool usesMultiget)
{
    private static readonly XNamespace Dav = "DAV:", CardDav = "urn:ietf:params:xml:ns:carddav";

    private readonly Dictionary<string, string?> _tags = [];
    private readonly List<(string Method, string Path)> _waiting = [];
    private readonly Dictionary<string, string> _tokens = [];

    /// <summary>The bodies by their paths.</summary>
    public Dictionary<string, byte[]> Copy { get; } = [];

    public bool IsOffline { get; set; }

    /// <summary>Selects the collections that it downloads.</summary>
    public Func<Phone, string[]> Collections { get; init; } = phone => [phone.Contacts, phone.Photos];

    /// <summary>The number of changes that it asks for at once when it has a token; <see langword="null"/> for all.</summary>
    public int? PageSize { get; init; }

    /// <summary>Gets the path of each upload or deletion that the server has acknowledged.</summary>
    public Action<string>? Acknowledged { get; init; }

    /// <summary>The paths of the changes that the server has not acknowledged.</summary>
    public IReadOnlyList<string> Waiting => [.. _waiting.Select(change => change.Path)];

    /// <summary>Whether an item is the one at a path, or is in the folder at that path.</summary>
    public static bool IsAt(string path, string item) => path.EndsWith('/') ? item.StartsWith(path, StringComparison.Ordinal) : item == path;

    public void Put(string path, byte[] body)
    {
        Copy[path] = body;
        _waiting.Add(("PUT", path));
    }

    public void MakeFolder(string path) => _waiting.Add(("MKCOL", path));

    public void Delete(string path)
    {
        Remove(item => IsAt(path, item));
        _waiting.Add(("DELETE", path));
    }

    /// <summary>Uploads the waiting changes, and downloads the server's. A step that fails does not keep it from the next one.</summary>
    /// <returns>Whether all steps succeeded.</returns>
    public async Task<bool> SyncAsync(Phone phone)
    {
        if (IsOffline)
            return true;
        var isDone = await TryAsync(UploadAsync(phone));
        foreach (var collection in Collections(phone))
        {
            var hasToken = usesTokens && collection != phone.Photos;
            isDone &= await TryAsync(hasToken ? FollowAsync(phone, collection) : ListAsync(phone, collection));
        }

        return isDone;
    }

    private static async Task<bool> TryAsync(Task step)
    {
        try
        {
            await step;
            return true;
        }
        catch (Exception failure) when (failure is HttpRequestException or SocketException or TaskCanceledException)
        {
            return false;
        }
    }

    private static bool IsRemoved(Answer answer, string path) => answer.Response(path).Element(Dav + "status") is not null && answer.StatusOf(path) == 404;

    private static string ValueOf(Answer answer, string path, XName property) =>
        answer.Property(path, property)?.Value ?? throw new HttpRequestException($"The response has no {property.LocalName} of {path}.");

    private async Task UploadAsync(Phone phone)
    {
        for (; _waiting is [var (method, path), ..]; _waiting.RemoveAt(0))
        {
            if (method == "PUT")
            {
                await UploadAsync(phone, path);
                continue;
            }

            var answer = await phone.SendAsync(method, path);
            var isAlreadyDone = (method, answer.Code) is ("DELETE", 404) or ("MKCOL", 405);
            if (!isAlreadyDone)
                answer.EnsureSuccess();
            Acknowledged?.Invoke(path);
        }
    }

    private async Task UploadAsync(Phone phone, string path)
    {
        var condition = _tags.GetValueOrDefault(path) is { } tag ? ("If-Match", tag) : ("If-None-Match", "*");
        var answer = await phone.SendAsync("PUT", path, new ByteArrayContent(Copy[path]), condition);
        if (answer.Code == 412)
        {
            await DownloadAsync(phone, path);
            return;
        }

        _tags[path] = answer.EnsureSuccess().ETag;
        Acknowledged?.Invoke(path);
    }

    private async Task FollowAsync(Phone phone, string collection)
    {
        var token = _tokens.GetValueOrDefault(collection, "");
        var limit = PageSize is null || token.Length == 0 ? "" : $"<limit><nresults>{PageSize}</nresults></limit>";
        var answer = await phone.SyncAsync(collection, token, limit);
        if (answer.Code == 403 && token.Length > 0)
        {
            _tokens.Remove(collection);
            await FollowAsync(phone, collection);
            return;
        }

        await ApplyAsync(phone, collection, answer.EnsureSuccess(), isWhole: token.Length == 0);
        _tokens[collection] = answer.SyncToken;
        var isTruncated = answer.Hrefs.Contains(collection);
        if (isTruncated)
            await FollowAsync(phone, collection);
    }

    private async Task ListAsync(Phone phone, string folder)
    {
        var answer = (await phone.PropfindAsync(folder, 1, "<getetag/>")).EnsureSuccess();
        await ApplyAsync(phone, folder, answer, isWhole: true);
        foreach (var inner in answer.Hrefs.Where(path => path != folder && path.EndsWith('/')))
            await ListAsync(phone, inner);
    }

    private async Task ApplyAsync(Phone phone, string folder, Answer answer, bool isWhole)
    {
        var listed = answer.Hrefs.Where(path => path != folder).ToLookup(path => IsRemoved(answer, path));
        Remove(item => IsAt(folder, item) && !IsWaiting(item) && (isWhole ? !listed[false].Any(path => IsAt(path, item)) : listed[true].Contains(item)));
        var hasAll = true;
        foreach (var path in listed[false].Where(path => !path.EndsWith('/') && !IsWaiting(path)))
        {
            if (ValueOf(answer, path, Dav + "getetag") != _tags.GetValueOrDefault(path))
                hasAll &= await TryAsync(DownloadAsync(phone, path));
        }

        // Like rclone, it fetches the other items first.
        if (!hasAll)
            throw new HttpRequestException($"Not all items of {folder} could be downloaded.");
    }

    private async Task DownloadAsync(Phone phone, string path)
    {
        var isReport = usesMultiget && IsAt(phone.Contacts, path);
        var query = $"<prop><getetag/><C:address-data/></prop><href>{path}</href>";
        var answer = await (isReport
            ? phone.ReportAsync(phone.Contacts, $"<C:addressbook-multiget xmlns='DAV:' xmlns:C='{CardDav}'>{query}</C:addressbook-multiget>")
            : phone.GetAsync(path));
        if (isReport ? IsRemoved(answer.EnsureSuccess(), path) : answer.Code == 404)
            Remove(item => item == path);
        else if (isReport)
            (Copy[path], _tags[path]) = (Encoding.UTF8.GetBytes(ValueOf(answer, path, CardDav + "address-data")), ValueOf(answer, path, Dav + "getetag"));
        else
            (Copy[path], _tags[path]) = (answer.EnsureSuccess().Body, answer.ETag);
    }

    private bool IsWaiting(string item) => _waiting.Exists(change => IsAt(change.Path, item));

    private void Remove(Func<string, bool> isGone)
    {
        foreach (var item in Copy.Keys.Where(isGone).ToList())
        {
            Copy.Remove(item);
            _tags.Remove(item);
        }
    }
}
