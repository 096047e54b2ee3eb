using System.Runtime.CompilerServices;

namespace OrleansPim.Stores.Sqlite.Native;

/// <summary>The functions that SQLite calls on an open file, in its order (sqlite.org/c3ref/io_methods.html).</summary>
internal unsafe struct SqliteFileMethods
{
    /// <summary>The version that has all of these functions.</summary>
    public const int CompleteVersion = 3;

    /// <summary>The table's version, which determines the functions that it has.</summary>
    public int Version;

    /// <summary>Closes.</summary>
    public delegate* unmanaged[Cdecl]<SqliteFile*, int> Close;

    /// <summary>Reads bytes at an offset.</summary>
    public delegate* unmanaged[Cdecl]<SqliteFile*, byte*, int, long, int> Read;

    /// <summary>Writes bytes at an offset: all of them, or it fails.</summary>
    public delegate* unmanaged[Cdecl]<SqliteFile*, byte*, int, long, int> Write;

    /// <summary>Cuts the file off.</summary>
    public delegate* unmanaged[Cdecl]<SqliteFile*, long, int> Truncate;

    /// <summary>Waits until all is on the disk.</summary>
    public delegate* unmanaged[Cdecl]<SqliteFile*, int, int> Sync;

    /// <summary>Tells the length.</summary>
    public delegate* unmanaged[Cdecl]<SqliteFile*, long*, int> Measure;

    /// <summary>Locks and properties: passed on as they are.</summary>
    public SixFunctions Locks;

    /// <summary>Maps a part of the write-ahead log's index, which all connections to the file share.</summary>
    public delegate* unmanaged[Cdecl]<SqliteFile*, int, int, int, void**, int> ShareMemory;

    /// <summary>Locks or unlocks a part of that index without waiting.</summary>
    public delegate* unmanaged[Cdecl]<SqliteFile*, int, int, int, int> LockMemory;

    /// <summary>The remaining shared memory and mapping functions, passed on unchanged.</summary>
    public FourFunctions Rest;

    /// <summary>Returns a copy whose version matches this struct, so that a newer SQLite does not look for functions beyond its end.</summary>
    public readonly SqliteFileMethods Copy() => this with { Version = CompleteVersion };

    /// <summary>Opaque function pointers.</summary>
    [InlineArray(6)]
    public struct SixFunctions
    {
        private nint _first;
    }

    /// <inheritdoc cref="SixFunctions"/>
    [InlineArray(4)]
    public struct FourFunctions
    {
        private nint _first;
    }
}

/// <summary>The beginning of SQLite's object for an open file (sqlite.org/c3ref/file.html).</summary>
internal unsafe struct SqliteFile
{
    /// <summary>The file's method table.</summary>
    public SqliteFileMethods* Methods;
}
