using OrleansPim.Formats.Fields;
using OrleansPim.Gateway.ImportExport;
using OrleansPim.Pages;
using OrleansPim.Portal.Frame;
using OrleansPim.Portal.Items;

namespace OrleansPim.Portal.Import;

/// <summary>Imports one file for the portal: keeps an <see cref="UnfinishedImport"/> while it runs, and words its result.</summary>
internal sealed class ImportRun(Visit visit, ImportCall call, KeptFile file, ImportForm form, TimeProvider time)
{
    private const int MaximumNamed = 3;

    private static readonly (string Component, string Key)[] Kinds =
    [
        (VCard.ComponentName, "import.contacts"), (ImportReport.Group, "import.groups"), ("VEVENT", "import.events"), ("VTODO", "import.tasks"),
        (string.Empty, "import.photos"),
    ];

    private readonly string _gateway = UnfinishedImport.GatewayOf(visit);
    private DateTimeOffset? _recorded;

    /// <summary>Numbers by component as a text such as "3 contacts and 1 photo". Journal entries count as events.</summary>
    public static string Describe(Words words, IReadOnlyDictionary<string, int> counts)
    {
        var byKind = counts.ToLookup(count => Kinds.Any(kind => kind.Component == count.Key) ? count.Key : "VEVENT", count => count.Value);
        return words.List([.. Kinds.Where(kind => byKind.Contains(kind.Component)).Select(kind => words.Count(kind.Key, byKind[kind.Component].Sum()))]);
    }

    /// <returns><see langword="null"/> if nothing was imported, because the subscriber must choose an encoding first.</returns>
    public async Task<ImportOutcome?> RunAsync(FileImport import, ArchiveSpool spool)
    {
        var (choices, report) = (form.ChoicesFor(visit), new ImportReport());
        call.Progress.Marker = new ImportMarker(() => NewRecord(spool).ToChange(visit), () => _recorded = time.GetUtcNow());
        call.Progress.Checkpoint = tally => RecordAsync(tally, spool);
        var result = await import.ImportAsync(call, spool.File, choices, report);
        if (report.IsUndecodable)
            return null;
        spool.IsKept = false;

        // The entries are pairs: the first and the last sequence of each run.
        var runs = (result.Undo?.Entries ?? []).Chunk(2).Select(run => (run[0], run[1])).ToList();
        if ((_recorded is not null || UnfinishedImport.All(visit).Any(earlier => earlier.File.Name == file.Name))
            && await UnfinishedImport.RemoveAsync(call, file.Name) is > 0 and var last && runs.Count > 0)
        {
            runs.Add((last, last));
        }

        var notice = NoticeOf(result, report) with { Undo = Undo.Of(visit.Author, runs) };
        var details = await ImportDetails.Of(report, visit, isPreview: false).TryStoreAsync(visit, notice, call.Cancellation);
        var address = ImportEndpoints.Start + (details is null ? default : QueryString.Create(ImportEndpoints.DetailsParameter, details));
        return new ImportOutcome(address, notice);
    }

    /// <summary>A long path is reduced to its file name, which is the part that people recognise.</summary>
    private static string Shorten(string title)
    {
        const int Length = ItemTitle.MaximumLength / 2;
        return ItemTitle.Shorten(title.Length > Length && Path.HasExtension(title) ? Path.GetFileName(title) : title, Length);
    }

    private UnfinishedImport NewRecord(ArchiveSpool spool)
    {
        // After a failure, the import can continue without another upload.
        spool.IsKept = file.Spool is not null;
        return new UnfinishedImport(file, form.Fields, _gateway, time.GetUtcNow(), call.Progress.Items, call.Progress.Percent);
    }

    private async Task RecordAsync(ImportTally tally, ArchiveSpool spool)
    {
        var now = time.GetUtcNow();
        if (now - _recorded < UnfinishedImport.RenewalInterval)
            return;
        _recorded = now;
        tally.Commit(await NewRecord(spool).SaveAsync(visit, call));
    }

    private Notice NoticeOf(ImportResultModel result, ImportReport report)
    {
        var (words, kept) = (visit.Words, result.Kept - report.Repeated);
        var deleted = report.Skipped.Groups.Where(group => group.Reason == SkipReason.DeletedHere).Sum(group => group.Count);
        var named = report.Refused.Named.Take(MaximumNamed).Select(one => Shorten(visit.TitleOf(one.Title))).ToList();
        string[] more =
        [
            result.Merged == 0 ? string.Empty : words.Count("import.completed", result.Merged),
            kept == 0 ? string.Empty : words.Count("import.kept", kept),
            deleted == 0 ? string.Empty : words.Count("import.stay-deleted", deleted),
            result.Skipped == deleted ? string.Empty : words.Count("import.skipped-count", result.Skipped - deleted),
            result.Refused == 0 ? string.Empty : words["import.left-out", words.List(named, result.Refused - named.Count)],
        ];
        return new Notice(
            result.Stored == 0 ? words["import.nothing-new"] : words["import.added", Describe(words, report.Added)],
            string.Join(' ', more.Where(sentence => sentence.Length > 0)) is { Length: > 0 } text ? text : null,
            Undo: null);
    }
}
