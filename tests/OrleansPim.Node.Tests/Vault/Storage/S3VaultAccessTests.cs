using Amazon.S3.Model;
using OrleansPim.Silo.Settings;
using OrleansPim.Silo.Vault.Stores;
using OrleansPim.Stores.S3;
using OrleansPim.Tests.Silo;
using OrleansPim.Tests.Stores.Azure;
using OrleansPim.Tests.Stores.S3;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Tests.Vault.Storage;

/// <summary>Goal: the vault reaches its bucket as a region does. Method: a scripted token service and bucket on loopback.</summary>
public sealed class S3VaultAccessTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Vault_signs_with_the_key_of_its_role_and_accepts_an_ETag_that_is_no_MD5()
    {
        var created = ScriptedServer.Answer("200 OK", $"ETag: \"{new string('a', 32)}\"\r\n");
        await using var sts = new ScriptedServer(TokenService.Key("VAULT"));
        await using var bucket = new ScriptedServer([.. S3VaultProbeTests.Passed, created]);
        using var store = await OpenAsync(bucket, sts);

        Assert.True(await store.TryCreateAsync("packs/1", ["first"u8.ToArray()], Stop));

        Assert.All(["Credential=VAULT/", "session-of-VAULT", "Content-MD5"], text => Assert.Contains(text, bucket.Heads[^1], StringComparison.Ordinal));
    }

    [Fact]
    public async Task Role_that_cannot_be_assumed_is_named_and_no_file_is_absent()
    {
        await using var sts = new ScriptedServer(TokenService.Error("403 Forbidden", "AccessDenied"));
        await using var bucket = new ScriptedServer();
        using var store = await OpenAsync(bucket, sts);

        var failure = await Assert.ThrowsAsync<VaultUnavailableException>(() => store.ReadAsync("packs/1", 0, 1, Stop));

        Assert.Contains($"Role {TokenService.Role} cannot be assumed", failure.Message, StringComparison.Ordinal);
        Assert.Empty(bucket.Requests);
    }

    [Fact]
    public async Task Missing_permission_for_the_KMS_key_is_named()
    {
        const string error = "<Error><Code>AccessDenied</Code><Message>User: x is not authorized to perform: kms:Decrypt</Message></Error>";
        await using var sts = new ScriptedServer(TokenService.Key("VAULT"));
        await using var bucket = new ScriptedServer(ScriptedServer.Answer("403 Forbidden", string.Empty, error));
        using var store = await OpenAsync(bucket, sts);

        var failure = await Assert.ThrowsAsync<VaultUnavailableException>(() => store.ReadAsync("packs/1", 0, 1, Stop));

        Assert.Contains("lacks kms:GenerateDataKey or kms:Decrypt", failure.Message, StringComparison.Ordinal);
    }

    [Theory, InlineData(false, "s3.invalid"), InlineData(true, "vault.s3.invalid")]
    public void Setting_selects_the_form_of_URLs(bool isVirtualHosted, string host)
    {
        var options = new S3VaultOptions { Bucket = "vault", Endpoint = "https://s3.invalid", VirtualHosted = isVirtualHosted };
        (options.AccessKey, options.SecretKey) = ("a", "b");
        using var connections = S3Connections.ForVault(options.ToStoreOptions(), TimeProvider.System);

        // This sends no request.
        var endpoint = connections.Client.DetermineServiceOperationEndpoint(new GetObjectRequest { BucketName = "vault", Key = "a" });

        Assert.Equal(host, new Uri(endpoint.URL).Host);
    }

    private async Task<S3VaultStore> OpenAsync(ScriptedServer bucket, ScriptedServer sts)
    {
        var options = new S3VaultOptions
        {
            Bucket = "vault",
            Endpoint = bucket.Address.AbsoluteUri,
            RoleArn = TokenService.Role,
            WebIdentityTokenFile = Path.Combine(_folder.Path, "token"),
            StsEndpoint = sts.Address.AbsoluteUri,
        };
        await File.WriteAllTextAsync(options.WebIdentityTokenFile, "token", Stop);
        Assert.Empty(options.Failures());
        return new S3VaultStore(options, TimeProvider.System);
    }
}
