using OrleansPim.Formats.Fields;
using OrleansPim.Formats.Search;

namespace OrleansPim.Client.Queries;

/// <summary>Scans a collection in name order for the items that contain the query's words.</summary>
internal static class ItemSearch
{
    /// <summary>The most items and bytes that one page searches.</summary>
    private const int MaximumItems = 10_000, MaximumBytes = 64 * 1024 * 1024;

    public static async Task<ItemMatches> RunAsync(SubscriberClient subscriber, ItemQuery query, IReadMemory? memory, CancellationToken cancellationToken)
    {
        SubscriberQueries.CheckLimit(query.Limit, ItemQuery.MaximumLimit);
        var (matches, bodies) = (MatcherOf(query), new BodyPages(subscriber, query.Collection, memory));
        var (found, unreadable) = (new List<Item>(), new List<ItemName>());
        var (count, read, kept, last) = (0, 0L, 0L, query.After);
        var request = new ListRequest { Collection = query.Collection, After = query.After, WithBodies = true };
        await foreach (var page in subscriber.ListPagesAsync(request, cancellationToken).ConfigureAwait(false))
        {
            var items = page?.Items ?? throw Paging.NoCollection(query.Collection);
            memory?.ReservePage(items, withBodies: true, BodyPages.Copies * kept);
            foreach (var item in items)
            {
                if (found.Count == query.Limit || kept >= ListRequest.MaximumPageBytes || count == MaximumItems || read >= MaximumBytes)
                    return new ItemMatches(found, unreadable, last);
                (count, read, last) = (count + 1, read + item.Info.Length, item.Info.Name);
                var body = await bodies.TryReadAsync(item, cancellationToken).ConfigureAwait(false);
                memory?.ReserveParsedItem(body);
                switch (body is null ? null : TryMatch(matches, body))
                {
                    case null:
                        unreadable.Add(item.Info.Name);
                        break;
                    case true:
                        found.Add(item with { Body = body });
                        kept += item.Info.Length;
                        memory?.ReserveResponse(BodyPages.Copies * kept);
                        break;
                }
            }
        }

        return new ItemMatches(found, unreadable, null);
    }

    private static bool? TryMatch(Func<byte[], bool> matches, byte[] body)
    {
        try
        {
            return matches(body);
        }
        catch (ContentFormatException)
        {
            return null;
        }
    }

    private static Func<byte[], bool> MatcherOf(ItemQuery query)
    {
        var (words, text) = (ContactSearch.WordsOf(query.Text), new SearchQuery(query.Text));
        return query.Collection.Kind switch
        {
            CollectionKind.Photos => throw new InvalidException(InvalidReason.Argument, "Only address books and calendars can be searched."),
            _ when text.Words.Length == 0 => throw new InvalidException(InvalidReason.Argument, "The text to search for must have a letter or a digit."),
            CollectionKind.AddressBook => body => ContactSearch.IndexOf(ContactFields.Read(body)) is var index && words.All(word => word.IsIn(index)),
            _ => body => CalendarObject.Read(body).Instances.Any(part => new SearchText(SearchText.TextOf(part)).Matches(text)),
        };
    }
}
