using OrleansPim.Stores.S3;
using OrleansPim.TestKit.S3;

namespace OrleansPim.Tests.Stores.S3;

/// <summary>An assembly fixture: one SeaweedFS process serves the whole test run, and starts when the first test needs it.</summary>
public sealed class S3Fixture : IAsyncDisposable
{
    private readonly Lazy<Task<S3Process>> _server = new(StartAsync);
    private int _buckets;

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        if (_server is { IsValueCreated: true, Value.IsCompletedSuccessfully: true })
            await (await _server.Value).DisposeAsync();
    }

    /// <summary>Returns the options of a bucket, with a key that cannot create it.</summary>
    internal static S3RegionStoreOptions OptionsOf(string endpoint, string bucket) => new()
    {
        Bucket = bucket,
        Endpoint = endpoint,
        AccessKey = S3Process.AccessKey,
        SecretKey = S3Process.SecretKey,
        NetworkTimeoutMilliseconds = 60_000,
    };

    /// <summary>Returns the server, or skips the test if SeaweedFS is not installed.</summary>
    internal Task<S3Process> GetAsync()
    {
        Assert.SkipWhen(S3Program.SeaweedFs.Path is null, S3Program.SeaweedFs.Missing);
        return _server.Value;
    }

    /// <summary>Returns a name that no bucket has.</summary>
    internal string NewName() => $"bucket-{Interlocked.Increment(ref _buckets)}";

    /// <summary>Creates an empty bucket, and returns its options.</summary>
    internal async Task<S3RegionStoreOptions> NewBucketAsync()
    {
        var server = await GetAsync();
        var options = OptionsOf(server.Endpoint, NewName());
        await server.CreateWritableBucketAsync(options.Bucket, TestContext.Current.CancellationToken);
        return options;
    }

    private static async Task<S3Process> StartAsync()
    {
        var server = await S3Process.StartNewAsync(CancellationToken.None);
        try
        {
            await server.AllowLongNamesAsync(CancellationToken.None);
            return server;
        }
        catch
        {
            await server.DisposeAsync();
            throw;
        }
    }
}
