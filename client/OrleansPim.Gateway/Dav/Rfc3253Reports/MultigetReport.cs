using OrleansPim.Gateway.Dav.Dispatch;
using OrleansPim.Gateway.Dav.Resources;
using OrleansPim.Gateway.Dav.Rfc4918WebDav;
using OrleansPim.Gateway.Requests;
using OrleansPim.Gateway.Requests.Limits;
using OrleansPim.Gateway.Requests.Xml;

namespace OrleansPim.Gateway.Dav.Rfc3253Reports;

/// <summary>addressbook-multiget and calendar-multiget: items by address, one response for each (RFC 6352 section 8.7, RFC 4791 section 7.9).</summary>
internal abstract class MultigetReport(CollectionKind kind, PropertyContextSource contexts) : IReport
{
    /// <summary>The maximum number of hrefs in one request.</summary>
    public const int MaximumHrefs = 10_000;

    /// <summary>How many items are read at once.</summary>
    public const int BatchLength = 200;

    private static readonly PropertyName Href = PropertyName.Dav("href");

    public abstract PropertyName Name { get; }

    public async Task HandleAsync(DavCall call, DavElement body)
    {
        var collection = call.Path.Kind == DavPathKind.Item && call.Path.Collection.Kind == kind
            ? call.Path.Collection
            : await ReportTarget.CollectionAsync(call, kind);
        var selection = PropertySelection.Read(body, call.PrefersMinimal) ?? PropertySelection.Everything(call.PrefersMinimal);
        var data = await ReadDataAsync(call, body, selection);
        var hrefs = body.FindAll(Href).Select(element => element.Text.Trim()).ToList();
        if (hrefs.Count is 0)
            throw HttpRefusal.BadRequest("A multiget must contain at least one href.");
        if (hrefs.Count > MaximumHrefs)
            throw HttpRefusal.Refused(Preconditions.NumberOfMatches, $"A multiget is limited to {MaximumHrefs} hrefs.");
        var context = contexts.New(call, info: null);
        await new MultigetAnswer(call, collection, selection, context, data).WriteAsync(hrefs);
    }

    /// <summary>Reads which parts of the bodies are wanted.</summary>
    /// <returns><see langword="null"/> if bodies are not asked for.</returns>
    protected abstract ValueTask<IBodySelection?> ReadDataAsync(DavCall call, DavElement body, PropertySelection selection);
}

