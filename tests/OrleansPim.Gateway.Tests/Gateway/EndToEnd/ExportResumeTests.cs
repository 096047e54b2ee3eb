using System.IO.Compression;
using System.IO.Hashing;
using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Client.Archive;
using OrleansPim.Client.Photos;
using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Content;
using OrleansPim.Contracts.Identity;
using OrleansPim.Gateway.Requests.Limits;
using static OrleansPim.Tests.Gateway.EndToEnd.ImportedAccount;

namespace OrleansPim.Tests.Gateway.EndToEnd;

/// <summary>Goal: a broken download of an export continues, and never joins two archives. Method: ranges as browsers and curl request them.</summary>
public sealed class ExportResumeTests(GatewayHost host) : IClassFixture<GatewayHost>
{
    private const int Chunk = ContentReference.ChunkLength;

    private static int _seed = 100;

    [Fact]
    public async Task Every_range_has_the_bytes_of_the_whole_with_or_without_known_checksums()
    {
        var account = await FillAsync();
        var whole = await account.Phone.GetAsync(account.Export);
        var layout = await ArchiveExport.PlanAsync(account.Client, _ => { }, Stop);
        var edges = Enumerable.Range(1, layout.Files.Count).Select(layout.OffsetOf).Append(ZipRecords.PackedLength(Chunk)).Append(layout.Length - 90);

        foreach (var start in edges.SelectMany(edge => new[] { edge - 17, edge - 3, edge, edge + 60 }).Select(start => (int)start))
        {
            var end = start % 2 == 0 ? whole.Body.Length : start + 20;
            using var cold = new MemoryStream();
            await new ExportWriter(account.Client, layout, cold, (start, end), checksums: null).WriteAsync(Stop);
            var warm = await account.Phone.GetAsync(account.Export, ("Range", $"bytes={start}-{end - 1}"), ("If-Range", whole.ETag!));
            Assert.Equal((206, $"bytes {start}-{end - 1}/{whole.Body.Length}"), (warm.Code, warm.Headers["Content-Range"]));
            Assert.True(whole.Body.AsSpan(start..end).SequenceEqual(cold.ToArray()) && whole.Body.AsSpan(start..end).SequenceEqual(warm.Body), $"{start}");
        }

        AssertIntact(whole.Body);
        Assert.Equal(416, (await account.Phone.GetAsync(account.Export, ("Range", $"bytes={whole.Body.Length}-"))).Code);
    }

    [Fact]
    public async Task Resumed_download_reads_no_chunk_that_it_skips()
    {
        var account = await FillAsync();
        var whole = await account.Phone.GetAsync(account.Export);
        var skipped = (await account.Client.GetItemAsync(CollectionId.Photos, new ItemName("a.mp4"), Stop))!.Info.Content!.Chunks[0];
        var keys = host.Cluster.Stores.SelectMany(store => store.TakeSnapshot()!.Keys)
            .Where(key => key.Value.Contains(skipped.Value, StringComparison.Ordinal));
        foreach (var (key, region) in keys.Distinct().SelectMany(key => Enumerable.Range(0, 3).Select(region => (key, region))).ToList())
            host.Cluster.Delete(region, key.Value);

        var rest = await account.Phone.GetAsync(account.Export, ("Range", $"bytes={Chunk + 1_000}-"), ("If-Range", whole.ETag!));

        Assert.True(whole.Body.AsSpan(Chunk + 1_000).SequenceEqual(rest.Body));
        await Assert.ThrowsAnyAsync<HttpRequestException>(() => account.Phone.GetAsync(account.Export));
    }

    [Theory]
    [InlineData("add", 206, 206), InlineData("edit", 206, 206), InlineData("caption", 206, 206), InlineData("delete", 206, 412), InlineData("move", 206, 412)]
    [InlineData("rename", 200, 412)]
    public async Task Download_resumes_after_a_change_or_starts_again(string change, int withValidator, int without)
    {
        const int Received = Chunk + 1_000;
        var account = await FillAsync();
        var (phone, range) = (account.Phone, ("Range", $"bytes={Received}-"));
        var whole = await phone.GetAsync(account.Export, ("User-Agent", "curl"));
        var edit = new PhotoEdit { Caption = "A" };
        var caption = new PutItemProperties { Collection = CollectionId.Photos, Name = new("a.mp4"), Properties = edit.ToProperties() };
        Task changed = change switch
        {
            "add" => phone.SendAsync("PUT", phone.Photos + "0.jpg", "new"),
            "edit" => phone.PutCardAsync("a.vcf", Samples.Card("a", "Another Name")),
            "caption" => account.Client.ChangeAsync(new DeviceId("phone"), [caption], Stop),
            "delete" => phone.SendAsync("DELETE", phone.Photos + "a.mp4"),
            "move" => phone.SendAsync("MOVE", phone.Photos + "a.mp4", (string?)null, ("Destination", phone.Photos + "z.mp4")),
            _ => phone.SendAsync(
                "PROPPATCH", phone.Contacts, "<propertyupdate xmlns='DAV:'><set><prop><displayname>B</displayname></prop></set></propertyupdate>"),
        };
        await changed;

        var browser = await phone.GetAsync(account.Export, range, ("If-Range", whole.ETag!));
        var script = await phone.GetAsync(account.Export, range, ("If-Match", whole.ETag!));
        var curl = await phone.GetAsync(account.Export, range, ("User-Agent", "curl"));

        Assert.Equal((withValidator, withValidator == 206 ? 206 : 412, without), (browser.Code, script.Code, curl.Code));
        Assert.Equal(withValidator == 206, browser.ETag == whole.ETag && whole.Body.AsSpan(Received).SequenceEqual(browser.Body));
        if (curl.Code == 206)
            Assert.True((await phone.GetAsync(account.Export)).Body.SequenceEqual(whole.Body.Take(Received).Concat(curl.Body)));
    }

