using Azure.Storage.Blobs;
using Azure.Storage.Blobs.Models;
using Azure.Storage.Sas;
using OrleansPim.Replication.Stores;
using OrleansPim.Stores.Azure;
using OrleansPim.TestKit;

namespace OrleansPim.Tests.Stores.Azure;

/// <summary>Goal: a signature that ends is known before, and replaced without a restart. Method: signatures of a real Azurite, in a file.</summary>
[Trait("Category", "Slow")]
public sealed class RenewedCredentialTests(AzuriteFixture azurite) : IClassFixture<AzuriteFixture>, IAsyncLifetime
{
    private static readonly BlobKey Key = new("heads/3f/alice");
    private readonly string _file = Path.Combine(Path.GetTempPath(), Path.GetRandomFileName());
    private readonly TestClock _time = new(DateTimeOffset.UtcNow);
    private BlobContainerClient _container = null!;

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        var options = azurite.NewOptions();
        _container = new BlobContainerClient(options.ConnectionString, options.Container);
        await _container.CreateAsync(cancellationToken: Stop);
    }

    public ValueTask DisposeAsync()
    {
        File.Delete(_file);
        return ValueTask.CompletedTask;
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task A_region_whose_signature_ended_goes_on_as_soon_as_a_new_one_lies_in_the_file(bool isAddress)
    {
        await File.WriteAllTextAsync(_file, Sign(TimeSpan.FromMinutes(-5), isAddress), Stop);
        using var store = New(new AzureRegionStoreOptions { ContainerUri = isAddress ? null : _container.Uri.AbsoluteUri, CredentialFile = _file });
        var failure = await Assert.ThrowsAsync<RegionUnavailableException>(() => store.ReadAsync(Key, Stop).AsTask());
        Assert.Equal(RegionFailure.Denied, failure.Reason);
        Assert.Contains("SAS token expired at", failure.Message, StringComparison.Ordinal);

        await File.WriteAllTextAsync(_file, Sign(TimeSpan.FromDays(30), isAddress) + "\n", Stop);
        _time.Advance(TimeSpan.FromSeconds(5));

        Assert.NotNull(await store.TryWriteAsync(Key, "one"u8.ToArray(), null, Stop));
        Assert.InRange(store.Credential.EndsAt!.Value - _time.GetUtcNow(), TimeSpan.FromDays(29), TimeSpan.FromDays(31));
    }

    [Fact]
    public async Task What_cannot_be_used_is_told_without_the_secret_and_the_credential_before_it_stays()
    {
        await File.WriteAllTextAsync(_file, Sign(TimeSpan.FromDays(30), isAddress: true), Stop);
        using var store = New(new AzureRegionStoreOptions { CredentialFile = _file });

        foreach (var text in (string[])["", "half of a", Sign(TimeSpan.FromDays(60), isAddress: true).Replace(_container.Name, "another", StringComparison.Ordinal)])
        {
            await File.WriteAllTextAsync(_file, text, Stop);
            _time.Advance(TimeSpan.FromSeconds(5));

            Assert.Null(await store.ReadAsync(Key, Stop));
            Assert.StartsWith("CredentialFile", store.Credential.Failure, StringComparison.Ordinal);
            Assert.DoesNotContain("sig=", store.Credential.Failure, StringComparison.Ordinal);
        }

        File.Delete(_file);
        _time.Advance(TimeSpan.FromSeconds(5));
        Assert.Null(await store.ReadAsync(Key, Stop));
        Assert.Contains("cannot be read", store.Credential.Failure, StringComparison.Ordinal);
    }

    [Fact]
    public async Task What_is_known_of_the_end_is_told_and_no_more()
    {
        var policy = new BlobSignedIdentifier { Id = "silos", AccessPolicy = new BlobAccessPolicy { Permissions = "rcwl", PolicyExpiresOn = _time.GetUtcNow().AddDays(9) } };
        await _container.SetAccessPolicyAsync(PublicAccessType.None, [policy], cancellationToken: Stop);
        var byPolicy = _container.GenerateSasUri(new BlobSasBuilder { BlobContainerName = _container.Name, Resource = "c", Identifier = "silos" });
        using var keyed = New(azurite.NewOptions());
        using var ofPolicy = New(new AzureRegionStoreOptions { ContainerUri = byPolicy.AbsoluteUri });
        using var ends = New(new AzureRegionStoreOptions { ContainerUri = Sign(TimeSpan.FromDays(9), isAddress: true) });

        Assert.Null(await ofPolicy.ReadAsync(Key, Stop));
        Assert.Equal(new AzureCredentialState(HasSignature: false, EndsAt: null), keyed.Credential);
        Assert.Equal(new AzureCredentialState(HasSignature: true, EndsAt: null), ofPolicy.Credential);
        Assert.Null(keyed.Credential.Describe());
        Assert.Contains("stored access policy", ofPolicy.Credential.Describe(), StringComparison.Ordinal);
        Assert.InRange(ends.Credential.EndsAt!.Value - _time.GetUtcNow(), TimeSpan.FromDays(8), TimeSpan.FromDays(10));
    }

    [Theory]
    [InlineData(null, null, "/nowhere/credential", "CredentialFile cannot be read")]
    [InlineData(null, "AccountName=a", "/nowhere/credential", "CredentialFile replaces ConnectionString")]
    public void A_file_that_cannot_be_used_is_refused_at_the_start(string? address, string? account, string file, string expected)
    {
        var options = new AzureRegionStoreOptions { ContainerUri = address, ConnectionString = account, CredentialFile = file };

        Assert.StartsWith(expected, Assert.Single(AzureRegionStoreOptionsValidator.FailuresOf(options)), StringComparison.Ordinal);
    }

    private string Sign(TimeSpan incarnation, bool isAddress)
    {
        var builder = new BlobSasBuilder(BlobContainerSasPermissions.All, DateTimeOffset.UtcNow + incarnation)
        {
            BlobContainerName = _container.Name,
            Resource = "c",
            StartsOn = DateTimeOffset.UtcNow.AddDays(-1),
        };
        var address = _container.GenerateSasUri(builder);
        return isAddress ? address.AbsoluteUri : address.Query;
    }

    private AzureRegionStore New(AzureRegionStoreOptions options) => new(options, AzureTransport.New(), _time);
}
