using System.Net;
using OrleansPim.Client.Administration;
using OrleansPim.ClusterTests.Data;
using OrleansPim.ClusterTests.Nodes;
using OrleansPim.ClusterTests.Operators;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Phones;

namespace OrleansPim.ClusterTests.Clusters;

/// <summary>Goal: an upgrade from a release, and a rollback to it, lose nothing. Method: a real build of that release beside this one.</summary>
/// <param name="version">The release, as <c>.ci/release</c> names it.</param>
public abstract class ReleaseUpgradeTests(string version)
{
    private const int ContactsPerStep = 10;

    private readonly Queue<SampleItem> _unused = new(new ContactSource(seed: 52).Take(10 * ContactsPerStep));
    private readonly List<SampleItem> _acknowledged = [];

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Cluster_keeps_every_contact_through_a_rolling_upgrade_and_a_rollback()
    {
        var previous = Checkout.RequireRelease(version);
        await using var cluster = new ClusterProcesses();
        var init = cluster.NewOfProgram(previous, "init");
        init.Launch();
        Assert.Equal(0, await init.WaitForExitAsync());
        var (oldSilo, oldGateway) = (cluster.NewOfProgram(previous, "silo"), cluster.NewOfProgram(previous, "gateway"));
        var (newSilo, newGateway) = (cluster.NewSilo(), cluster.NewGateway());
        await Task.WhenAll(oldSilo.StartAsync(), oldGateway.StartAsync());
        var account = await oldSilo.Administration.AddSubscriberAsync("ann", "phone", Stop);
        await WriteAndReadAllAsync(oldGateway, account);

        // Both versions are members of one cluster, and then the old gateway calls the new silo.
        await newSilo.StartAsync();
        await WriteAndReadAllAsync(oldGateway, account);
        Assert.Equal(0, await oldSilo.StopAsync());
        await WriteAndReadAllAsync(oldGateway, account);

        await newGateway.StartAsync();
        Assert.Equal(0, await oldGateway.StopAsync());
        await WriteAndReadAllAsync(newGateway, account);

        // The rollback: the old silo reads what the new one stored, and the new gateway calls it.
        await oldSilo.StartAsync();
        Assert.Equal(0, await newSilo.StopAsync());
        await WriteAndReadAllAsync(newGateway, account);
        await oldSilo.AllRegionsVoteAsync();
    }

    [Fact]
    public async Task Upgraded_node_continues_the_old_vault_and_restores_the_backups_of_both_versions()
    {
        await using var node = new NodeProcess { Command = ["dotnet", Checkout.RequireRelease(version)] };
        await node.StartAsync();
        var untouched = await node.Administration.AddSubscriberAsync("bob", "phone", Stop);
        var bobsContact = _unused.Dequeue();
        var bobsPhone = PhoneSteps.NewPhone(node.Gateway, untouched);
        await PutAsync(node, bobsPhone, bobsContact);
        var account = await node.Administration.AddSubscriberAsync("ann", "phone", Stop);
        await WriteAndReadAllAsync(node, account);
        await BackUpAndStopAsync(node);

        node.Command = null;
        await node.StartAsync();
        await WriteAndReadAllAsync(node, account);
        await BackUpAndStopAsync(node);

        Directory.Delete(node.DataFolder, recursive: true);
        node.Set("Pim__Role", "restore");
        node.Launch();
        Assert.True(await node.WaitForExitAsync() == 0, node.Log.ToString());
        node.Unset("Pim__Role");
        await node.StartAsync();
        await WriteAndReadAllAsync(node, account);
        Assert.Equal(bobsContact.Text, await bobsPhone.ReadAsync("contacts", bobsContact.Uid + ".vcf"));
    }

    private static async Task BackUpAndStopAsync(NodeProcess node)
    {
        var vault = await node.Administration.RunVaultAsync(Stop);
        Assert.True(vault.Healthy, $"{vault}");
        Assert.Equal(0, await node.StopAsync());
    }

    private async Task WriteAndReadAllAsync(NodeProcess gateway, SubscriberAdded account)
    {
        var phone = PhoneSteps.NewPhone(gateway.Gateway, account);
        for (var index = 0; index < ContactsPerStep; index++)
        {
            var contact = _unused.Dequeue();
            await PutAsync(gateway, phone, contact);
            _acknowledged.Add(contact);
        }

        Assert.Equal(_acknowledged.Count, (await phone.NamesAsync("contacts")).Count);
        foreach (var contact in _acknowledged)
            Assert.Equal(contact.Text, await phone.ReadAsync("contacts", contact.Uid + ".vcf"));
    }

    // While a silo joins or leaves, a gateway may answer 503, and a phone then repeats its request. Any other failure fails the test.
    private static Task PutAsync(NodeProcess gateway, Phone phone, SampleItem contact) => Eventually.HoldsAsync("a contact is stored", async () =>
    {
        var answer = await phone.TryPutContactAsync(contact.Uid + ".vcf", contact.Text);
        Assert.True(answer is { IsSuccess: true } or { Status: HttpStatusCode.ServiceUnavailable }, $"{answer?.Status}\n{gateway.Log}");
        return answer is { IsSuccess: true };
    }, gateway.Log.ToString);
}
