using System.Net;
using System.Xml.Linq;
using OrleansPim.Client.Administration;
using OrleansPim.TestKit.Phones;

namespace OrleansPim.ClusterTests.Clients;

/// <summary>A device like DAVx5 and iOS: it keeps a sync token for each collection, and applies every sync response to its copy.</summary>
internal sealed class TokenDevice(Uri gateway, SubscriberAdded account)
{
    private static readonly XNamespace Dav = "DAV:";
    private static readonly string[] Collections = ["contacts", "calendar", "tasks"];

    private readonly Phone _phone = PhoneSteps.NewPhone(gateway, account);
    private readonly Dictionary<string, string> _tokens = [];
    private readonly Dictionary<string, Dictionary<string, string>> _held = [];

    /// <summary>The items of a collection that the device holds: ETags by address.</summary>
    public IReadOnlyDictionary<string, string> Held(string collection) => _held.GetValueOrDefault(collection) ?? [];

    /// <summary>Synchronises all collections. A token that is refused as invalid leads to a full sync, as RFC 6578 requires.</summary>
    /// <returns>The status of each request.</returns>
    public async Task<IReadOnlyList<int>> SyncAsync()
    {
        var statuses = new List<int>();
        foreach (var collection in Collections)
        {
            var status = await SyncAsync(collection, _tokens.GetValueOrDefault(collection) ?? "");
            statuses.Add((int)status);
            if (status != HttpStatusCode.Forbidden)
                continue;

            // This is how phones lost their data in 2009: what the full listing lacks is deleted.
            _held.Remove(collection);
            statuses.Add((int)await SyncAsync(collection, ""));
        }
        return statuses;
    }

    private async Task<HttpStatusCode> SyncAsync(string collection, string token)
    {
        var answer = await _phone.SyncAsync(_phone.PathOf(collection), token);
        if (answer.Status != HttpStatusCode.MultiStatus)
            return answer.Status;
        if (!_held.TryGetValue(collection, out var held))
            _held.Add(collection, held = []);
        foreach (var response in answer.Xml.Root!.Elements(Dav + "response"))
        {
            var href = response.Element(Dav + "href")!.Value;
            if (response.Element(Dav + "status") is { } status && status.Value.Contains("404", StringComparison.Ordinal))
                held.Remove(href);
            else
                held[href] = response.Descendants(Dav + "getetag").Single().Value;
        }
        _tokens[collection] = answer.SyncToken;
        return answer.Status;
    }
}