/// <summary>Writes the answer to a multiget in batches, in the order in which the client asked.</summary>
internal sealed class MultigetAnswer(
    DavCall call, CollectionId collection, PropertySelection selection, PropertyContext context, IBodySelection? data)
{
    /// <summary>The most bytes of long bodies that are read before the answer begins: several times what clients ask for at once.</summary>
    private const long MaximumEarlyBytes = 8 * 1024 * 1024;

    private readonly string _href = Hrefs.Collection(call.Subscriber.Id, collection);
    private readonly HashSet<ItemName> _answered = [];
    private readonly Dictionary<ItemName, ReadOnlyMemory<byte>?> _early = [];

    // Thunderbird's calendar stops fetching after any item status but 404. Failed items are omitted for it, so that it still gets the later events.
    private readonly bool _isSilent = collection.Kind == CollectionKind.Calendar && KnownClients.IsThunderbird(call.Http.Request);
    private MultistatusWriter? _output;

    public async Task WriteAsync(IReadOnlyList<string> hrefs)
    {
        foreach (var part in hrefs.Chunk(MultigetReport.BatchLength))
        {
            // A resource is answered once, however often and in whatever spelling: a portrait named 10,000 times would be 10 GB.
            var batch = part.Select(href => (Href: href, Name: NameOf(href))).Where(one => one.Name is not { } name || _answered.Add(name)).ToArray();
            for (var index = 0; index < batch.Length;)
                index += await WritePageAsync(batch[index..]);
        }
        await _output!.EndAsync();
    }

    /// <summary>Writes as many items of a batch as one grain call returns, so that only their bodies are in memory.</summary>
    /// <returns>How many were written.</returns>
    private async Task<int> WritePageAsync((string Href, ItemName? Name)[] batch)
    {
        List<ItemName> names = [.. batch.Select(one => one.Name).OfType<ItemName>()];
        var items = names.Count == 0 ? [] : await call.Subscriber.GetItemsAsync(collection, names, call.Cancellation);
        if (names.Count > 0 && items.Count == 0)
            throw new UnavailableException("The grain returned none of the requested items.");
        var longBytes = data is null ? 0 : items.Sum(item => item is { Body: null } ? item.Info.Length : 0);
        RequestBudget.Of(call.Http).ReservePage(items, withBodies: data is not null, Math.Min(longBytes, MaximumEarlyBytes));

        // The response starts only after the first items are read, so that a failure until then can still get an error status.
        if (_output is null)
        {
            await ReadEarlyAsync(items.OfType<Item>());
            _output = MultistatusWriter.Begin(call, selection);
        }

        var index = 0;
        for (var found = 0; index < batch.Length && (batch[index].Name is null || found < items.Count); index++)
            await WriteAsync(batch[index].Href, batch[index].Name is null ? null : items[found++]);
        return index;
    }

    private async ValueTask WriteAsync(string href, Item? item)
    {
        if (item is null)
        {
            await _output!.WriteStatusAsync(href, StatusCodes.Status404NotFound);
            return;
        }
        var resource = DavResource.OfItem(_href, item.Info);
        if (data is not null)
        {
            if (!_early.Remove(item.Info.Name, out var read))
                read = await ItemBody.TryReadAsync(call.Subscriber, item, call.Cancellation);
            if (read is not { } body)
            {
                await RefuseAsync(href, new BodyRefusal(StatusCodes.Status503ServiceUnavailable, null));
                return;
            }
            var wanted = data.Apply(body);
            if (BodyRefusal.Of(wanted) is { } refusal)
            {
                await RefuseAsync(href, refusal);
                return;
            }
            resource = resource with { Body = wanted };
        }
        await _output!.WriteAsync(resource, selection, context);
    }

    private ValueTask RefuseAsync(string href, BodyRefusal refusal) => _isSilent ? ValueTask.CompletedTask : _output!.WriteStatusAsync(href, refusal.Status, refusal.Precondition);

    /// <summary>
    /// Reads long bodies before the response starts, while a failure can still produce a 503 for the whole request. DAVx5 and Thunderbird's calendar never
    /// request an item again that a 207 lacked, through truncation or an error status, because they have already recorded the sync as complete.
    /// </summary>
    private async Task ReadEarlyAsync(IEnumerable<Item> items)
    {
        if (data is null)
            return;
        var bytes = 0L;
        foreach (var item in items.Where(item => item.Body is null))
        {
            bytes += item.Info.Length;
            if (bytes > MaximumEarlyBytes)
                return;
            _early[item.Info.Name] = await ItemBody.TryReadAsync(call.Subscriber, item, call.Cancellation);
        }
    }

    /// <returns><see langword="null"/> if the address names no item of this collection.</returns>
    private ItemName? NameOf(string href)
    {
        // Fast path: most clients send an href exactly as they received it.
        if (href.StartsWith(_href, StringComparison.Ordinal) && href.Length > _href.Length && !href.AsSpan(_href.Length).ContainsAnyExcept(HrefCodec.Plain)
            && href[_href.Length..] is var name and not ("." or "..") && ItemName.IsValid(name))
        {
            return new ItemName(name);
        }
        return Read(href);
    }

    private ItemName? Read(string href) =>
        DavPath.TryParse(href, out var path) is null
        && path.Kind == DavPathKind.Item && path.Owner == call.Subscriber.Id && path.Collection == collection ? path.Item : null;
}
