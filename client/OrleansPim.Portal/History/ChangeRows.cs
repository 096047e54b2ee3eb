using OrleansPim.Contracts.History;
using OrleansPim.Formats.Fields;
using OrleansPim.Gateway.Requests;
using OrleansPim.Gateway.Requests.Limits;
using OrleansPim.Portal.Changes;
using OrleansPim.Portal.Frame;
using OrleansPim.Portal.Items;

namespace OrleansPim.Portal.History;

/// <summary>One change of one item or collection, in the reader's words.</summary>
/// <param name="Change">The change.</param>
/// <param name="Name">The name of the contact, event, task, photo or collection.</param>
/// <param name="Fields">What differs; empty where that was not asked for.</param>
internal sealed record NamedChange(ChangeDetail Change, string Name, IReadOnlyList<(string Label, string Before, string After)> Fields)
{
    /// <summary>What an edit did, as <see cref="ChangeAction"/> names it; <see langword="null"/> if it has no more specific name than "was changed".</summary>
    public string? Action { get; init; }

    /// <summary>The values that the action's text needs after the name.</summary>
    public IReadOnlyList<string> ActionValues { get; init; } = [];
}

/// <summary>One event of the history, in the reader's words.</summary>
/// <param name="Event">The history event.</param>
/// <param name="By">The display name of its author.</param>
/// <param name="Samples">Its first changes, of the kinds that <c>ChangeWords.Sum</c> counts.</param>
internal sealed record ChangeRow(HistoryEvent Event, string By, IReadOnlyList<NamedChange> Samples)
{
    /// <summary>The number of changes that the row reports.</summary>
    public int Count { get; } = ChangeWords.Sum(Event.Counts).Sum(sum => sum.Count);

    /// <summary>The row's only change; <see langword="null"/> if there are several.</summary>
    public NamedChange? Single => Count == 1 && Samples is [var only] ? only : null;

    /// <summary>The change that the title names: the only one of the title's kind of change; otherwise <see langword="null"/>.</summary>
    public NamedChange? Leading => ChangeWords.Sum(Event.Counts).GroupBy(sum => sum.Change).First() is var first && first.Sum(sum => sum.Count) == 1
        ? Samples.FirstOrDefault(sample => sample.Change.What.Change == first.Key)
        : null;

    /// <summary>One of several edits of photos that all did the same, as far as the samples show; otherwise <see langword="null"/>.</summary>
    public NamedChange? Common => Count > 1 && Event.Counts.All(count => count is { Kind: ItemKind.Photo, Change: ChangeKind.Changed })
        && Samples.DistinctBy(sample => (sample.Action, string.Concat(sample.ActionValues))).ToList() is [var only]
            ? only
            : null;

    /// <summary>The edit of "this and following events", which shortens a series and adds another; otherwise <see langword="null"/>.</summary>
    public NamedChange? Split { get; init; }

    /// <summary>Whether it is a restore or undo with several kinds of effect, which the title must all name.</summary>
    public bool IsMixedRestore => Event.IsRestore && ChangeWords.Sum(Event.Counts).DistinctBy(sum => sum.Change).Count() > 1;

    /// <summary>The one collection that it deleted or restored together with its items, and with nothing else; otherwise <see langword="null"/>.</summary>
    public ChangeCount? Whole => Event.Counts.Where(count => count.Kind == ItemKind.Collection).ToList() is [var only]
        && only.Change == (Event.IsRestore ? ChangeKind.Added : ChangeKind.Removed) && Event.Counts.Count > 1
        && Event.Counts.All(count => count.Collection == only.Collection && count.Change == only.Change)
            ? only
            : null;

    /// <summary>How many items it removed.</summary>
    public int Removed => Event.Counts.Where(count => count is { Change: ChangeKind.Removed, Kind: not ItemKind.Collection }).Sum(count => count.Count);
}

/// <summary>Gives the changes of the history their names, and reads the bodies that this takes.</summary>
internal static class ChangeRows
{
    /// <summary>The most characters of a name, and of the value of a field.</summary>
    private const int NameLength = 80, FieldLength = 300;

    /// <summary>The most fields of one change.</summary>
    private const int MaximumFields = 12;

    private const int Concurrency = 8;

    public static async Task<IReadOnlyList<ChangeRow>> ReadAsync(Visit visit, Authors authors, IReadOnlyList<HistoryEvent> events)
    {
        var rows = new List<ChangeRow>();
        foreach (var some in events.Chunk(Concurrency))
            rows.AddRange(await Task.WhenAll(some.Select(one => ReadAsync(visit, authors, one))));
        return rows;
    }

    public static async Task<IReadOnlyList<NamedChange>> NameAsync(Visit visit, IEnumerable<ChangeDetail> changes, bool withFields)
    {
        var named = new List<NamedChange>();
        foreach (var some in changes.Chunk(Concurrency))
            named.AddRange(await Task.WhenAll(some.Select(change => NameAsync(visit, change, withFields))));
        return named;
    }

