using System.Buffers.Binary;
using System.IO.Hashing;
using System.Text;

namespace OrleansPim.Gateway.ImportExport;

/// <summary>Remembers what imports have stored, so that a later one can tell what is new from what the subscriber has deleted or changed since.</summary>
/// <remarks>
/// Each item, album and fact has a key of 64 bits. A key is added only after its commit, because a key without an item means "deleted". The keys are
/// part of the subscriber's state, so they outlast the history, and an undo or a restore reverts them with the items. For one import; not thread-safe.
/// </remarks>
internal sealed class ImportLog(ImportLogFiles files, ImportTally tally, ImportMemory memory, ImportChoices choices)
{
    /// <summary>Imports append to this many files in turn, so an import can be undone with its keys until as many others have saved theirs.</summary>
    private const int Files = 64;

    /// <summary>A file drops its oldest keys beyond this length. All files together hold 2 million.</summary>
    private const int FileBytes = 256 * 1024;

    private const int KeysPerSave = 4_096;
    private const string Prefix = "keys-";

    private readonly HashSet<ulong> _added = [];
    private readonly List<ulong> _unsaved = [];
    private readonly List<ulong> _earlier = [];
    private int _skipped;

    /// <summary>Whether there is a log, and photos can be hidden. Both wait until the upgrade to version 0.6.0 is finalized.</summary>
    public bool IsKept => files.IsKept;

    public static ulong KeyOf(params ReadOnlySpan<string> parts) => XxHash3.HashToUInt64(Encoding.UTF8.GetBytes(string.Join('\0', parts)));

    public async Task ReadAsync()
    {
        foreach (var file in await files.ListAsync(Prefix))
        {
            memory.Keep(3 * Math.Min(file.Info.Length, FileBytes));
            var bytes = await files.ReadAsync(file, FileBytes);
            for (var offset = 0; offset + sizeof(ulong) <= bytes.Length; offset += sizeof(ulong))
                _earlier.Add(BinaryPrimitives.ReadUInt64LittleEndian(bytes.AsSpan(offset)));
        }

        _earlier.Sort();
    }

    /// <summary>Whether an earlier import has stored something, or found it stored.</summary>
    public bool WasImported(ulong key) => _earlier.BinarySearch(key) >= 0;

    /// <summary>Whether something that the account lacks must be skipped, because it was imported earlier and so has been deleted since.</summary>
    public bool StaysDeleted(ulong key) => !choices.RestoresDeleted && WasImported(key);

    /// <summary>The same for an item, which is then reported.</summary>
    public bool SkipsDeleted(Func<string> name, params ulong[] keys)
    {
        if (!keys.Any(WasImported))
            return false;
        tally.Report?.DeletedBefore += 1;
        if (choices.RestoresDeleted)
            return false;
        _skipped++;
        tally.Skip(name(), SkipReason.DeletedHere);
        return true;
    }

    /// <summary>The log cannot tell a deletion from a loss, so a subscriber who imports to restore items must learn why they are skipped.</summary>
    public void WarnOfSkipped()
    {
        if (_skipped > 0)
        {
            tally.Warn(
                $"Skipped items that were imported before and are no longer in the account: {_skipped}. To get them back, use deleted=restore.",
                new ImportRemark("gone", _skipped, string.Empty));
        }
    }

    /// <summary>Adds the keys of something that is in the account.</summary>
    public void Add(params IEnumerable<ulong> keys)
    {
        foreach (var key in keys.Where(key => IsKept && !choices.IsPreview && !WasImported(key) && _added.Add(key)))
        {
            memory.Keep(4 * sizeof(ulong));
            _unsaved.Add(key);
        }
    }

    /// <summary>Saves if many keys wait. If the import is interrupted before, the next one finds their items and adds them again.</summary>
    public Task SaveSomeAsync() => _unsaved.Count < KeysPerSave ? Task.CompletedTask : SaveAsync();

    public async Task SaveAsync()
    {
        foreach (var keys in _unsaved.Chunk(2 * KeysPerSave))
        {
            var bytes = new byte[sizeof(ulong) * keys.Length];
            for (var index = 0; index < keys.Length; index++)
                BinaryPrimitives.WriteUInt64LittleEndian(bytes.AsSpan(sizeof(ulong) * index), keys[index]);
            await files.WriteAsync(Prefix, all => all.Count < Files ? null : all[0], async file =>
            {
                var old = file is null ? [] : await files.ReadAsync(file, FileBytes);
                return [.. old.AsSpan(Math.Max(0, old.Length + bytes.Length - FileBytes)), .. bytes];
            });
        }

        _unsaved.Clear();
    }
}
