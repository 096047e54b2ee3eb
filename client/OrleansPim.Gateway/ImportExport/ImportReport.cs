using OrleansPim.Formats.Fields;
using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.ImportExport;

/// <summary>Why something is left out of an import.</summary>
internal enum ImportFault
{
    Other,
    Malformed,
    CutOff,
    TooLarge,
    NoRoom,
    Damaged,

    /// <summary>Only in the stored results of imports by 0.7.0.</summary>
    ArchiveCutOff,
    Later,
}

/// <summary>One item in an import report.</summary>
/// <param name="Title">The item's human-readable title; empty if it has none.</param>
/// <param name="Body">The body to store; <see langword="null"/> for a photo, a known item, or beyond the report's memory limit.</param>
/// <param name="Before">The stored body into which the item would be merged.</param>
internal sealed record ReportedItem(string Title, byte[]? Body = null, byte[]? Before = null);

/// <summary>An item or file that is not imported.</summary>
/// <param name="Title">Its human-readable title, or its path in the archive.</param>
/// <param name="Fault">The category of the error.</param>
/// <param name="Reason">The detailed error message, in English.</param>
internal sealed record ReportedRefusal(string Title, ImportFault Fault, string Reason)
{
    public static ReportedRefusal Of(string title, Exception refusal) => refusal switch
    {
        ContentFormatException malformed => new(title, ImportFault.Malformed, malformed.Explanation),
        HttpRefusal { Status: StatusCodes.Status413PayloadTooLarge } => new(title, ImportFault.TooLarge, refusal.Message),
        HttpRefusal { Reached: LimitKind.DeviceBytes } => new(title, ImportFault.Later, refusal.Message),
        HttpRefusal { Status: StatusCodes.Status507InsufficientStorage } => new(title, ImportFault.NoRoom, refusal.Message),
        _ => new(title, ImportFault.Other, refusal.Message),
    };
}

/// <summary>A note or warning about an imported file.</summary>
/// <param name="Kind">The key of the localized text; <see langword="null"/> if the first value is the text, in English only.</param>
/// <param name="Values">The arguments of the text.</param>
internal sealed record ImportRemark(string? Kind, params object[] Values);

/// <summary>A list that counts all added elements, but keeps only the first ones.</summary>
internal sealed class ReportedList<T>(int maximumNamed = 100)
{
    public int Count { get; private set; }

    public List<T> Named { get; } = [];

    public void Add(Func<T> name)
    {
        if (++Count <= maximumNamed)
            Named.Add(name());
    }
}

/// <summary>The human-readable report of an import. It names the refused items, and in a preview the new, known and merged (completed) ones.</summary>
/// <remarks>For one import; not thread-safe.</remarks>
internal sealed class ImportReport
{
    /// <summary>Stands for the component of a card that is a group of contacts.</summary>
    public const string Group = "GROUP";

    /// <summary>The maximum total size of the bodies that are kept for display: 16 MiB.</summary>
    private const int MaximumBytes = 16 * 1024 * 1024;

    private readonly HashSet<string> _storedPhotos = new(StringComparer.Ordinal);
    private long _bytes;

    public ReportedList<ReportedItem> New { get; } = new();

    public ReportedList<ReportedItem> Known { get; } = new();

    public ReportedList<ReportedItem> Completed { get; } = new();

    /// <summary>In a preview, the items without and with the file's differing values, by the id of the difference, as far as the memory allows.</summary>
    public Dictionary<string, (byte[] Before, byte[] After)> Compared { get; } = [];

    /// <summary>The kinds of collections for which the subscriber's choice counts. The paths in an export name their own collections.</summary>
    public HashSet<CollectionKind> Choosable { get; } = [];

    public ReportedList<ReportedRefusal> Refused { get; } = new(ImportLimits.NamedRefusals);

    public SkippedFiles Skipped { get; } = new();

    /// <summary>The calendars, task lists and address books that the import creates.</summary>
    public List<(string Name, string Component)> NewCalendars { get; } = [];

    /// <summary>The collections in which items are added or updated.</summary>
    public HashSet<CollectionId> Targets { get; } = [];

    public List<ImportRemark> Warnings { get; } = [];

    /// <summary>How many items an earlier import stored that are gone now, whether they are skipped or not.</summary>
    public int DeletedBefore { get; set; }

    /// <summary>Whether the file is an archive.</summary>
    public bool IsArchive { get; set; }

    /// <summary>The titles of the albums that the import creates.</summary>
    public ReportedList<string> NewAlbums { get; } = new(maximumNamed: 10);

    /// <summary>How many contacts the file itself repeats.</summary>
    public int Repeated { get; set; }

    /// <summary>How many new items were stored, or would be, by component as in <see cref="Found"/>. A photo in several albums counts once.</summary>
    public SortedDictionary<string, int> Added { get; } = new(StringComparer.Ordinal);

    public List<ImportRemark> Remarks { get; } = [];

    /// <summary>The number of importable items by component. Photos are counted under the empty string.</summary>
    public SortedDictionary<string, int> Found { get; } = new(StringComparer.Ordinal);

    /// <summary>Whether the whole file was refused because of its encoding, or that of the names in it if it is an archive.</summary>
    public bool IsUndecodable { get; set; }

    /// <summary>The paths of the files in an archive that were refused because of their encoding.</summary>
    public ReportedList<string> Undecodable { get; } = new(maximumNamed: 1);

    /// <summary>Records an item of a preview.</summary>
    /// <param name="put">The item.</param>
    /// <param name="before">The body that the item would replace.</param>
    /// <param name="isNew">Whether the account lacks it.</param>
    public void Add(PutItem put, byte[]? before, bool isNew)
    {
        var list = before is not null ? Completed : isNew ? New : Known;
        var kind = KindOf(put.Component, put.Body);
        Count(kind);
        if (list != Known)
            Targets.Add(put.Collection);
        if (list == New)
            Added[kind] = Added.GetValueOrDefault(kind) + 1;
        list.Add(() => put.Body is not { } body ? new ReportedItem(put.Name.Value)
            : list == Known || (_bytes += body.Length + (before?.Length ?? 0)) > MaximumBytes ? new ReportedItem(ItemTitle.Of(body))
            : new ReportedItem(ItemTitle.Of(body), body, before));
    }

    /// <summary>Records an item that adds nothing to the stored data.</summary>
    public void AddKnown(string component, Func<string> title)
    {
        Count(component);
        Known.Add(() => new ReportedItem(title()));
    }

    public void AddCompared(string id, byte[] before, byte[] after)
    {
        _bytes += before.Length + after.Length;
        if (_bytes <= MaximumBytes)
            Compared[id] = (before, after);
    }

    /// <param name="put">The item, whose body may have been uploaded.</param>
    /// <param name="component">Its <see cref="KindOf"/>.</param>
    public void AddStored(PutItem put, string component)
    {
        Targets.Add(put.Collection);
        if (put.Collection.Kind != CollectionKind.Photos || _storedPhotos.Add(ItemImport.TagOf(put)))
            Added[component] = Added.GetValueOrDefault(component) + 1;
    }

    public void Count(string component) => Found[component] = Found.GetValueOrDefault(component) + 1;

    /// <summary>The key under which an item is counted: its component, or <see cref="Group"/>.</summary>
    public static string KindOf(string? component, byte[]? body) =>
        component == VCard.ComponentName && body is not null && ContactFields.Read(body).IsGroup ? Group : component ?? string.Empty;
}
