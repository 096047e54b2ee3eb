using System.Globalization;
using OrleansPim.Replication.Stores;
using OrleansPim.Stores.Sqlite.Native;

namespace OrleansPim.Stores.Sqlite;

/// <summary>Rewrites a region's SQLite file, so that neither it nor its write-ahead log keeps bytes of replaced or deleted blobs.</summary>
/// <param name="options">The store's settings. Its folder also takes the temporary copy.</param>
/// <param name="marks">Whether to mark the file as free of old plaintext afterwards; see <see cref="MarkRequest"/>.</param>
/// <param name="stops">Returns true to cancel. SQLite does not call it while it writes the finished copy back.</param>
/// <remarks>
/// SQLite's VACUUM is one transaction, so a crash or a failure leaves the old content, and every blob keeps its version. Reads continue; writes fail as locked.
/// <c>secure_delete</c> would not do: it misses the bytes that earlier versions left, and those that moved within a page.
/// </remarks>
internal sealed class FileCompaction(SqliteRegionStoreOptions options, bool marks, Func<bool> stops) : StoreRequest<long>
{
    private const int TruncateAttempts = 50;
    private const int TruncatePauseMilliseconds = 100;
    private const long SpareBytes = 64L << 20;

    // Compactions run one at a time, because each sets SQLite's temporary directory, which the whole process shares.
    private static readonly Lock Turn = new();

    /// <inheritdoc/>
    /// <returns>The file's new size in bytes.</returns>
    protected override long Execute(BlobTable table)
    {
        var (connection, folder) = (table.Connection, Path.GetFullPath(options.Folder));
        lock (Turn)
        {
            RequireSpace(connection, folder);

            // By default the copy would be in memory, or on the small disk of the system's temporary files.
            connection.Execute($"PRAGMA temp_store=FILE; PRAGMA temp_store_directory='{folder.Replace("'", "''", StringComparison.Ordinal)}'");
            try
            {
                if (!connection.TryExecute("VACUUM", stops))
                    throw Stopped();
            }
            finally
            {
                connection.Execute("PRAGMA temp_store_directory=''; PRAGMA temp_store=MEMORY");
            }
        }

        EmptyLog(connection);
        if (marks)
            connection.Execute(MarkRequest.Set);
        return Number(connection, "page_count") * RegionSchema.PageBytesOf(connection);
    }

    private static RegionUnavailableException Stopped() => new(RegionFailure.Locked, "The compaction was stopped.");

    // The old pages stay in the file until the log is copied over them, and in the log until it is truncated. Only the truncation blocks writes, so a
    // passive checkpoint does the long copy. If the background checkpoint has begun that copy, waiting for it is no failed attempt.
    private void EmptyLog(SqliteConnection connection)
    {
        using var pause = new ManualResetEventSlim();
        for (var attempts = 0; !stops(); pause.Wait(TruncatePauseMilliseconds))
        {
            var logged = connection.Checkpoint(CheckpointMode.Passive) < 0 ? -1 : connection.Checkpoint(CheckpointMode.Truncate);
            if (logged == 0)
                return;
            if (logged > 0 && ++attempts == TruncateAttempts)
                throw new RegionUnavailableException(RegionFailure.Locked, "Another process keeps reading the old content of the file.");
        }

        throw Stopped();
    }

    private static long Number(SqliteConnection connection, string pragma) => long.Parse(connection.Query($"PRAGMA {pragma}"), CultureInfo.InvariantCulture);

    // A full disk would also stop the other regions on it. The copy and the log each take the size of the data.
    private void RequireSpace(SqliteConnection connection, string folder)
    {
        var data = (Number(connection, "page_count") - Number(connection, "freelist_count")) * RegionSchema.PageBytesOf(connection);
        var (needed, free) = ((long)(2.1 * data) + SpareBytes, options.FreeBytesOf(folder));
        if (free < needed)
        {
            throw new RegionUnavailableException(RegionFailure.Full, string.Create(
                CultureInfo.InvariantCulture, $"The disk of {folder} needs {needed >> 20:N0} MiB of free space, but has {free >> 20:N0} MiB. Enlarge it."));
        }
    }
}

/// <summary>Reads or removes the file's mark, which says that its unused parts hold no plaintext. A new file has the mark.</summary>
/// <param name="removes">Whether to remove it.</param>
/// <remarks>The mark is a view, so it takes no page, and earlier versions ignore it.</remarks>
internal sealed class MarkRequest(bool removes) : StoreRequest<bool>
{
    /// <summary>The statement that sets the mark.</summary>
    public const string Set = "CREATE VIEW IF NOT EXISTS no_plaintext AS SELECT 1";

    /// <inheritdoc/>
    /// <returns>Whether the file has the mark afterwards.</returns>
    protected override bool Execute(BlobTable table)
    {
        var isMarked = table.Connection.Query("SELECT count(*) FROM sqlite_schema WHERE name = 'no_plaintext'") != "0";
        if (isMarked && removes)
            table.Connection.Execute("DROP VIEW IF EXISTS no_plaintext");
        return isMarked && !removes;
    }
}
