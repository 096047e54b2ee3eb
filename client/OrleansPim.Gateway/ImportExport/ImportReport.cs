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
    ArchiveCutOff,
}

/// <summary>One item of a file, by what its owner calls it.</summary>
/// <param name="Title">Empty if nothing.</param>
/// <param name="Body">As it would be stored; <see langword="null"/> for a photo, and once many were kept.</param>
/// <param name="Before">What is there and would be completed by it.</param>
internal sealed record ReportedItem(string Title, byte[]? Body = null, byte[]? Before = null);

/// <summary>What is left out.</summary>
/// <param name="Title">What its owner calls it, or where it is in an archive.</param>
/// <param name="Fault">Why.</param>
/// <param name="Reason">The same in detail, in English.</param>
internal sealed record ReportedRefusal(string Title, ImportFault Fault, string Reason)
{
    public static ReportedRefusal Of(string title, Exception refusal) => refusal switch
    {
        ContentFormatException malformed => new(title, ImportFault.Malformed, malformed.Explanation),
        HttpRefusal { Status: StatusCodes.Status413PayloadTooLarge } => new(title, ImportFault.TooLarge, refusal.Message),
        HttpRefusal { Status: StatusCodes.Status507InsufficientStorage } => new(title, ImportFault.NoRoom, refusal.Message),
        _ => new(title, ImportFault.Other, refusal.Message),
    };
}

/// <summary>Something that is to be said about a file.</summary>
/// <param name="Kind">Which sentence it is; <see langword="null"/> if it is only there in English, as the first value.</param>
/// <param name="Values">What it is about.</param>
internal sealed record ImportRemark(string? Kind, params object[] Values);

/// <summary>How many there are of something, and the first of them.</summary>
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

/// <summary>An import as a person is told of it: by name what is left out, and in a preview what is new, there already, or completed.</summary>
/// <remarks>For one import; not thread-safe.</remarks>
internal sealed class ImportReport
{
    /// <summary>The most bytes of bodies that are kept to be shown: 16 MiB.</summary>
    private const int MaximumBytes = 16 * 1024 * 1024;

    private readonly HashSet<string> _storedPhotos = new(StringComparer.Ordinal);
    private long _bytes;

    public ReportedList<ReportedItem> New { get; } = new();

    public ReportedList<ReportedItem> Known { get; } = new();

    public ReportedList<ReportedItem> Completed { get; } = new();

    public ReportedList<ReportedRefusal> Refused { get; } = new(ImportLimits.NamedRefusals);

    public SkippedFiles Skipped { get; } = new();

    /// <summary>The calendars and task lists that the import creates.</summary>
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

    /// <summary>How many there are of each component, and of photos under the empty name; without what is left out.</summary>
    public SortedDictionary<string, int> Found { get; } = new(StringComparer.Ordinal);

    /// <summary>In which character set letters were read that are not in UTF-8, and a word that has some; <see langword="null"/> if there are none.</summary>
    public (string Name, string Word)? Charset { get; set; }

    /// <summary>Notes down what would be stored.</summary>
    /// <param name="put">The item.</param>
    /// <param name="before">What it would take the place of.</param>
    /// <param name="isNew">Whether the account lacks it.</param>
    public void Add(PutItem put, byte[]? before, bool isNew)
    {
        var list = before is not null ? Completed : isNew ? New : Known;
        Count(put.Component ?? string.Empty);
        if (list != Known)
            Targets.Add(put.Collection);
        if (list == New)
            Added[put.Component ?? string.Empty] = Added.GetValueOrDefault(put.Component ?? string.Empty) + 1;
        list.Add(() => put.Body is not { } body ? new ReportedItem(put.Name.Value)
            : list == Known || (_bytes += body.Length + (before?.Length ?? 0)) > MaximumBytes ? new ReportedItem(ItemTitle.Of(body))
            : new ReportedItem(ItemTitle.Of(body), body, before));
    }

    /// <summary>Notes down what says nothing that is not there already.</summary>
    public void AddKnown(string component, Func<string> title)
    {
        Count(component);
        Known.Add(() => new ReportedItem(title()));
    }

    public void AddStored(PutItem put)
    {
        Targets.Add(put.Collection);
        var component = put.Component ?? string.Empty;
        if (put.Collection.Kind != CollectionKind.Photos || _storedPhotos.Add(ItemImport.TagOf(put)))
            Added[component] = Added.GetValueOrDefault(component) + 1;
    }

    private void Count(string component) => Found[component] = Found.GetValueOrDefault(component) + 1;
}
