using OrleansPim.Client.Queries;
using OrleansPim.Gateway.Dav.Dispatch;
using OrleansPim.Gateway.Requests;
using OrleansPim.Gateway.Requests.Limits;

namespace OrleansPim.Gateway.Dav.Resources;

/// <summary>A <see cref="CollectionScan"/> within the memory budget of a request.</summary>
internal sealed class ItemListing(DavCall call, CollectionId collection, bool withBodies)
{
    private readonly CollectionScan _scan = new(call.Subscriber, collection, withBodies, RequestBudget.Of(call.Http), call.Cancellation);

    /// <summary>The first page, to be had before an answer is begun.</summary>
    /// <exception cref="HttpRefusal">404: there is no such collection. 429 or 503: there is no memory for the page.</exception>
    public async Task<ItemPage> FirstAsync() => await _scan.FirstAsync() ?? throw HttpRefusal.NotFound();

    /// <inheritdoc cref="CollectionScan.NextAsync"/>
    public ValueTask<ItemPage?> NextAsync(ItemPage page) => _scan.NextAsync(page);
}
