using System.Runtime.InteropServices;

namespace OrleansPim.Stores.Sqlite.Native;

/// <summary>The functions of SQLite that the managed binding does not offer.</summary>
internal static partial class SqliteNative
{
    /// <summary>Asks whether the open file was moved, replaced or deleted.</summary>
    public const int HasMoved = 20;

    /// <summary>Asks for the <see cref="SqliteFile"/> of the database itself.</summary>
    public const int FilePointer = 7;

    /// <summary>Asks for the <see cref="SqliteFile"/> of the write-ahead log.</summary>
    public const int LogPointer = 28;

    /// <summary>Sends a control operation to a connection's file (sqlite.org/c3ref/file_control.html).</summary>
    [LibraryImport("e_sqlite3", EntryPoint = "sqlite3_file_control", StringMarshalling = StringMarshalling.Utf8)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.AssemblyDirectory)]
    internal static partial int FileControl(IntPtr connection, string database, int operation, out int answer);

    /// <inheritdoc cref="FileControl(IntPtr, string, int, out int)"/>
    [LibraryImport("e_sqlite3", EntryPoint = "sqlite3_file_control", StringMarshalling = StringMarshalling.Utf8)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.AssemblyDirectory)]
    internal static partial int FileControl(IntPtr connection, string database, int operation, out IntPtr answer);

    /// <summary>The operating system's error code for the connection's last I/O failure (sqlite.org/c3ref/system_errno.html).</summary>
    [LibraryImport("e_sqlite3", EntryPoint = "sqlite3_system_errno")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.AssemblyDirectory)]
    internal static partial int SystemError(IntPtr connection);
}
