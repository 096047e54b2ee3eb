using OrleansPim.Silo.Hosting;
using OrleansPim.Tests.Cli;

namespace OrleansPim.Tests.Silo.Vault;

/// <summary>Goal: nobody changes an account unseen, by whichever way. Method: a real node's regions, and <c>pim vault restore ID --direct</c>, which asks no administration.</summary>
[Trait("Category", "Slow")]
public sealed class DirectOrderTests
{
    [Theory, InlineData(false), InlineData(true)]
    public async Task Restore_past_the_administration_is_among_the_orders_unless_it_only_looks(bool isDryRun)
    {
        await using var node = new RunningNode();
        await node.InitializeAsync();
        var phone = await CommandLine.AddPhoneAsync(node, "ann");
        Assert.Equal(0, (await CommandLine.RunAsync(node, "vault", "run")).ExitCode);
        await node.StopAsync();

        using var error = new StringWriter();
        var restored = await NodeProgram.RunAsync(
            [
                "--Pim:Role=restore", $"--Pim:DataPath={node.DataPath}", $"--Pim:Vault:Path={node.Folder}/vault", "--Logging:LogLevel:Default=None",
                "--Pim:Restore:Subscriber=ann", "--Pim:Restore:OnlyMissing=true", $"--Pim:Restore:DryRun={isDryRun}",
            ],
            TextWriter.Null,
            error);
        await node.InitializeAsync();
        var orders = await CommandLine.RunAsync(node, "audit", "list", "--for", "ann");
        var told = await phone.At(node.Gateway).GetAsync("/api/v1/subscribers/ann/orders");

        Assert.True(restored == 0, error.ToString());
        Assert.Equal(!isDryRun, orders.Output.Contains("(direct)", StringComparison.Ordinal));
        Assert.Equal(!isDryRun, told.Text.Contains("bring back what is missing of what the vault had last", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Repeated_restore_says_that_it_changed_nothing()
    {
        await using var node = new RunningNode();
        await node.InitializeAsync();
        var phone = await CommandLine.AddPhoneAsync(node, "ann");
        await phone.PutCardAsync("bob.vcf", "BEGIN:VCARD\r\nVERSION:3.0\r\nUID:bob\r\nFN:Bob\r\nEND:VCARD\r\n");
        Assert.Equal(0, (await CommandLine.RunAsync(node, "vault", "run")).ExitCode);
        var first = await CommandLine.RunAsync(node, "vault", "restore", "ann", "--to", "1");
        var second = await CommandLine.RunAsync(node, "vault", "restore", "ann", "--to", "1");
        var list = Path.Combine(node.Folder, "subscribers.txt");
        await File.WriteAllTextAsync(list, "ann\n", TestContext.Current.CancellationToken);
        var fromList = await CommandLine.RunAsync(node, "vault", "restore", "--from", list, "--to", "1");
        await node.StopAsync();

        using var direct = new StringWriter();
        await NodeProgram.RunAsync(
            [
                "--Pim:Role=restore", $"--Pim:DataPath={node.DataPath}", $"--Pim:Vault:Path={node.Folder}/vault", "--Logging:LogLevel:Default=None",
                "--Pim:Restore:Subscriber=ann", "--Pim:Restore:To=1",
            ],
            direct,
            direct);

        Assert.StartsWith("Restored 0 items and removed 1", first.Output, StringComparison.Ordinal);
        Assert.Contains("nothing was changed", fromList.Output, StringComparison.Ordinal);
        Assert.All(
            [second.Output, direct.ToString()],
            output => Assert.Contains("nothing was changed. To repeat it, wait five minutes.", output, StringComparison.Ordinal));
    }
}
