using OrleansPim.Replication.Files;
using OrleansPim.Replication.Stores;
using OrleansPim.Stores.Sqlite.Native;

namespace OrleansPim.Stores.Sqlite;

/// <summary>Makes the folder, the file and the table of a region store that is missing.</summary>
internal static class RegionCreation
{
    /// <summary>Tells a file that is missing from one that may not be seen, which SQLite does not.</summary>
    /// <exception cref="RegionUnavailableException">There is no file, or none that can be seen.</exception>
    public static void EnsureDone(string path)
    {
        try
        {
            _ = File.GetAttributes(path);
        }
        catch (Exception failure) when (failure is FileNotFoundException or DirectoryNotFoundException)
        {
            throw new RegionUnavailableException(RegionFailure.Missing, "The file of the region store is missing.", failure);
        }
        catch (UnauthorizedAccessException failure)
        {
            throw new RegionUnavailableException(RegionFailure.Denied, "Permission to read the region store was denied.", failure);
        }
        catch (IOException failure)
        {
            throw new RegionUnavailableException(RegionFailure.Unreachable, "The region store cannot be read.", failure);
        }
    }

    /// <summary>Makes what is missing.</summary>
    /// <param name="folder">The folder of the store.</param>
    /// <param name="path">The file in it.</param>
    /// <param name="isAlone">Whether no other process may use the file meanwhile.</param>
    /// <exception cref="RegionUnavailableException">It could not be made.</exception>
    public static void Run(string folder, string path, bool isAlone)
    {
        try
        {
            var made = MakeFolders(folder);
            // One creator at a time, in any process: what is deleted below must not be what another creator just made.
            using var turn = CreationTurn.Take(path);
            if (!IsStore(path, isAlone))
                Make(path);
            foreach (var parent in made)
                DiskSync.Folder(parent);
        }
        catch (UnauthorizedAccessException failure)
        {
            throw new RegionUnavailableException(RegionFailure.Denied, "Permission to create the region store was denied.", failure);
        }
        catch (IOException failure)
        {
            throw new RegionUnavailableException(RegionFailure.Unreachable, $"The region store cannot be created now: {failure.Message}", failure);
        }
    }

    // The folders in which names are new.
    private static List<string> MakeFolders(string folder)
    {
        var changed = new List<string> { folder };
        while (!Directory.Exists(changed[^1]) && Path.GetDirectoryName(Path.GetFullPath(changed[^1])) is { } parent)
            changed.Add(parent);
        Directory.CreateDirectory(folder);
        return changed;
    }

    private static bool IsStore(string path, bool isAlone)
    {
        if (!File.Exists(path))
            return false;
        using var found = new SqliteConnection(path, create: false, SqliteLimits.OtherCacheKibibytes, isAlone);
        return !RegionSchema.IsEmpty(found);
    }

    // Under another name until the disk has all of it: if the disk fails on the way, nobody takes what is in memory for a store.
    private static void Make(string path)
    {
        var draft = path + "-new";
        DeleteDraft(draft);
        using (var connection = new SqliteConnection(draft, create: true, SqliteLimits.OtherCacheKibibytes, isAlone: true))
        {
            RegionSchema.Create(connection);
            connection.Checkpoint(CheckpointMode.Truncate);
        }

        // Left over from a deleted file, they would be taken for the new file's own.
        WriteAheadLog.PutAside(path);
        File.Delete(path + "-journal");
        File.Move(draft, path, overwrite: true);
        DeleteDraft(draft);
    }

    private static void DeleteDraft(string draft)
    {
        foreach (var end in (string[])["", "-wal", "-shm", "-journal"])
            File.Delete(draft + end);
    }
}

/// <summary>Lets one process at a time make or clear away the files of a store.</summary>
internal static class CreationTurn
{
    /// <summary>Waits for the turn; disposing the connection ends it.</summary>
    /// <param name="path">The file of the region store.</param>
    /// <exception cref="Replication.Stores.RegionUnavailableException">It was kept for too long.</exception>
    public static SqliteConnection Take(string path)
    {
        // A file of its own, which is never deleted: a lock on a file that others may replace locks nothing.
        var turn = new SqliteConnection(path + "-creating", create: true, SqliteLimits.OtherCacheKibibytes);
        try
        {
            turn.Execute("BEGIN EXCLUSIVE");
            return turn;
        }
        catch
        {
            turn.Dispose();
            throw;
        }
    }
}
