using OrleansPim.Silo.Vault.Stores;
using OrleansPim.Stores.Azure;
using OrleansPim.Tests.Stores.Azure;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Tests.Vault.Storage;

/// <summary>Goal: a vault works with a credential that may only create blobs. Method: a scripted server.</summary>
public sealed class AzureVaultAnswerTests
{
    [Fact]
    public async Task A_denied_overwrite_means_that_the_file_exists() => Assert.False(await CreateAsync("UnauthorizedBlobOverwrite"));

    [Fact]
    public async Task Any_other_denial_is_a_failure() =>
        await Assert.ThrowsAsync<VaultUnavailableException>(() => CreateAsync("AuthorizationPermissionMismatch"));

    private static async Task<bool> CreateAsync(string code)
    {
        await using var server = new ScriptedServer(ScriptedServer.Answer("403 Forbidden", $"x-ms-request-id: 1\r\nx-ms-error-code: {code}\r\n"));
        var options = new AzureRegionStoreOptions { ConnectionString = server.ConnectionString, Container = "vault" };
        using var store = new AzureVaultStore(options, TimeProvider.System);
        return await store.TryCreateAsync("packs/one.pack", ["first"u8.ToArray()], TestContext.Current.CancellationToken);
    }
}