    [Fact]
    public async Task Download_without_a_validator_resumes_only_where_its_start_is_known()
    {
        var account = await FillAsync();
        var (phone, range, curl) = (account.Phone, ("Range", $"bytes={Chunk}-"), ("User-Agent", "curl"));

        // As after a restart, or at another gateway. To curl, a 416 means that its file is complete.
        var (unknown, beyond) = (await phone.GetAsync(account.Export, range, curl), await phone.GetAsync(account.Export, ("Range", "bytes=99999999-"), curl));
        await phone.GetAsync(account.Export, curl);
        await phone.SendAsync("MOVE", phone.Photos + "a.mp4", (string?)null, ("Destination", phone.Photos + "z.mp4"));
        await phone.GetAsync(account.Export, curl);
        var ambiguous = await phone.GetAsync(account.Export, range, curl);
        await phone.GetAsync(account.Export, curl);

        Assert.Equal((412, 412, 412, 206), (unknown.Code, beyond.Code, ambiguous.Code, (await phone.GetAsync(account.Export, range, curl)).Code));
    }

    [Fact]
    public async Task List_of_a_large_export_does_not_take_the_memory_of_phones()
    {
        var account = await NewAsync(host);
        await account.Phone.ImportAsync(Imports.Pack(Enumerable.Range(0, 150).Select(number => ($"{number}.jpg", (object)Noise(number, 8_000)))));
        var responses = host.Services.GetRequiredService<GatewayLimits>().Responses;

        using var others = responses.Reserve(LimitHolder.Of(SubscriberId.Parse("others")), responses.Total - (4 * Chunk) - (Chunk / 2));

        Assert.Equal(200, (await account.Phone.GetAsync(account.Export)).Code);
    }

    [Fact, Trait("Category", "Slow")]
    public async Task Archive_of_70000_files_with_one_of_4_GiB_is_readable()
    {
        var (account, zeros) = (await NewAsync(host), new byte[Chunk]);
        var video = new ExportFile("photos/!.mp4", 4096L * Chunk, ZipTime.Of(DateTime.UnixEpoch, null)) { Parts = Enumerable.Repeat(zeros, 4096) };
        var photos = Enumerable.Range(0, 70_000)
            .Select(number => new ExportFile($"photos/{number}.jpg", 4, video.Time) { Parts = [BitConverter.GetBytes(number)] });
        var layout = new ExportLayout(account.Phone.Subscriber, 1, await account.Client.GetCollectionsAsync(Stop), photos.Append(video));
        await using var file = File.Create(Path.Combine(Path.GetTempPath(), Path.GetRandomFileName()), 4096, FileOptions.DeleteOnClose);

        // Most of the video stays a hole in the file.
        foreach (var range in ((long Start, long End)[])[(0, Chunk), (layout.OffsetOf(1) - 100, layout.Length)])
        {
            file.Position = range.Start;
            await new ExportWriter(account.Client, layout, file, range, checksums: null).WriteAsync(Stop);
        }

        Assert.Equal(layout.Length, file.Length);
        await using var archive = new ZipArchive(file, ZipArchiveMode.Read, leaveOpen: true);
        Assert.Equal((70_002, 4096L * Chunk, 0xD202EF8D), (archive.Entries.Count, archive.Entries[0].Length, archive.Entries[0].Crc32));
        using var last = new BinaryReader(await archive.GetEntry("photos/69999.jpg")!.OpenAsync(Stop));
        Assert.Equal(69_999, last.ReadInt32());
    }

    private static void AssertIntact(byte[] export)
    {
        using var archive = new ZipArchive(new MemoryStream(export));
        foreach (var entry in archive.Entries)
        {
            using var bytes = new MemoryStream();
            using (var content = entry.Open())
                content.CopyTo(bytes);
            Assert.Equal((entry.Length, entry.Crc32), (bytes.Length, Crc32.HashToUInt32(bytes.ToArray())));
        }
    }

    private async Task<ImportedAccount> FillAsync()
    {
        var account = await NewAsync(host);
        await account.Phone.PutCardAsync("a.vcf", Samples.Card("a"));
        foreach (var (name, length) in ((string, int)[])[("a.mp4", (2 * Chunk) - 1), ("b.jpg", 0), ("c.jpg", ZipRecords.BlockLength)])
            Assert.Equal(201, (await account.Phone.SendAsync("PUT", account.Phone.Photos + name, new ByteArrayContent(Noise(_seed++, length)))).Code);
        return account;
    }
}
