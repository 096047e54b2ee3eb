using System.Runtime.InteropServices;

namespace OrleansPim.Replication.Files;

/// <summary>Gives a written file its final name without replacing an existing file.</summary>
/// <remarks>On Unix, .NET's move checks that the name is free, and then replaces any file created in between. A hard link is atomic.</remarks>
internal static partial class FileName
{
    private const int IsTaken = 17;

    // Where the file system has no hard links, at least the threads of this process take turns.
    private static readonly Lock Moving = new();

    /// <summary>Gives a file a new name. The old name may remain too.</summary>
    /// <returns><see langword="false"/> if another file has it.</returns>
    /// <exception cref="IOException">It failed.</exception>
    public static bool TryGive(string file, string name)
    {
        if (TryLink(file, name))
            return true;
        if (!OperatingSystem.IsWindows() && Marshal.GetLastPInvokeError() == IsTaken)
            return false;
        try
        {
            lock (Moving)
                File.Move(file, name, overwrite: false);
            return true;
        }
        catch (IOException) when (File.Exists(name))
        {
            return false;
        }
    }

    /// <summary>Gives a file a second name.</summary>
    /// <returns><see langword="false"/> if that failed for any reason, and on Windows.</returns>
    public static bool TryLink(string file, string name) => !OperatingSystem.IsWindows() && Link(file, name) == 0;

    [LibraryImport("libc", EntryPoint = "link", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Link(string file, string name);
}
