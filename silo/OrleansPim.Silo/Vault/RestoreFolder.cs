using System.Text.Json;
using OrleansPim.Replication;
using OrleansPim.Silo.Regions.Start;
using OrleansPim.Silo.Runtime;
using OrleansPim.Silo.Settings;
using OrleansPim.Stores.Files;
using OrleansPim.Vault.Restoring;
using OrleansPim.Vault.Secrets;

namespace OrleansPim.Silo.Vault;

/// <summary>The data folder into which everybody is to be restored.</summary>
/// <param name="options">Where it is, and where its regions are.</param>
internal sealed class RestoreFolder(NodeOptions options)
{
    private const string Regions = "regions";

    private readonly LineFile _lacks = new(NodeFiles.Incomplete(options));

    /// <summary>Claims it: from now on, no node starts on it before all subscribers can be served.</summary>
    /// <param name="vault">From where.</param>
    /// <param name="release">This release.</param>
    /// <param name="sharesRegions">Whether other shards may have filled the regions' folders already.</param>
    /// <param name="ids">Names the restore.</param>
    /// <param name="time">The clock.</param>
    /// <returns>The restore that is under way: a new one, or the one that broke off.</returns>
    /// <exception cref="StartRefusedException">Something else is there.</exception>
    public RestoreNote Claim(string vault, string release, bool sharesRegions, IIdSource ids, TimeProvider time)
    {
        var path = Path.GetFullPath(options.DataPath);
        if (RestoreNote.Read(options) is { } note)
        {
            // The run that created the note may have failed to sync its name.
            AtomicFile.SyncName(NodeFiles.Restore(options), withParents: true);
            return note.Release == release && note.Vault == vault ? note : throw new StartRefusedException(
                NodeExitCode.DataMissing,
                $"Version {note.Release} started a restore from {note.Vault} into {path}. Only the same version and vault can resume it, but this is {release} "
                + $"with {vault}. To start over, move the folder away: mv {path} {path}.old");
        }

        if (FindContent(sharesRegions).ToList() is [var first, ..] content)
        {
            var away = content.Select(one => one.Folder).Where(folder => !content.Exists(other => other.Folder != folder && VaultPath.IsInside(folder, other.Folder)))
                .Select(folder => $"mv {RestoreAllCommandLine.Quote(folder)} {RestoreAllCommandLine.Quote($"{folder}.old")}");
            throw new StartRefusedException(
                NodeExitCode.DataMissing,
                $"{first.Path} already exists, and a restore requires an empty folder. Nothing was changed. "
                + $"Specify another folder, or move the existing data away: {string.Join(" && ", away)}");
        }

        var begun = new RestoreNote(RestoreNote.CurrentFormat, ids.NextId(), time.GetUtcNow(), release, vault);
        begun.Write(options);
        return begun;
    }

    /// <summary>Records the restore that the regions name, so that any command resumes it from this folder, even after another shard has ended it.</summary>
    public RestoreNote Join(RestoreNote note, RestoreAttempt attempt)
    {
        if (note.Id == attempt.Id)
            return note;
        var joined = note with { Id = attempt.Id, StartedAt = attempt.StartedAt };
        joined.Replace(options);
        return joined;
    }

    /// <summary>Brings back the files that tokens and records rest on.</summary>
    /// <remarks>A start that was refused has made new ones, which nobody has ever seen; those of a node that has served stay.</remarks>
    public void Keep(ServiceSecrets secrets)
    {
        var hasServed = File.Exists(new NodeMemoryFile(options.DataPath).Path);
        foreach (var (name, content) in secrets.Files.Where(file => file.Key != OperatorCopy.FileName))
        {
            var path = Path.Combine(Path.GetFullPath(options.DataPath), Path.GetFileName(name));
            if (hasServed)
                AtomicFile.CreateSecretIfAbsent(path, content);
            else
                AtomicFile.Replace(path, content, isSecret: true);
        }

        // What was noted down of the regions that are gone would be held against the new ones.
        File.Delete(NodeFiles.RegionNotes(options));
    }

