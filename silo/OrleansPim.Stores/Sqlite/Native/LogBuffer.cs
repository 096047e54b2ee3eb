using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using static SQLitePCL.raw;

namespace OrleansPim.Stores.Sqlite.Native;

/// <summary>Gathers what one commit appends to the write-ahead log, and gives it to the operating system in larger pieces.</summary>
/// <remarks>
/// <para>
/// SQLite writes each page, and each page's header, with a system call of its own: a tenth of a busy node's processor time. During a
/// commit, the log has our functions in the place of SQLite's own, which do the work all the same.
/// </para>
/// <para>
/// Nothing becomes durable later than without it. What was gathered is written before SQLite's own function synchronises the log, and only
/// after that does SQLite show the commit to anybody. Not for checkpoints: SQLite counts copied pages as copied before it synchronises the
/// file, and asks no result in between. Used by one thread, that of the connection.
/// </para>
/// </remarks>
internal sealed unsafe class LogBuffer : IDisposable
{
    /// <summary>Bytes that are gathered at most: of 128 KiB and more SQLite's own function for Linux would write only a part, or nothing.</summary>
    public const int Capacity = (128 * 1024) - 1;

    private readonly SqliteFile* _log;
    private readonly State* _state;

    /// <summary>Makes a buffer for one open log.</summary>
    /// <param name="log">SQLite's object for it, which must stay open until the last commit has ended.</param>
    /// <exception cref="NotSupportedException">It is not open, or its functions are not those that we know.</exception>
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

    /// <summary>Whether the disk fails to store what is written, because a drill wants it to.</summary>
    public bool IsDiskFailing { set => _state->IsDiskFailing = value; }

    /// <summary>Gathers while SQLite commits.</summary>
    /// <param name="commit">SQLite's call.</param>
    /// <returns>Its result code; after a failure, what was not written yet is forgotten.</returns>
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
            // Others may rely on it already, so it must not be missing.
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

    // SQLite hands our functions the log and nothing else, so what belongs to them lies behind the table in which it finds them.
    private struct State
    {
        public SqliteFileMethods Methods;
        public SqliteFileMethods* Own;
        public long Offset;
        public int Length;
        public bool IsDiskFailing;
    }
}
