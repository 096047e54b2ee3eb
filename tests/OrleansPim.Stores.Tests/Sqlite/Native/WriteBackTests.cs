using System.Globalization;
using OrleansPim.Stores.Sqlite.Native;

namespace OrleansPim.Tests.Stores.Sqlite.Native;

/// <summary>Goal: the hint reaches the operating system, and for the right file. Method: files of our own, and what Linux says about our descriptors.</summary>
public sealed class WriteBackTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Open_file_is_found_and_its_write_back_begins()
    {
        var path = Path.Combine(_folder.Path, "open");
        using var file = File.Create(path);
        file.Write(new byte[4096]);
        file.Flush();

        var disk = WriteBack.Of(path);

        Assert.Equal(path, File.ResolveLinkTarget(string.Create(CultureInfo.InvariantCulture, $"/proc/self/fd/{disk.Descriptor}"), returnFinalTarget: false)?.FullName);
        Assert.True(disk.Start(0, 4096));
    }

    [Fact]
    public void File_that_is_not_open_gets_no_write_back()
    {
        var path = Path.Combine(_folder.Path, "closed");
        File.WriteAllText(path, "closed");

        Assert.False(WriteBack.Of(path).Start(0, 6));
        Assert.False(WriteBack.Of(Path.Combine(_folder.Path, "missing")).Start(0, 6));
    }
}
