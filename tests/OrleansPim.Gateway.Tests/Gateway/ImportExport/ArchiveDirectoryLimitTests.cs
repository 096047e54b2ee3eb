using System.IO.Compression;
using OrleansPim.Gateway.ImportExport;
using OrleansPim.Gateway.Requests;

namespace OrleansPim.Tests.Gateway.ImportExport;

public sealed class ArchiveDirectoryLimitTests
{
    private const int Files = 1_000;
    private const int DirectoryBytes = 100_000;

    /// <summary>Goal: an archive cannot take more memory than a node has. Method: the names of its files are longer than all names may be.</summary>
    [Fact]
    public async Task Directory_that_is_too_long_is_not_read_to_its_end()
    {
        await using var limited = new ArchiveDirectoryLimit(Archive(nameLength: 200), DirectoryBytes);

        await Assert.ThrowsAsync<HttpRefusal>(async () => Assert.Empty((await OpenAsync(limited)).Entries));
    }

    [Fact]
    public async Task Files_may_be_longer_than_the_directory()
    {
        await using var limited = new ArchiveDirectoryLimit(Archive(nameLength: 10), DirectoryBytes);

        await using var archive = await OpenAsync(limited);
        Assert.Equal(Files, archive.Entries.Count);
        limited.IsLifted = true;

        foreach (var entry in archive.Entries)
        {
            await using var file = await entry.OpenAsync(TestContext.Current.CancellationToken);
            Assert.Equal(1_000, await file.ReadAtLeastAsync(new byte[1_001], 1_001, throwOnEndOfStream: false, TestContext.Current.CancellationToken));
        }
    }

    private static Task<ZipArchive> OpenAsync(Stream file) => ZipArchive.CreateAsync(file, ZipArchiveMode.Read, leaveOpen: true, entryNameEncoding: null, CancellationToken.None);

    private static MemoryStream Archive(int nameLength)
    {
        var file = new MemoryStream();
        using (var archive = new ZipArchive(file, ZipArchiveMode.Create, leaveOpen: true))
        {
            for (var number = 0; number < Files; number++)
            {
                using var output = archive.CreateEntry($"{number}".PadRight(nameLength, 'x'), CompressionLevel.NoCompression).Open();
                output.Write(new byte[1_000]);
            }
        }
        file.Position = 0;
        return file;
    }
}
