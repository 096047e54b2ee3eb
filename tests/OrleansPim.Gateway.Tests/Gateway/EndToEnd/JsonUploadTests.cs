using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using OrleansPim.Contracts.Content;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Phones;

namespace OrleansPim.Tests.Gateway.EndToEnd;

/// <summary>PUT /content of the JSON API.</summary>
[Collection(nameof(GatewayTests))]
public sealed class JsonUploadTests(GatewayHost host)
{
    private const string Card = "kind=addressBook&collection=contacts&name=a.vcf";
    private const string Photo = "kind=photos&name=a.jpg";

    [Fact]
    public async Task The_retry_of_a_conditional_upload_gets_the_first_response_and_keeps_later_changes()
    {
        var phone = await host.NewPhoneAsync();
        var (portrait, address) = (Samples.Card("a", $"Ann\r\nPHOTO;ENCODING=b:{new string('A', 40_000)}"), Address(phone, Card));

        var first = await phone.SendAsync("PUT", address, portrait, ("If-None-Match", "*"));
        var tag = (string)first.Ok()["eTag"]!;
        Assert.Equal(portrait, (await phone.GetAsync(phone.Contacts + "a.vcf")).Text);
        (await phone.SendAsync("PUT", Address(phone, Card), Samples.Card("a", "Later"), ("If-Match", tag))).Ok();
        var retry = await phone.SendAsync("PUT", address, portrait, ("If-None-Match", "*"));
        var stale = await phone.SendAsync("PUT", Address(phone, Card), portrait, ("If-Match", $"\"{tag}\""));
        var exists = await phone.SendAsync("PUT", Address(phone, Card), portrait, ("If-None-Match", "*"));

        Assert.Equal((first.Text, "412 PreconditionFailed", "412 PreconditionFailed"), (retry.Text, stale.Problem(), exists.Problem()));
        Assert.Equal(Samples.Card("a", "Later"), (await phone.GetAsync(phone.Contacts + "a.vcf")).Text);
    }

    [Fact]
    public async Task Bad_input_gets_a_typed_error_and_stores_nothing()
    {
        var phone = await host.NewPhoneAsync();
        var card = Samples.Card("a");
        (string Expected, string Address, string Body, (string, string)[] Headers)[] cases =
        [
            ("400 InvalidRequest", phone.Api($"content?{Card}"), card, []),
            ("400 InvalidRequest", Address(phone, "kind=photos"), card, []),
            ("400 InvalidRequest", Address(phone, Card), card, [("If-Match", "no tag")]),
            ("400 InvalidRequest", Address(phone, Card), card, [("If-None-Match", "\"0\"")]),
            ("400 InvalidRequest", Address(phone, Photo), card, [("Content-Range", "bytes 0-1/2")]),
            ("409 CollectionMissing", Address(phone, Photo + "&collection=none"), "short", []),
            ("409 CollectionMissing", Address(phone, Photo + "&collection=none"), new string('x', 20_000), []),
            ("412 PreconditionFailed", Address(phone, Card), card, [("If-Match", "*")]),
            ("413 TooLarge", Address(phone, Card), Samples.Card("a", new string('x', GatewayHost.MaximumItemLength)), []),
            ("415 UnsupportedMediaType", Address(phone, Photo), card, [("Content-Encoding", "gzip")]),
            ("422 InvalidContent", Address(phone, Card), "no card", [("Content-Type", "text/vcard")]),
        ];

        foreach (var (expected, address, body, headers) in cases)
        {
            var answer = await phone.SendAsync("PUT", address, body, headers);
            Assert.True(answer.Problem() == expected, $"{address} {string.Join(' ', headers)}: {answer.Text}");
        }

        Assert.Equal(0, (long)(await phone.GetAsync(phone.Api("account"))).Ok()["bytes"]!);
    }

    [Theory]
    [InlineData(GatewayHost.SubscriberQuota + 1, "QuotaExceeded")]
    [InlineData(null, "TooLarge")]
    public async Task A_photo_beyond_the_quota_or_the_size_limit_is_refused_before_it_is_sent(long? length, string reason)
    {
        var phone = await host.NewPhoneAsync();
        using var client = await BeginAsync(phone, Address(phone, Photo), $"Content-Length: {length ?? ContentReference.LargestFile + 1}");

        Assert.Contains($"\"reason\":\"{reason}\"", await ReadProblemAsync(client), StringComparison.Ordinal);
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task A_photo_is_stored_while_it_arrives_and_an_interrupted_upload_leaves_no_item(bool isDisconnected)
    {
        var phone = await host.NewPhoneAsync();
        var (address, before, cancellation) = (Address(phone, Photo), CountChunks(), TestContext.Current.CancellationToken);
        var part = RandomNumberGenerator.GetBytes(ContentReference.ChunkLength * 3 / 2);
        using (var client = await BeginAsync(phone, address, "Transfer-Encoding: chunked"))
        {
            await client.GetStream().WriteAsync((byte[])[.. Encoding.ASCII.GetBytes($"{part.Length:x}\r\n"), .. part, .. "\r\n"u8], cancellation);

            // The request has not ended, so a gateway that buffered the body would never store a chunk.
            await Eventually.HoldsAsync("a chunk is stored", () => CountChunks() != before);
            if (!isDisconnected)
            {
                await client.GetStream().WriteAsync("not a chunk\r\n"u8.ToArray(), cancellation);
                Assert.Contains("\"reason\":\"UploadInterrupted\"", await ReadProblemAsync(client), StringComparison.Ordinal);
            }
        }

        Assert.Equal(404, (await phone.GetAsync(phone.Photos + "a.jpg")).Code);
        Assert.True((bool)(await phone.SendAsync("PUT", address, "whole", ("If-None-Match", "*"))).Ok()["created"]!);
        Assert.Equal("whole", (await phone.GetAsync(phone.Photos + "a.jpg")).Text);
    }

    private static string Address(Phone phone, string item) => phone.Api($"content?{item}&requestId={Guid.NewGuid()}");

    /// <summary>Reads up to the line with the JSON body, which ends with the first chunk of the response.</summary>
    private static async Task<string> ReadProblemAsync(TcpClient client)
    {
        using var reader = new StreamReader(client.GetStream());
        while (await reader.ReadLineAsync(TestContext.Current.CancellationToken) is { } line)
        {
            if (line.StartsWith('{'))
                return line;
        }

        return "The connection was closed without a problem document.";
    }

    private async Task<TcpClient> BeginAsync(Phone phone, string address, string framing)
    {
        var client = new TcpClient();
        await client.ConnectAsync(host.Address.Host, host.Address.Port, TestContext.Current.CancellationToken);
        var credentials = Convert.ToBase64String(Encoding.UTF8.GetBytes($"{phone.Subscriber.Value}:{phone.Password}"));
        var head = $"PUT {address} HTTP/1.1\r\nHost: {host.Address.Authority}\r\nAuthorization: Basic {credentials}\r\n{framing}\r\n\r\n";
        await client.GetStream().WriteAsync(Encoding.ASCII.GetBytes(head), TestContext.Current.CancellationToken);
        return client;
    }

    private int CountChunks() =>
        host.Cluster.Stores.SelectMany(store => store.TakeSnapshot()!.Keys).Distinct().Count(key => key.Value.StartsWith("content/", StringComparison.Ordinal));
}
