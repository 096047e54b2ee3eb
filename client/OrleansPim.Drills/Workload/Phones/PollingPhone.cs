using System.Net;
using System.Net.Http.Headers;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using System.Xml.Linq;
using OrleansPim.Client.Administration;

namespace OrleansPim.Drills.Workload.Phones;

/// <summary>A phone that sends what CardDAV and CalDAV apps send. Its methods throw <see cref="PhoneException"/>, and never retry.</summary>
/// <param name="http">Has the gateway as its base address; many phones may share it.</param>
/// <param name="account">The subscriber and the password.</param>
/// <param name="time">Times the requests.</param>
internal sealed class PollingPhone(HttpClient http, SubscriberAdded account, TimeProvider time)
{
    private const int MultigetLength = 100;
    private const string Xml = "application/xml";
    private const string Tags =
        """<propfind xmlns="DAV:" xmlns:s="http://calendarserver.org/ns/"><prop><resourcetype/><s:getctag/><sync-token/></prop></propfind>""";

    private static readonly XNamespace Dav = "DAV:";

    private readonly Collection _contacts = new($"/dav/addressbooks/{account.Id}/", "contacts/", "carddav", "addressbook-multiget", "address-data");
    private readonly Collection _calendar = new($"/dav/calendars/{account.Id}/", "calendar/", "caldav", "calendar-multiget", "calendar-data");
    private AuthenticationHeaderValue _credentials = CredentialsOf(account);
    private SubscriberShape _shape = new();
    private string _firstEvent = "";

    /// <summary>The subscriber.</summary>
    public string Subscriber => account.Id;

    /// <summary>Takes the password of a subscriber that was added again under the same id, and keeps the sync tokens.</summary>
    public void SignIn(SubscriberAdded again) => _credentials = CredentialsOf(again);

    /// <summary>Fills a new subscriber, and synchronizes.</summary>
    public async Task FillAsync(SubscriberShape shape, CancellationToken cancellationToken)
    {
        _shape = shape;
        var import = $"/api/v1/subscribers/{account.Id}/import";
        await SendAsync("POST", import, string.Concat(Uids(shape.Contacts).Select(SampleItems.Contact)), "text/vcard", cancellationToken).ConfigureAwait(false);
        await SendAsync("POST", import, SampleItems.Calendar(Uids(shape.Events)), "text/calendar", cancellationToken).ConfigureAwait(false);
        var uids = Uids(1 + (shape.Changes / 10));
        for (var change = 0; change < shape.Changes; change++)
        {
            var uid = uids[SampleItems.Below(uids.Length)];
            await (SampleItems.Below(100) < 30
                ? SendAsync("PUT", $"{_contacts.Path}{uid}.vcf", SampleItems.Contact(uid), "text/vcard", cancellationToken)
                : SendAsync("PUT", $"{_calendar.Path}{uid}.ics", SampleItems.Calendar([uid]), "text/calendar", cancellationToken)).ConfigureAwait(false);
        }

        await SyncAsync(_contacts, "", cancellationToken).ConfigureAwait(false);
        _firstEvent = (await SyncAsync(_calendar, "", cancellationToken).ConfigureAwait(false))[0];
    }

