using OrleansPim.Contracts.Content;
using OrleansPim.Contracts.History;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Items;
using OrleansPim.Formats;
using OrleansPim.Silo.Desk.Frame;

namespace OrleansPim.Silo.Desk.Findings;

/// <summary>Scans a customer's items of one kind for a desk report, keeps only the needed data, and finds each item's last writer.</summary>
/// <remarks>For one request; not thread-safe.</remarks>
internal sealed class ItemRound(DeskVisit visit, Customer customer)
{
    /// <summary>The total size limit for bodies that must be fetched separately from the listing, such as cards with portraits.</summary>
    public const long MaximumContentBytes = 64 * 1024 * 1024;

    /// <summary>The maximum number of history pages searched for an item's writer.</summary>
    public const int MaximumHistoryPages = 10;

    private const int HistoryPageLength = 100;

    private long _contentBytes;

    /// <summary>The number of items that were too large or could not be parsed. The report shows it.</summary>
    public int Unread { get; private set; }

    /// <summary>Reads the items and extracts a value from each.</summary>
    /// <param name="kind">The kind of collections to scan.</param>
    /// <param name="component">Only items of this component.</param>
    /// <param name="read">Extracts the value from a body; returns <see langword="null"/> to skip the item.</param>
    public async Task<List<(ItemInfo Item, T Value)>> ReadAsync<T>(CollectionKind kind, string component, Func<ItemInfo, byte[], T?> read)
        where T : class
    {
        var found = new List<(ItemInfo, T)>();
        foreach (var collection in customer.Info.Collections.Where(one => one.Id.Kind == kind && one.ItemCount > 0))
        {
            await foreach (var item in visit.Subscriber.ListItemsAsync(new ListRequest { Collection = collection.Id, WithBodies = true }, visit.Stop))
            {
                if (item.Info.Component == component && Understand(item.Info, item.Body ?? await FetchAsync(item.Info.Content), read) is { } value)
                    found.Add((item.Info, value));
            }
        }

        return found;
    }

    /// <summary>Finds the changes that wrote items last.</summary>
    /// <returns>A lookup of an item's change. It returns <see langword="null"/> if the change is older than the searched pages or ambiguous.</returns>
    public async Task<Func<ItemInfo, HistoryEvent?>> FindWritersAsync(IEnumerable<ItemInfo> items)
    {
        var (changes, oldest) = (new List<HistoryEvent>(), items.Min(item => (long?)item.Sequence));
        long? before = customer.Info.Sequence + 1;
        for (var pages = 0; pages < MaximumHistoryPages && before > oldest; pages++)
        {
            var page = await visit.Subscriber.History.ReadAsync(new HistoryRequest { Before = before, Limit = HistoryPageLength, WithContents = false }, visit.Stop);
            changes.AddRange(page.Events);
            before = page.Earlier;
        }

        return item => changes.FindAll(change => change.Span.First <= item.Sequence && item.Sequence <= change.Span.Last
            && change.Counts.Any(count => count.Collection == item.Collection)) is [var only] ? only : null;
    }

    private T? Understand<T>(ItemInfo item, byte[]? body, Func<ItemInfo, byte[], T?> read)
        where T : class
    {
        try
        {
            Unread += body is null ? 1 : 0;
            return body is null ? null : read(item, body);
        }
        catch (ContentFormatException)
        {
            Unread++;
            return null;
        }
    }

    private async Task<byte[]?> FetchAsync(ContentReference? content)
    {
        if (content is null || _contentBytes + content.Length > MaximumContentBytes)
            return null;
        _contentBytes += content.Length;
        using var body = new MemoryStream();
        await foreach (var chunk in visit.Subscriber.ReadContentAsync(content, visit.Stop))
            body.Write(chunk.Span);
        return body.ToArray();
    }
}
