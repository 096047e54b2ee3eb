using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Mvc;
using OrleansPim.Client.Fields;
using OrleansPim.Client.Queries;
using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.JsonApi;

/// <summary>Reads many items of one collection: by name, by time or by text.</summary>
internal sealed class QueryEndpoints(CollectionDirectory directory)
{
    public void Map(JsonRoutes routes, ListingCompression compression)
    {
        const int Missing = StatusCodes.Status404NotFound;
        routes.Get("/multiget", "multiget", GetAsync, "Returns several items by name, with their bodies or fields.", Missing).Compress(compression);
        routes.Get(
            "/occurrences", "getOccurrences", OccurrencesAsync, "Returns one page of the events and tasks in a range of time, with series expanded.", Missing)
            .Compress(compression);
        routes.Get("/search", "search", SearchAsync, "Returns one page of the contacts, events or tasks that contain some words.", Missing)
            .Compress(compression);
    }

    public async Task<Ok<FoundItemsModel>> GetAsync(
        HttpContext http, [KindParameter] string? kind, [CollectionParameter] string? collection,
        [FromQuery, ListParameter("The name of an item. Repeat it for each one.", JsonApiLimits.Names, IsRequired = true)] string[] name,
        [FlagParameter($"{ItemParts.BodiesText} The default is true.")] string? bodies, [FlagParameter(ItemParts.FieldsText)] string? fields)
    {
        var (id, parts) = (CollectionAddress.Read(kind, collection), new ItemParts(http, bodies ?? bool.TrueString, fields));
        if (name.Length is 0 or > JsonApiLimits.Names)
            throw HttpRefusal.BadRequest($"A multi-get must have 1 to {JsonApiLimits.Names} name parameters.");
        var call = await JsonCall.Of(http).OpenAsync(directory, id);
        var items = await call.Queries.ReadItemsAsync(id, [.. name.Select(CollectionAddress.ReadItem)], call.Cancellation);
        return TypedResults.Ok(new FoundItemsModel(
            [.. items.Zip(name, (item, asked) => new FoundItemModel(asked, item is null, item is null ? null : parts.ModelOf(item.Info, item.Body)))],
            HasMore: items.Count < name.Length));
    }

    public async Task<Ok<OccurrencePageModel>> OccurrencesAsync(
        HttpContext http, [TextParameter("The name of the calendar or task list.", IsRequired = true)] string? collection,
        [TextParameter("The start of the range, inclusive.", IsRequired = true, Format = "date-time")] string? start,
        [TextParameter("The end of the range, exclusive.", IsRequired = true, Format = "date-time")] string? end,
        [TextParameter("The IANA zone for whole days and times without a zone. The default is the calendar's zone, else the profile's, else UTC.")]
        string? timeZone,
        [TextParameter("The \"from\" value of the previous page.")] string? from,
        [LimitParameter("The maximum page size.", OccurrenceQuery.MaximumLimit)] string? limit)
    {
        var id = CollectionAddress.ReadCalendar(collection);
        var query = new OccurrenceQuery(id, JsonParameters.ReadTime(start, nameof(start)), JsonParameters.ReadTime(end, nameof(end)))
        {
            TimeZone = timeZone,
            From = from,
            Limit = JsonParameters.ReadLimit(limit, OccurrenceQuery.MaximumLimit),
        };
        var call = await JsonCall.Of(http).OpenAsync(directory, id);
        var page = await call.Queries.FindOccurrencesAsync(query, call.Cancellation);
        return TypedResults.Ok(new OccurrencePageModel(
            [.. page.Occurrences.Select(one => new OccurrenceModel(one.Item.Name.Value, one.Item.FormatETag(), one.Instance, one.Start, one.End, one.Event))],
            [.. page.Incomplete.Select(name => name.Value)],
            page.Next));
    }

    public async Task<Ok<MatchesModel>> SearchAsync(
        HttpContext http, [KindParameter] string? kind, [CollectionParameter] string? collection,
        [TextParameter("Up to eight words, which must all occur, or a phone number. Case and accents are ignored.", IsRequired = true)] string? words,
        [TextParameter("The \"after\" value of the previous page.")] string? after,
        [LimitParameter("The maximum page size.", ItemQuery.MaximumLimit)] string? limit,
        [FlagParameter(ItemParts.BodiesText)] string? bodies, [FlagParameter($"{ItemParts.FieldsText} The default is true.")] string? fields)
    {
        var parts = new ItemParts(http, bodies, fields ?? bool.TrueString);
        var query = new ItemQuery(CollectionAddress.Read(kind, collection), words ?? string.Empty)
        {
            After = after is null ? null : CollectionAddress.ReadItem(after),
            Limit = JsonParameters.ReadLimit(limit, ItemQuery.MaximumLimit),
        };
        var call = await JsonCall.Of(http).OpenAsync(directory, query.Collection);
        var page = await call.Queries.SearchAsync(query, call.Cancellation);
        return TypedResults.Ok(new MatchesModel(
            [.. page.Items.Select(item => parts.ModelOf(item.Info, item.Body))], [.. page.Unreadable.Select(name => name.Value)], page.After?.Value));
    }
}

/// <summary>The result of a multi-get.</summary>
/// <param name="Items">One for each name, in order.</param>
/// <param name="HasMore">Whether the last names did not fit. Request them again.</param>
internal sealed record FoundItemsModel(IReadOnlyList<FoundItemModel> Items, bool HasMore);

/// <summary>One item of a multi-get.</summary>
/// <param name="Name">The name that was asked for.</param>
/// <param name="Missing">Whether no item has this name; never true because it cannot be read.</param>
/// <param name="Item">The item; null if it is missing.</param>
internal sealed record FoundItemModel(string Name, bool Missing, ItemModel? Item);

/// <summary>One page of occurrences.</summary>
/// <param name="Occurrences">Earliest first. Tasks without a date come before all others.</param>
/// <param name="Incomplete">The first 1,000 items whose occurrences may be missing, because they cannot be read or repeat too often.</param>
/// <param name="From">The "from" parameter for the next page; null on the last page.</param>
internal sealed record OccurrencePageModel(IReadOnlyList<OccurrenceModel> Occurrences, IReadOnlyList<string> Incomplete, string? From);

/// <summary>An event or a task, or one instance of a series.</summary>
/// <param name="Name">The name of the item that contains it.</param>
/// <param name="ETag">That item's ETag.</param>
/// <param name="Instance">The name of the instance within its series, for an answer; otherwise null.</param>
/// <param name="Start">The start in UTC, also of a whole day; null if a task has none.</param>
/// <param name="End">The end or due time in UTC; null if a task has none.</param>
/// <param name="Event">The fields of this instance.</param>
internal sealed record OccurrenceModel(string Name, string ETag, string? Instance, DateTimeOffset? Start, DateTimeOffset? End, EventData Event);

/// <summary>One page of search results. It may be short or empty although more pages follow.</summary>
/// <param name="Items">The matching items, ordered by name.</param>
/// <param name="Unreadable">The names of the items that could not be searched.</param>
/// <param name="After">The "after" parameter for the next page; null on the last page.</param>
internal sealed record MatchesModel(IReadOnlyList<ItemModel> Items, IReadOnlyList<string> Unreadable, string? After);
