using System.Runtime.InteropServices;

namespace OrleansPim.Stores.Sqlite.Native;

/// <summary>Identifies a file independently of its path.</summary>
/// <param name="Device">The file system.</param>
/// <param name="Inode">The file in it.</param>
/// <param name="BirthSeconds">The creation time, needed because inodes are soon reused; 0 if unknown.</param>
/// <param name="BirthNanoseconds">The fractional part of the creation time.</param>
internal readonly partial record struct FileIdentity(ulong Device, ulong Inode, long BirthSeconds, uint BirthNanoseconds)
{
    private const int CurrentFolder = -100;
    private const uint InodeAndBirth = 0x0900;

    /// <summary>Returns the identity of the file at a path.</summary>
    /// <returns><see langword="null"/> if the file cannot be examined, or the system is not Linux.</returns>
    public static FileIdentity? Of(string path)
    {
        if (!OperatingSystem.IsLinux() || Statx(CurrentFolder, path, 0, InodeAndBirth, out var answer) != 0)
            return null;
        var device = ((ulong)answer.DeviceMajor << 32) | answer.DeviceMinor;
        return new FileIdentity(device, answer.Inode, answer.BirthSeconds, answer.BirthNanoseconds);
    }

    [LibraryImport("libc", EntryPoint = "statx", StringMarshalling = StringMarshalling.Utf8)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Statx(int folder, string path, int flags, uint wanted, out Answer answer);

    // struct statx of the Linux man pages, the same on every processor.
    [StructLayout(LayoutKind.Explicit, Size = 256)]
    private struct Answer
    {
        [FieldOffset(32)]
        public ulong Inode;

        [FieldOffset(80)]
        public long BirthSeconds;

        [FieldOffset(88)]
        public uint BirthNanoseconds;

        [FieldOffset(136)]
        public uint DeviceMajor;

        [FieldOffset(140)]
        public uint DeviceMinor;
    }
}
