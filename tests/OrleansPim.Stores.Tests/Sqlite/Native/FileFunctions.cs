using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using OrleansPim.Stores.Sqlite.Native;
using static SQLitePCL.raw;

namespace OrleansPim.Tests.Stores.Sqlite.Native;

/// <summary>SQLite's own functions for one of its files, which count writes and fail when they are told to.</summary>
internal sealed unsafe class FileFunctions : IDisposable
{
    // SQLite hands a function only the file, which leads to the functions above these by then.
    private static readonly ConcurrentDictionary<IntPtr, IntPtr> States = new();

    private readonly SqliteFile* _file;
    private readonly State* _state;

    /// <summary>Takes the place of the functions of an open file.</summary>
    public FileFunctions(SqliteFile* file)
    {
        _file = file;
        _state = (State*)NativeMemory.AllocZeroed((nuint)sizeof(State));
        _state->Own = file->Methods;
        _state->Methods = *file->Methods;
        _state->Methods.Write = &Write;
        _state->Methods.Sync = &Sync;
        States[(IntPtr)file] = (IntPtr)_state;
        file->Methods = &_state->Methods;
    }

    /// <summary>Writes until now.</summary>
    public int Writes => _state->Writes;

    /// <summary>What every write answers, if it is a failure.</summary>
    public int WriteFailure { set => _state->WriteFailure = value; }

    /// <summary>What every synchronisation answers, if it is a failure.</summary>
    public int SyncFailure { set => _state->SyncFailure = value; }

    /// <inheritdoc/>
    public void Dispose()
    {
        _file->Methods = _state->Own;
        States.TryRemove((IntPtr)_file, out _);
        NativeMemory.Free(_state);
    }

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static int Write(SqliteFile* file, byte* content, int length, long offset)
    {
        var state = (State*)States[(IntPtr)file];
        state->Writes++;
        return state->WriteFailure != SQLITE_OK ? state->WriteFailure : state->Own->Write(file, content, length, offset);
    }

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static int Sync(SqliteFile* file, int flags)
    {
        var state = (State*)States[(IntPtr)file];
        return state->SyncFailure != SQLITE_OK ? state->SyncFailure : state->Own->Sync(file, flags);
    }

    private struct State
    {
        public SqliteFileMethods Methods;
        public SqliteFileMethods* Own;
        public int Writes;
        public int WriteFailure;
        public int SyncFailure;
    }
}
