using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Microsoft.Extensions.Options;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Grains.Capacity;
using OrleansPim.Grains.Hosting;
using OrleansPim.Grains.Ledger;
using OrleansPim.Grains.Metering;
using OrleansPim.Grains.Subscribers;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Stores;
using OrleansPim.Stores.Azure;
using OrleansPim.Stores.S3;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Azurite;
using OrleansPim.TestKit.Metering;
using OrleansPim.TestKit.Regions;
using OrleansPim.TestKit.S3;

namespace OrleansPim.ClusterTests.Scale;

/// <summary>Goal: a hot commit and a cold poll cost the same requests in S3 as in Azure. Method: count what the HTTP stack sends to real servers.</summary>
[Trait("Category", "Slow")]
public sealed class CloudRequestTests
{
    private static readonly string[] Names = ["first", "second", "third"];

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Hot_commit_is_one_write_and_cold_poll_one_read_for_each_region_in_Azure()
    {
        Assert.SkipWhen(AzuriteProgram.Path is null, AzuriteProgram.Missing);
        await using var account = await AzuriteProcess.StartNewAsync(Stop);

        await AssertCountsAsync(account.Address, Names.Select(name => new AzureRegionStore(
            new AzureRegionStoreOptions { ConnectionString = account.ConnectionString, Container = name, MayCreateContainer = true })));
    }

    [Fact]
    public async Task Hot_commit_is_one_write_and_cold_poll_one_read_for_each_region_in_S3()
    {
        Assert.SkipWhen(S3Program.SeaweedFs.Path is null, S3Program.SeaweedFs.Missing);
        await using var server = await S3Process.StartNewAsync(Stop);
        await Task.WhenAll(Names.Select(name => server.CreateWritableBucketAsync(name, Stop)));
        var stores = Names.Select(name => new S3RegionStore(new S3RegionStoreOptions
        {
            Bucket = name,
            Endpoint = server.Endpoint,
            AccessKey = S3Process.AccessKey,
            SecretKey = S3Process.SecretKey,
            NetworkTimeoutMilliseconds = 60_000,
        })).ToList();
        await Task.WhenAll(stores.Select(store => store.ProbeAsync(Stop)));

        await AssertCountsAsync(new Uri(server.Endpoint), stores);
        stores.ForEach(store => store.Dispose());
    }

    private static Task AssertCountsAsync(Uri server, IEnumerable<IRegionStore> stores) => GrainScheduler.RunAsync(async () =>
    {
        await using var ledger = await ContactLedger.StartAsync(stores, Stop);
        using var meters = new TestMeters();
        await using (var grain = NewGrain(ledger.Settings, meters))
        {
            await grain.ProvisionAsync(new ProvisionRequest { RequestId = new RequestId(Guid.NewGuid()), Device = new DeviceId("phone") }, Stop);
            await grain.OnDeactivateAsync(default, Stop);
        }

        await ledger.CommitAsync(0, Stop);
        await ledger.FlushAsync();

        Assert.Equal("PUT PUT PUT", await RecordAsync(server, async () =>
        {
            await ledger.CommitAsync(1, Stop);
            await ledger.FlushAsync();
        }));
        Assert.Equal("GET GET GET", await RecordAsync(server, async () =>
        {
            await using var cold = NewGrain(ledger.Settings, meters);
            Assert.NotEmpty((await cold.GetInfoAsync(ReadConsistency.Bounded, Stop)).Collections);
        }));
    });

    private static SubscriberGrain NewGrain(LedgerSettings settings, TestMeters meters) => new(
        SubscriberId.Parse("ann"), settings, new GrainInstruments(meters), new NoWitness(), new MembershipWatch(settings.Time),
        new SiloCapacity(Options.Create(new PimGrainsOptions()), meters, settings.Ids, settings.Time));

    // Returns the method of each request to the server, including any that an SDK adds or repeats.
    private static async Task<string> RecordAsync(Uri server, Func<Task> work)
    {
        var methods = new ConcurrentQueue<object?>();
        using var listener = new MeterListener();
        listener.InstrumentPublished = static (instrument, self) =>
        {
            if (instrument.Name == "http.client.request.duration")
                self.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<double>((_, _, tags, _) =>
        {
            var named = tags.ToArray().ToDictionary();
            if (Equals(named.GetValueOrDefault("server.port"), server.Port))
                methods.Enqueue(named["http.request.method"]);
        });
        listener.Start();
        await work();
        return string.Join(' ', methods);
    }
}
