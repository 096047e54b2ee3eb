using Azure.Storage.Blobs;
using OrleansPim.ClusterTests.Data;
using OrleansPim.ClusterTests.Nodes;
using OrleansPim.ClusterTests.Replicas;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Azurite;
using OrleansPim.TestKit.Phones;
using OrleansPim.TestKit.S3;

namespace OrleansPim.ClusterTests.Faults;

/// <summary>Goal: regions in Azure, S3 and a folder work together. Method: Azurite and SeaweedFS die and lose everything, one after the other.</summary>
[Trait("Category", "Slow")]
public sealed class MixedRegionsTests : IAsyncLifetime
{
    private const string InAzure = "alpha";
    private const string InS3 = "beta";
    private const string InFolder = "gamma";
    private S3Process _s3 = null!;
    private AzuriteProcess _azurite = null!;
    private BlobContainerClient _container = null!;

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        Assert.SkipWhen(AzuriteProgram.Path is null, AzuriteProgram.Missing);
        Assert.SkipWhen(S3Program.SeaweedFs.Path is null, S3Program.SeaweedFs.Missing);
        _s3 = await S3Process.StartNewAsync(Stop);
        await _s3.CreateWritableBucketAsync(S3Settings.Bucket, Stop);
        _azurite = await AzuriteProcess.StartNewAsync(Stop);
        _container = new BlobContainerClient(_azurite.ConnectionString, "region");
        await _container.CreateAsync(cancellationToken: Stop);
    }

    public async ValueTask DisposeAsync()
    {
        await (_azurite?.DisposeAsync() ?? ValueTask.CompletedTask);
        await (_s3?.DisposeAsync() ?? ValueTask.CompletedTask);
    }

    [Fact]
    public async Task A_killed_or_wiped_provider_is_missed_by_no_phone_and_becomes_whole_again()
    {
        await using var node = await StartNodeAsync();
        var client = await NewPhoneAsync(node);
        var contacts = new ContactSource(seed: 21).Take(70);

        await KillEachProviderAsync(node, client, [.. contacts.Take(50)]);
        await WipeEachProviderAsync(node, client, [.. contacts.Skip(50)]);

        foreach (var contact in contacts)
            Assert.Equal(contact.Text, await client.ReadAsync("contacts", contact.Uid + ".vcf"));
        Assert.Equal(0, await node.StopAsync());
        Assert.Empty(await DifferencesAsync(node));
        Assert.False(node.Log.Contains(_azurite.Key), "The account's key was logged.");
        Assert.False(node.Log.Contains(S3Process.SecretKey), "The bucket's key was logged.");
    }

    // A provider catches up when it is back.
    private async Task KillEachProviderAsync(NodeProcess node, Phone client, IReadOnlyList<SampleItem> contacts)
    {
        await PutAsync(client, contacts.Take(10));
        await AzuriteProcess.SavedAsync(Stop);

        await _azurite.KillAsync();
        await PutAsync(client, contacts.Skip(10).Take(10));
        await Eventually.HoldsAsync("the loss is noticed", async () => !(await node.RegionAsync(InAzure)).Available, node.Log.ToString);
        await _azurite.StartAsync(Stop);
        await PutAsync(client, contacts.Skip(20).Take(10));
        await AllCopiesAreEqualAsync(node);

        await _s3.KillAsync();
        await PutAsync(client, contacts.Skip(30).Take(10));
        await Eventually.HoldsAsync("the loss is noticed", async () => !(await node.RegionAsync(InS3)).Available, node.Log.ToString);
        await _s3.StartAsync(Stop);
        await PutAsync(client, contacts.Skip(40));
        await AllCopiesAreEqualAsync(node);
    }

    // A provider is refilled only after an operator has created its store.
    private async Task WipeEachProviderAsync(NodeProcess node, Phone client, IReadOnlyList<SampleItem> contacts)
    {
        var before = (await node.RegionAsync(InAzure)).Incarnation;

        await _azurite.StopAsync(Stop);
        _azurite.Wipe();
        await _azurite.StartAsync(Stop);
        await PutAsync(client, contacts.Take(10));
        await Eventually.HoldsAsync("the loss is noticed", async () => !(await node.RegionAsync(InAzure)).HasVote, node.Log.ToString);
        Assert.False(await _container.ExistsAsync(Stop), "The node made a container, which it may not.");

        await _container.CreateAsync(cancellationToken: Stop);
        await IsRebuiltAsync(node, InAzure, before);

        before = (await node.RegionAsync(InS3)).Incarnation;
        await _s3.DeleteBucketAsync(S3Settings.Bucket, Stop);
        await PutAsync(client, contacts.Skip(10));
        await Eventually.HoldsAsync("the loss is noticed", async () => !(await node.RegionAsync(InS3)).HasVote, node.Log.ToString);
        Assert.DoesNotContain((await _s3.Admin.ListBucketsAsync(Stop)).Buckets, bucket => bucket.BucketName == S3Settings.Bucket);

        await _s3.CreateBucketAsync(S3Settings.Bucket, Stop);
        await IsRebuiltAsync(node, InS3, before);
    }

    private Task<NodeProcess> StartNodeAsync() => NodeProcess.StartNewAsync(
    [
        ("Pim__Regions__0__Azure__ConnectionString", _azurite.ConnectionString), ("Pim__Regions__0__Azure__Container", "region"),
        .. S3Settings.Of("Pim__Regions__1", _s3),
    ]);

    private async Task IsRebuiltAsync(NodeProcess node, string region, string? before)
    {
        await Eventually.HoldsAsync("the region votes again, in another incarnation",
            async () => await node.RegionAsync(region) is { HasVote: true, Available: true } now && now.Incarnation != before, node.Log.ToString);
        await AllCopiesAreEqualAsync(node);
    }

    private static async Task<Phone> NewPhoneAsync(NodeProcess node) =>
        PhoneSteps.NewPhone(node.Gateway, await node.Administration.AddSubscriberAsync("bob.", "phone", Stop));

    private static async Task PutAsync(Phone client, IEnumerable<SampleItem> contacts)
    {
        foreach (var contact in contacts)
        {
            var answer = await client.TryPutContactAsync(contact.Uid + ".vcf", contact.Text);
            Assert.True(answer is { IsSuccess: true }, $"{contact.Uid}: {answer?.Status}");
        }
    }

    private async Task AllCopiesAreEqualAsync(NodeProcess node)
    {
        await node.AllRegionsVoteAsync();
        IReadOnlyList<string> differences = [];
        await Eventually.HoldsAsync("all replicas are equal", async () =>
        {
            differences = await DifferencesAsync(node);
            return differences.Count == 0;
        }, () => $"{string.Join('\n', differences)}\n{node.Log}");
    }

    private async Task<IReadOnlyList<string>> DifferencesAsync(NodeProcess node) => ReplicaComparison.Differences(
    [
        await RegionCopy.ReadAsync(InAzure, _container, Stop),
        await RegionCopy.ReadAsync(InS3, _s3, S3Settings.Bucket, Stop),
        RegionCopy.Read(InFolder, node.RegionFolder(InFolder)),
    ]);
}
