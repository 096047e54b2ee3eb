using System.Diagnostics;
using System.Net;
using OrleansPim.Client.Administration;
using OrleansPim.ClusterTests.Data;
using OrleansPim.ClusterTests.Nodes;
using OrleansPim.ClusterTests.Replicas;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Phones;

namespace OrleansPim.ClusterTests.Faults;

/// <summary>Goal: lost regions are noticed and never believed. Method: a node as a process, and folders that vanish under it.</summary>
public sealed class RegionLossTests
{
    private const string Subscriber = "bob";

    /// <summary>Longer than by default, so that what a busy machine adds is small beside it.</summary>
    private static readonly TimeSpan ReplicaTimeout = TimeSpan.FromSeconds(8);

    /// <summary>One replica timeout, and the way there and back: a second timeout would not fit.</summary>
    private static readonly TimeSpan MaximumWait = 1.5 * ReplicaTimeout;

    /// <summary>Each region is deleted in turn, so the later rebuilds have to believe the earlier ones.</summary>
    [Fact]
    [Trait("Category", "Slow")]
    [Trait("Category", "Promise")]
    public async Task A_deleted_region_fails_no_write_and_is_refilled_before_it_votes_again()
    {
        await using var node = await NodeProcess.StartNewAsync();
        var client = PhoneSteps.NewPhone(node.Gateway, await ProvisionAsync(node));
        var resting = new ContactSource(seed: 11).Take(20);
        foreach (var contact in resting)
            await PutAsync(client, contact);
        var begun = Stopwatch.GetTimestamp();
        await using var load = await ClusterLoad.StartAsync(subscribers: 3, ClusterLoad.ShortPause, node);

        foreach (var region in NodeProcess.RegionNames)
        {
            await node.AllRegionsVoteAsync();
            var before = (await node.RegionAsync(region)).Incarnation;
            await load.EachAcknowledgesAsync(node.Log.ToString);
            node.DeleteRegion(region);
            await load.EachAcknowledgesAsync(node.Log.ToString);
            await Eventually.HoldsAsync($"{region} votes again, in another incarnation",
                async () => await node.RegionAsync(region) is { HasVote: true, Available: true } now && now.Incarnation != before, node.Log.ToString);
        }

        await load.EndAsync();
        Assert.True(load.Meter.FailedSince(begun) == 0, $"{load.Meter.BySecond(begun)}\n{node.Log}");
        await node.AllRegionsVoteAsync();
        await node.AllReplicasAreEqualAsync();

        // No region is what it was, and nothing is in memory any more: all of it came from what was refilled.
        await node.KillAsync();
        await node.StartAsync();
        foreach (var contact in resting)
            Assert.Equal(contact.Text, await client.ReadAsync("contacts", contact.Uid + ".vcf"));
        await load.AssertNothingLostAsync();
        await node.AllRegionsVoteAsync();
        await node.AllReplicasAreEqualAsync();
        Assert.Equal(0, await node.StopAsync());
        Assert.Empty(ReplicaComparison.Differences(node.ReadRegions()));
    }

    [Fact]
    [Trait("Category", "Slow")]
    [Trait("Category", "Promise")]
    public async Task Deletion_of_all_regions_stops_the_node_with_a_message_and_it_never_starts_as_new()
    {
        await using var node = await NodeProcess.StartNewAsync();
        var client = PhoneSteps.NewPhone(node.Gateway, await ProvisionAsync(node));
        await PutAsync(client, new ContactSource(seed: 13).Take(1)[0]);

        foreach (var region in NodeProcess.RegionNames)
            node.DeleteRegion(region);

        Assert.NotEqual(0, await node.WaitForExitAsync());
        Assert.True(node.Log.Contains("All region stores"), node.Log.ToString());

        node.Launch();
        Assert.NotEqual(0, await node.WaitForExitAsync());
    }

