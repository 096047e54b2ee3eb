using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Clustering.Hosting;
using OrleansPim.Silo.Hosting;
using OrleansPim.Silo.Webhooks;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Network;
using OrleansPim.Tests.Cli;
using OrleansPim.Tests.Gateway.EndToEnd;

namespace OrleansPim.Tests.Silo.Webhooks;

/// <summary>Goal: a catch-up runs when it is needed, and only then. Method: stop and start a real node with a receiver.</summary>
[Trait("Category", "Slow")]
public sealed class WebhookNodeTests
{
    [Fact]
    public async Task Ordinary_restart_starts_no_catch_up_and_a_direct_restore_starts_one()
    {
        await using var receiver = new WebhookReceiver(FreePort.Take());
        await using var node = new RunningNode
        {
            MoreArguments = [$"--Pim:Webhook:Url={receiver.Url}", $"--Pim:Webhook:Secrets:0={receiver.Secret}", "--Pim:Webhook:AllowsPrivateAddress=true"],
        };
        await node.InitializeAsync();
        var phone = await CommandLine.AddPhoneAsync(node, "ann");
        Assert.Equal(0, (await CommandLine.RunAsync(node, "vault", "run")).ExitCode);
        (await phone.PutCardAsync("one.vcf", Samples.Card("one"))).EnsureSuccess();
        await node.StopAsync();
        Assert.Contains(receiver.Take(), change => $"{change.GetProperty("kinds")[0]}" == "addressBook");

        await node.InitializeAsync();
        Assert.Null(node.Node.Services.GetRequiredService<WebhookHeartbeat>().Own);
        await node.StopAsync();
        Assert.Empty(receiver.Take());

        using var error = new StringWriter();
        var restored = await NodeProgram.RunAsync(
            [
                "--Pim:Role=restore", $"--Pim:DataPath={node.DataPath}", $"--Pim:Vault:Path={node.Folder}/vault", "--Logging:LogLevel:Default=None",
                "--Pim:Restore:Subscriber=ann",
            ],
            TextWriter.Null,
            error);
        Assert.True(restored == 0, error.ToString());
        await node.InitializeAsync();
        await Eventually.HoldsAsync("the catch-up has reported the restore", () => receiver.HasSeen("ann"));
    }
}
