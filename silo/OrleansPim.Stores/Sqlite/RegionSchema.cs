using System.Globalization;
using OrleansPim.Replication.Stores;
using OrleansPim.Stores.Sqlite.Native;

namespace OrleansPim.Stores.Sqlite;

/// <summary>Creates and validates the SQLite schema of a region store.</summary>
internal static class RegionSchema
{
    // "PIMr", by which `file` and sqlite3 can identify the database.
    private const long ApplicationId = 0x50494D72;
    private const long LayoutVersion = 1;

    // SQLite's own limit (sqlite.org/limits.html).
    private const long MaximumPages = 4_294_967_294;

    /// <summary>Makes the table in an empty file.</summary>
    public static void Create(SqliteConnection connection)
    {
        // Before the first page exists, and outside a transaction, or it would have no effect.
        connection.Execute($"PRAGMA page_size={SqliteLimits.PageBytes}; PRAGMA journal_mode=WAL");
        connection.Execute($"""
            BEGIN IMMEDIATE;
            CREATE TABLE blobs (
                id INTEGER PRIMARY KEY,
                key TEXT NOT NULL UNIQUE,
                session INTEGER NOT NULL,
                number INTEGER NOT NULL,
                content BLOB NOT NULL) STRICT;
            {MarkRequest.Set};
            PRAGMA user_version={LayoutVersion};
            PRAGMA application_id={ApplicationId};
            COMMIT;
            """);
    }

    /// <summary>Whether the file has no schema, as after an interrupted creation or a truncation.</summary>
    public static bool IsEmpty(SqliteConnection connection) =>
        connection.Query("SELECT count(*) FROM sqlite_schema") == "0";

    /// <summary>Checks that the file is a region store that this release understands.</summary>
    /// <exception cref="RegionUnavailableException">
    /// <see cref="RegionFailure.Missing"/> for an empty file, as after an interrupted creation or a truncation;
    /// <see cref="RegionFailure.Corrupt"/> for another application's file.
    /// </exception>
    public static void Recognize(SqliteConnection connection)
    {
        if (IsEmpty(connection))
            throw new RegionUnavailableException(RegionFailure.Missing, "The file of the region store is empty.");
        if (connection.Query("PRAGMA application_id") != Text(ApplicationId))
            throw new RegionUnavailableException(RegionFailure.Corrupt, "The file is not a region store.");

        var layout = connection.Query("PRAGMA user_version");
        if (layout != Text(LayoutVersion))
            throw new RegionUnavailableException(
                RegionFailure.Unreachable, $"The region store has layout {layout}, but this version supports layout {LayoutVersion}.");
    }

    /// <summary>The same for a connection that writes, which needs the write-ahead log.</summary>
    /// <inheritdoc cref="Recognize"/>
    public static void Verify(SqliteConnection connection)
    {
        Recognize(connection);

        // A copy made by other tools may have a different journal mode. In WAL mode, this does nothing.
        if (connection.Query("PRAGMA journal_mode=WAL") != "wal")
            throw new RegionUnavailableException(RegionFailure.Denied, "A write-ahead log cannot be used in this folder.");
    }

    /// <summary>Keeps the file below a length; writes beyond it fail as on a full disk.</summary>
    /// <remarks>The limit applies to this connection, and is not stored in the file.</remarks>
    public static void Limit(SqliteConnection connection, long maximumBytes)
    {
        var pages = Math.Clamp(maximumBytes / PageBytesOf(connection), 1, MaximumPages);
        connection.Execute($"PRAGMA max_page_count={pages}");
    }

    /// <summary>Returns the file's page size.</summary>
    public static long PageBytesOf(SqliteConnection connection) =>
        long.Parse(connection.Query("PRAGMA page_size"), CultureInfo.InvariantCulture);

    private static string Text(long number) => number.ToString(CultureInfo.InvariantCulture);
}