    /// <summary>Asks whether anything is new: PROPFIND on both homes, and a sync of both collections.</summary>
    public async Task PollAsync(CancellationToken cancellationToken)
    {
        await SendAsync("PROPFIND", _contacts.Home, Tags, Xml, cancellationToken).ConfigureAwait(false);
        await SendAsync("PROPFIND", _calendar.Home, Tags, Xml, cancellationToken).ConfigureAwait(false);
        await SyncAsync(_contacts, _contacts.Token, cancellationToken).ConfigureAwait(false);
        await SyncAsync(_calendar, _calendar.Token, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Sends only the first request of a poll.</summary>
    public Task ListAddressBooksAsync(CancellationToken cancellationToken) => SendAsync("PROPFIND", _contacts.Home, Tags, Xml, cancellationToken);

    /// <summary>Changes one contact.</summary>
    public Task PutAsync(CancellationToken cancellationToken) =>
        SendAsync("PUT", $"{_contacts.Path}changed.vcf", SampleItems.Contact("changed"), "text/vcard", cancellationToken);

    /// <summary>Syncs the contacts, and returns whether any has changed other than the one that <see cref="PutAsync"/> writes.</summary>
    public async Task<bool> FindsOtherChangesAsync(CancellationToken cancellationToken) =>
        (await SyncAsync(_contacts, _contacts.Token, cancellationToken).ConfigureAwait(false)).Exists(href => href != $"{_contacts.Path}changed.vcf");

    /// <summary>Deletes all contacts, one request each, and returns their number.</summary>
    public async Task<int> DeleteContactsAsync(CancellationToken cancellationToken)
    {
        var contacts = await SyncAsync(_contacts, "", cancellationToken).ConfigureAwait(false);
        foreach (var href in contacts)
            await SendAsync("DELETE", href, body: null, Xml, cancellationToken).ConfigureAwait(false);
        return contacts.Count;
    }

    /// <summary>Downloads one event, for which the silo has to load the calendar.</summary>
    public Task GetAsync(CancellationToken cancellationToken) => SendAsync("GET", _firstEvent, body: null, Xml, cancellationToken);

    /// <summary>Downloads everything, as a new phone does, and checks that no imported item is missing.</summary>
    public async Task FullSyncAsync(CancellationToken cancellationToken)
    {
        await DownloadAsync(_contacts, _shape.Contacts, onItem: null, cancellationToken).ConfigureAwait(false);
        await DownloadAsync(_calendar, _shape.Events, onItem: null, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Syncs both collections with the tokens that it has, and returns the addresses that are reported as changed or deleted.</summary>
    public async Task<IReadOnlyList<string>> FindChangesAsync(CancellationToken cancellationToken) =>
    [
        .. await SyncAsync(_contacts, _contacts.Token, cancellationToken).ConfigureAwait(false),
        .. await SyncAsync(_calendar, _calendar.Token, cancellationToken).ConfigureAwait(false),
    ];

    /// <summary>Downloads all contacts and events, and returns a digest of each one's address, ETag and text.</summary>
    public Task<IReadOnlySet<string>> ReadItemsAsync(CancellationToken cancellationToken) => ReadItemsAsync(_shape, cancellationToken);

    /// <summary>Returns the digests of all contacts and events, without failing if imported items are missing.</summary>
    public Task<IReadOnlySet<string>> ListItemsAsync(CancellationToken cancellationToken) => ReadItemsAsync(new SubscriberShape(0, 0), cancellationToken);

    private async Task<IReadOnlySet<string>> ReadItemsAsync(SubscriberShape expected, CancellationToken cancellationToken)
    {
        var digests = new HashSet<string>(StringComparer.Ordinal);
        await DownloadAsync(_contacts, expected.Contacts, Add, cancellationToken).ConfigureAwait(false);
        await DownloadAsync(_calendar, expected.Events, Add, cancellationToken).ConfigureAwait(false);
        return digests;

        void Add(XElement response) => digests.Add(Digest(Encoding.UTF8.GetBytes(response.Value)));
    }

    /// <summary>Uploads a photo of random bytes, and returns its digest.</summary>
    public async Task<string> PutPhotoAsync(int number, int length, CancellationToken cancellationToken)
    {
        var photo = RandomNumberGenerator.GetBytes(length);
        using var content = new ByteArrayContent(photo);
        await SendAsync("PUT", PhotoPath(number), content, cancellationToken).ConfigureAwait(false);
        return Digest(photo);
    }

    /// <summary>Downloads a photo, and returns its digest.</summary>
    public async Task<string> ReadPhotoAsync(int number, CancellationToken cancellationToken) =>
        Digest(await SendAsync("GET", PhotoPath(number), content: null, cancellationToken).ConfigureAwait(false));

    private static AuthenticationHeaderValue CredentialsOf(SubscriberAdded added) =>
        new("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes($"{added.Id}:{added.Password}")));

    private static string Digest(byte[] bytes) => Convert.ToHexStringLower(SHA256.HashData(bytes));

    private string PhotoPath(int number) => $"/dav/photos/{account.Id}/{number}.jpg";

    private static string[] Uids(int count) => [.. Enumerable.Range(0, count).Select(_ => SampleItems.NewUid())];

    private async Task DownloadAsync(Collection collection, int expected, Action<XElement>? onItem, CancellationToken cancellationToken)
    {
        XNamespace space = $"urn:ietf:params:xml:ns:{collection.Protocol}";
        var bodies = 0;
        foreach (var batch in (await SyncAsync(collection, "", cancellationToken).ConfigureAwait(false)).Chunk(MultigetLength))
        {
            var request = new XElement(
                space + collection.Report,
                new XElement(Dav + "prop", new XElement(Dav + "getetag"), new XElement(space + collection.Data)),
                batch.Select(href => new XElement(Dav + "href", href)));
            var answer = await ReportAsync(collection, request, cancellationToken).ConfigureAwait(false);
            bodies += answer.Descendants(space + collection.Data).Count(data => data.Value.Length > 0);
            foreach (var response in answer.Elements(Dav + "response"))
                onItem?.Invoke(response);
        }

        if (bodies < expected)
            throw new PhoneException($"{collection.Path} returned {bodies} items instead of at least {expected}.");
    }

    private async Task<List<string>> SyncAsync(Collection collection, string token, CancellationToken cancellationToken)
    {
        var changed = new List<string>();
        for (var hasMore = true; hasMore;)
        {
            var request = new XElement(
                Dav + "sync-collection",
                new XElement(Dav + "sync-token", token),
                new XElement(Dav + "sync-level", 1),
                new XElement(Dav + "prop", new XElement(Dav + "getetag")));
            var answer = await ReportAsync(collection, request, cancellationToken).ConfigureAwait(false);
            token = answer.Element(Dav + "sync-token")?.Value ?? throw new PhoneException("A sync returned no token.");
            changed.AddRange(answer.Descendants(Dav + "href").Select(href => href.Value).Where(href => !href.EndsWith('/')));
            hasMore = answer.Descendants(Dav + "status").Any(status => status.Value.Contains(" 507 ", StringComparison.Ordinal));
        }

        collection.Token = token;
        return changed;
    }

    private async Task<XElement> ReportAsync(Collection collection, XElement request, CancellationToken cancellationToken) => XElement.Parse(
        await SendAsync("REPORT", collection.Path, request.ToString(SaveOptions.DisableFormatting), Xml, cancellationToken).ConfigureAwait(false));

    private async Task<string> SendAsync(string method, string path, string? body, string type, CancellationToken cancellationToken)
    {
        using var content = body is null ? null : new StringContent(body, Encoding.UTF8, type);
        return Encoding.UTF8.GetString(await SendAsync(method, path, content, cancellationToken).ConfigureAwait(false));
    }

    private async Task<byte[]> SendAsync(string method, string path, HttpContent? content, CancellationToken cancellationToken)
    {
        using var request = new HttpRequestMessage(new HttpMethod(method), new Uri(path, UriKind.Relative)) { Content = content };
        request.Headers.Authorization = _credentials;
        if (method == "PROPFIND")
            request.Headers.Add("Depth", "1");
        var start = time.GetTimestamp();
        try
        {
            using var answer = await http.SendAsync(request, cancellationToken).ConfigureAwait(false);
            if (answer.IsSuccessStatusCode)
                return await answer.Content.ReadAsByteArrayAsync(cancellationToken).ConfigureAwait(false);
            throw new PhoneException($"{method} returned status {(int)answer.StatusCode}.")
            {
                Status = answer.StatusCode,
                RetryAfter = answer.StatusCode == HttpStatusCode.ServiceUnavailable ? answer.Headers.RetryAfter?.Delta : null,
                Latency = time.GetElapsedTime(start),
            };
        }
        catch (Exception exception) when (exception is HttpRequestException or SocketException or IOException
            || (exception is OperationCanceledException && !cancellationToken.IsCancellationRequested))
        {
            throw new PhoneException($"{method} got no response: {exception.Message}") { IsUnanswered = true, Latency = time.GetElapsedTime(start) };
        }
    }

    private sealed record Collection(string Home, string Name, string Protocol, string Report, string Data)
    {
        public string Path => Home + Name;

        public string Token { get; set; } = "";
    }
}
