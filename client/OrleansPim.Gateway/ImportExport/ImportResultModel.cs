using System.Text;
using OrleansPim.Formats.ForeignFiles;
using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.ImportExport;

/// <summary>What an import did.</summary>
/// <param name="Stored">Items that were stored.</param>
/// <param name="Kept">Items that were there already, and were left as they are.</param>
/// <param name="Refused">Contacts, events, tasks and photos that were not stored.</param>
/// <param name="Refusals">The first of them, with the reason of each: files that end in the middle, then contacts, events and tasks, then all others.</param>
internal sealed record ImportResultModel(int Stored, int Kept, int Refused, IReadOnlyList<ImportRefusalModel> Refusals)
{
    /// <summary>Contacts of people who were there already, which now say what the file says besides.</summary>
    public int Merged { get; init; }

    /// <summary>In a preview what the file holds and could be stored, and is not.</summary>
    public int Found { get; init; }

    /// <summary>The first of them, as they were understood.</summary>
    public IReadOnlyList<ImportedItemModel> Items { get; init; } = [];

    /// <summary>What the file has of each product, including those that were left out.</summary>
    public IReadOnlyList<ImportProductModel> Products { get; init; } = [];

    /// <summary>In a preview, how much of the quota the new items take.</summary>
    public long NeededBytes { get; init; }

    /// <summary>In a preview, how much of that does not fit.</summary>
    public long MissingBytes { get; init; }

    /// <summary>The body of a restore that takes back this import and nothing else; absent if it did nothing.</summary>
    public ImportUndoModel? Undo { get; init; }

    /// <summary>Files of an archive that are nothing for here, such as the web pages that a service puts beside its exports.</summary>
    public int Skipped { get; init; }

    /// <summary>The first 1,000 of them for each reason.</summary>
    public IReadOnlyList<ImportRefusalModel> SkippedFiles { get; init; } = [];

    /// <summary>What else is to be said, such as columns of a table that were left out, or an old character set that was guessed.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];
}

/// <summary>One product of a file.</summary>
/// <param name="Product">contacts, events, tasks, photos, hiddenPhotos or drive.</param>
/// <param name="Items">How many items it has, new or not.</param>
/// <param name="Bytes">Their length.</param>
/// <param name="IsChosen">Whether it is imported.</param>
internal sealed record ImportProductModel([property: OneOf<ImportProduct>] string Product, int Items, long Bytes, bool IsChosen);

/// <summary>One item of a preview.</summary>
/// <param name="Kind">addressBook, calendar or photos.</param>
/// <param name="Collection">Where it would be stored.</param>
/// <param name="Name">What its owner calls it.</param>
/// <param name="Text">What it says, a line for each property.</param>
internal sealed record ImportedItemModel([property: OneOf<CollectionKind>] string Kind, string Collection, string Name, IReadOnlyList<string> Text)
{
    private const int MaximumLines = 40;
    private const int MaximumLength = 200;

    private static readonly HashSet<string> Hidden = ["VERSION", "PRODID", "UID", "DTSTAMP", "CALSCALE", "PHOTO", "LOGO", "SOUND", "KEY", "N", "REV"];

    public static ImportedItemModel Of(PutItem put)
    {
        var isText = put.Collection.Kind != CollectionKind.Photos && put.Body is not null;
        return new ImportedItemModel(
            CollectionAddress.KindText(put.Collection.Kind), put.Collection.Name, isText ? ForeignName.Of(put.Body).Trim('"') : put.Name.Value, isText ? [.. TextOf(put.Body!).Take(MaximumLines)] : []);
    }

    private static IEnumerable<string> TextOf(byte[] body)
    {
        var root = ComponentReader.Read(body);
        foreach (var line in root.Lines.Concat(root.Components.Where(component => component.Name != "VTIMEZONE").SelectMany(component => component.Lines)).Where(line => !Hidden.Contains(line.Name)))
        {
            var types = line.Parameter("TYPE") is { Length: > 0 } type ? $" ({type.ToLowerInvariant()})" : string.Empty;
            // A year that only stands for none, as Apple writes it.
            var value = line.Parameter("X-APPLE-OMIT-YEAR") is { Length: > 0 } year && line.Text.StartsWith(year, StringComparison.Ordinal)
                ? $"--{line.Text[year.Length..].TrimStart('-')}"
                : line.Text;
            var text = new StringBuilder(line.Name).Append(types).Append(": ").Append(value.Length <= MaximumLength ? value : value[..MaximumLength]);
            yield return text.ToString();
        }
    }
}

/// <summary>One file that was not stored.</summary>
/// <param name="Path">Where it is in the archive.</param>
/// <param name="Reason">Why.</param>
internal sealed record ImportRefusalModel(string Path, string Reason);

/// <summary>What takes an import back: a restore with these values.</summary>
/// <param name="To">The newest change before it.</param>
/// <param name="Entries">Its own changes, the first and the last of each run of them: what devices have done meanwhile stays.</param>
internal sealed record ImportUndoModel(string To, IReadOnlyList<long> Entries);
