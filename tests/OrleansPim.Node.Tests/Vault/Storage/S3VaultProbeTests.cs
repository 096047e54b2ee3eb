using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Silo.Settings;
using OrleansPim.Silo.Vault.Stores;
using OrleansPim.Tests.Gateway.EndToEnd;
using OrleansPim.Tests.Stores.Azure;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Tests.Vault.Storage;

/// <summary>Goal: a server that mishandles <c>If-None-Match: *</c> is found before the first backup. Method: a scripted server.</summary>
public sealed class S3VaultProbeTests
{
    private static readonly string Created = ScriptedServer.Answer("200 OK", "ETag: \"1\"\r\n");
    private static readonly string Exists = ScriptedServer.Answer("412 Precondition Failed", "");

    /// <summary>The responses of a sound server to the first probe of a bucket.</summary>
    internal static string[] Passed => [Created, Exists];

    [Fact]
    public async Task A_server_that_ignores_the_condition_is_reported_and_no_file_on_it_is_overwritten()
    {
        var present = ScriptedServer.Answer("206 Partial Content", "Content-Range: bytes 0-0/5\r\n", "f");
        await using var server = new ScriptedServer(Created, Created, Error("404 Not Found", "NoSuchKey"), Created, present);
        using var log = new GatewayLog("Vault");
        using var store = Open(server, log.CreateLogger("Vault"));

        Assert.True(await CreateAsync(store));
        Assert.False(await CreateAsync(store));

        Assert.Equal(["PUT", "PUT", "GET", "PUT", "GET"], server.Requests.Select(request => request[..3]));
        Assert.Contains("ignores the condition 'If-None-Match: *'", Assert.Single(log.Lines), StringComparison.Ordinal);
    }

    [Fact]
    public Task A_server_that_does_not_implement_the_condition_gets_no_file() => IsRefusedAsync(Error("501 Not Implemented", "NotImplemented"));

    [Fact]
    public Task A_server_that_fails_the_condition_for_a_new_file_gets_no_file() => IsRefusedAsync(Exists, Error("404 Not Found", "NoSuchKey"));

    [Fact]
    public async Task A_failed_probe_is_repeated_and_a_passed_one_is_not()
    {
        var probeFile = ScriptedServer.Answer("206 Partial Content", "Content-Range: bytes 0-0/9\r\n", "T");
        await using var server = new ScriptedServer(Error("501 Not Implemented", "NotImplemented"), Exists, probeFile, Created, Created);
        using var store = Open(server);

        await Assert.ThrowsAsync<VaultUnavailableException>(() => CreateAsync(store));
        Assert.True(await CreateAsync(store));
        Assert.True(await CreateAsync(store));

        Assert.Equal([false, false, false, true, true], server.Requests.Select(request => request.Contains("packs/", StringComparison.Ordinal)));
    }

    private static async Task IsRefusedAsync(params string[] answers)
    {
        await using var server = new ScriptedServer(answers);
        using var store = Open(server);

        var failure = await Assert.ThrowsAsync<VaultUnavailableException>(() => CreateAsync(store));

        Assert.Contains("Its server refuses the condition 'If-None-Match: *'", failure.Message, StringComparison.Ordinal);
        Assert.Contains("docs/reference/providers.md", failure.Message, StringComparison.Ordinal);
        Assert.All(server.Requests, request => Assert.Contains("/vault/probe.txt", request, StringComparison.Ordinal));
    }

    private static string Error(string status, string code) => ScriptedServer.Answer(status, "", $"<Error><Code>{code}</Code></Error>");

    private static Task<bool> CreateAsync(S3VaultStore store) => store.TryCreateAsync("packs/1", ["first"u8.ToArray()], TestContext.Current.CancellationToken);

    private static S3VaultStore Open(ScriptedServer server, ILogger? logger = null) =>
        new(new S3VaultOptions { Bucket = "vault", Endpoint = server.Address.AbsoluteUri, AccessKey = "a", SecretKey = "b" }, TimeProvider.System)
        {
            Logger = logger ?? NullLogger.Instance,
        };
}