    private static async Task<ChangeRow> ReadAsync(Visit visit, Authors authors, HistoryEvent one)
    {
        var sums = ChangeWords.Sum(one.Counts);
        var samples = one.Samples.Where(change => sums.Any(sum => sum.Kind == change.What.Kind));
        var row = new ChangeRow(one, authors.NameOf(one.Span.Author!.Value), await NameAsync(visit, samples, withFields: sums is [{ Count: 1 }]));
        return row is { Count: 2, Event.IsRestore: false } ? row with { Split = await FindSplitAsync(visit, row.Samples) } : row;
    }

    private static async Task<NamedChange?> FindSplitAsync(Visit visit, IReadOnlyList<NamedChange> samples) =>
        samples.OrderBy(sample => sample.Change.What.Change).ToList()
            is [{ Change: { What: { Kind: ItemKind.Event, Change: ChangeKind.Added } } added }, { Change.What.Change: ChangeKind.Changed } named]
        && named.Change is { What.Kind: ItemKind.Event } cut && cut.Id.Sequence == added.Id.Sequence
        && await ReadBodyAsync(visit, cut, cut.Before) is { } before && await ReadBodyAsync(visit, cut, cut.After) is { } after
        && await ReadBodyAsync(visit, added, added.After) is { } following && SeriesChange.OfSplit(visit.Words, before, after, following) is { } split
            ? Describe(named, split)
            : null;

    private static NamedChange Describe(NamedChange named, SeriesChange change) =>
        named with { Fields = Shorten(change.Fields), Action = change.Action, ActionValues = change.Values };

    private static List<(string Label, string Before, string After)> Shorten(IEnumerable<(string Label, string Before, string After)> fields) =>
        [.. fields.Take(MaximumFields).Select(field => (field.Label, Notice.Shorten(field.Before, FieldLength), Notice.Shorten(field.After, FieldLength)))];

    private static async Task<NamedChange> NameAsync(Visit visit, ChangeDetail change, bool withFields)
    {
        var words = visit.Words;
        if (PhotoChanges.OfAlbums(visit, change) is { } albums)
            return albums with { Name = Notice.Shorten(albums.Name, NameLength) };
        if (PhotoChanges.Compare(visit, change) is [var first, .. var others])
        {
            var edited = Notice.Shorten(change.After!.Info.Name.Value, NameLength);
            return new NamedChange(change, edited, withFields ? Shorten(others.Prepend(first).Select(one => one.Field)) : [])
            {
                Action = others.Count == 0 ? first.Action : null,
                ActionValues = [first.Album],
            };
        }

        if (change.What.Kind == ItemKind.Collection)
        {
            var (then, now) = (ChangeWords.Place(visit, change.What.Collection, change.FormerDisplayName), ChangeWords.Place(visit, change.What));
            return change.What.Change == ChangeKind.Changed && then != now
                ? new NamedChange(change, now, [(words["history.name"], then, now)]) { Action = ChangeAction.Renamed }
                : new NamedChange(change, now, []);
        }

        var newest = (change.After ?? change.Before)!;
        var body = await ReadBodyAsync(visit, change, newest);
        var name = change.What.Kind == ItemKind.Photo ? newest.Info.Name.Value : ItemTitle.Of(body);
        var isEdit = withFields && change is { What.Change: ChangeKind.Changed, After: not null };
        var former = isEdit ? await ReadBodyAsync(visit, change, change.Before) : null;
        var fields = !withFields ? []
            : change.What.Change == ChangeKind.Moved ? [(words["history.place"], PlaceOf(change.Before!), PlaceOf(newest))]
            : body is null ? []
            : change.After is null ? ItemFacts.Compare(words, body, null)
            : ItemFacts.Compare(words, former, body);
        var named = new NamedChange(change, name.Length == 0 ? words["history.no-name"] : Notice.Shorten(name, NameLength), Shorten(fields));
        return former is null || body is null ? named
            : change.What.Kind == ItemKind.Event && SeriesChange.OfOccurrences(words, former, body) is { } occurrences ? Describe(named, occurrences)
            : ChangeAction.Of(words, change.What.Kind, (former, body), fields) switch
            {
                ChangeAction.Moved when SeriesChange.OfMove(words, former, body) is { } move => named with { Action = move.Action, ActionValues = move.Values },
                var action => named with { Action = action },
            };

        string PlaceOf(Item item) => change.What.Kind == ItemKind.Photo ? $"{visit.NameOf(item.Info.Collection)} / {item.Info.Name}" : visit.NameOf(item.Info.Collection);
    }

    /// <returns><see langword="null"/> for a photo, and for a body that is damaged in all regions, so that the other changes are still shown.</returns>
    public static async Task<byte[]?> ReadBodyAsync(Visit visit, ChangeDetail change, Item? item)
    {
        if (item is null || change.What.Kind == ItemKind.Photo)
            return null;
        if (item.Body is not null)
            return item.Body;

        // A row holds two versions.
        RequestBudget.Of(visit.Http).ReserveResponse(2 * RequestBudget.BodyCopies * item.Info.Length);
        var subscriber = visit.FindShare(item.Info.Collection) is null ? visit.Subscriber : visit.SubscriberOf(item.Info.Collection);
        return await ItemBody.TryReadAsync(subscriber, item, visit.Cancellation) is { } body ? BodyReader.ToArray(body) : null;
    }
}
