namespace OrleansPim.Gateway.ImportExport;

/// <summary>Counts what an import did.</summary>
/// <param name="report">Is told as well, where a person is to read it.</param>
internal sealed class ImportTally(ImportReport? report)
{
    /// <summary>The most remarks; a file of many odd events has one for each.</summary>
    private const int MaximumNotes = 50;

    private readonly List<ImportRefusalModel> _refusedRests = [];
    private readonly List<ImportRefusalModel> _refusals = [];
    private readonly List<ImportRefusalModel> _refusedFiles = [];
    private readonly List<string> _notes = [];
    private readonly SortedDictionary<string, int> _skipped = new(StringComparer.Ordinal);
    private readonly List<long> _entries = [];
    private readonly List<ImportedItemModel> _shown = [];
    private int _found;
    private int _merged;
    private int _stored;
    private int _kept;
    private int _refused;
    private int _silent;

    public ImportReport? Report => report;

    public ImportResultModel Result => new(
        _stored, _kept, _refused, [.. _refusedRests.Concat(_refusals).Concat(_refusedFiles).Take(ImportLimits.NamedRefusals)])
    {
        Merged = _merged,
        Found = _found,
        Items = _shown,
        Skipped = _skipped.Values.Sum(),
        Undo = _entries.Count == 0 ? null : new ImportUndoModel($"{_entries[0] - 1}", _entries),
        Notes = [.. _notes, .. Remainder()],
    };

    public void Count(bool stored, int items = 1)
    {
        if (stored)
            _stored += items;
        else
            _kept += items;
    }

    /// <summary>Counts contacts that were put together with the same people.</summary>
    public void Merge(int items) => _merged += items;

    /// <summary>Remembers an entry of this import, so that it can be undone without what devices do meanwhile.</summary>
    /// <param name="sequence">Of the entry; 0 if nothing was done.</param>
    public void Commit(long sequence)
    {
        if (sequence == 0 || (_entries.Count > 0 && sequence <= _entries[^1]))
            return;
        if (_entries.Count > 0 && sequence == _entries[^1] + 1)
            _entries[^1] = sequence;
        else
            _entries.AddRange([sequence, sequence]);
    }

    /// <summary>Shows how an item was understood that is not stored yet.</summary>
    /// <inheritdoc cref="ImportReport.AddAsync"/>
    public Task ShowAsync(PutItem put, byte[]? before = null, long? length = null)
    {
        const int MaximumShown = 20;
        if (++_found <= MaximumShown)
            _shown.Add(ImportedItemModel.Of(put));
        return report?.AddAsync(put, before, length) ?? Task.CompletedTask;
    }

    /// <summary>Says something of the whole file, or of what was understood in another way than it is written.</summary>
    public void Note(string text) => Note(text, new ImportRemark(null, text));

    /// <summary>The same with what a person is told of it, if anything.</summary>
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

    /// <summary>Tells from where on nothing of a file is stored. That comes first, since nobody knows how much it is.</summary>
    public void RefuseRest(string path, ReportedRefusal refusal) => Refuse(_refusedRests, path, refusal);

    /// <summary>Tells of a contact, an event or a task that is not stored.</summary>
    public void Refuse(string path, string reason) => Refuse(path, new ReportedRefusal(path, ImportFault.Other, reason));

    /// <summary>The same of one whose name is known.</summary>
    public void Refuse(string path, ReportedRefusal refusal) => Refuse(_refusals, path, refusal);

    /// <summary>Tells of any other file that is not stored. People look for their contacts first.</summary>
    public void RefuseFile(string path, string reason) => Refuse(_refusedFiles, path, new ReportedRefusal(path, ImportFault.Other, reason));

    /// <summary>Counts a file that is nothing for here, as services put many beside what they export.</summary>
    public void Skip(string path)
    {
        const int MaximumKinds = 100;
        var kind = Path.GetExtension(path).ToLowerInvariant();
        if (_skipped.ContainsKey(kind) || _skipped.Count < MaximumKinds)
            _skipped[kind] = _skipped.GetValueOrDefault(kind) + 1;
    }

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
        if (_skipped.Count > 0)
            yield return "Skipped files that are not contacts, calendars or photos: "
                + $"{string.Join(", ", _skipped.Select(kind => $"{kind.Value} {(kind.Key.Length > 0 ? kind.Key : "other")}"))}.";
    }
}
