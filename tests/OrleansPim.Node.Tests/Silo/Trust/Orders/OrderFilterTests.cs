using System.Net;
using System.Net.Http.Json;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Silo.Hosting;
using OrleansPim.Silo.Security.Audit;

namespace OrleansPim.Tests.Silo.Trust.Orders;

/// <summary>Goal: what is noted down, and what a second person reads, is what will happen. Method: the routes of a running node.</summary>
[Collection(NodeCollection.Name)]
public sealed class OrderFilterTests(RunningNode node)
{
    [Fact]
    public async Task List_that_is_too_long_is_refused_before_it_fills_the_list_of_orders()
    {
        using var client = node.NewAdministrationClient();
        var ids = Enumerable.Range(0, 100_000).Select(number => $"subscriber-{number}");

        using var answer = await client.PostAsJsonAsync(new Uri("/admin/accept-loss", UriKind.Relative), ids, TestContext.Current.CancellationToken);

        Assert.Equal(HttpStatusCode.BadRequest, answer.StatusCode);
    }

    [Theory]
    [InlineData("?to=2026-01-02", "make everything as the vault had it at 2026-01-02")]
    [InlineData("?to=7&onlyMissing=true", "bring back what is missing of what the vault had at 7")]
    [InlineData("", "make everything as the vault had it last")]
    public void Restore_from_the_vault_says_to_which_time(string query, string expected)
    {
        var http = new DefaultHttpContext();
        http.Request.QueryString = new QueryString(query);

        var texts = node.Node.Services.GetRequiredService<AdministrationServer>().Endpoints.OfType<RouteEndpoint>()
            .Where(route => route.RoutePattern.RawText!.StartsWith("/admin/vault/restores", StringComparison.Ordinal)).Select(route => route.Metadata.GetRequiredMetadata<OrderText>().Of(http.Request));

        Assert.Equal([expected, expected], texts);
    }
}
