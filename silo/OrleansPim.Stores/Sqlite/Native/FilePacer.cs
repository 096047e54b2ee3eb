using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace OrleansPim.Stores.Sqlite.Native;

/// <summary>Lets the disk have what a checkpoint copies piece by piece.</summary>
/// <remarks>
/// Left to the operating system, tens of megabytes wait until SQLite synchronises the file. Then the disk gets them all at once, and every
/// commit waits behind them. So during a checkpoint the file has a function of ours in the place of SQLite's own for writing, which does the
/// work all the same, and after each piece begins to give it to the disk. Used by one thread, that of the connection.
/// </remarks>
internal sealed unsafe class FilePacer : IDisposable
{
    private readonly SqliteFile* _file;
    private readonly State* _state;

    /// <summary>Paces the writes to one open file.</summary>
    /// <param name="file">SQLite's object for it, which must stay open until the last checkpoint has ended.</param>
    /// <param name="disk">Where the pieces go.</param>
    /// <exception cref="NotSupportedException">It is not open, or its functions are not those that we know.</exception>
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

    /// <summary>Paces while SQLite copies.</summary>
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

        // Pages come in the order of the file, so a piece is what lies between its first and its last one.
        if (state->Written == 0)
            state->Offset = offset;
        state->Written += length;
        if (state->Written >= SqliteLimits.CheckpointPieceBytes)
        {
            // Only a hint: before it gives up the log, SQLite synchronises the whole file all the same.
            _ = state->Disk.Start(state->Offset, offset + length - state->Offset);
            state->Written = 0;
        }

        return code;
    }

    // SQLite hands our function the file and nothing else, so what belongs to it lies behind the table in which it finds it.
    private struct State
    {
        public SqliteFileMethods Methods;
        public SqliteFileMethods* Own;
        public WriteBack Disk;
        public long Offset;
        public long Written;
    }
}
