using OrleansPim.Contracts.History;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;

namespace OrleansPim.Grains.History;

/// <summary>What an undo will do, expressed as a restore of single items and collections. The preview and the undo both use it. Pure.</summary>
internal sealed class UndoPlan
{
    private readonly SubscriberState _now;

    /// <param name="now">The present state.</param>
    /// <param name="steps">The version to store at each place (an item's name or a collection); <see langword="null"/> empties the place.</param>
    public UndoPlan(SubscriberState now, IReadOnlyDictionary<RestoreDifference, StoredVersion?> steps)
    {
        var origins = new ItemOrigins();
        foreach (var version in steps.Values.Where(version => version?.Item is not null))
            origins.Add(version!.Collection, version.Item!);
        _now = now;
        Past = PastOf(now, steps);
        Changes = ChangesOf(now, steps);
        var answered = Changes.Where(change => change.Kind == ChangeKind.Changed && RestoreComparison.DifferInAnswers(change.Before!.Item, change.After!.Item));
        Scope = new RestoreScope(Collection: null, Overwrites: true, Removes: true)
        {
            LastSeen = now.Sequence,
            Seen = now,
            Places = PlacesOf(steps),
            Origins = origins,
            RemovesPhotos = true,
            Moves = UndoneMoves.Of(now, steps),
            Answered = answered.Select(change => change.After!.Item!.Uid).ToHashSet(StringComparer.Ordinal),
        };
    }

    /// <summary>A state with only the data to restore. A place of <see cref="Scope"/> that is not in it is emptied.</summary>
    public SubscriberState Past { get; }

    /// <summary>The only places that may be touched.</summary>
    public RestoreScope Scope { get; }

    /// <summary>The difference between now and afterwards, each item once.</summary>
    public IReadOnlyList<StoredChange> Changes { get; }

    /// <summary>The items that keep their state, because they have changed again or exist under another name.</summary>
    public IReadOnlyCollection<RestoreDifference> LeftOut { get; init; } = [];

    /// <inheritdoc cref="UndoResult.Kept"/>
    public int Kept => LeftOut.Count;

    /// <inheritdoc cref="UndoResult.KeptPhotos"/>
    public int? KeptPhotos { get; init; }

    /// <summary>The numbered names that photos get.</summary>
    public IReadOnlyList<RestoreDifference> Numbered { get; init; } = [];

    /// <inheritdoc cref="UndoResult.Since"/>
    public DateTimeOffset? Since { get; init; }

    /// <summary>Lists the changes that the steps would make, with moves paired.</summary>
    public static List<StoredChange> ChangesOf(SubscriberState now, IReadOnlyDictionary<RestoreDifference, StoredVersion?> steps) =>
        Moves.Pair(PlacesOf(steps).Where(place => place.Collection != CollectionId.ImportLog)
            .Select(place => new StoredChange(StoredVersion.At(now, place), steps[place])));

    public UndoResult ToResult(bool withContents) => new(StoredChange.Sum(Changes.Select(change => change.ToCount())), Kept, Span: null)
    {
        Samples = withContents ? [.. Samples().Select(change => change.ToDetail(_now, ReturnedPhotos.None))] : null,
        Since = Since,
        KeptPhotos = KeptPhotos,
        Numbered = Numbered.Count,
        KeptItems = LeftOutItems.Describe(LeftOut),
        Paused = [.. Past.Collections.Values.Where(IsPaused).Select(collection => collection.Id)],
    };

    /// <summary>The result of the finished undo.</summary>
    /// <param name="scope">Its scope, which knows the expired items.</param>
    /// <param name="skipped">The places that other writers changed after the plan was made.</param>
    public UndoResult ToResult(RestoreScope scope, IReadOnlyList<RestoreDifference> skipped)
    {
        var sources = skipped.Select(scope.Moves.SourceOf).OfType<RestoreDifference>();
        var unchanged = scope.Expired.Concat(skipped).Concat(sources).ToHashSet();
        var counts = StoredChange.Sum(Changes.Where(change => !unchanged.Contains(change.Newest.Place)).Select(change => change.ToCount()));
        var kept = LeftOut.Union(skipped).ToList();
        return ToResult(withContents: false) with
        {
            Counts = counts,
            Kept = kept.Count,
            Numbered = Numbered.Count(place => !unchanged.Contains(place)),
            KeptItems = LeftOutItems.Describe(kept),
            Expired = RestoreContent.Describe(scope),
        };
    }

    /// <summary>Whether the undo adds bytes, and leaves the subscriber above a quota.</summary>
    public bool Exceeds(long quota)
    {
        var copies = Changes.Aggregate(_now.Copies, (sum, change) => sum.Replace(change.Newest.Place.Collection, change.Before?.Item, change.After?.Item));
        var growth = Changes.Sum(change => (change.After?.Item?.Length ?? 0) - (change.Before?.Item?.Length ?? 0)) - (copies.Bytes - _now.Copies.Bytes);
        return growth > 0 && Changes.Max(change => _now.BytesAgainst(change.Newest.Place.Collection.Kind)) + growth > quota;
    }

    private bool IsPaused(CollectionState collection) =>
        collection.Items.Items.Any(item => RestoreAudience.WouldExpose(_now, collection, collection, item, Scope));

    // Removals first: if the limit cuts the list, they matter most.
    private IEnumerable<StoredChange> Samples() => Changes.GroupBy(change => (change.Newest.Place.Collection, change.Newest.Kind, Change: change.Kind))
        .OrderBy(same => same.Key.Change != ChangeKind.Removed)
        .SelectMany(same => same.Count() <= UndoResult.MaximumListed ? same : same.Take(HistoryEvent.MaximumSamples)).Take(DetailsPage.MaximumChanges);

    // A collection comes before its items. Removals come before restored items, to free capacity for them.
    private static List<RestoreDifference> PlacesOf(IReadOnlyDictionary<RestoreDifference, StoredVersion?> steps) =>
    [
        .. steps.Keys.OrderBy(place => place.Collection, CollectionOrder.Instance).ThenBy(place => place.Item is null ? 0 : steps[place] is null ? 1 : 2)
            .ThenBy(place => place.Item, StringComparer.Ordinal),
    ];

    private static SubscriberState PastOf(SubscriberState now, IReadOnlyDictionary<RestoreDifference, StoredVersion?> steps)
    {
        var past = SubscriberState.Empty;
        foreach (var places in steps.GroupBy(step => step.Key.Collection))
        {
            var isTouched = steps.TryGetValue(new RestoreDifference(places.Key, Item: null), out var itself);
            if (isTouched && itself is null)
                continue;

            // For an existing collection, only the properties are restored: changing its accepted components would remove its items.
            var stored = (now.FindCollection(places.Key)?.Stored ?? itself!.Collection).Clone();
            stored.Properties = isTouched ? itself!.Collection.Properties : stored.Properties;
            var items = places.Select(step => step.Value?.Item).OfType<StoredItem>().Aggregate(ItemIndex.Empty, (index, item) => index.Put(item));
            past = past.With(new CollectionState(stored, items));
        }

        return past;
    }
}
