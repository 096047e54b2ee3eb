using OrleansPim.Formats.Fields;

namespace OrleansPim.Gateway.ImportExport;

/// <summary>Counts what an import did.</summary>
/// <param name="report">The human-readable report to fill as well, if any.</param>
/// <param name="progress">Receives the number of finished items.</param>
/// <param name="room">Computes the quota that the items of a preview need.</param>
/// <param name="products">Counts the items of each product.</param>
internal sealed class ImportTally(ImportReport? report, ImportProgress progress, ImportRoom room, ImportProducts products)
{
    /// <summary>The maximum number of notes. A file may cause one for each unusual event.</summary>
    private const int MaximumNotes = 50;

    private readonly List<ImportRefusalModel> _refusedRests = [];
    private readonly List<ImportRefusalModel> _refusals = [];
    private readonly List<ImportRefusalModel> _refusedFiles = [];
    private readonly List<string> _notes = [];
    private readonly SkippedFiles _skipped = report?.Skipped ?? new();
    private readonly List<long> _entries = [];
    private readonly List<ImportedItemModel> _shown = [];
    private readonly ReportedList<ImportDifferenceModel> _differences = new();
    private readonly ReportedList<ImportDifferenceModel> _untaken = new(maximumNamed: 20);
    private int _found;
    private int _merged;
    private int _stored;
    private int _kept;
    private int _refused;
    private int _silent;

    public ImportReport? Report => report;

    public bool IsPreview { get; init; }

    public ImportProducts Products => products;

    public ImportResultModel Result => new(
        _stored, _kept, _refused, [.. _refusedRests.Concat(_refusals).Concat(_refusedFiles).Take(ImportLimits.NamedRefusals)])
    {
        Merged = _merged,
        Differing = _differences.Count,
        Differences = _differences.Named,
        Found = _found,
        Items = _shown,
        Products = products.Found,
        NeededBytes = room.NeededBytes,
        MissingBytes = room.MissingBytes,
        Skipped = _skipped.Count,
        SkippedFiles = [.. _skipped.Groups.SelectMany(group => group.Paths.Select(path => new ImportRefusalModel(path, SkippedFiles.TextOf(group.Reason))))],
        Undo = _entries.Count == 0 ? null : new ImportUndoModel($"{_entries[0] - 1}", _entries),
        Notes = [.. _notes, .. Remainder()],
    };

    public void Count(bool stored, int items = 1)
    {
        if (stored)
            _stored += items;
        else
            _kept += items;
        progress.Count(items);
    }

    /// <summary>Counts an item that has nothing to add to the stored one.</summary>
    public void Keep(string component, byte[] body)
    {
        KeepDiffering(component, body);
        report?.Known.Add(() => new ReportedItem(ItemTitle.Of(body)));
    }

    /// <summary>Counts an item that stays as it is stored, although the file has other values for it.</summary>
    public void KeepDiffering(string component, byte[] body)
    {
        Count(stored: false);
        _found += IsPreview ? 1 : 0;
        report?.Count(ImportReport.KindOf(component, body));
    }

    /// <summary>Reports that the file has other values for an existing item.</summary>
    /// <param name="isTaken">Whether they are stored.</param>
    /// <param name="before">The item without them.</param>
    /// <param name="after">The item with them.</param>
    /// <param name="describe">Called only for the first items.</param>
    public void Differ(bool isTaken, byte[] before, byte[] after, Func<ImportDifferenceModel> describe)
    {
        if (!isTaken)
            _untaken.Add(describe);
        _differences.Add(describe);
        if (IsPreview && _differences.Count == _differences.Named.Count)
            report?.AddCompared(_differences.Named[^1].Id, before, after);
    }

    /// <summary>Warns of the values that were not taken.</summary>
    public void WarnOfDifferences()
    {
        if (_untaken.Count == 0)
            return;
        Warn(
            $"Existing items for which the file has other values, which are not imported: {_untaken.Count}. To import those values, use take=all "
            + "or take= with ids from differences. To replace whole items, use existing=replace.",
            new ImportRemark("differing", _untaken.Count, _untaken.Named));
    }

    /// <summary>Counts a photo that is stored already.</summary>
    public void Keep(ItemName photo)
    {
        Count(stored: false);
        report?.AddKnown(string.Empty, () => photo.Value);
    }

