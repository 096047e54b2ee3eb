using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Client;
using OrleansPim.Client.Photos;
using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Content;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.History;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Items;
using OrleansPim.Contracts.Sync;
using OrleansPim.Gateway;
using OrleansPim.Replication.Regions;

namespace OrleansPim.Tests.Gateway.EndToEnd;

/// <summary>Goal: the ledger holds videos of 4 GiB. Method: their 4,096 chunks are all the same one, so that only 1 MiB is stored.</summary>
public sealed class LargeVideoTests
{
    private static readonly DeviceId Device = new("phone");

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Longest_video_is_stored_once_the_upgrade_is_finalized_and_comes_back_by_undo()
    {
        await using var host = new GatewayHost
        {
            Configure = services => services.Configure<GatewayOptions>(options => options.SubscriberQuota = 100 * ContentReference.LargestFile),
        };
        await host.InitializeAsync();
        var phone = await host.NewPhoneAsync();
        var subscriber = host.Client.Operator.Subscriber(phone.Subscriber);
        var chunk = new byte[ContentReference.ChunkLength];
        new Random(1).NextBytes(chunk);
        var one = await subscriber.WriteContentAsync(new MemoryStream(chunk), Stop);
        var put = Video(4096);

        host.Cluster.Regions.Format = FormatLevel.First;
        Assert.Contains("134217728 bytes until the operator finalizes", await RefusalOfAsync(subscriber, Video(129)), StringComparison.Ordinal);
        host.Cluster.Regions.Format = FormatLevel.Version3;
        Assert.Contains("1073741824 bytes until the operator finalizes", await RefusalOfAsync(subscriber, Video(1025)), StringComparison.Ordinal);
        Assert.True((await subscriber.ChangeAsync(Device, [Video(1024)], Stop)).IsCommitted);
        host.Cluster.Regions.Format = FormatLevel.Newest;
        var contact = put with { Collection = CollectionId.Contacts, Uid = "a" };
        Assert.StartsWith("Only a photo", await RefusalOfAsync(subscriber, contact), StringComparison.Ordinal);
        await Assert.ThrowsAsync<InvalidException>(() => subscriber.ChangeAsync(Device, [put, put with { Name = new ItemName("b.mov") }], Stop));

        // At once, so that the commits meet in one head.
        var names = Enumerable.Range(0, 8).Select(number => new ItemName($"{number}.mov")).ToList();
        var labeled = put with { Properties = new Dictionary<string, string?> { ["{x}label"] = "kept" } };
        var stored = await Task.WhenAll(names.Select(name => subscriber.ChangeAsync(Device, [labeled with { Name = name }], Stop)));
        Assert.All(stored, result => Assert.True(result.IsCommitted));
        var deletions = names.Select(name => new DeleteItem { Collection = CollectionId.Photos, Name = name });
        var deleted = (await subscriber.ChangeAsync(Device, [.. deletions], Stop)).Sequence;
        await subscriber.History.UndoAsync(
            new UndoRequest { Order = new RequestId(Guid.NewGuid()), Spans = [new ChangeSpan(deleted, deleted, null)] }, Stop);
        await host.RollBackAsync([]);

        var list = new ListRequest { Collection = CollectionId.Photos };
        Assert.InRange((await subscriber.ListAsync(list, Stop))!.Items.Count, 1, 7);
        Assert.True((await subscriber.SyncAsync(new SyncRequest { Collection = CollectionId.Photos, Since = 0 }, Stop))!.HasMore);
        var items = await subscriber.ListItemsAsync(list, Stop).ToListAsync(Stop);
        Assert.Equal(names, items.Where(item => item.Info.Properties.Count == 1).Select(item => item.Info.Name));
        var end = await phone.GetAsync(phone.Photos + "7.mov", ("Range", "bytes=-10"));
        Assert.Equal("bytes 4294967286-4294967295/4294967296", end.Headers["Content-Range"]);
        Assert.Equal(chunk[^10..], end.Body);
        var whole = await Assert.ThrowsAsync<InvalidException>(() => subscriber.ReadItemAsync(CollectionId.Photos, names[0], Stop));
        Assert.Equal(InvalidReason.TooLarge, whole.Reason);

        PutItem Video(int chunks) => new()
        {
            Collection = CollectionId.Photos,
            Name = new ItemName("a.mov"),
            ContentType = "video/quicktime",
            Content = one with { Length = (long)chunks * chunk.Length, Chunks = [.. Enumerable.Repeat(one.Chunks[0], chunks)] },
        };
    }

    [Fact]
    public void Released_constant_still_fits_into_an_int() => Assert.Equal(1 << 30, (int)ContentReference.MaximumLength);

    [Fact]
    public async Task Longest_video_that_is_uploaded_again_under_another_name_keeps_its_record()
    {
        await using var host = new GatewayHost
        {
            Configure = services => services.Configure<GatewayOptions>(options => options.SubscriberQuota = 2 * ContentReference.LargestFile),
        };
        await host.InitializeAsync();
        var subscriber = host.Client.Operator.Subscriber((await host.NewPhoneAsync()).Subscriber);
        var one = await subscriber.WriteContentAsync(new MemoryStream(new byte[ContentReference.ChunkLength]), Stop);
        var content = one with { Length = ContentReference.LargestFile, Chunks = [.. Enumerable.Repeat(one.Chunks[0], 4096)] };
        var put = new PutItem { Collection = CollectionId.Photos, Name = new ItemName("a.mov"), ContentType = "video/quicktime", Content = content };
        await subscriber.ChangeAsync(Device, [put], Stop);
        await subscriber.Photos.EditAsync(new RequestId(Guid.NewGuid()), Device, [PhotoPlace.Parse("a.mov")], new PhotoEdit { Caption = "kept" }, Stop);

        await subscriber.ChangeAsync(Device, [put with { Name = new ItemName("b.mov") }], Stop);

        Assert.Equal("kept", PhotoRecord.Of((await subscriber.GetItemAsync(CollectionId.Photos, new ItemName("b.mov"), Stop))!.Info).Caption);
    }

    private static async Task<string> RefusalOfAsync(SubscriberClient subscriber, PutItem put) =>
        (await Assert.ThrowsAsync<InvalidException>(() => subscriber.ChangeAsync(Device, [put], Stop))).Message;
}