    /// <summary>Records that a subscriber lacks data, in memory until <see cref="SaveLacks"/>.</summary>
    public void Note(string lack) => _lacks.Queue(lack);

    /// <summary>Writes what was recorded so far to the disk.</summary>
    public void SaveLacks() => _lacks.Save();

    /// <summary>Who lacks something, and what, as far as it was saved.</summary>
    public IReadOnlyList<string> ReadLacks() => [.. _lacks.Read().Distinct(StringComparer.Ordinal)];

    /// <summary>The first phase has ended: a node may start on it, while the restore continues.</summary>
    public RestoreNote MakeServable(RestoreNote note)
    {
        var servable = note with { IsServable = true };
        servable.Replace(options);
        return servable;
    }

    /// <summary>The restore has ended.</summary>
    public void Release() => File.Delete(NodeFiles.Restore(options));

    // What a node keeps beside its regions may be left. Of a region it may be a file that SQLite has left beside the one that is gone.
    private IEnumerable<(string Path, string Folder)> FindContent(bool sharesRegions)
    {
        var data = Path.GetFullPath(options.DataPath);
        return Directory.EnumerateFileSystemEntries(data)
            .Where(path => Path.GetFileName(path) != Regions && !NodeFiles.AreBesideRegions(path)).Take(1).Select(path => (path, data))
            .Concat(options.Regions.Where(region => region.IsFolder && !sharesRegions).Select(options.PathOf).Where(Directory.Exists)
                .SelectMany(folder => Directory.EnumerateFiles(folder, "*", SearchOption.AllDirectories).Take(1).Select(path => (path, folder))));
    }
}

/// <summary>That a restore into a data folder has begun and not ended, kept there as <c>restore.json</c>: no node starts on such a folder too early.</summary>
/// <param name="Format">The version of this file's format: <see cref="CurrentFormat"/>.</param>
/// <param name="Id">Random.</param>
/// <param name="StartedAt">When it was begun first.</param>
/// <param name="Release">Only the same release goes on with it, since it writes the same bytes.</param>
/// <param name="Vault">From where.</param>
internal sealed record RestoreNote(int Format, Guid Id, DateTimeOffset StartedAt, string Release, string Vault)
{
    /// <summary>The format that this release writes.</summary>
    public const int CurrentFormat = 1;

    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web) { WriteIndented = true };

    /// <summary>Whether only history and photos are still to be restored.</summary>
    public bool IsServable { get; init; }

    /// <summary>Reads it.</summary>
    /// <returns><see langword="null"/> if no restore is under way.</returns>
    /// <exception cref="StartRefusedException">It is damaged.</exception>
    public static RestoreNote? Read(NodeOptions options)
    {
        var path = NodeFiles.Restore(options);
        if (!File.Exists(path))
            return null;
        try
        {
            if (JsonSerializer.Deserialize<RestoreNote>(File.ReadAllBytes(path), Json) is { Format: CurrentFormat } note)
                return note;
        }
        catch (JsonException)
        {
            // Told of below.
        }

        throw new StartRefusedException(
            NodeExitCode.DataMissing, $"{path} is damaged or from a newer version: a restore into this data folder is unfinished. "
                + "Remove the folder and restore into a new one.");
    }

    /// <summary>Replaces the one that is there, durably.</summary>
    public void Replace(NodeOptions options) => AtomicFile.Replace(NodeFiles.Restore(options), JsonSerializer.SerializeToUtf8Bytes(this, Json), isSecret: true);

    /// <summary>Writes it, durably.</summary>
    public void Write(NodeOptions options)
    {
        var path = NodeFiles.Restore(options);
        if (!AtomicFile.CreateSecretIfAbsent(path, JsonSerializer.SerializeToUtf8Bytes(this, Json)))
            throw new IOException($"Another process created {path} at the same time.");
    }
}