    [Fact]
    [Trait("Category", "Slow")]
    [Trait("Category", "Fault")]
    [Trait("Category", "Timed")]
    public async Task Two_regions_that_take_no_writes_answer_503_and_service_resumes_by_itself()
    {
        await using var node = await NodeProcess.StartNewAsync(("Pim__Replication__ReplicaTimeout", $"{ReplicaTimeout}"));
        var client = PhoneSteps.NewPhone(node.Gateway, await ProvisionAsync(node));
        var contacts = new ContactSource(seed: 14).Take(3);
        await PutAsync(client, contacts[0]);

        using (RegionLock.Take(node.RegionFolder("beta")))
        using (RegionLock.Take(node.RegionFolder("gamma")))
        {
            // The first meets a leader that has just lost its quorum, the second finds nobody to follow.
            for (var attempt = 0; attempt < 2; attempt++)
            {
                var clock = Stopwatch.StartNew();
                var refused = await client.TryPutContactAsync(contacts[1].Uid + ".vcf", contacts[1].Text);
                FaultTestSettings.AssertPromise(clock.Elapsed, MaximumWait);
                Assert.Equal(HttpStatusCode.ServiceUnavailable, refused?.Status);
                Assert.Contains("Retry-After", refused!.Headers);
            }
        }

        await Eventually.HoldsAsync("a write is acknowledged again", async () =>
        {
            var answer = await client.TryPutContactAsync(contacts[2].Uid + ".vcf", contacts[2].Text);
            return answer is { IsSuccess: true };
        }, node.Log.ToString);
        Assert.Equal(contacts[0].Text, await client.ReadAsync("contacts", contacts[0].Uid + ".vcf"));
        Assert.Equal(contacts[2].Text, await client.ReadAsync("contacts", contacts[2].Uid + ".vcf"));
    }

    [Fact]
    [Trait("Category", "Smoke")]
    public async Task One_region_that_takes_no_writes_is_noticed_by_nobody_but_the_operator()
    {
        await using var node = await NodeProcess.StartNewAsync();
        var client = PhoneSteps.NewPhone(node.Gateway, await ProvisionAsync(node));

        using (RegionLock.Take(node.RegionFolder("alpha")))
        {
            foreach (var contact in new ContactSource(seed: 16).Take(30))
                await PutAsync(client, contact);
        }

        // The laggard catches up by itself, without another write.
        await node.AllRegionsVoteAsync();
        await node.AllReplicasAreEqualAsync();
        Assert.Equal(0, await node.StopAsync());
        Assert.Empty(ReplicaComparison.Differences(node.ReadRegions()));
    }

    [Fact]
    [Trait("Category", "Slow")]
    [Trait("Category", "Promise")]
    public async Task A_node_restarted_with_one_region_of_three_serves_nothing_that_it_cannot_prove()
    {
        await using var node = await NodeProcess.StartNewAsync();
        var client = PhoneSteps.NewPhone(node.Gateway, await ProvisionAsync(node));
        var contact = new ContactSource(seed: 15).Take(1)[0];
        await PutAsync(client, contact);
        Assert.Equal(0, await node.StopAsync());

        MoveAway(node, "alpha");
        MoveAway(node, "gamma");
        node.Launch();
        await Eventually.HoldsAsync("the gateway answers", async () =>
        {
            var answer = await client.TryListAsync("contacts");
            Assert.True(answer is null or { Status: HttpStatusCode.ServiceUnavailable }, $"{answer?.Status}");
            return answer is not null;
        }, node.Log.ToString);

        MoveBack(node, "alpha");
        MoveBack(node, "gamma");
        await Eventually.HoldsAsync("the contact is served again", async () =>
        {
            var answer = await client.TryListAsync("contacts");
            return answer is { Status: HttpStatusCode.MultiStatus };
        }, node.Log.ToString);
        Assert.Equal(contact.Text, await client.ReadAsync("contacts", contact.Uid + ".vcf"));
    }

    private static Task<SubscriberAdded> ProvisionAsync(NodeProcess node) =>
        node.Administration.AddSubscriberAsync(Subscriber, "phone", TestContext.Current.CancellationToken);

    private static async Task PutAsync(Phone client, SampleItem item)
    {
        var answer = await client.TryPutContactAsync(item.Uid + ".vcf", item.Text);
        Assert.True(answer is { IsSuccess: true }, $"{item.Uid}: {answer?.Status}");
    }

    private static void MoveAway(NodeProcess node, string region) => Directory.Move(node.RegionFolder(region), node.RegionFolder(region) + ".away");

    private static void MoveBack(NodeProcess node, string region)
    {
        // Whatever was made in its place meanwhile gives way to the real one.
        if (Directory.Exists(node.RegionFolder(region)))
            Directory.Delete(node.RegionFolder(region), recursive: true);
        Directory.Move(node.RegionFolder(region) + ".away", node.RegionFolder(region));
    }
}
