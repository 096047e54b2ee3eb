using OrleansPim.Contracts.History;
using OrleansPim.Grains.Items;
using OrleansPim.Grains.Ledger;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;

namespace OrleansPim.Grains.History;

/// <summary>Edits the steps of an undo, so that it removes only the photos that it names, and returns a photo whose name is taken. Not thread-safe.</summary>
/// <param name="now">The present state.</param>
/// <param name="steps">The version to store at each place; <see langword="null"/> empties the place.</param>
/// <param name="isNamed">Whether the request names the photo that a place has now.</param>
internal sealed class UndoPhotos(SubscriberState now, Dictionary<RestoreDifference, StoredVersion?> steps, Func<RestoreDifference, bool> isNamed)
{
    /// <summary>The places whose steps were dropped, because their photos must stay.</summary>
    public HashSet<RestoreDifference> Spared { get; } = [];

    /// <summary>The places of the added steps, which have numbered names.</summary>
    public List<RestoreDifference> Numbered { get; } = [];

    /// <summary>Gives a numbered name to each later version that is in the way of its original.</summary>
    /// <param name="hasReplaced">Whether the photo in a place was written over the one that its step stores.</param>
    /// <returns>Their number.</returns>
    public int MoveAside(Func<RestoreDifference, bool> hasReplaced)
    {
        var moves = UndoneMoves.Of(now, steps);
        var later = FindEndangered(moves).FindAll(place => steps[place]?.Item is { Length: > 0 } && moves.SourceOf(place) is null && hasReplaced(place));
        foreach (var place in later)
            AddNumbered([StoredVersion.At(now, place)!], reusesCopies: false);
        return later.Count;
    }

    /// <summary>Drops the steps that would lose a photo.</summary>
    /// <returns>Whether there were any.</returns>
    public bool Spare()
    {
        var moves = UndoneMoves.Of(now, steps);
        var endangered = FindEndangered(moves);
        foreach (var first in endangered)
        {
            // The photo that was to move into the place stays where it is, and so on.
            for (RestoreDifference? next = first; next is { } place && !isNamed(place) && steps.Remove(place); next = moves.SourceOf(place))
                Spared.Add(place);
        }

        return endangered.Count > 0;
    }

    /// <summary>Adds a step with a numbered name for each photo whose own is taken, and for the other file of its Live Photo.</summary>
    /// <returns>The places that now need no step of their own.</returns>
    public HashSet<RestoreDifference> Return(IReadOnlyList<StoredVersion> photos)
    {
        var settled = new HashSet<RestoreDifference>();
        if (photos.Count == 0)
            return settled;
        var staying = Spared.Select(place => ItemTag.Of(StoredVersion.At(now, place)!.Item!)).ToHashSet();
        var homeless = photos.Where(photo => !staying.Contains(ItemTag.Of(photo.Item!))).ToList();
        var moves = UndoneMoves.Of(now, steps);
        var unhindered = steps.Values.OfType<StoredVersion>()
            .Where(version => version.Kind == ItemKind.Photo && StoredVersion.At(now, version.Place) is null && moves.SourceOf(version.Place) is null);
        var byStem = homeless.Concat(unhindered).ToLookup(KeyOf);
        var done = new HashSet<StoredVersion>(ReferenceEqualityComparer.Instance);
        foreach (var photo in homeless.Where(done.Add))
        {
            var companion = byStem[KeyOf(photo)].FirstOrDefault(other => !done.Contains(other) && PhotoNames.ArePair(photo.Item!, other.Item!));
            List<StoredVersion> files = companion is null ? [photo] : [photo, companion];
            done.UnionWith(files);
            if (companion is not null && ReferenceEquals(steps.GetValueOrDefault(companion.Place), companion))
                steps.Remove(companion.Place);
            AddNumbered(files.FindAll(file => !IsBack(file)), reusesCopies: true);
            settled.UnionWith(files.Select(file => file.Place));
        }

        return settled;
    }

    private static (CollectionId Folder, string Stem) KeyOf(StoredVersion photo) => (photo.Place.Collection, NumberedName.StemOf(photo.Item!.Name).ToString());

    private List<RestoreDifference> FindEndangered(UndoneMoves moves) =>
    [
        .. from step in steps
           where step.Key.Item is not null && PhotoScope.Includes(step.Key.Collection) && !moves.IsSource(step.Key)
           where PhotoReturns.IsOther(StoredVersion.At(now, step.Key)?.Item, step.Value?.Item) && !isNamed(step.Key)
           select step.Key,
    ];

    private bool IsBack(StoredVersion photo) => now.FindCollection(photo.Place.Collection) is { } folder
        && PhotoNames.FindCopy(folder.Items, photo.Item!.Name, ItemTag.Of(photo.Item)) is { } copy
        && !steps.ContainsKey(photo.Place with { Item = copy.Name });

    private void AddNumbered(List<StoredVersion> files, bool reusesCopies)
    {
        if (files is not [{ Place.Collection: var folder }, ..])
            return;
        var items = now.FindCollection(folder)?.Items ?? ItemIndex.Empty;
        var number = PhotoNames.FindNumber(now, folder, files.ConvertAll(file => file.Item!.Name), Fits);
        foreach (var file in files)
        {
            var numbered = file with { Item = new StoredItem(file.Item!) { Name = PhotoNames.Of(file.Item!.Name, number) } };
            if (items.Find(numbered.Item.Name) is not null)
                continue;
            steps.Add(numbered.Place, numbered);
            Numbered.Add(numbered.Place);
        }

        bool Fits(int index, string name)
        {
            if (steps.ContainsKey(new RestoreDifference(folder, name)))
                return false;
            return items.Find(name) is not { } present || (reusesCopies && ItemTag.Of(present) == ItemTag.Of(files[index].Item!));
        }
    }
}
