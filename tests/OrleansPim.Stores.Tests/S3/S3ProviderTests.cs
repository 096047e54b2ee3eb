using OrleansPim.Replication.Stores;

namespace OrleansPim.Tests.Stores.S3;

/// <summary>Goal: the store works with the documented traits of real providers, or names the obstacle. Method: a bucket in memory.</summary>
public sealed class S3ProviderTests
{
    private static readonly BlobKey Key = new("a");
    private static readonly byte[] Content = [1, 2, 3];

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Theory, InlineData(false), InlineData(true)]
    public async Task Flipped_bit_reaches_the_caller_with_a_version_that_replaces_it_whatever_the_ETag_is(bool isOpaque)
    {
        using var server = new MemoryS3 { HasOpaqueETags = isOpaque };
        using var store = server.Open();
        await store.TryWriteAsync(Key, Content, null, Stop);
        server.Rot("a");

        var damaged = (await store.ReadAsync(Key, Stop))!.Value;
        await store.TryWriteAsync(Key, Content, damaged.Version, Stop);

        Assert.Equal([1, 2, 2], damaged.Content.ToArray());
        Assert.Equal(Content, (await store.ReadAsync(Key, Stop))!.Value.Content.ToArray());
    }
}
