using System.Runtime.InteropServices;
using OrleansPim.Replication.Stores;
using SQLitePCL;
using static SQLitePCL.raw;

namespace OrleansPim.Stores.Sqlite.Native;

/// <summary>Translates SQLite's result codes (sqlite.org/rescode.html) into the failures of a region store.</summary>
internal static class SqliteFailure
{
    private const int PrimaryCodeMask = 0xFF;

    /// <summary>SQLITE_IOERR_CORRUPTFS: a read failed with EIO or a similar error.</summary>
    private const int UnreadableSector = SQLITE_IOERR | (33 << 8);

    // Linux' own numbers (errno-base.h, errno.h).
    private const int NotPermitted = 1;
    private const int NoSpace = 28;
    private const int ReadOnlyFileSystem = 30;
    private const int QuotaExceeded = 122;

    /// <summary>The failure that <paramref name="code"/> stands for.</summary>
    /// <param name="code">A primary or extended result code other than success.</param>
    /// <param name="connection">The failed connection, which has the operating system's error code.</param>
    public static RegionUnavailableException From(int code, sqlite3 connection) => new(
        OfDisk(code, connection) ?? ReasonOf(code),
        code == SQLITE_IOERR_FSYNC ? DescribeFailedSync(connection) : $"SQLite failed with code {code}: {MessageOf(code, connection)}.")
    {
        IsBrokenRead = (code & PrimaryCodeMask) == SQLITE_CORRUPT || code is SQLITE_IOERR_READ or UnreadableSector,
    };

    /// <summary>Whether the connections remain usable after <paramref name="failure"/>, because nothing was written or lost.</summary>
    /// <remarks>On read-only storage the file could not be reopened, but open connections can still read it.</remarks>
    public static bool LeavesConnectionsUsable(RegionUnavailableException failure) =>
        failure.Reason is RegionFailure.Locked or RegionFailure.Full or RegionFailure.ReadOnly;

    // SQLite recognizes a full disk, but reports an exceeded quota or a read-only disk as a generic I/O error. A failed fsync is never reclassified,
    // because data may have been lost whatever its cause.
    private static RegionFailure? OfDisk(int code, sqlite3 connection)
    {
        if ((code & PrimaryCodeMask) is not (SQLITE_IOERR or SQLITE_CANTOPEN) || code is SQLITE_IOERR_FSYNC or SQLITE_IOERR_DIR_FSYNC)
            return null;
        return SqliteNative.SystemError(connection.DangerousGetHandle()) switch
        {
            NoSpace or QuotaExceeded => RegionFailure.Full,
            ReadOnlyFileSystem or NotPermitted => RegionFailure.ReadOnly,
            _ => null,
        };
    }

    private static string DescribeFailedSync(sqlite3 connection)
    {
        var cause = SqliteNative.SystemError(connection.DangerousGetHandle()) is not 0 and var error ? $": {Marshal.GetPInvokeErrorMessage(error)}" : "";
        return $"{sqlite3_db_filename(connection, "main").utf8_to_string()} or its log could not be synced to disk{cause}. The write does not count.";
    }

    // The connection's message is more detailed, but applies only if its last error is this one.
    private static string MessageOf(int code, sqlite3 connection) =>
        (sqlite3_errcode(connection) & PrimaryCodeMask) == (code & PrimaryCodeMask)
            ? sqlite3_errmsg(connection).utf8_to_string() ?? "no message"
            : sqlite3_errstr(code).utf8_to_string() ?? "no message";

    private static RegionFailure ReasonOf(int code) => (code & PrimaryCodeMask) switch
    {
        SQLITE_FULL => RegionFailure.Full,
        SQLITE_BUSY or SQLITE_LOCKED or SQLITE_PROTOCOL => RegionFailure.Locked,
        SQLITE_CORRUPT or SQLITE_NOTADB or SQLITE_FORMAT => RegionFailure.Corrupt,
        SQLITE_READONLY when code != SQLITE_READONLY_DBMOVED => RegionFailure.ReadOnly,
        SQLITE_PERM or SQLITE_CANTOPEN or SQLITE_AUTH => RegionFailure.Denied,
        _ => RegionFailure.Unreachable,
    };
}
