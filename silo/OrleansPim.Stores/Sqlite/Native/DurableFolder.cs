using System.Runtime.InteropServices;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Stores.Sqlite.Native;

/// <summary>Makes the names in a folder durable: without its name, a file is lost when the power fails, however often it was synchronised itself.</summary>
/// <remarks>SQLite does so as well, and ignores a failure.</remarks>
internal static partial class DurableFolder
{
    // EBADF, EACCES, EISDIR, EINVAL and EROFS, the same on every Unix: this file system lets nobody synchronise a folder, as other databases found as well, or
    // nobody has written there.
    private static readonly int[] CannotDo = [9, 13, 21, 22, 30];

    /// <summary>Waits until the disk has the names; does nothing on Windows, where they become durable with the files.</summary>
    /// <exception cref="RegionUnavailableException">The disk failed.</exception>
    public static void Synchronize(string folder)
    {
        if (OperatingSystem.IsWindows())
            return;
        var descriptor = Open(folder, 0);
        var isDone = descriptor >= 0 && Fsync(descriptor) == 0;
        var error = Marshal.GetLastPInvokeError();
        if (descriptor >= 0)
            _ = Close(descriptor);
        if (!isDone && !CannotDo.Contains(error))
            throw new RegionUnavailableException(
                RegionFailure.Unreachable, $"The disk failed to persist the directory entries of {folder}: {Marshal.GetPInvokeErrorMessage(error)}.");
    }

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Open(string path, int flags);

    [LibraryImport("libc", EntryPoint = "fsync", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Fsync(int descriptor);

    [LibraryImport("libc", EntryPoint = "close")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Close(int descriptor);
}
