using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Client;
using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Content;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.History;
using OrleansPim.Contracts.Identity;
using OrleansPim.Gateway;

namespace OrleansPim.Tests.Gateway.EndToEnd;

/// <summary>Goal: the ledger holds a video of 1 GiB. Method: its 1,024 chunks are all the same one, so that only 1 MiB is stored.</summary>
public sealed class LargeVideoTests
{
    private static readonly DeviceId Device = new("phone");

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Longest_video_is_stored_once_the_upgrade_is_finalized_and_comes_back_by_undo()
    {
        await using var host = new GatewayHost
        {
            Configure = services => services.Configure<GatewayOptions>(
                options => (options.MaximumPhotoLength, options.SubscriberQuota) = ((int)ContentReference.MaximumLength, 10 * ContentReference.MaximumLength)),
        };
        await host.InitializeAsync();
        var phone = await host.NewPhoneAsync();
        var subscriber = host.Client.Subscriber(phone.Subscriber);
        var chunk = new byte[ContentReference.ChunkLength];
        new Random(1).NextBytes(chunk);
        var content = await subscriber.WriteContentAsync(new MemoryStream(chunk), Stop);
        content = content with { Length = 1024L * chunk.Length, Chunks = [.. Enumerable.Repeat(content.Chunks[0], 1024)] };
        var put = new PutItem { Collection = CollectionId.Photos, Name = new ItemName("a.mov"), ContentType = "video/quicktime", Content = content };

        host.Cluster.Regions.IsUpgradeFinalized = false;
        Assert.Contains("finalizes the upgrade", await RefusalOfAsync(subscriber, put), StringComparison.Ordinal);
        host.Cluster.Regions.IsUpgradeFinalized = true;
        var contact = put with { Collection = CollectionId.Contacts, Uid = "a" };
        Assert.StartsWith("Only a photo", await RefusalOfAsync(subscriber, contact), StringComparison.Ordinal);
        foreach (var name in (string[])["a.mov", "b.mov"])
            Assert.True((await subscriber.ChangeAsync(Device, [put with { Name = new ItemName(name) }], Stop)).IsCommitted);

        // Together the two need more than one entry to come back.
        var deletions = ((string[])["a.mov", "b.mov"]).Select(name => new DeleteItem { Collection = CollectionId.Photos, Name = new ItemName(name) });
        var deleted = (await subscriber.ChangeAsync(Device, [.. deletions], Stop)).Sequence;
        await subscriber.History.UndoAsync(
            new UndoRequest { Order = new RequestId(Guid.NewGuid()), Spans = [new ChangeSpan(deleted, deleted, null)] }, Stop);

        foreach (var name in (string[])["a.mov", "b.mov"])
        {
            var end = await phone.GetAsync(phone.Photos + name, ("Range", "bytes=-10"));
            Assert.Equal("bytes 1073741814-1073741823/1073741824", end.Headers["Content-Range"]);
            Assert.Equal(chunk[^10..], end.Body);
        }
    }

    private static async Task<string> RefusalOfAsync(SubscriberClient subscriber, PutItem put) =>
        (await Assert.ThrowsAsync<InvalidException>(() => subscriber.ChangeAsync(Device, [put], Stop))).Message;
}
