using OrleansPim.Silo.Settings;
using OrleansPim.Silo.Vault.Stores;
using OrleansPim.Tests.Stores.Azure;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Tests.Vault.Storage;

/// <summary>Goal: no file is written to a server that mishandles <c>If-None-Match: *</c>. Method: a scripted server.</summary>
public sealed class S3VaultProbeTests
{
    private static readonly string Created = ScriptedServer.Answer("200 OK", "ETag: \"1\"\r\n");
    private static readonly string Exists = ScriptedServer.Answer("412 Precondition Failed", "");

    /// <summary>The responses of a sound server to the first probe of a bucket.</summary>
    internal static string[] Passed => [Created, Exists];

    [Fact]
    public Task A_server_that_ignores_the_condition_gets_no_file() => IsRefusedAsync("ignores", Created, Created);

    [Fact]
    public async Task An_existing_vault_continues_on_a_server_that_ignores_the_condition()
    {
        await using var server = new ScriptedServer(Created, Created, Created, Created);
        using var store = Open(server);

        foreach (var digit in "ab")
            Assert.True(await store.TryCreateAsync($"packs/1-{new string(digit, 64)}.pack", ["first"u8.ToArray()], TestContext.Current.CancellationToken));

        Assert.Equal([false, false, true, true], server.Requests.Select(request => request.Contains("packs/", StringComparison.Ordinal)));
    }

    [Fact]
    public Task A_server_that_does_not_implement_the_condition_gets_no_file() => IsRefusedAsync("refuses", Error("501 Not Implemented", "NotImplemented"));

    [Fact]
    public Task A_server_that_fails_the_condition_for_a_new_file_gets_no_file() => IsRefusedAsync("refuses", Exists, Error("404 Not Found", "NoSuchKey"));

    [Fact]
    public async Task A_failed_probe_is_repeated_and_a_passed_one_is_not()
    {
        var probeFile = ScriptedServer.Answer("206 Partial Content", "Content-Range: bytes 0-0/9\r\n", "T");
        await using var server = new ScriptedServer(Created, Created, Exists, probeFile, Created, Created);
        using var store = Open(server);

        await Assert.ThrowsAsync<VaultUnavailableException>(() => CreateAsync(store));
        Assert.True(await CreateAsync(store));
        Assert.True(await CreateAsync(store));

        Assert.Equal([false, false, false, false, true, true], server.Requests.Select(request => request.Contains("packs/", StringComparison.Ordinal)));
    }

    private static async Task IsRefusedAsync(string verb, params string[] answers)
    {
        await using var server = new ScriptedServer(answers);
        using var store = Open(server);

        var failure = await Assert.ThrowsAsync<VaultUnavailableException>(() => CreateAsync(store));

        Assert.Contains($"Its server {verb} the condition 'If-None-Match: *'", failure.Message, StringComparison.Ordinal);
        Assert.Contains("docs/s3.md", failure.Message, StringComparison.Ordinal);
        Assert.All(server.Requests, request => Assert.Contains("/vault/probe.txt", request, StringComparison.Ordinal));
    }

    private static string Error(string status, string code) => ScriptedServer.Answer(status, "", $"<Error><Code>{code}</Code></Error>");

    private static Task<bool> CreateAsync(S3VaultStore store) => store.TryCreateAsync("packs/1", ["first"u8.ToArray()], TestContext.Current.CancellationToken);

    private static S3VaultStore Open(ScriptedServer server) =>
        new(new S3VaultOptions { Bucket = "vault", Endpoint = server.Address.AbsoluteUri, AccessKey = "a", SecretKey = "b" }, TimeProvider.System);
}
