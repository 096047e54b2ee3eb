using System.Globalization;

namespace OrleansPim.Stores.Sqlite.Native;

/// <summary>Detects whether a folder is on a file system that several machines may use at once.</summary>
/// <remarks>
/// Connections to a write-ahead log coordinate through shared memory. Processes on different machines cannot, so both would write and corrupt
/// the file (sqlite.org/wal.html#noshm). Cluster file systems are therefore included, although they keep files consistent.
/// </remarks>
internal static class NetworkFolder
{
    private const string Mounts = "/proc/self/mountinfo";

    private static readonly HashSet<string> Systems =
    [
        "9p", "acfs", "afs", "beegfs", "ceph", "cifs", "coda", "gfs", "gfs2", "gpfs", "lustre", "ncpfs", "nfs", "nfs4", "ocfs2", "orangefs", "pvfs2", "smb3",
        "smbfs", "vboxsf", "fuse.beegfs", "fuse.blobfuse", "fuse.blobfuse2", "fuse.ceph", "fuse.ceph-fuse", "fuse.cephfs", "fuse.curlftpfs", "fuse.davfs", "fuse.gcsfuse",
        "fuse.glusterfs", "fuse.goofys", "fuse.juicefs", "fuse.lizardfs", "fuse.mfs", "fuse.moosefs", "fuse.mount-s3", "fuse.mountpoint-s3", "fuse.nfs", "fuse.rclone",
        "fuse.s3fs", "fuse.seaweedfs", "fuse.smbnetfs", "fuse.sshfs",
    ];

    /// <summary>Returns the type of the network file system; <see langword="null"/> if the folder is local or its type is unknown.</summary>
    /// <param name="folder">The folder; it need not exist.</param>
    public static string? SystemOf(string folder)
    {
        var existing = Path.GetFullPath(folder);
        while (!Directory.Exists(existing) && Path.GetDirectoryName(existing) is { } parent)
            existing = parent;
        if (OperatingSystem.IsLinux())
            return FileIdentity.Of(existing) is { } file && File.Exists(Mounts) ? SystemOf(file, File.ReadLines(Mounts)) : null;
        var drive = new DriveInfo(existing);
        return drive.DriveType == DriveType.Network ? drive.DriveFormat : null;
    }

    /// <summary>The same, from the lines of Linux's mount table (proc_pid_mountinfo(5)).</summary>
    public static string? SystemOf(FileIdentity folder, IEnumerable<string> mounts)
    {
        var device = string.Create(CultureInfo.InvariantCulture, $"{folder.Device >> 32}:{(uint)folder.Device}");
        foreach (var mount in mounts)
        {
            // The file system type follows a variable number of fields and a hyphen.
            var fields = mount.Split(' ');
            var system = Array.IndexOf(fields, "-") is > 0 and var hyphen && hyphen + 1 < fields.Length ? fields[hyphen + 1] : "";
            if (fields.Length > 2 && fields[2] == device && Systems.Contains(system))
                return system;
        }

        return null;
    }
}
