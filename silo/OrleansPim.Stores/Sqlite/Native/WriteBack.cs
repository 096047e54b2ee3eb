using System.Globalization;
using System.Runtime.InteropServices;

namespace OrleansPim.Stores.Sqlite.Native;

/// <summary>Gives the operating system hints about a file's page cache, without waiting for the disk.</summary>
/// <param name="Descriptor">A descriptor of the file; negative if none is known, which disables the hints.</param>
/// <remarks>
/// The hints make nothing durable, and are harmless if the descriptor has been reused. The descriptor is borrowed from SQLite, because
/// closing a separate one would drop all of SQLite's locks on the file (sqlite.org/howtocorrupt.html, section 2.2).
/// </remarks>
internal readonly partial record struct WriteBack(int Descriptor)
{
    private const string Descriptors = "/proc/self/fd";

    // SYNC_FILE_RANGE_WRITE and POSIX_FADV_DONTNEED of the Linux man pages.
    private const uint Begin = 2;
    private const int Forget = 4;

    /// <summary>Finds the descriptor of a file that this process has open.</summary>
    public static WriteBack Of(string path)
    {
        if (FileIdentity.Of(path) is not { } file || !Directory.Exists(Descriptors))
            return new WriteBack(-1);
        var found = Directory.EnumerateFileSystemEntries(Descriptors).FirstOrDefault(entry => FileIdentity.Of(entry) == file);
        return new WriteBack(found is null ? -1 : int.Parse(Path.GetFileName(found), CultureInfo.InvariantCulture));
    }

    /// <summary>Starts the write-back of a range.</summary>
    /// <returns>Whether it began; where it does not, the system writes that part when the file is synchronised.</returns>
    public bool Start(long offset, long length) => Descriptor >= 0 && SyncFileRange(Descriptor, offset, length, Begin) == 0;

    /// <summary>Drops the file's clean pages from the cache, so that reads return the disk's content. Dirty pages stay.</summary>
    public void Drop()
    {
        if (Descriptor >= 0)
            _ = Advise(Descriptor, 0, 0, Forget);
    }

    [LibraryImport("libc", EntryPoint = "posix_fadvise")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Advise(int descriptor, long offset, long length, int advice);

    [LibraryImport("libc", EntryPoint = "sync_file_range")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int SyncFileRange(int descriptor, long offset, long length, uint flags);
}
