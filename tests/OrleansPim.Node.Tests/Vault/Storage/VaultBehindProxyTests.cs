using System.Text;
using OrleansPim.Silo.Settings;
using OrleansPim.Silo.Vault.Stores;
using OrleansPim.Stores.Azure;
using OrleansPim.Tests.Stores.Azure;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Tests.Vault.Storage;

/// <summary>Goal: a proxy's response is never taken for the vault's contents. Method: a scripted server answers the S3 store and the Azure store.</summary>
public sealed class VaultBehindProxyTests
{
    private const string Html = "<html><body>Down for maintenance</body></html>";
    private const string Own = "x-amz-request-id: 1\r\nx-ms-request-id: 1\r\nETag: \"1\"\r\n";

    private const string FirstS3Page = "<ListBucketResult><IsTruncated>true</IsTruncated><NextContinuationToken>2</NextContinuationToken>"
        + "<Contents><Key>packs/1</Key><Size>1</Size></Contents></ListBucketResult>";

    private const string FirstAzurePage = "<EnumerationResults><Blobs><Blob><Name>packs/1</Name><Properties><Content-Length>1</Content-Length></Properties>"
        + "</Blob></Blobs><NextMarker>2</NextMarker></EnumerationResults>";

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public static MatrixTheoryData<string, string, string> Pages => new(["S3", "Azure"], ["", Own], [Html, "<html><br></html>", ""]);

    public static MatrixTheoryData<string, string> WrongRanges => new(
        ["S3", "Azure"],
        [
            ScriptedServer.Answer("200 OK", "", Html),
            ScriptedServer.Answer("200 OK", Own, "0123456789"),
            ScriptedServer.Answer("206 Partial Content", Own, "45"),
            ScriptedServer.Answer("206 Partial Content", Own, "456789"),
            ScriptedServer.Answer("206 Partial Content", $"{Own}Content-Range: bytes 0-3/10\r\n", "0123"),
            ScriptedServer.Answer("206 Partial Content", $"{Own}Content-Range: bytes 4-5/10\r\n", "45"),
            ScriptedServer.Answer("206 Partial Content", $"{Own}Content-Range: bytes 4-7/10\r\n", "45"),
            ScriptedServer.Answer("206 Partial Content", $"{Own}Content-Range: bytes 4-7/10\r\n", Html),
        ]);

    [Theory, MemberData(nameof(Pages))]
    public async Task A_listing_that_a_proxy_cuts_short_is_an_error(string kind, string headers, string body)
    {
        await using var server = new ScriptedServer(
            ScriptedServer.Answer("200 OK", Own, kind == "S3" ? FirstS3Page : FirstAzurePage), ScriptedServer.Answer("200 OK", headers, body));

        await BlamesTheProxyAsync(kind, server, store => store.ListAsync("packs", Stop));

        Assert.Equal(2, server.Requests.Count);
    }

    [Theory, MemberData(nameof(WrongRanges))]
    public async Task A_read_that_returns_another_range_is_an_error(string kind, string answer)
    {
        await using var server = new ScriptedServer(answer);

        await BlamesTheProxyAsync(kind, server, store => store.ReadAsync("packs/1", 4, 4, Stop));
    }

    [Theory, InlineData("S3"), InlineData("Azure")]
    public async Task A_proxy_s_page_is_not_taken_for_a_short_file(string kind)
    {
        await using var server = new ScriptedServer(ScriptedServer.Answer("200 OK", "ETag: \"1\"\r\n", Html));

        await BlamesTheProxyAsync(kind, server, store => store.ReadAsync("vault.json", 0, 1_000, Stop));
    }

    [Theory, InlineData("S3"), InlineData("Azure")]
    public async Task A_proxy_s_page_does_not_confirm_a_write(string kind)
    {
        await using var server = new ScriptedServer(Enumerable.Repeat(ScriptedServer.Answer("200 OK", "", Html), 3));

        await BlamesTheProxyAsync(kind, server, store => store.TryCreateAsync("packs/1", ["first"u8.ToArray()], Stop));
    }

    /// <summary>RFC 9110, section 14.2, lets a server ignore a range.</summary>
    [Theory, InlineData("S3"), InlineData("Azure")]
    public async Task The_storage_may_answer_a_read_from_the_start_with_the_whole_file(string kind)
    {
        await using var server = new ScriptedServer(ScriptedServer.Answer("200 OK", Own, "0123456789"));
        var store = Open(kind, server);
        using var connection = (IDisposable)store;

        Assert.Equal("0123", Encoding.ASCII.GetString((await store.ReadAsync("packs/1", 0, 4, Stop))!));
    }

    [Theory, InlineData("S3"), InlineData("Azure")]
    public async Task A_part_of_the_requested_length_needs_no_range_header(string kind)
    {
        await using var server = new ScriptedServer(ScriptedServer.Answer("206 Partial Content", Own, "4567"));
        var store = Open(kind, server);
        using var connection = (IDisposable)store;

        Assert.Equal("4567", Encoding.ASCII.GetString((await store.ReadAsync("packs/1", 4, 4, Stop))!));
    }

    private static async Task BlamesTheProxyAsync(string kind, ScriptedServer server, Func<IVaultStore, Task> act)
    {
        var store = Open(kind, server);
        using var connection = (IDisposable)store;

        var failure = await Assert.ThrowsAsync<VaultUnavailableException>(() => act(store));

        Assert.Contains("The response is not from a", failure.Message, StringComparison.Ordinal);
        Assert.Contains("any proxy on the way", failure.Message, StringComparison.Ordinal);
    }

    private static IVaultStore Open(string kind, ScriptedServer server) => kind == "S3"
        ? new S3VaultStore(
            new S3VaultOptions { Bucket = "vault", Endpoint = server.Address.AbsoluteUri, AccessKey = "a", SecretKey = "b" }, TimeProvider.System)
        : new AzureVaultStore(new AzureRegionStoreOptions { ConnectionString = server.ConnectionString, Container = "vault" }, TimeProvider.System);
}
