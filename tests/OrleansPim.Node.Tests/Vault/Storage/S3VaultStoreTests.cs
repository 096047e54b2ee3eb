using System.Text;
using OrleansPim.Silo.Settings;
using OrleansPim.Silo.Vault.Stores;
using OrleansPim.TestKit;
using OrleansPim.TestKit.S3;
using OrleansPim.Tests.Stores.Azure;
using OrleansPim.Tests.Stores.S3;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Tests.Vault.Storage;

/// <summary>Goal: a vault lies in a bucket that forbids every change. Method: SeaweedFS, and a scripted server.</summary>
[Trait("Category", "Slow")]
public sealed class S3VaultStoreTests(S3Fixture s3) : VaultStoreContract
{
    [Fact]
    public async Task A_listing_of_several_pages_is_whole()
    {
        using var store = new S3VaultStore(await NewBucketAsync(), TimeProvider.System) { PageSize = 2 };
        foreach (var name in (string[])["packs/1", "packs/2", "packs/3", "packs/4", "packs/5"])
            await store.TryCreateAsync(name, [Bytes("text")], Stop);

        Assert.Equal(5, (await store.ListAsync("packs", Stop)).Count);
    }

    [Fact]
    public async Task A_refusal_names_the_bucket_the_reason_and_the_next_step()
    {
        const string Body = "<Error><Code>ExpiredToken</Code><Message>a text of theirs</Message></Error>";
        await using var server = new ScriptedServer(Enumerable.Repeat(ScriptedServer.Answer("403 Forbidden", "Content-Type: application/xml\r\n", Body), 8));
        using var store = new S3VaultStore(OptionsOf(server.Address), TimeProvider.System);

        var failure = await Assert.ThrowsAsync<VaultUnavailableException>(() => store.ListAsync("packs", Stop));

        Assert.Equal(
            "The vault s3://vault cannot be read. The server returned 403 ExpiredToken. The credential has expired. "
            + "Check the settings and the credential in Pim:Vault:S3.",
            failure.Message);
    }

    [Fact]
    public async Task A_key_in_a_file_is_used_and_a_file_without_one_is_named()
    {
        var folder = Directory.CreateTempSubdirectory("pim-s3-");
        try
        {
            var file = Path.Combine(folder.FullName, "key");
            var options = await NewBucketAsync();
            (options.AccessKey, options.SecretKey, options.CredentialFile) = (null, null, file);
            await File.WriteAllTextAsync(file, "[default]\naws_access_key_id = id\n", Stop);
            using (var store = new S3VaultStore(options, TimeProvider.System))
                Assert.Contains(file, (await Assert.ThrowsAsync<VaultUnavailableException>(() => store.ListAsync("packs", Stop))).Message, StringComparison.Ordinal);

            await File.WriteAllTextAsync(file, $"[default]\naws_access_key_id = {S3Process.AccessKey}\naws_secret_access_key = {S3Process.SecretKey}\n", Stop);
            using (var store = new S3VaultStore(options, TimeProvider.System))
                Assert.Empty(await store.ListAsync("packs", Stop));
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    /// <summary>No header with a timeout bounds the reading of a body.</summary>
    [Fact]
    public async Task An_answer_that_stops_in_the_middle_is_asked_for_again()
    {
        var (time, answer) = (new TestClock(), ScriptedServer.Answer("206 Partial Content", "Content-Range: bytes 0-3/4\r\n", "0123"));
        await using var server = new ScriptedServer(ScriptedServer.FallSilent(answer), answer);
        using var store = new S3VaultStore(OptionsOf(server.Address), time);

        var read = store.ReadAsync("packs/one.pack", 0, 4, Stop);
        await server.Asked;
        time.Advance(TimeSpan.FromMinutes(10));

        Assert.Equal("0123", Encoding.ASCII.GetString((await read)!));
        Assert.Equal(2, server.Requests.Count);
    }

    /// <summary>Servers of others refuse what only Amazon's knows, and a bucket with Object Lock wants a checksum.</summary>
    [Fact]
    public async Task A_file_is_sent_as_every_server_of_s3_takes_it()
    {
        await using var server = new ScriptedServer([.. S3VaultProbeTests.Passed, ScriptedServer.Answer("200 OK", "ETag: \"1\"\r\n")]);
        using var store = new S3VaultStore(OptionsOf(server.Address), TimeProvider.System);

        Assert.True(await store.TryCreateAsync("packs/one.pack", [Bytes("fir"), Bytes("st")], Stop));

        var head = Assert.Single(server.Heads.Skip(S3VaultProbeTests.Passed.Length));
        Assert.Contains("\r\nContent-MD5: iwTV43ddKY54RV78XKQE1Q==\r\n", head, StringComparison.OrdinalIgnoreCase);
        Assert.Contains("\r\nContent-Length: 5\r\n", head, StringComparison.OrdinalIgnoreCase);
        Assert.Contains("\r\nIf-None-Match: *\r\n", head, StringComparison.OrdinalIgnoreCase);
        Assert.All(["chunked", "trailer", "x-amz-checksum", "x-amz-sdk-checksum"], word => Assert.DoesNotContain(word, head, StringComparison.OrdinalIgnoreCase));
    }

    /// <summary>Another one is just making the same file: whether it succeeds is not known yet.</summary>
    [Theory, InlineData("200 OK", true), InlineData("412 Precondition Failed", false)]
    public async Task A_conflict_with_another_writer_is_tried_again(string then, bool isMade)
    {
        const string Conflict = "<Error><Code>ConditionalRequestConflict</Code><Message>a text of theirs</Message></Error>";
        await using var server = new ScriptedServer([
            .. S3VaultProbeTests.Passed,
            ScriptedServer.Answer("409 Conflict", "Content-Type: application/xml\r\n", Conflict), ScriptedServer.Answer(then, "ETag: \"1\"\r\n")]);
        using var store = new S3VaultStore(OptionsOf(server.Address), TimeProvider.System);

        Assert.Equal(isMade, await store.TryCreateAsync("packs/one.pack", [Bytes("first")], Stop));
        Assert.Equal(S3VaultProbeTests.Passed.Length + 2, server.Requests.Count);
    }

    private protected override async Task<IVaultStore> NewStoreAsync() => new S3VaultStore(await NewBucketAsync(), TimeProvider.System) { PageSize = 2 };

    // The key and the address are always explicit: to find them by itself, the client would contact other machines.
    private static S3VaultOptions OptionsOf(Uri address) =>
        new() { Bucket = "vault", Endpoint = address.AbsoluteUri, AccessKey = S3Process.AccessKey, SecretKey = S3Process.SecretKey };

    private async Task<S3VaultOptions> NewBucketAsync()
    {
        var bucket = await s3.NewBucketAsync();
        var options = OptionsOf(new Uri(bucket.Endpoint!));
        options.Bucket = bucket.Bucket;
        return options;
    }
}
