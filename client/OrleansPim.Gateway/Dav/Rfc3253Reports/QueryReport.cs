using System.Globalization;
using OrleansPim.Gateway.Dav.Dispatch;
using OrleansPim.Gateway.Dav.Resources;
using OrleansPim.Gateway.Dav.Rfc4918WebDav;
using OrleansPim.Gateway.Requests;
using OrleansPim.Gateway.Requests.Xml;

namespace OrleansPim.Gateway.Dav.Rfc3253Reports;

/// <summary>addressbook-query and calendar-query: finds items by their content (RFC 6352 section 8.6, RFC 4791 section 7.8).</summary>
/// <remarks>
/// The Depth header is ignored. Some clients omit it, which the standard treats as 0, and they would take a response without items to mean that the items were
/// deleted.
/// </remarks>
internal abstract class QueryReport(CollectionKind kind, PropertyContextSource contexts) : IReport
{
    public abstract PropertyName Name { get; }

    public async Task HandleAsync(DavCall call, DavElement body)
    {
        var filter = await ReadFilterAsync(call, body);
        var selection = PropertySelection.Read(body, call.PrefersMinimal) ?? PropertySelection.Everything(call.PrefersMinimal);
        var context = contexts.New(call, info: null);
        var answer = new QueryAnswer(call, filter, selection, context, await ReadDataAsync(call, body, selection)) { Limit = ReadLimit(body) };
        if (call.Path.Kind == DavPathKind.Item && call.Path.Collection.Kind == kind)
            await answer.WriteItemAsync();
        else
            await answer.WriteCollectionAsync(await ReportTarget.CollectionAsync(call, kind));
    }

    /// <summary>Parses the query's filter.</summary>
    /// <exception cref="HttpRefusal">The filter is malformed or unsupported.</exception>
    protected abstract ValueTask<IItemFilter> ReadFilterAsync(DavCall call, DavElement body);

    /// <summary>Reads which parts of the bodies are wanted.</summary>
    /// <returns><see langword="null"/> if bodies are not asked for.</returns>
    protected abstract ValueTask<IBodySelection?> ReadDataAsync(DavCall call, DavElement body, PropertySelection selection);

    private int ReadLimit(DavElement body)
    {
        var space = kind == CollectionKind.AddressBook ? XmlNamespaces.CardDav : XmlNamespaces.CalDav;
        var text = body.Find(new PropertyName(space, "limit"))?.Find(new PropertyName(space, "nresults"))?.Text.Trim();
        if (text is null)
            return int.MaxValue;
        return int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var limit) && limit > 0
            ? limit
            : throw HttpRefusal.Refused(Preconditions.NumberOfMatches, "The limit must be a positive number.");
    }
}

/// <summary>The filter of a query.</summary>
internal interface IItemFilter
{
    /// <summary>Whether bodies have to be read to decide.</summary>
    bool NeedsBody { get; }

    /// <summary>Whether an item can match, based on its metadata alone.</summary>
    bool MayMatch(ItemInfo item);

    /// <summary>Whether a body matches.</summary>
    /// <exception cref="ContentFormatException">The body is malformed.</exception>
    bool Matches(ReadOnlyMemory<byte> body);
}

/// <summary>Evaluates a query, and streams the matching items to the response.</summary>
internal sealed class QueryAnswer(
    DavCall call, IItemFilter filter, PropertySelection selection, PropertyContext context, IBodySelection? data)
{
    private readonly bool _needsBody = filter.NeedsBody || data is not null;
    private int _matches;

    /// <summary>The most items that the client wants.</summary>
    public required int Limit { get; init; }

    /// <summary>Runs the query on one item.</summary>
    public async Task WriteItemAsync()
    {
        var path = call.Path;
        var item = await call.Subscriber.GetItemAsync(path.Collection, path.Item, call.Cancellation)
            ?? throw HttpRefusal.NotFound();
        var output = MultistatusWriter.Begin(call, selection);
        if (await MatchAsync(item) is (true, var body))
            await WriteAsync(output, Hrefs.Collection(path.Owner, path.Collection), item, body);
        await output.EndAsync();
    }

    /// <summary>Runs the query on all items of a collection.</summary>
    public async Task WriteCollectionAsync(CollectionId collection)
    {
        var href = Hrefs.Collection(call.Subscriber.Id, collection);
        var listing = new ItemListing(call, collection, _needsBody);
        var page = await listing.FirstAsync();
        var output = MultistatusWriter.Begin(call, selection);
        for (ItemPage? next = page; next is not null; next = await listing.NextAsync(next))
        {
            foreach (var item in next.Items)
            {
                var (isMatch, body) = await MatchAsync(item);
                if (!isMatch)
                    continue;
                if (_matches < Limit)
                {
                    await WriteAsync(output, href, item, body);
                    continue;
                }
                await output.WriteStatusAsync(href, StatusCodes.Status507InsufficientStorage, Preconditions.NumberOfMatches);
                await output.EndAsync();
                return;
            }
        }
        await output.EndAsync();
    }

    /// <returns>Whether the item matches, and its body. An unreadable item counts as a match, with a <see langword="null"/> body.</returns>
    private async ValueTask<(bool IsMatch, ReadOnlyMemory<byte>? Body)> MatchAsync(Item item)
    {
        if (!filter.MayMatch(item.Info))
            return (false, null);
        if (!_needsBody)
            return (true, ReadOnlyMemory<byte>.Empty);

        // In a conditional expression, null would convert to an empty ReadOnlyMemory, and a lost body would be served as an empty one.
        if (await ItemBody.TryReadAsync(call.Subscriber, item, call.Cancellation) is not { } body)
            return (true, null);
        return (!filter.NeedsBody || Matches(body), body);
    }

    private async ValueTask WriteAsync(MultistatusWriter output, string href, Item item, ReadOnlyMemory<byte>? read)
    {
        if (read is not { } body)
        {
            await output.WriteStatusAsync(href + HrefCodec.Encode(item.Info.Name.Value), StatusCodes.Status503ServiceUnavailable);
            return;
        }
        _matches++;
        var resource = DavResource.OfItem(href, item.Info);
        var wanted = data is null ? body : data.Apply(body);
        if (data is null)
            await output.WriteAsync(resource, selection, context);
        else if (BodyRefusal.Of(wanted) is { } refusal)
            await output.WriteStatusAsync(href + HrefCodec.Encode(item.Info.Name.Value), refusal.Status, refusal.Precondition);
        else
            await output.WriteAsync(resource with { Body = wanted }, selection, context);
    }

    /// <summary>Applies the filter. A malformed body counts as a match, because a client would treat an omitted item as deleted.</summary>
    private bool Matches(ReadOnlyMemory<byte> body)
    {
        try
        {
            return filter.Matches(body);
        }
        catch (ContentFormatException)
        {
            return true;
        }
    }
}
