using Azure.Storage.Blobs;
using OrleansPim.Silo.Vault.Stores;
using OrleansPim.Stores.Azure;
using OrleansPim.Tests.Stores.Azure;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Tests.Vault.Storage;

/// <summary>Goal: a vault lies in a container that forbids every change. Method: Azurite behind such a policy.</summary>
[Trait("Category", "Slow")]
public sealed class AzureVaultStoreTests(ProtectedAccountFixture azure) : VaultStoreContract, IClassFixture<ProtectedAccountFixture>
{
    [Fact]
    public async Task What_ails_the_container_is_named_with_the_next_step()
    {
        var options = azure.NewOptions();
        using var store = new AzureVaultStore(options, TimeProvider.System);

        var failure = await Assert.ThrowsAsync<VaultUnavailableException>(() => store.TryCreateAsync("packs/one.pack", [Bytes("first")], Stop));

        Assert.Contains(
            $"/{options.Container} cannot be written: The account returned 404 ContainerNotFound. Create it",
            failure.Message,
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_key_that_does_not_count_is_told_as_such()
    {
        var options = azure.NewOptions();
        options.ConnectionString = options.ConnectionString!.Replace("AccountKey=", "AccountKey=AAAA", StringComparison.Ordinal);
        using var store = new AzureVaultStore(options, TimeProvider.System);

        var failure = await Assert.ThrowsAsync<VaultUnavailableException>(() => store.ListAsync("packs", Stop));

        Assert.Contains("Pim:Vault:Azure", failure.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("AAAA", failure.ToString(), StringComparison.Ordinal);
    }

    private protected override async Task<IVaultStore> NewStoreAsync()
    {
        azure.Account.Immutability = Immutability.ContainerRetention;
        AzureRegionStoreOptions options = azure.NewOptions();
        await new BlobContainerClient(options.ConnectionString, options.Container).CreateAsync(cancellationToken: Stop);
        return new AzureVaultStore(options, TimeProvider.System);
    }
}
