using OrleansPim.Client.Checks;
using OrleansPim.Contracts.Feeds;
using OrleansPim.Formats.Feeds;
using OrleansPim.Gateway.Requests;
using OrleansPim.Gateway.Requests.Limits;

namespace OrleansPim.Gateway.Feeds;

/// <summary>Builds a subscriber's birthday calendar from their own address books. Only cards that have changed are parsed again.</summary>
/// <remarks>Thread-safe; one for a process.</remarks>
internal sealed class BirthdayCalendars(FeedMemory memory, GatewayLimits limits, TimeProvider time)
{
    /// <summary>The most dates in one calendar.</summary>
    public const int MaximumEvents = 50_000;

    private const int BytesOfCard = 400;

    /// <exception cref="PimException">A card cannot be read now, or there are too many dates. A partial calendar is never returned.</exception>
    /// <exception cref="HttpRefusal">429 or 503: there is no memory to build it now.</exception>
    public async Task<MadeCalendar> MakeAsync(SubscriberClient subscriber, SubscriberInfo info, FeedSettings settings, CancellationToken cancellationToken)
    {
        // The calendar's date and its earlier states are in this gateway's memory.
        RequestTrial.Exclude();
        var books = info.Collections.Where(book => book.Id.Kind == CollectionKind.AddressBook && !settings.SkippedBooks.Contains(book.Id.Name)).ToList();
        var state = $"{info.Epoch} {settings.ReminderDays} {string.Join('/', books.Select(book => $"{book.Id.Name}/{book.Sequence}"))}";
        var known = memory.Find<Known>(info.Id, info.Id.Value);
        if (known?.State == state)
            return known.Calendar;
        if (memory.Find<Overfull>(info.Id, info.Id.Value)?.State == state)
            throw TooMany();

        var (cards, count) = (new Dictionary<Card, IReadOnlyList<MadeEvent>>(), 0);
        using var reserved = new ListMemory(limits, info.Id);
        foreach (var book in books)
        {
            await foreach (var item in ListAsync(subscriber, book, reserved, cancellationToken))
            {
                var card = new Card($"{book.Id.Name}\n{item.Info.Uid ?? item.Info.Name.Value}", item.Info.ETag, settings.ReminderDays);
                cards[card] = known?.Cards.GetValueOrDefault(card)
                    ?? BirthdayEvents.Of(await ItemBody.ReadAsync(subscriber, item, cancellationToken), card.Identity, card.ReminderDays);
                reserved.Growth += BytesOfCard * (1L + cards[card].Count);
                if ((count += cards[card].Count) <= MaximumEvents)
                    continue;
                memory.Keep(info.Id, info.Id.Value, new Overfull(state), state.Length * sizeof(char));
                throw TooMany();
            }
        }

        var calendar = MadeCalendar.After(known?.Calendar, cards.Values.SelectMany(events => events), time.GetUtcNow());
        return memory.Keep(info.Id, info.Id.Value, new Known(state, calendar, cards), calendar.Bytes + ((long)cards.Count * BytesOfCard)).Calendar;
    }

    private static UnavailableException TooMany() => new(
        $"The contacts have more than {MaximumEvents} dates. Exclude an address book from the birthday calendar.");

    private static IAsyncEnumerable<Item> ListAsync(
        SubscriberClient subscriber, CollectionInfo book, ListMemory reserved, CancellationToken cancellationToken) =>
        subscriber.ListPagesAsync(new ListRequest { Collection = book.Id, WithBodies = true }, cancellationToken).SelectMany(page =>
        {
            if (page is null || page.Collection.Sequence < book.Sequence)
                throw new UnavailableException("An address book was removed while its birthdays were being read.");
            reserved.Reserve(page.Items.Sum(RequestBudget.BytesOf), page.Items.Select(item => item.Body is null ? item.Info.Length : 0).DefaultIfEmpty().Max());
            return page.Items;
        });

    private readonly record struct Card(string Identity, ETag Tag, int? ReminderDays);

    private sealed record Overfull(string State);

    private sealed record Known(string State, MadeCalendar Calendar, IReadOnlyDictionary<Card, IReadOnlyList<MadeEvent>> Cards);
}
