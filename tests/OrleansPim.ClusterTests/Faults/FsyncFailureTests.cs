using OrleansPim.ClusterTests.Data;
using OrleansPim.ClusterTests.Nodes;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Disks;
using OrleansPim.TestKit.Phones;

namespace OrleansPim.ClusterTests.Faults;

/// <summary>
/// Goal: what is acknowledged after the disk of all regions failed once survives a power cut. Method: a node on a disk that treats a failed fsync as Linux
/// does, and that shows afterwards what it really holds.
/// </summary>
[Trait("Category", "Slow")]
public sealed class FsyncFailureTests
{
    [Theory, InlineData("fail"), InlineData("kill")]
    public async Task Contacts_acknowledged_after_all_regions_failed_to_synchronise_survive_a_power_cut(string failure)
    {
        using var disk = await ForgetfulDisk.TryMakeAsync(TestContext.Current.CancellationToken);
        Assert.SkipWhen(disk is null, ForgetfulDisk.Missing);
        await using var node = await NodeProcess.StartNewAsync(disk!.Settings);
        var account = await node.Administration.AddSubscriberAsync("carol", "phone", TestContext.Current.CancellationToken);
        var client = PhoneSteps.NewPhone(node.Gateway, account);
        var contacts = new ContactSource(seed: 7).Take(10).ToList();
        await PutAsync(client, contacts.Take(5));

        // The witness writes to every region every 2 s, whoever else does.
        foreach (var region in NodeProcess.RegionNames)
            disk.Ask(region, "wal", failure);
        await Eventually.HoldsAsync("every region has failed once",
            () => Task.FromResult(node.HasExited || !NodeProcess.RegionNames.Any(region => disk.IsAsked(region, "wal", failure))), node.Log.ToString);
        if (failure == "kill")
        {
            await node.WaitForExitAsync();
            foreach (var region in NodeProcess.RegionNames)
                disk.Heal(region, "wal", failure);
            await node.StartAsync();
        }

        await PutAsync(client, contacts.Skip(5));
        await node.KillAsync();
        await disk.CutPowerAsync(NodeProcess.RegionNames.Select(node.RegionFolder), TestContext.Current.CancellationToken);

        await node.StartAsync();
        foreach (var contact in contacts)
            Assert.Equal(contact.Text, await client.ReadAsync("contacts", contact.Uid + ".vcf"));
        await node.AllRegionsVoteAsync();
        await node.AllReplicasAreEqualAsync();
    }

    // What was not answered with success is sent again, as phones do.
    private static async Task PutAsync(Phone client, IEnumerable<SampleItem> contacts)
    {
        foreach (var contact in contacts)
        {
            await Eventually.HoldsAsync($"{contact.Uid} is acknowledged", async () =>
            {
                var answer = await client.TryPutContactAsync(contact.Uid + ".vcf", contact.Text);
                return answer is { IsSuccess: true };
            });
        }
    }
}
