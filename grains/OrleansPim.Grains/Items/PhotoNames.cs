using System.Globalization;
using OrleansPim.Formats.Media;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;

namespace OrleansPim.Grains.Items;

/// <summary>Finds the numbered name of a photo whose own is taken, for uploads, moves, restores and undos. Pure.</summary>
internal static class PhotoNames
{
    /// <summary>The video of a Live Photo lasts three seconds. A longer one with a picture of the same name is a film and its poster.</summary>
    private const long LongestVideoBytes = 16 * 1024 * 1024;

    /// <summary>Two cameras may use one name. One file may have local time and the other UTC, so their times need not be equal.</summary>
    private static readonly TimeSpan LongestGap = TimeSpan.FromHours(15);

    /// <summary>Finds the first number from 2 with which all the files fit into a folder.</summary>
    /// <param name="state">The state.</param>
    /// <param name="folder">The folder.</param>
    /// <param name="names">The files' own names.</param>
    /// <param name="fits">Whether the file with an index may have a name. It must accept all but finitely many names.</param>
    public static int FindNumber(SubscriberState state, CollectionId folder, IReadOnlyList<string> names, Func<int, string, bool> fits)
    {
        var number = 2;
        while (!Enumerable.Range(0, names.Count).All(Fits))
            number++;
        return number;

        bool Fits(int index)
        {
            var name = Of(names[index], number);
            return name != names[index] && fits(index, name) && IsAvailable(state, folder, name);
        }
    }

    public static string Of(string name, int number) => NumberedName.Of(new ItemName(name), number).Value;

    /// <summary>Whether a name is neither a subfolder's nor another spelling of a stored one.</summary>
    public static bool IsAvailable(SubscriberState state, CollectionId folder, string name) =>
        state.FindCollection(FolderTree.ChildOf(folder, name)) is null && StoredSpellings.Find(state, folder, new ItemName(name)).Value == name;

    /// <summary>Finds the file that has some bytes under a name, or under one of its numbered forms.</summary>
    public static StoredItem? FindCopy(ItemIndex folder, string name, ItemTag tag)
    {
        if (folder.Find(name) is { } own && ItemTag.Of(own) == tag)
            return own;
        return StartingWith(folder, NumberedPrefixOf(name)).FirstOrDefault(file => ItemTag.Of(file) == tag);
    }

    /// <summary>Whether a name is a file's own, or one of its numbered forms.</summary>
    public static bool IsFormOf(string name, string own) => name == own || name.StartsWith(NumberedPrefixOf(own), StringComparison.Ordinal);

    /// <summary>Finds the other file of a Live Photo.</summary>
    public static StoredItem? FindCompanion(ItemIndex folder, StoredItem file)
    {
        var stem = NumberedName.StemOf(file.Name).ToString();
        return StartingWith(folder, stem + '.').Prepend(folder.Find(stem)).FirstOrDefault(other => other is not null && ArePair(file, other));
    }

    /// <summary>Whether two files are the picture and the video of a Live Photo, in either order.</summary>
    public static bool ArePair(StoredItem one, StoredItem other)
    {
        var (picture, video) = IsOfType(one, "video/") ? (other, one) : (one, other);
        if (!IsOfType(picture, "image/") || !IsOfType(video, "video/") || video.Length is 0 or > LongestVideoBytes)
            return false;
        if (!NumberedName.StemOf(picture.Name).SequenceEqual(NumberedName.StemOf(video.Name)))
            return false;
        if (FindGap(picture.TakenAt, video.TakenAt) is { } gap)
            return gap <= LongestGap;
        return picture.TakenAt.Length > 0 || Math.Abs(FileTimeOf(picture) - FileTimeOf(video)) <= LongestGap.TotalMilliseconds;
    }

    /// <summary>The difference of two capture times; <see langword="null"/> if one is unknown.</summary>
    public static TimeSpan? FindGap(string one, string other) => (Read(one) - Read(other))?.Duration();

    private static string NumberedPrefixOf(string name)
    {
        var second = Of(name, 2);
        return second[..(second.LastIndexOf(" (2)", StringComparison.Ordinal) + " (".Length)];
    }

    private static DateTimeOffset? Read(string takenAt) =>
        DateTimeOffset.TryParse(takenAt, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time) ? time : null;

    private static long FileTimeOf(StoredItem file) => file.HasFileModifiedUnixMs ? file.FileModifiedUnixMs : file.CreatedUnixMs;

    private static bool IsOfType(StoredItem file, string type) =>
        (PhotoTypes.Find(file.Name) ?? file.ContentType).StartsWith(type, StringComparison.OrdinalIgnoreCase);

    private static IEnumerable<StoredItem> StartingWith(ItemIndex folder, string prefix) =>
        folder.After(prefix).TakeWhile(file => file.Name.StartsWith(prefix, StringComparison.Ordinal));
}
