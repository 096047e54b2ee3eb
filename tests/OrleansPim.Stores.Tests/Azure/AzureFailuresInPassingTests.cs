using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Azure.Core.Pipeline;
using Azure.Storage.Blobs;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair;
using OrleansPim.Replication.Stores;
using OrleansPim.Stores.Azure;
using OrleansPim.TestKit;

namespace OrleansPim.Tests.Stores.Azure;

/// <summary>Goal: an account that fails a request now and then is whole. Method: three containers of a real Azurite, of whose requests one in 200 fails on the way.</summary>
[Trait("Category", "Slow")]
public sealed class AzureFailuresInPassingTests(AzuriteFixture azurite) : IClassFixture<AzuriteFixture>
{
    private const int Segments = 600;

    private readonly SeededIdSource _ids = new(3);
    private readonly RegisterOptions _options = new() { ReplicaTimeout = TimeSpan.FromSeconds(30) };

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_deleted_container_is_filled_again_in_one_go_and_a_comparison_ends()
    {
        AzureRegionStoreOptions[] containers = [azurite.NewOptions(), azurite.NewOptions(), azurite.NewOptions()];
        var handlers = containers.Select((_, index) => new FlakyHandler(one: 200, seed: index)).ToArray();
        using var first = new HttpClient(handlers[0]);
        using var second = new HttpClient(handlers[1]);
        using var third = new HttpClient(handlers[2]);
        HttpClient[] clients = [first, second, third];
        var regions = new RegionSet([.. containers.Select((container, index) => new Region(
            new RegionName($"r{index}"), new AzureRegionStore(container, new HttpClientTransport(clients[index]), TimeProvider.System)))]);
        var supervisor = new RegionSupervisor(regions, _ids, TimeProvider.System, _options, new SupervisorOptions(), NullLogger.Instance);
        await FormAsync(supervisor);
        for (var number = 0; number < Segments; number++)
            await StoreAsync(containers, number);
        await new BlobContainerClient(containers[0].ConnectionString, containers[0].Container).DeleteAsync(cancellationToken: Stop);

        // As `pim region init --recreate` makes it, which somebody orders who knows that the other is gone for good.
        using (var anew = new AzureRegionStore(containers[0]) { MayReplaceDeleted = true })
            await anew.CreateAsync(Stop);
        await supervisor.InspectAsync(Stop);
        await supervisor.WaitForRebuildAsync();
        var scrubber = new RegionScrubber(regions, supervisor, _ids, TimeProvider.System, _options, new SupervisorOptions(), NullLogger.Instance);
        await supervisor.InspectAsync(Stop);
        await scrubber.ScrubNowAsync(Stop);

        Assert.True(regions.Regions[0].Standing.HasVote, supervisor.Statuses[0].Reason);
        Assert.Equal(ScrubStage.Done, scrubber.Progress.Stage);
        Assert.InRange(handlers.Sum(handler => handler.Failed), 5, int.MaxValue);
        var there = 0;
        await foreach (var _ in new BlobContainerClient(containers[0].ConnectionString, containers[0].Container).GetBlobsAsync(new() { Prefix = "segments/" }, Stop))
            there++;
        Assert.Equal(Segments, there);
    }

    // Whoever starts a deployment sees at once that it failed, and asks again.
    private static async Task FormAsync(RegionSupervisor supervisor)
    {
        while (!supervisor.HasQuorum)
        {
            try
            {
                await supervisor.FormAsync(Stop);
            }
            catch (Exception exception) when (exception is RegionUnavailableException or OrleansPim.Replication.Errors.ReplicationException)
            {
                Assert.False(Stop.IsCancellationRequested);
            }
        }
    }

    private static async Task StoreAsync(AzureRegionStoreOptions[] containers, int number)
    {
        var content = Encoding.UTF8.GetBytes(string.Create(CultureInfo.InvariantCulture, $"segment {number}"));
        var name = $"segments/s/{Convert.ToHexStringLower(SHA256.HashData(content))}";
        await Task.WhenAll(containers.Select(container =>
            new BlobContainerClient(container.ConnectionString, container.Container).UploadBlobAsync(name, BinaryData.FromBytes(content), Stop)));
    }
}
