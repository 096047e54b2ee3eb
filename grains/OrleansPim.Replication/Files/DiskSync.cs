using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace OrleansPim.Replication.Files;

/// <summary>Waits until the disk has a file's content or a folder's names, and throws if the system reports a failure.</summary>
/// <remarks>
/// .NET has no call that syncs a folder. After a failed fsync, Linux serves the unwritten content from its cache and a second fsync succeeds, so the
/// caller must discard what it wrote. Thread-safe. Every failure is an <see cref="IOException"/> that names the path and the system's error.
/// </remarks>
internal static partial class DiskSync
{
    // The values of errno are the same on Linux and macOS, except for the last.
    private const int NotFound = 2;
    private const int Interrupted = 4;
    private const int InputOutput = 5;
    private const int BadDescriptor = 9;
    private const int AccessDenied = 13;
    private const int IsFolder = 21;
    private const int InvalidArgument = 22;
    private const int NoSuchControl = 25;
    private const int ReadOnlyFileSystem = 30;
    private const int NotSupportedOnMac = 45;

    private const int FullSyncOnMac = 51;

    // Resolved in the whole process, as for native code, so that a preloaded library can inject failures. An import from libc would bypass it.
    private static readonly nint Fsync = OperatingSystem.IsWindows() ? 0 : NativeLibrary.GetExport(NativeLibrary.GetMainProgramHandle(), "fsync");

    /// <summary>Syncs the content of a file. A new file also needs <see cref="Folder"/>, or a power failure can lose its name.</summary>
    public static void Content(FileStream file)
    {
        file.Flush();
        if (OperatingSystem.IsWindows())
        {
#pragma warning disable RS0030 // On Windows it calls FlushFileBuffers and checks the result.
            RandomAccess.FlushToDisk(file.SafeFileHandle);
#pragma warning restore RS0030
        }
        else if (Sync(file.SafeFileHandle) is not 0 and var error)
        {
            throw Failure(file.Name, error);
        }
    }

    /// <summary>Syncs the names in a folder. Does nothing on Windows, or where the file system or the folder's permissions do not allow it.</summary>
    public static void Folder(string path)
    {
        if (SyncFolder(path) is not 0 and var error)
            throw Failure($"The folder {path}", error);
    }

    /// <summary>Syncs every folder above a path, because any of them may be new. They may be on a read-only file system.</summary>
    public static void FoldersAbove(string path)
    {
        for (var folder = Path.GetDirectoryName(Path.GetFullPath(path)); folder is not null; folder = Path.GetDirectoryName(folder))
        {
            if (SyncFolder(folder) is not (0 or ReadOnlyFileSystem) and var error)
                throw Failure($"The folder {folder} of {path}", error);
        }
    }

    /// <summary>Whether an exception is a failed sync, or wraps one.</summary>
    public static bool IsCauseOf(Exception? exception) => exception is SyncFailedException || (exception is not null && IsCauseOf(exception.InnerException));

    // Returns errno, or 0.
    private static int SyncFolder(string path)
    {
        if (OperatingSystem.IsWindows())
            return 0;
        var descriptor = -1;
        var error = Call(() => descriptor = Open(path, 0));
        if (error == 0)
        {
            using var folder = new SafeFileHandle(descriptor, ownsHandle: true);
            error = Sync(folder);
        }

        return error is BadDescriptor or AccessDenied or IsFolder or InvalidArgument ? 0 : error;
    }

    // Returns errno, or 0.
    private static int Sync(SafeFileHandle handle)
    {
        var descriptor = (int)handle.DangerousGetHandle();

        // On macOS, fsync leaves the data in the drive's cache. Some file systems there have nothing better.
        var error = OperatingSystem.IsMacOS() ? Call(() => Control(descriptor, FullSyncOnMac)) : NotSupportedOnMac;
        if (error is NotSupportedOnMac or NoSuchControl or InvalidArgument)
            error = Call(() => CallFsync(descriptor));
        GC.KeepAlive(handle);
        return error;
    }

    // Repeats a system call that a signal interrupted. Returns errno, or 0.
    private static int Call(Func<int> call)
    {
        while (call() < 0)
        {
            // A failure must never read as success, even if errno was lost.
            if (Marshal.GetLastPInvokeError() is not Interrupted and var error)
                return error == 0 ? InputOutput : error;
        }

        return 0;
    }

    private static unsafe int CallFsync(int descriptor)
    {
        var result = ((delegate* unmanaged<int, int>)Fsync)(descriptor);
        Marshal.SetLastPInvokeError(Marshal.GetLastSystemError());
        return result;
    }

    private static IOException Failure(string what, int error)
    {
        var message = $"{what} could not be synced to disk: {Marshal.GetPInvokeErrorMessage(error)}.";
        return error == NotFound ? new DirectoryNotFoundException(message) : new SyncFailedException(message, error);
    }

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Open(string path, int flags);

    [LibraryImport("libc", EntryPoint = "fcntl", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Control(int descriptor, int command);

    private sealed class SyncFailedException(string message, int error) : IOException(message, error);
}
