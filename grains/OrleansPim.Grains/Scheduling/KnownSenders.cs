using System.Text;
using OrleansPim.Formats;
using OrleansPim.Formats.Scheduling;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;
using OrleansPim.Replication.Errors;

namespace OrleansPim.Grains.Scheduling;

/// <summary>Tells the senders whom a subscriber knows from strangers.</summary>
/// <remarks>A contact beyond the bounds of the search is not found, so that its invitation waits in the inbox. Not thread-safe.</remarks>
internal sealed class KnownSenders(SchedulingContext context)
{
    /// <summary>The most bytes of inline contacts that one search reads.</summary>
    private const int MaximumInlineBytes = 16 * 1024 * 1024;

    /// <summary>The most long contacts, usually those with a photo, that one search fetches from the regions.</summary>
    private const int MaximumLongContacts = 32;

    /// <summary>How many of them are fetched at once. The sender's other guests wait meanwhile.</summary>
    private const int Concurrency = 8;

    private const int MaximumRemembered = 64;

    // The results of searches, so that a flood repeats none. They hold until an address book changes.
    private readonly Dictionary<ulong, bool> _results = [];
    private (Guid Epoch, int Count, long Sequence) _searchedBooks;

    /// <summary>Whether the subscriber has invited the sender, accepted an invitation or a share with the sender, or has the address in a contact.</summary>
    public async Task<bool> ContainsAsync(SubscriberState state, SubscriberId from, string address, CancellationToken cancellationToken)
    {
        var digest = OwnAddress.DigestOf(address);
        if (state.Scheduling.KnownSenders.Contains(digest) || SharesWith(state.Stored, from))
            return true;
        var books = VersionOfBooks(state);
        if (books == _searchedBooks && _results.TryGetValue(digest, out var known))
            return known;
        var isContact = await SearchAsync(state, address, cancellationToken);
        if (books != _searchedBooks || _results.Count >= MaximumRemembered)
            _results.Clear();
        _searchedBooks = books;
        return _results[digest] = isContact;
    }

    private static bool SharesWith(StoredSubscriber account, SubscriberId other) =>
        account.Grants.Any(grant => grant.With == other.Value && grant.State == (int)ShareState.Accepted)
        || account.ShareLinks.Any(link => link.Owner == other.Value && link.State == (int)ShareState.Accepted);

    private static IEnumerable<CollectionState> BooksOf(SubscriberState state) =>
        state.Collections.Values.Where(collection => collection.Id.Kind == CollectionKind.AddressBook);

    private static (Guid, int, long) VersionOfBooks(SubscriberState state) =>
        (state.Epoch, BooksOf(state).Count(), BooksOf(state).Select(book => book.Stored.Sequence).DefaultIfEmpty().Max());

    private static bool HasAddress(ReadOnlyMemory<byte> card, string address)
    {
        // Parsing costs more than this search, which ignores where lines are folded.
        var text = Encoding.UTF8.GetString(card.Span).ReplaceLineEndings("\n").Replace("\n ", string.Empty, StringComparison.Ordinal)
            .Replace("\n\t", string.Empty, StringComparison.Ordinal);
        try
        {
            return text.Contains(address, StringComparison.OrdinalIgnoreCase)
                && VCard.Read(card).Lines.Any(line => line.Name == "EMAIL" && CalendarAddress.Normalize(line.Value.Trim()) == address);
        }
        catch (ContentFormatException)
        {
            return false;
        }
    }

    private static bool SearchInline(SubscriberState state, string address)
    {
        var length = 0L;
        return BooksOf(state).SelectMany(book => book.Items.Items).Where(item => item.Content is null)
            .TakeWhile(item => (length += item.Length) <= MaximumInlineBytes).Any(item => HasAddress(item.Body.Memory, address));
    }

    private async Task<bool> SearchAsync(SubscriberState state, string address, CancellationToken cancellationToken)
    {
        var mayLoadBodies = !state.IsTooLongFor(context.Subscriber.Residency?.Capacity.MaximumStateLength);
        if (state.IsPartial && mayLoadBodies && BooksOf(state).Any(book => book.ItemCount > 0))
            state = (await context.Subscriber.OpenAsync(cancellationToken)).Decided;
        if (!state.IsPartial && SearchInline(state, address))
            return true;
        var stored = BooksOf(state).SelectMany(book => book.Items.WithContent).Where(item => item.Length <= ContentReference.ChunkLength);
        foreach (var group in stored.OrderByDescending(item => item.Sequence).Take(MaximumLongContacts).Chunk(Concurrency).ToList())
        {
            var cards = await Task.WhenAll(group.Select(item => TryReadAsync(item.Content, cancellationToken)));
            if (Array.Exists(cards, card => card is not null && HasAddress(card, address)))
                return true;
        }

        return false;
    }

    // One lost contact must not hold up every invitation. Verification reports the loss.
    private async Task<byte[]?> TryReadAsync(StoredContent content, CancellationToken cancellationToken)
    {
        try
        {
            return await context.Bodies.ReadAsync(content, cancellationToken);
        }
        catch (Exception exception) when (exception is UnavailableException or CorruptReplicasException)
        {
            return null;
        }
    }
}
