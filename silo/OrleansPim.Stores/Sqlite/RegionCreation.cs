using OrleansPim.Replication.Files;
using OrleansPim.Replication.Stores;
using OrleansPim.Stores.Sqlite.Native;

namespace OrleansPim.Stores.Sqlite;

/// <summary>Makes the folder, the file and the table of a region store that is missing.</summary>
internal static class RegionCreation
{
    /// <summary>Checks that the file exists. Unlike SQLite, it distinguishes a missing file from an inaccessible one.</summary>
    /// <exception cref="RegionUnavailableException">The file is missing or inaccessible.</exception>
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

    /// <summary>Creates the missing parts of a store.</summary>
    /// <param name="folder">The folder of the store.</param>
    /// <param name="path">The file in it.</param>
    /// <param name="isAlone">Whether no other process may use the file meanwhile.</param>
    /// <exception cref="RegionUnavailableException">It could not be made.</exception>
    public static void Run(string folder, string path, bool isAlone)
    {
        try
        {
            var made = MakeFolders(folder);
            // The lock spans processes, so that the cleanup below cannot delete files that another creator has just written.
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

    // Returns the folders that get new entries, and so must be synced.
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

    // The file has a temporary name until it is fully on disk, so that after a disk failure cached data is not mistaken for a store.
    private static void Make(string path)
    {
        var draft = path + "-new";
        DeleteDraft(draft);
        using (var connection = new SqliteConnection(draft, create: true, SqliteLimits.OtherCacheKibibytes, isAlone: true))
        {
            RegionSchema.Create(connection);
            connection.Checkpoint(CheckpointMode.Truncate);
        }

        // SQLite would apply a deleted database's log and journal to the new file.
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

/// <summary>A cross-process lock for creating a store's files or moving them aside.</summary>
internal static class CreationTurn
{
    /// <summary>Acquires the lock. Disposing the connection releases it.</summary>
    /// <param name="path">The file of the region store.</param>
    /// <exception cref="Replication.Stores.RegionUnavailableException">Another process held the lock for too long.</exception>
    public static SqliteConnection Take(string path)
    {
        // The lock has its own file, which is never deleted, because a lock on a replaceable file would not exclude other processes.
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