    /// <summary>Counts a contact that the import has read before. The API reports it as kept.</summary>
    public void Repeat()
    {
        _kept++;
        report?.Repeated += 1;
    }

    /// <inheritdoc cref="ImportProgress.Checkpoint"/>
    public Task CheckpointAsync() => _entries.Count > 0 ? progress.Checkpoint(this) : Task.CompletedTask;

    /// <summary>Counts contacts that were merged into existing ones.</summary>
    public void Merge(int items)
    {
        _merged += items;
        progress.Count(items);
    }

    /// <summary>Records a ledger entry of this import, so that an undo can spare concurrent changes by devices.</summary>
    /// <param name="sequence">The entry's sequence; 0 if nothing was committed.</param>
    public void Commit(long sequence)
    {
        if (sequence == 0 || (_entries.Count > 0 && sequence <= _entries[^1]))
            return;
        if (_entries.Count > 0 && sequence == _entries[^1] + 1)
            _entries[^1] = sequence;
        else
            _entries.AddRange([sequence, sequence]);
    }

    /// <summary>Records an entry that wrote the import log, unless the import has committed nothing else to undo.</summary>
    public void CommitLog(long sequence) => Commit(_entries.Count > 0 ? sequence : 0);

    /// <summary>Adds a parsed item to the preview.</summary>
    /// <param name="put">The item.</param>
    /// <param name="before">The body that the item would replace.</param>
    /// <param name="photo">The file of a photo.</param>
    /// <param name="mayRename">Whether the photo is renamed if another one has its name.</param>
    public async Task ShowAsync(PutItem put, byte[]? before = null, ArchiveFile? photo = null, bool mayRename = false)
    {
        const int MaximumShown = 20;
        if (++_found <= MaximumShown)
            _shown.Add(ImportedItemModel.Of(put));
        var isNew = before is null && await room.AddAsync(put, photo, mayRename);
        report?.Add(put, before, isNew);
    }

    /// <summary>Adds a note about the whole file, or about content that the import has reinterpreted.</summary>
    public void Note(string text) => Note(text, new ImportRemark(null, text));

    /// <summary>Adds a note, and optionally its counterpart for the human-readable report.</summary>
    public void Note(string text, ImportRemark? remark)
    {
        if (_notes.Count >= MaximumNotes)
        {
            _silent++;
            return;
        }

        _notes.Add(text);
        if (remark is not null)
            report?.Remarks.Add(remark);
    }

    /// <summary>Adds a remark before all others, regardless of their limit.</summary>
    public void Warn(string text, ImportRemark remark)
    {
        _notes.Insert(0, text);
        report?.Warnings.Add(remark);
    }

    /// <summary>Reports that the rest of a file is not stored. Such refusals are listed first, because their extent is unknown.</summary>
    public void RefuseRest(string path, ReportedRefusal refusal) => Refuse(_refusedRests, path, refusal);

    /// <summary>Reports a contact, an event or a task that is not stored.</summary>
    public void Refuse(string path, string reason) => Refuse(path, new ReportedRefusal(path, ImportFault.Other, reason));

    /// <summary>Reports a contact, an event or a task that is not stored, with its title.</summary>
    public void Refuse(string path, ReportedRefusal refusal) => Refuse(_refusals, path, refusal);

    /// <summary>Reports any other file that is not stored. These are listed last, because users look for their contacts first.</summary>
    public void RefuseFile(string path, string reason) => Refuse(_refusedFiles, path, new ReportedRefusal(path, ImportFault.Other, reason));

    /// <summary>Reports any other file that is not stored, with the category of its error.</summary>
    public void RefuseFile(string path, ReportedRefusal refusal) => Refuse(_refusedFiles, path, refusal);

    public void Skip(string path, SkipReason reason) => _skipped.Add(path, reason);

    private void Refuse(List<ImportRefusalModel> refusals, string path, ReportedRefusal refusal)
    {
        _refused++;
        report?.Refused.Add(() => refusal);
        if (refusals.Count < ImportLimits.NamedRefusals)
            refusals.Add(new ImportRefusalModel(path, refusal.Reason));
    }

    private IEnumerable<string> Remainder()
    {
        if (_silent > 0)
            yield return $"Similar remarks not shown: {_silent}.";
        if (_skipped.Summary is { } summary)
            yield return summary;
    }
}
