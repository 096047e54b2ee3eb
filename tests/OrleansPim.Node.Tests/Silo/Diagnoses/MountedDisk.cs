using OrleansPim.TestKit.Programs;

namespace OrleansPim.Tests.Silo.Diagnoses;

/// <summary>A small disk of its own in the place of a folder; needs Linux and the right to mount, or the test is skipped.</summary>
internal sealed class MountedDisk : IDisposable
{
    private readonly string _folder;

    public MountedDisk(string folder, int mebibytes)
    {
        _folder = folder;
        Assert.SkipUnless(OperatingSystem.IsLinux() && Environment.IsPrivilegedProcess, "A disk can be mounted by root on Linux only.");
        Assert.Equal(0, ShortProgram.Run("mount", "-t", "tmpfs", "-o", $"size={mebibytes}m", "pim-test", folder));
    }

    /// <summary>Lets a file grow until so much is left.</summary>
    public async Task FillAsync(string path, long leftBytes, CancellationToken cancellationToken)
    {
        await using var file = new FileStream(path, FileMode.Append, FileAccess.Write, FileShare.None, bufferSize: 0);
        var block = new byte[4096];
        try
        {
            while (new DriveInfo(_folder).AvailableFreeSpace > leftBytes)
                await file.WriteAsync(block, cancellationToken);
        }
        catch (IOException) when (leftBytes == 0)
        {
            // It is full now.
        }
    }

    public void Dispose() => ShortProgram.Run("umount", "--lazy", _folder);
}
