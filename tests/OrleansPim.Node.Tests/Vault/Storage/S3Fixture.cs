using OrleansPim.Silo.Settings;
using OrleansPim.TestKit.Azurite;
using OrleansPim.TestKit.S3;

namespace OrleansPim.Tests.Vault.Storage;

/// <summary>A server of S3 for all tests of a class; each takes buckets of its own in it.</summary>
public sealed class S3Fixture : IAsyncLifetime
{
    private S3Process? _server;
    private int _buckets;

    public async ValueTask InitializeAsync()
    {
        if (AzuriteProgram.S3Path is not null)
            _server = await S3Process.StartNewAsync(TestContext.Current.CancellationToken);
    }

    public ValueTask DisposeAsync() => _server?.DisposeAsync() ?? ValueTask.CompletedTask;

    /// <summary>An empty bucket; skips the test, by the program's name, on a machine without it.</summary>
    internal async Task<S3VaultOptions> NewBucketAsync()
    {
        Assert.SkipWhen(_server is null, AzuriteProgram.Missing);
        var options = OptionsOf(_server!.Address);
        options.Bucket = $"vault-{Interlocked.Increment(ref _buckets)}";
        await _server.MakeBucketAsync(options.Bucket, TestContext.Current.CancellationToken);
        return options;
    }

    /// <summary>A key and an address are always given: to find them by itself, the client would ask machines that are not ours.</summary>
    internal static S3VaultOptions OptionsOf(Uri address) => new() { Bucket = "vault", Endpoint = address.AbsoluteUri, AccessKey = "id", SecretKey = "key" };
}
