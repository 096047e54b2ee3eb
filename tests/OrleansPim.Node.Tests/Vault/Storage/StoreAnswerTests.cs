using OrleansPim.Replication.Stores;
using OrleansPim.Silo.Settings;
using OrleansPim.Silo.Vault.Stores;
using OrleansPim.Stores.Azure;
using OrleansPim.Stores.S3;
using OrleansPim.Tests.Stores.Azure;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Tests.Vault.Storage;

/// <summary>Goal: a response means the same to a region and to the vault. Method: a scripted server, with the real clients.</summary>
public sealed class StoreAnswerTests
{
    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("503 Busy", "ServerBusy", nameof(StoreAnswer.Throttled))]
    [InlineData("500 Slow", "OperationTimedOut", nameof(StoreAnswer.ServerTimeout))]
    [InlineData("429 Many", "TooManyRequests", nameof(StoreAnswer.Throttled))]
    [InlineData("500 Internal", "InternalError", nameof(StoreAnswer.Failed))]
    [InlineData("401 Unauthorized", "NoAuthenticationInformation", nameof(StoreAnswer.Misconfigured))]
    [InlineData("403 Forbidden", "AuthorizationFailure", nameof(StoreAnswer.Misconfigured))]
    [InlineData("404 Not Found", "ContainerNotFound", nameof(StoreAnswer.Misconfigured))]
    [InlineData(null, null, nameof(StoreAnswer.Silent))]
    public async Task Azure_region_and_vault_agree(string? status, string? code, string meaning)
    {
        await using var server = NewServer(status, $"x-ms-request-id: 1\r\nx-ms-error-code: {code}\r\n", string.Empty);
        using var region = new AzureRegionStore(new AzureRegionStoreOptions { ConnectionString = server.ConnectionString, Container = "region" });
        using var vault = new AzureVaultStore(
            new AzureRegionStoreOptions { ConnectionString = server.ConnectionString, Container = "vault" }, TimeProvider.System, isPaced: true);

        await AssertMeaningAsync(region, vault, Enum.Parse<StoreAnswer>(meaning), "Pim:Vault:Azure");
    }

    [Theory]
    [InlineData("503 Slow Down", "SlowDown", nameof(StoreAnswer.Throttled))]
    [InlineData("429 Many", "TooManyRequests", nameof(StoreAnswer.Throttled))]
    [InlineData("500 Slow", "OperationTimedOut", nameof(StoreAnswer.ServerTimeout))]
    [InlineData("400 Bad Request", "RequestTimeout", nameof(StoreAnswer.ServerTimeout))]
    [InlineData("500 Internal", "InternalError", nameof(StoreAnswer.Failed))]
    [InlineData("403 Forbidden", "AccessDenied", nameof(StoreAnswer.Misconfigured))]
    [InlineData("404 Not Found", "NoSuchBucket", nameof(StoreAnswer.Misconfigured))]
    [InlineData(null, null, nameof(StoreAnswer.Silent))]
    public async Task S3_region_and_vault_agree(string? status, string? code, string meaning)
    {
        await using var server = NewServer(status, "x-amz-request-id: 1\r\n", $"<Error><Code>{code}</Code></Error>");
        var options = new S3VaultOptions { Bucket = "vault", Endpoint = server.Address.AbsoluteUri, AccessKey = "a", SecretKey = "b" };
        using var region = new S3RegionStore(options.ToStoreOptions());
        using var vault = new S3VaultStore(options, TimeProvider.System, isPaced: true);

        await AssertMeaningAsync(region, vault, Enum.Parse<StoreAnswer>(meaning), "Pim:Vault:S3");

        // A client that repeated them would hide the throttling from the restore.
        if (code is "SlowDown" or "TooManyRequests")
            Assert.Equal(2, server.Requests.Count);
    }

    // Without a status, the connection breaks in the middle of a response.
    private static ScriptedServer NewServer(string? status, string headers, string body) => new(Enumerable.Repeat(
        status is null
            ? ScriptedServer.CutShort(ScriptedServer.Answer("200 OK", headers + "ETag: \"0x1\"\r\n", "content"))
            : ScriptedServer.Answer(status, headers, body),
        40));

    private static async Task AssertMeaningAsync(IRegionStore region, IVaultStore vault, StoreAnswer meaning, string setting)
    {
        var ofRegion = await Assert.ThrowsAsync<RegionUnavailableException>(() => region.ReadAsync(new BlobKey("heads/ann"), Stop).AsTask());
        var ofVault = await Assert.ThrowsAsync<VaultUnavailableException>(() => vault.ReadAsync("packs/one.pack", 0, 7, Stop));

        Assert.Equal((meaning, meaning), (ofRegion.Answer, ofVault.Answer));
        Assert.Equal(meaning == StoreAnswer.Misconfigured, ofVault.Message.Contains(setting, StringComparison.Ordinal));
    }
}
