using OrleansPim.Silo.Hosting;
using OrleansPim.Silo.Runtime;
using OrleansPim.Silo.Settings;
using OrleansPim.TestKit.S3;
using OrleansPim.Tests.Cli;
using OrleansPim.Tests.Stores.S3;

namespace OrleansPim.Tests.Silo.Regions;

/// <summary>Goal: a node treats a bucket like any other region. Method: its settings, and a real node with one region in SeaweedFS or MinIO.</summary>
[Trait("Category", "Slow")]
public sealed class S3RegionTests(S3Fixture s3)
{
    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("Region=eu-west-1 Owner=111111111111", "Region=us-east-1 Owner=222222222222", false)]
    [InlineData("Region=eu-west-1 Owner=111111111111", "Region=us-east-1 Owner=111111111111", true)]
    [InlineData("Region=eu-west-1 Owner=111111111111", "Region=us-east-1", true)]
    [InlineData("Region=eu-west-1", "Endpoint=https://s3.us-east-1.amazonaws.com", true)]
    [InlineData("Region=eu-west-1", "Endpoint=https://s3.example", false)]
    [InlineData("Endpoint=https://s3.example Owner=111111111111", "Endpoint=https://S3.example:443/ Owner=222222222222", true)]
    [InlineData("Endpoint=http://127.0.0.1:9000", "Endpoint=http://localhost:9000", true)]
    [InlineData("Endpoint=http://127.0.0.1:9000", "Endpoint=http://127.0.0.1:9001", false)]
    public void Region_and_standby_under_one_account_are_refused(string region, string standby, bool isRefused)
    {
        var failure = Record.Exception(() => Read([.. Bucket("Regions:0", region), .. Bucket("Standby", standby), "--Pim:Standby:Name=delta"]));

        Assert.Equal(isRefused, failure is not null);
        Assert.True(failure?.Message.Contains("Pim:Standby:S3 has the Owner or the Endpoint of Pim:Regions:0", StringComparison.Ordinal) ?? true);
    }

    [Theory]
    [InlineData("S3:Region must", "S3:Region=")]
    [InlineData("S3:Region may contain only", "S3:Region=example.org/")]
    [InlineData("S3:Bucket must be the name alone", "S3:Bucket=s3://region")]
    [InlineData("S3:Endpoint must", "S3:Endpoint=http://s3.example")]
    [InlineData("S3:Owner must", "S3:Owner=ann")]
    [InlineData("S3:NetworkTimeoutMilliseconds must", "S3:NetworkTimeoutMilliseconds=99")]
    [InlineData("S3:AccessKey and SecretKey", "S3:AccessKey=")]
    [InlineData("S3:AccessKey with SecretKey, or CredentialFile, is required", "S3:AccessKey=", "S3:SecretKey=")]
    [InlineData("S3:CredentialFile no-such-file cannot be read", "S3:AccessKey=", "S3:SecretKey=", "S3:CredentialFile=no-such-file")]
    [InlineData("Path is only for an embedded store", "Path=folder")]
    [InlineData("Azure and S3 cannot both be set", "Azure:Container=pim")]
    public void Wrong_setting_is_refused_by_its_name(string message, params string[] settings)
    {
        var refused = Assert.Throws<StartRefusedException>(
            () => Read([.. Bucket("Regions:0", "Region=eu-west-1"), .. settings.Select(setting => $"--Pim:Regions:0:{setting}")]));

        Assert.Contains($"Pim:Regions:0:{message}", refused.Message, StringComparison.Ordinal);
        Assert.DoesNotContain(S3Process.SecretKey, refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Node_serves_with_a_bucket_and_starts_again_after_it_was_deleted()
    {
        var bucket = await s3.NewBucketAsync();
        var settings = $"Endpoint={bucket.Endpoint} Bucket={bucket.Bucket} NetworkTimeoutMilliseconds={bucket.NetworkTimeoutMilliseconds}";
        await using var node = new RunningNode { MoreArguments = [.. Bucket("Regions:1", settings)] };
        await node.InitializeAsync();
        Assert.Equal(0, (await CommandLine.RunAsync(node, "subscriber", "add", "ann")).ExitCode);
        await AwaitRegionsAsync(node, "SeaweedFS, which acknowledges a write before it is on disk");

        await node.StopAsync();
        var server = await s3.GetAsync();
        Assert.Contains("marker", await server.NamesAsync(bucket.Bucket, Stop));
        await server.DeleteBucketAsync(bucket.Bucket, Stop);
        await node.StartAsync();

        await AwaitRegionsAsync(node, $"bucket {bucket.Endpoint}/{bucket.Bucket}. If it was deleted, run");
        Assert.Equal(0, (await CommandLine.RunAsync(node, "subscriber", "add", "bob")).ExitCode);
    }

    [Fact]
    public async Task First_start_with_minio_is_refused_and_names_the_step()
    {
        Assert.SkipWhen(S3Program.Minio.Path is null, S3Program.Minio.Missing);
        await using var minio = await S3Process.StartNewAsync(S3Program.Minio, Stop);
        await minio.CreateBucketAsync("region", Stop);
        await using var node = new RunningNode { MoreArguments = [.. Bucket("Regions:1", $"Endpoint={minio.Endpoint} AccessKey={S3Process.AdminKey}")] };

        var refused = await Assert.ThrowsAsync<StartRefusedException>(node.StartAsync);

        Assert.Contains("failed the probe's step \"replace absent\"", refused.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("marker", await minio.NamesAsync("region", Stop));
    }

    private static Task AwaitRegionsAsync(RunningNode node, string text) =>
        node.AwaitAsync("/admin/regions", (_, body) => body.Contains(text, StringComparison.Ordinal));

    private static IEnumerable<string> Bucket(string section, string settings) =>
        $"Bucket=region AccessKey={S3Process.AccessKey} SecretKey={S3Process.SecretKey} {settings}".Split(' ').Select(one => $"--Pim:{section}:S3:{one}");

    private static NodeSettings Read(string[] arguments) => NodeSettings.Read(NodeBuilder.Create(arguments).Configuration);
}
