using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using static SQLitePCL.raw;

namespace OrleansPim.Stores.Sqlite.Native;

/// <summary>Coalesces one commit's writes to the write-ahead log into fewer system calls.</summary>
/// <remarks>
/// <para>
/// SQLite writes each page and each frame header with a separate system call, which costs a tenth of a busy node's CPU time. During a
/// commit, buffering wrappers replace the log's I/O functions, and call the originals.
/// </para>
/// <para>
/// Durability is unchanged: the buffer is flushed before SQLite syncs the log, and the commit becomes visible only after that sync.
/// It must not be used for checkpoints, where SQLite marks pages as copied before it syncs the file, with no call in between that could
/// report a failed write. Only the connection's thread uses it.
/// </para>
/// </remarks>
internal sealed unsafe class LogBuffer : IDisposable
{
    /// <summary>The buffer's size. For 128 KiB or more, SQLite's Linux write function would write only a part, or nothing.</summary>
    public const int Capacity = (128 * 1024) - 1;

    private readonly SqliteFile* _log;
    private readonly State* _state;

    /// <summary>Makes a buffer for one open log.</summary>
    /// <param name="log">SQLite's object for it, which must stay open until the last commit has ended.</param>
    /// <exception cref="NotSupportedException">The log is not open, or its method table is too old.</exception>
    public LogBuffer(SqliteFile* log)
    {
        if (log == null || log->Methods == null || log->Methods->Version < SqliteFileMethods.CompleteVersion)
            throw new NotSupportedException("This SQLite build does not support write buffering.");
        _log = log;
        _state = (State*)NativeMemory.AllocZeroed((nuint)sizeof(State) + Capacity);
        _state->Own = log->Methods;
        _state->Methods = log->Methods->Copy();
        _state->Methods.Read = &Read;
        _state->Methods.Write = &Write;
        _state->Methods.Truncate = &Truncate;
        _state->Methods.Sync = &Sync;
        _state->Methods.Measure = &Measure;
    }

    /// <summary>Whether fsync failures are injected, for a drill.</summary>
    public bool IsDiskFailing { set => _state->IsDiskFailing = value; }

    /// <summary>Runs a commit with buffering.</summary>
    /// <param name="commit">SQLite's call.</param>
    /// <returns>SQLite's result code. After a failure, unwritten bytes are discarded.</returns>
    /// <exception cref="InvalidOperationException">It succeeded without synchronising the log.</exception>
    public int Run(Func<int> commit)
    {
        _log->Methods = &_state->Methods;
        _state->Length = 0;
        try
        {
            var code = commit();
            if (code != SQLITE_OK || _state->Length == 0)
                return code;
            // Other connections may already see the commit, so its bytes must be written.
            Flush(_log);
            throw new InvalidOperationException("SQLite committed without synchronising the write-ahead log.");
        }
        finally
        {
            _log->Methods = _state->Own;
        }
    }

    /// <inheritdoc/>
    public void Dispose() => NativeMemory.Free(_state);

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static int Write(SqliteFile* log, byte* content, int length, long offset)
    {
        var state = (State*)log->Methods;
        if (state->Length > 0 && (offset != state->Offset + state->Length || length > Capacity - state->Length))
        {
            if (Flush(log) is not SQLITE_OK and var code)
                return code;
        }

        if (length > Capacity)
            return state->Own->Write(log, content, length, offset);
        if (state->Length == 0)
            state->Offset = offset;
        NativeMemory.Copy(content, BytesOf(state) + state->Length, (nuint)length);
        state->Length += length;
        return SQLITE_OK;
    }

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static int Sync(SqliteFile* log, int flags)
    {
        if (Flush(log) is not SQLITE_OK and var code)
            return code;
        return ((State*)log->Methods)->IsDiskFailing ? SQLITE_IOERR_FSYNC : ((State*)log->Methods)->Own->Sync(log, flags);
    }

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static int Read(SqliteFile* log, byte* content, int length, long offset) =>
        Flush(log) is not SQLITE_OK and var code ? code : ((State*)log->Methods)->Own->Read(log, content, length, offset);

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static int Truncate(SqliteFile* log, long length) =>
        Flush(log) is not SQLITE_OK and var code ? code : ((State*)log->Methods)->Own->Truncate(log, length);

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static int Measure(SqliteFile* log, long* length) =>
        Flush(log) is not SQLITE_OK and var code ? code : ((State*)log->Methods)->Own->Measure(log, length);

    private static int Flush(SqliteFile* log)
    {
        var state = (State*)log->Methods;
        var length = state->Length;
        state->Length = 0;
        return length == 0 ? SQLITE_OK : state->Own->Write(log, BytesOf(state), length, state->Offset);
    }

    // The bytes follow the state in the same piece of memory.
    private static byte* BytesOf(State* state) => (byte*)(state + 1);

    // SQLite passes only the file to the callbacks, so the state is stored directly after the file's method table.
    private struct State
    {
        public SqliteFileMethods Methods;
        public SqliteFileMethods* Own;
        public long Offset;
        public int Length;
        public bool IsDiskFailing;
    }
}
