using OrleansPim.TestKit.Programs;

namespace OrleansPim.Tests.Stores.Sqlite;

/// <summary>A real ext4 on a disk that has less room than it says: what is written beyond that is lost, and fsync fails. Needs Linux and the right to mount.</summary>
internal sealed class SparseDisk : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("pim-sparse-").FullName;

    public SparseDisk()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux() && Environment.IsPrivilegedProcess, "A disk can be mounted by root on Linux only.");
        Run("mount", "-t", "tmpfs", "-o", "size=60m", "pim-test", _folder);
        Directory.CreateDirectory(Path);
        using (var image = File.Create(Image))
            image.SetLength(100 * 1024 * 1024);
        Run("mkfs.ext4", "-q", "-F", "-J", "size=4", "-N", "64", "-E", "packed_meta_blocks=1", Image);
        GiveRoomToJournal();
        Run("mount", "-o", "loop", Image, Path);
    }

    /// <summary>Where it is mounted.</summary>
    public string Path => System.IO.Path.Combine(_folder, "disk");

    private string Image => System.IO.Path.Combine(_folder, "image");

    // Elsewhere, where there is room.
    private string Copy => _folder + ".copy";

    private string Ballast => System.IO.Path.Combine(_folder, "ballast");

    /// <summary>From now on nothing finds room on it, although it has much.</summary>
    public void Exhaust()
    {
        var block = new byte[64 * 1024];
        using var file = new FileStream(Ballast, FileMode.CreateNew, FileAccess.Write, FileShare.None, bufferSize: 0);
        try
        {
            while (true)
                file.Write(block);
        }
        catch (IOException)
        {
            // That was the last of it.
        }
    }

    /// <summary>There is room again.</summary>
    public void Relieve() => File.Delete(Ballast);

    /// <summary>Whether all of a file can be read.</summary>
    public static bool CanRead(string file) => ShortProgram.Run("dd", $"if={file}", "of=/dev/null", "status=none") == 0;

    /// <summary>Has ext4 forget all that it has in memory; no process may use it.</summary>
    public void MountAgain()
    {
        Run("umount", Path);
        Run("mount", "-o", "loop", Image, Path);
    }

    /// <summary>Leaves on it what a computer finds there that lost its power now; no process may use it.</summary>
    public void CutPower()
    {
        File.Copy(Image, Copy);
        Run("umount", Path);
        Run("mount", "-o", "loop", Copy, Path);
    }

    public void Dispose()
    {
        ShortProgram.Run("umount", "--lazy", Path);
        ShortProgram.Run("umount", "--lazy", _folder);
        File.Delete(Copy);
        Directory.Delete(_folder, recursive: true);
    }

    // It lies at the beginning. Without room for it, ext4 would let nobody write any more.
    private void GiveRoomToJournal()
    {
        var beginning = new byte[6 * 1024 * 1024];
        using var image = File.Open(Image, FileMode.Open);
        image.ReadExactly(beginning);
        image.Position = 0;
        image.Write(beginning);
    }

    private static void Run(string program, params string[] arguments) => Assert.Equal(0, ShortProgram.Run(program, arguments));
}
