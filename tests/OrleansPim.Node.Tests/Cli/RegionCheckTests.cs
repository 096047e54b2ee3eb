using System.Text.Json;
using Amazon.S3.Model;
using Azure.Storage.Blobs;
using OrleansPim.Cli.Checking;
using OrleansPim.TestKit.Azurite;
using OrleansPim.TestKit.S3;
using OrleansPim.Tests.Silo;
using OrleansPim.Tests.Stores.S3;

namespace OrleansPim.Tests.Cli;

/// <summary>Goal: an operator can test a provider without risk. Method: <c>pim region check</c> against SeaweedFS, MinIO and Azurite.</summary>
[Trait("Category", "Slow")]
public sealed class RegionCheckTests(S3Fixture s3) : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Bucket_passes_every_step_and_is_empty_afterwards_but_a_used_or_missing_one_is_refused()
    {
        var (server, bucket) = (await s3.GetAsync(), (await s3.NewBucketAsync()).Bucket);

        var passed = await CheckAsync(server, bucket);

        Assert.True(passed.ExitCode == 0, passed.Output);
        Assert.Equal(12, passed.Output.Split('\n').Count(line => line.StartsWith("ok ", StringComparison.Ordinal)));
        Assert.Contains("Traits: path-style URLs, quoted ETags, no versioning.", passed.Output, StringComparison.Ordinal);
        Assert.Contains("Warning: Its server is SeaweedFS", passed.Output, StringComparison.Ordinal);
        Assert.Empty(await server.NamesAsync(bucket, Stop));

        await server.Admin.PutObjectAsync(new PutObjectRequest { BucketName = bucket, Key = "notes.txt", ContentBody = "x", UseChunkEncoding = false }, Stop);
        AssertFailed(await CheckAsync(server, bucket), "is not empty");
        Assert.Equal("notes.txt", Assert.Single(await server.NamesAsync(bucket, Stop)));
        AssertFailed(await CheckAsync(server, s3.NewName()), "bucket does not exist");
    }

    [Fact]
    public async Task Minio_fails_as_a_region_and_is_empty_afterwards_but_passes_as_a_vault_with_object_lock()
    {
        Assert.SkipWhen(S3Program.Minio.Path is null, S3Program.Minio.Missing);
        await using var minio = await S3Process.StartNewAsync(S3Program.Minio, Stop);
        await minio.CreateBucketAsync("scratch", Stop);

        AssertFailed(await CheckAsync(minio, "scratch"), "step \"replace absent\"");

        Assert.Empty(await minio.NamesAsync("scratch", Stop));
        AssertFailed(await CheckAsync(minio, "scratch", "--vault"), "has no Object Lock");

        await minio.Admin.PutBucketAsync(new PutBucketRequest { BucketName = "locked", ObjectLockEnabledForBucket = true }, Stop);
        var vault = await CheckAsync(minio, "locked", "--vault");
        Assert.True(vault.ExitCode == 0, vault.Output);
    }

    [Theory, InlineData(30, true, null), InlineData(25, true, "Write 26 of 30"), InlineData(30, false, "lacks s3:DeleteObject")]
    public async Task Limit_of_versions_and_a_credential_that_may_not_delete_are_named(int limit, bool mayDelete, string? cause)
    {
        using var server = new MemoryS3 { VersionLimit = limit, MayDelete = mayDelete };
        using var store = server.Open();
        var steps = new CheckSteps(TimeProvider.System, _ => { });

        await new StoreCheck(store, steps) { Versions = 30 }.RunAsync(Stop);

        var failures = steps.Results.Select(step => step.Failure).OfType<string>().ToList();
        Assert.Equal(cause is null, failures.Count == 0);
        Assert.All(failures, failure => Assert.Contains(cause!, failure, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Container_passes_and_is_empty_afterwards_but_a_used_one_is_refused()
    {
        Assert.SkipWhen(AzuriteProgram.Path is null, AzuriteProgram.Missing);
        await using var azurite = await AzuriteProcess.StartNewAsync(Stop);
        var container = new BlobContainerClient(azurite.ConnectionString, "scratch", new BlobClientOptions());
        await container.CreateAsync(cancellationToken: Stop);

        var passed = await RunAsync(azurite.ConnectionString, "--container", "scratch", "--json");

        Assert.True(passed.ExitCode == 0, passed.Output);
        using var report = JsonDocument.Parse(passed.Output);
        Assert.Equal(12, report.RootElement.GetProperty("steps").GetArrayLength());
        Assert.Empty(await container.GetBlobsAsync(new Azure.Storage.Blobs.Models.GetBlobsOptions(), Stop).ToListAsync(Stop));

        await container.UploadBlobAsync("notes.txt", BinaryData.FromString("x"), Stop);
        AssertFailed(await RunAsync(azurite.ConnectionString, "--container", "scratch"), "is not empty");
    }

    [Theory]
    [InlineData("either --bucket or --container")]
    [InlineData("either --bucket or --container", "--bucket", "one", "--container", "two")]
    [InlineData("either --bucket or --container", "--container", "two", "--vault")]
    [InlineData("VirtualHosted needs", "--bucket", "one", "--endpoint", "http://127.0.0.1:1", "--virtual-hosted")]
    [InlineData("StsEndpoint is required", "--bucket", "one", "--endpoint", "http://127.0.0.1:1", "--role-arn", "arn:x", "--token-file", "key")]
    [InlineData("contains no key", "--bucket", "one", "--endpoint", "http://127.0.0.1:1")]
    public async Task Wrong_command_line_is_a_usage_error(string cause, params string[] arguments)
    {
        var refused = await RunAsync("[default]\n", arguments);

        Assert.Equal(2, refused.ExitCode);
        Assert.Contains(cause, refused.Error, StringComparison.Ordinal);
    }

    private static void AssertFailed(CommandLine result, string cause)
    {
        Assert.Equal(1, result.ExitCode);
        Assert.True(result.Output.Contains(cause, StringComparison.Ordinal), result.Output);
    }

    private Task<CommandLine> CheckAsync(S3Process server, string bucket, params string[] more) => RunAsync(
        $"[default]\naws_access_key_id = {S3Process.AdminKey}\naws_secret_access_key = {S3Process.SecretKey}\n",
        ["--bucket", bucket, "--endpoint", server.Endpoint, .. more]);

    private async Task<CommandLine> RunAsync(string credential, params string[] arguments)
    {
        await File.WriteAllTextAsync(Path.Combine(_folder.Path, "key"), credential, Stop);
        return await CommandLine.RunInAsync(_folder.Path, [], ["region", "check", "--credential-file", "key", .. arguments]);
    }
}
