using System.Text;
using System.Xml.Linq;
using OrleansPim.Client.Administration;

namespace OrleansPim.Drills.Workload;

/// <summary>A simulated phone that keeps a sync token, and applies each sync's additions and deletions to its list of contacts.</summary>
/// <param name="gateway">The gateway's URL.</param>
/// <param name="account">The phone's credentials.</param>
/// <param name="patience">How long it waits for an answer.</param>
internal sealed class SyncPhone(Uri gateway, SubscriberAdded account, TimeSpan patience) : IDisposable
{
    private const int MultiStatus = 207;

    private static readonly XNamespace Dav = "DAV:";

    private readonly HttpDoor _http = new(gateway, account, patience);
    private readonly HashSet<string> _held = [];
    private string _token = string.Empty;

    /// <summary>The addresses of the contacts that it holds.</summary>
    public IReadOnlySet<string> Held => _held;

    /// <summary>Stores a contact.</summary>
    /// <returns>Whether it was acknowledged.</returns>
    public async Task<bool> StoreAsync(string name, CancellationToken cancellationToken)
    {
        var card = $"BEGIN:VCARD\r\nVERSION:3.0\r\nUID:{name}\r\nFN:{name}\r\nN:{name};;;;\r\nEND:VCARD\r\n";
        return (await new DavDoor(_http, account.Id).WriteAsync(name, card, tag: null, Guid.Empty, cancellationToken).ConfigureAwait(false)).IsDone;
    }

    /// <summary>Synchronises its contacts.</summary>
    /// <returns>Whether the sync succeeded. A rejected token is a failure, because it would make a phone start from scratch.</returns>
    public async Task<bool> SyncAsync(CancellationToken cancellationToken)
    {
        var request = new HttpRequestMessage(new HttpMethod("REPORT"), new Uri($"dav/addressbooks/{Uri.EscapeDataString(account.Id)}/contacts/", UriKind.Relative))
        {
            Content = new StringContent(
                $"<sync-collection xmlns='DAV:'><sync-token>{_token}</sync-token><sync-level>1</sync-level><prop><getetag/></prop></sync-collection>", Encoding.UTF8, "application/xml"),
        };
        var answer = await _http.SendAsync(request, cancellationToken).ConfigureAwait(false);
        if (answer is not { Status: MultiStatus, Card: { } text })
            return false;
        var told = XDocument.Parse(text).Root!;
        foreach (var response in told.Elements(Dav + "response"))
        {
            var address = response.Element(Dav + "href")!.Value;
            if (response.Element(Dav + "status")?.Value.Contains("404", StringComparison.Ordinal) == true)
                _held.Remove(address);
            else
                _held.Add(address);
        }

        _token = told.Element(Dav + "sync-token")!.Value;
        return true;
    }

    /// <inheritdoc/>
    public void Dispose() => _http.Dispose();
}
