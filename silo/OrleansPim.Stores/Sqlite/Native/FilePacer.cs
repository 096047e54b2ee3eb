using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace OrleansPim.Stores.Sqlite.Native;

/// <summary>Spreads a checkpoint's disk writes over its duration.</summary>
/// <remarks>
/// The operating system would cache tens of megabytes until SQLite syncs the file, and every commit would then wait behind that burst.
/// So during a checkpoint, a wrapper replaces SQLite's write function. It calls the original, and starts write-back after each chunk.
/// Only the connection's thread uses it.
/// </remarks>
internal sealed unsafe class FilePacer : IDisposable
{
    private readonly SqliteFile* _file;
    private readonly State* _state;

    /// <summary>Paces the writes to one open file.</summary>
    /// <param name="file">SQLite's object for it, which must stay open until the last checkpoint has ended.</param>
    /// <param name="disk">Starts the write-back.</param>
    /// <exception cref="NotSupportedException">The file is not open, or its method table is too old.</exception>
    public FilePacer(SqliteFile* file, WriteBack disk)
    {
        if (file == null || file->Methods == null || file->Methods->Version < SqliteFileMethods.CompleteVersion)
            throw new NotSupportedException("This SQLite build does not support write pacing.");
        _file = file;
        _state = (State*)NativeMemory.AllocZeroed((nuint)sizeof(State));
        _state->Own = file->Methods;
        _state->Methods = file->Methods->Copy();
        _state->Methods.Write = &Write;
        _state->Disk = disk;
    }

    /// <summary>Runs a checkpoint with pacing.</summary>
    /// <param name="checkpoint">SQLite's call.</param>
    /// <returns>Its result code.</returns>
    public int Run(Func<int> checkpoint)
    {
        _file->Methods = &_state->Methods;
        _state->Written = 0;
        try
        {
            return checkpoint();
        }
        finally
        {
            _file->Methods = _state->Own;
        }
    }

    /// <inheritdoc/>
    public void Dispose() => NativeMemory.Free(_state);

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static int Write(SqliteFile* file, byte* content, int length, long offset)
    {
        var state = (State*)file->Methods;
        var code = state->Own->Write(file, content, length, offset);

        // Pages arrive in file order, so a chunk is the range from its first page to its last.
        if (state->Written == 0)
            state->Offset = offset;
        state->Written += length;
        if (state->Written >= SqliteLimits.CheckpointPieceBytes)
        {
            // Only a hint: SQLite still syncs the whole file before it discards the log.
            _ = state->Disk.Start(state->Offset, offset + length - state->Offset);
            state->Written = 0;
        }

        return code;
    }

    // SQLite passes only the file to the callback, so the state is stored directly after the file's method table.
    private struct State
    {
        public SqliteFileMethods Methods;
        public SqliteFileMethods* Own;
        public WriteBack Disk;
        public long Offset;
        public long Written;
    }
}
