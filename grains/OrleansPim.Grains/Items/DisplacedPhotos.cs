using OrleansPim.Contracts.Photos;
using OrleansPim.Formats.Media;
using OrleansPim.Grains.Ledger;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;

namespace OrleansPim.Grains.Items;

/// <summary>Keeps a stored photo under a numbered name when another photo arrives under its name. Pure.</summary>
/// <remarks>
/// The new photo gets the name, so that its sender finds it in a listing and does not upload it again. The stored one moves in the same entry, with its
/// record and the other file of its Live Photo. Only a put with its ETag, or a proven edit, replaces it.
/// </remarks>
internal static class DisplacedPhotos
{
    /// <summary>Returns the moves that must precede an accepted put; none if it displaces no other photo.</summary>
    public static List<MoveItem> FindMoves(SubscriberState state, PutItem put, Displacement displacement)
    {
        if (displacement == Displacement.None || !PhotoScope.Includes(put.Collection))
            return [];
        var folder = state.FindCollection(put.Collection)!;
        var stored = folder.Items.Find(put.Name.Value);
        if (stored is null || ItemTag.Of(stored) == ItemTag.Of(put) || !MustStay(stored, put, displacement))
            return [];
        List<StoredItem> files = [stored];
        if (displacement == Displacement.UnlessEdited && FindCompanion(folder, stored, put) is { } companion)
            files.Add(companion);

        // Two devices may keep replacing each other's photo. Each of the two is then kept once, and not once for every upload.
        var number = PhotoNames.FindNumber(state, folder.Id, files.ConvertAll(file => file.Name), Fits);
        return files.ConvertAll(file => new MoveItem
        {
            Collection = folder.Id,
            Name = new ItemName(file.Name),
            Destination = folder.Id,
            DestinationName = NumberedName.Of(new ItemName(file.Name), number),
            Overwrite = true,
        });

        bool Fits(int index, string name) => folder.Items.Find(name) is not { } present || IsEqualCopy(present, files[index]);
    }

    /// <summary>Returns the mutation that hides a put's photo, if it may be an edit of the hidden one that it displaces.</summary>
    /// <param name="state">The state before the moves.</param>
    /// <param name="put">A put for which <see cref="FindMoves"/> has found moves.</param>
    public static List<Mutation> FindHiding(SubscriberState state, PutItem put)
    {
        var folder = state.FindCollection(put.Collection)!;
        var stored = folder.Items.Find(put.Name.Value)!;
        var mark = stored.Properties?.Properties.FirstOrDefault(property => property.Name == PhotoPropertyNames.Hidden);
        if (mark is null || CaptureTimes.ProveOtherPhoto(stored.TakenAt, put.TakenAt ?? string.Empty))
            return [];

        // A photo that the account already has is no edit, and the mark would hide all its copies.
        if (state.Copies.Has(ItemTag.Of(put)))
            return [];
        var set = new ItemPropertiesSet { Key = folder.Stored.Key, Name = put.Name.Value };
        set.Changes.Add(new PropertyChange { Name = mark.Name, Value = mark.Value });
        return [new Mutation { ItemPropertiesSet = set }];
    }

    /// <summary>What <see cref="CaptureTimes.ProveEdit"/> compares.</summary>
    public static (string TakenAt, DateTimeOffset? CreatedAt) TimesOf(StoredItem photo) =>
        (photo.TakenAt, photo.HasFileCreatedUnixMs ? DateTimeOffset.FromUnixTimeMilliseconds(photo.FileCreatedUnixMs) : null);

    private static bool MustStay(StoredItem stored, PutItem put, Displacement displacement)
    {
        if (put.KeepsBoth && displacement == Displacement.UnlessEdited)
            return true;
        if (stored.Length == 0)
            return false;
        var takenAt = put.TakenAt ?? string.Empty;
        var areBothDated = stored.TakenAt.Length > 0 && takenAt.Length > 0;
        var timesDiffer = CaptureTimes.Differ(stored.TakenAt, takenAt);

        // A sync client names the stored version even if the file is now another photo.
        if (put.IfMatch is not null)
            return CaptureTimes.ProveOtherPhoto(stored.TakenAt, takenAt);
        if (timesDiffer)
            return true;
        var isEdit = CaptureTimes.ProveEdit(TimesOf(stored), (takenAt, put.FileCreatedAt));
        if (displacement == Displacement.UnlessEdited)
            return !isEdit && PhotoTypes.IsPhoto(stored.Name, stored.ContentType);
        var haveFileTimes = stored.HasFileCreatedUnixMs && put.FileCreatedAt is not null;
        return !isEdit && !areBothDated && haveFileTimes && PhotoTypes.Includes(put.ContentType);
    }

    // The other file of the new photo may have arrived first.
    private static StoredItem? FindCompanion(CollectionState folder, StoredItem stored, PutItem put)
    {
        if (PhotoNames.FindCompanion(folder.Items, stored) is not { } companion)
            return null;
        var isOfNewPhoto = PhotoNames.FindGap(companion.TakenAt, put.TakenAt ?? string.Empty) < PhotoNames.FindGap(companion.TakenAt, stored.TakenAt);
        return isOfNewPhoto ? null : companion;
    }

    private static bool IsEqualCopy(StoredItem one, StoredItem other) => ItemTag.Of(one) == ItemTag.Of(other) && Equals(one.Properties, other.Properties);
}

/// <summary>Which stored photos a put keeps. It depends on the deployment's format level.</summary>
internal enum Displacement
{
    None,

    /// <summary>Those whose capture or creation time shows that they are other photos.</summary>
    OfOtherTimes,

    /// <summary>All but those of which it is known to be an edit.</summary>
    UnlessEdited,
}
