using OrleansPim.Vault.Storage;

namespace OrleansPim.Tests.Vault.Storage;

/// <summary>Goal: a list in scratch space returns what was added, or fails. Method: real files, and a folder that cannot be used.</summary>
public sealed class ScratchListTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("pim-list-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public void Rows_can_be_read_between_additions_and_no_file_has_a_name()
    {
        using var list = NewList(_folder.FullName);
        var random = new Random(1);
        for (var count = 1; count <= 2_000; count++)
        {
            list.Add(7L * (count - 1));
            var index = random.Next(count);
            Assert.Equal(7L * index, list[index]);
        }

        Assert.Equal(Enumerable.Range(0, 2_000).Select(index => 7L * index), list);
        Assert.EndsWith("(deleted)", new FileInfo(FindFile()).LinkTarget, StringComparison.Ordinal);
        Assert.Empty(_folder.GetFileSystemInfos());
    }

    [Fact]
    public void Rows_that_the_disk_refuses_stay_in_memory_and_the_failure_is_reported_until_they_are_stored()
    {
        var parent = Path.Combine(_folder.FullName, "scratch");
        File.WriteAllText(parent, "not a folder");
        using var list = NewList(parent);
        for (var row = 0; row < 1_000; row++)
            list.Add(row);

        Assert.Contains("Pim:Vault:ScratchPath", Assert.Throws<VaultUnavailableException>(list.Flush).Message, StringComparison.Ordinal);
        File.Delete(parent);
        list.Flush();

        Assert.Equal(Enumerable.Range(0, 1_000).Select(row => (long)row), list);
    }

    [Fact]
    public void A_changed_file_is_never_read_as_other_rows()
    {
        using var list = NewList(_folder.FullName);
        for (var row = 0; row < 1_000; row++)
            list.Add(row);
        using (var file = File.OpenHandle(FindFile(), FileMode.Open, FileAccess.Write, FileShare.ReadWrite))
            RandomAccess.Write(file, [0xFF], fileOffset: 17);

        Assert.Throws<VaultUnavailableException>(() => list[2]);
        Assert.True(list.IsBroken);
    }

    private static ScratchList<long> NewList(string parent) => new(new ScratchSpace(new ScratchFolder(parent)) { Parent = parent, ListLength = 800 });

    private string FindFile() => new DirectoryInfo("/proc/self/fd").EnumerateFileSystemInfos()
        .Single(link => link.LinkTarget?.StartsWith($"{_folder.FullName}/", StringComparison.Ordinal) == true).FullName;
}
