using System.Text.Json;
using OrleansPim.Tests.Silo;

namespace OrleansPim.Tests.Cli;

/// <summary>Goal: people with names and roles instead of one token for all. Method: one journey with <c>pim</c> against a running node.</summary>
[Collection(NodeCollection.Name)]
public sealed class OperatorCommandTests(RunningNode node)
{
    [Fact]
    public async Task Person_is_named_works_within_the_role_and_is_revoked()
    {
        var added = await CommandLine.RunAsync(node, "operator", "add", "mia", "--role", "support", "--days", "7", "--json");
        using var answer = JsonDocument.Parse(added.Output);
        var token = answer.RootElement.GetProperty("token").GetString()!;
        await CommandLine.RunAsync(node, "subscriber", "add", "helped-by-mia");

        var helped = await CommandLine.RunAsync(node, "device", "add", "helped-by-mia", "tablet", "--token", token, "--reason", "lost phone");
        var refused = await CommandLine.RunAsync(node, "region", "quarantine", "alpha", "--token", token);
        var twice = await CommandLine.RunAsync(node, "operator", "add", "mia", "--role", "owner");
        var listed = await CommandLine.RunAsync(node, "operator", "list");
        var revoked = await CommandLine.RunAsync(node, "operator", "revoke", "mia");
        var late = await CommandLine.RunAsync(node, "device", "list", "helped-by-mia", "--token", token);

        Assert.Equal((0, 0, 6, 0, 0), (added.ExitCode, helped.ExitCode, twice.ExitCode, listed.ExitCode, revoked.ExitCode));
        Assert.Equal(5, refused.ExitCode);
        Assert.Contains("This request needs the role operator, but mia has the role support.", refused.Error, StringComparison.Ordinal);
        Assert.Contains("mia", listed.Output, StringComparison.Ordinal);
        Assert.DoesNotContain(token, listed.Output, StringComparison.Ordinal);
        Assert.Equal(5, late.ExitCode);
        Assert.Contains("needs a bearer token with the role support", late.Error, StringComparison.Ordinal);
    }

    /// <summary>Who tries doors is worth a question, and who left the company even more.</summary>
    [Fact]
    public async Task Whoever_wants_more_than_allowed_or_comes_with_a_revoked_token_is_noted_down()
    {
        using var added = JsonDocument.Parse((await CommandLine.RunAsync(node, "operator", "add", "leo", "--role", "viewer", "--json")).Output);
        var token = added.RootElement.GetProperty("token").GetString()!;

        var refused = await CommandLine.RunAsync(node, "region", "quarantine", "alpha", "--token", token);
        await CommandLine.RunAsync(node, "operator", "revoke", "leo");
        var late = await CommandLine.RunAsync(node, "status", "--token", token);
        var listed = await CommandLine.RunAsync(node, "audit", "list", "--by", "leo", "--json");

        Assert.Equal((5, 5), (refused.ExitCode, late.ExitCode));
        Assert.Contains("leo's token was revoked at ", late.Error, StringComparison.Ordinal);
        using var orders = JsonDocument.Parse(listed.Output);
        Assert.Equal(
            ["was refused GET /admin/regions: the token was revoked", "was refused POST /admin/regions/{name}/quarantine: it needs the role operator"],
            orders.RootElement.EnumerateArray().Select(order => order.GetProperty("what").GetString()));
    }

    [Theory]
    [InlineData("operator", "add", "Mia", "--role", "support")]
    [InlineData("operator", "add", "admin.token", "--role", "owner")]
    [InlineData("operator", "add", "eve", "--role", "queen")]
    [InlineData("operator", "add", "eve", "--role", "owner", "--days", "367")]
    public async Task Malformed_order_is_refused(params string[] arguments) =>
        Assert.Equal(2, (await CommandLine.RunAsync(node, arguments)).ExitCode);
}
