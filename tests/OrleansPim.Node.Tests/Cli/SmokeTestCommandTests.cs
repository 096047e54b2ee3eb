using OrleansPim.Cli.Commands;
using OrleansPim.Client.Administration;
using OrleansPim.Tests.Silo;

namespace OrleansPim.Tests.Cli;

/// <summary>Goal: <c>pim smoke-test</c> passes only if a contact is stored, and leaves no device behind. Method: a real node.</summary>
[Trait("Category", "Slow")]
public sealed class SmokeTestCommandTests(RunningNode node) : IClassFixture<RunningNode>
{
    [Fact]
    public async Task Test_passes_more_often_than_an_account_may_have_devices_and_fails_at_a_wrong_address()
    {
        for (var run = 0; run < 34; run++)
            (await CommandLine.RunAsync(node, "smoke-test", $"{node.Gateway}")).Succeeded();

        var wrong = await CommandLine.RunAsync(node, "smoke-test", $"{node.Administration}");

        Assert.Equal(1, wrong.ExitCode);
        Assert.Contains("could not be stored", wrong.Output, StringComparison.Ordinal);
        using var http = node.NewAdministrationClient();
        var account = await new AdministrationClient(http, node.Token).GetSubscriberAsync(SmokeTestCommand.Subscriber, TestContext.Current.CancellationToken);
        Assert.Empty(account.Devices);
    }

    [Fact]
    public async Task Address_without_a_scheme_is_a_usage_error() => Assert.Equal(2, (await CommandLine.RunAsync(node, "smoke-test", "pim.example")).ExitCode);
}
