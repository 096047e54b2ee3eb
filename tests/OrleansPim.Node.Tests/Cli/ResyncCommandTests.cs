using OrleansPim.Tests.Gateway.EndToEnd;
using OrleansPim.Tests.Silo;

namespace OrleansPim.Tests.Cli;

/// <summary>Goal: <c>pim subscriber resync</c> reaches exactly the chosen subscribers. Method: a real node.</summary>
[Trait("Category", "Slow")]
public sealed class ResyncCommandTests(RunningNode node) : IClassFixture<RunningNode>
{
    [Fact]
    public async Task Only_the_named_subscribers_change_and_the_resync_survives_a_restart()
    {
        var (ann, bob) = (await CommandLine.AddPhoneAsync(node, "ann"), await CommandLine.AddPhoneAsync(node, "bob"));
        var plain = (await ann.PutCardAsync("a.vcf", Samples.Card("a"))).ETag;
        await bob.PutCardAsync("a.vcf", Samples.Card("a"));
        var (ofAnn, ofBob) = ((await ann.SyncAsync(ann.Contacts, "")).SyncToken, (await bob.SyncAsync(bob.Contacts, "")).SyncToken);

        var run = await CommandLine.RunAsync(node, "subscriber", "resync", "ann", "nobody");
        await node.StopAsync();
        await node.StartAsync();
        await node.AwaitReadyAsync();
        (ann, bob) = (ann.At(node.Gateway), bob.At(node.Gateway));

        Assert.Equal(1, run.ExitCode);
        Assert.Contains("NOT DONE: nobody: No such subscriber", run.Output, StringComparison.Ordinal);
        Assert.Equal([ann.Contacts + "a.vcf"], (await ann.SyncAsync(ann.Contacts, ofAnn)).Hrefs);
        Assert.NotEqual(plain, (await ann.GetAsync(ann.Contacts + "a.vcf")).ETag);
        Assert.Equal((ofBob, plain), ((await bob.SyncAsync(bob.Contacts, ofBob)).SyncToken, (await bob.GetAsync(bob.Contacts + "a.vcf")).ETag));

        await CommandLine.AddPhoneAsync(node, "gone");
        (await CommandLine.RunAsync(node, "subscriber", "delete", "gone")).Succeeded();
        var all = await CommandLine.RunAsync(node, "subscriber", "resync", "--all", "--plain-etags");

        all.Succeeded();
        Assert.Contains("nothing to do: 1; not done: 0", all.Output, StringComparison.Ordinal);
        Assert.Equal([bob.Contacts + "a.vcf"], (await bob.SyncAsync(bob.Contacts, ofBob)).Hrefs);
        Assert.Equal(plain, (await ann.GetAsync(ann.Contacts + "a.vcf")).ETag);
    }

    [Fact]
    public async Task Tags_get_no_stamp_before_the_upgrade_is_finalized()
    {
        await using var upgraded = new RunningNode { MoreArguments = ["--Pim:Replication:FormsFinalized=false"] };
        await upgraded.InitializeAsync();
        await CommandLine.AddPhoneAsync(upgraded, "ann");

        var refused = await CommandLine.RunAsync(upgraded, "subscriber", "resync", "ann");

        Assert.Equal(1, refused.ExitCode);
        Assert.Contains("pim upgrade finalize", refused.Output, StringComparison.Ordinal);
        (await CommandLine.RunAsync(upgraded, "subscriber", "resync", "ann", "--plain-etags")).Succeeded();
        (await CommandLine.RunAsync(upgraded, "upgrade", "finalize", "--yes")).Succeeded();
        (await CommandLine.RunAsync(upgraded, "subscriber", "resync", "ann", "--photos")).Succeeded();
    }

    [Theory, InlineData(""), InlineData("ann --all"), InlineData("ann --photos --plain-etags")]
    public async Task Contradictory_arguments_are_refused(string arguments) =>
        Assert.Equal(2, (await CommandLine.RunAsync(node, ["subscriber", "resync", .. arguments.Split(' ', StringSplitOptions.RemoveEmptyEntries)])).ExitCode);
}
