using System.Net;
using System.Net.Http.Headers;
using System.Text;

namespace OrleansPim.Tests.Silo.Hosting;

/// <summary>Goal: whoever guesses at passwords slows down nobody else, also behind a TLS proxy. Method: a real node, told what a proxy tells.</summary>
[Trait("Category", "Slow")]
public sealed class ForwardedAddressTests
{
    /// <summary>Enough to be paused on a machine that does ten things at once: one guess a second is looked at in any case.</summary>
    private const int Guesses = 200;

    /// <summary>Found by use: without the setting all phones have the proxy's address, and the guesses of one pause the new devices of all.</summary>
    [Fact]
    public async Task Guesses_from_one_address_behind_a_proxy_pause_no_other_address()
    {
        await using var node = new RunningNode { MoreArguments = ["--ForwardedHeaders_Enabled=true"] };
        await node.InitializeAsync();

        Assert.Equal(HttpStatusCode.TooManyRequests, await GuessOftenAsync(node, "203.0.113.7"));
        Assert.Equal(HttpStatusCode.Unauthorized, await GuessAsync(node, "203.0.113.8"));
    }

    [Fact]
    public async Task Named_proxy_is_believed_about_address_scheme_and_host()
    {
        await using var node = new RunningNode { MoreArguments = ["--Pim:Gateway:Proxies:0=10.0.0.0/8", "--Pim:Gateway:Proxies:1=127.0.0.1"] };
        await node.InitializeAsync();

        Assert.Contains("\"https://contacts.example\"", await DescribeAsync(node), StringComparison.Ordinal);
        Assert.Equal(HttpStatusCode.TooManyRequests, await GuessOftenAsync(node, "203.0.113.7"));
        Assert.Equal(HttpStatusCode.Unauthorized, await GuessAsync(node, "203.0.113.8"));

        // What a phone wrote there itself stands before what the proxies add, and one of them may pass on to another.
        Assert.True(await IsPausedAsync(node, "203.0.113.8, 203.0.113.7, 10.1.2.3"));
    }

    [Fact]
    public async Task Whoever_is_no_named_proxy_is_believed_nothing()
    {
        await using var node = new RunningNode { MoreArguments = ["--Pim:Gateway:Proxies:0=10.0.0.0/8"] };
        await node.InitializeAsync();

        Assert.DoesNotContain("contacts.example", await DescribeAsync(node), StringComparison.Ordinal);
        Assert.Equal(HttpStatusCode.TooManyRequests, await GuessOftenAsync(node, "203.0.113.7"));
        Assert.True(await IsPausedAsync(node, "203.0.113.8"));
    }

    // The one answer that has whole addresses in it.
    private static async Task<string> DescribeAsync(RunningNode node)
    {
        using var client = new HttpClient();
        client.DefaultRequestHeaders.Add("X-Forwarded-For", "203.0.113.9");
        client.DefaultRequestHeaders.Add("X-Forwarded-Proto", "https");
        client.DefaultRequestHeaders.Add("X-Forwarded-Host", "contacts.example");
        return await client.GetStringAsync(new Uri(node.Gateway, "/api/v1/openapi.json"), TestContext.Current.CancellationToken);
    }

    private static async Task<HttpStatusCode> GuessOftenAsync(RunningNode node, string address)
    {
        var code = HttpStatusCode.Unauthorized;
        for (var guess = 0; guess < Guesses && code == HttpStatusCode.Unauthorized; guess++)
            code = await GuessAsync(node, address);
        return code;
    }

    // In a pause one guess a second is still looked at, and few are no reason for a new one.
    private static async Task<bool> IsPausedAsync(RunningNode node, string address) =>
        (await Task.WhenAll(Enumerable.Range(0, 3).Select(_ => GuessAsync(node, address)))).Contains(HttpStatusCode.TooManyRequests);

    private static async Task<HttpStatusCode> GuessAsync(RunningNode node, string address)
    {
        using var client = new HttpClient();
        client.DefaultRequestHeaders.Add("X-Forwarded-For", address);
        client.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes("demo:wrong")));
        using var answer = await client.GetAsync(new Uri(node.Gateway, "/dav/"), TestContext.Current.CancellationToken);
        return answer.StatusCode;
    }
}
