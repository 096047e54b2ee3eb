using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using OrleansPim.Clustering.Hosting;
using OrleansPim.Replication.Register;
using OrleansPim.Stores.S3;
using OrleansPim.Tests.Clustering.Clusters;
using OrleansPim.Tests.Stores.S3;

namespace OrleansPim.Tests.Clustering.Storage;

/// <summary>Goal: another Orleans application stores its grain state on S3 regions. Method: a real silo, and three buckets of SeaweedFS.</summary>
[Trait("Category", "Slow")]
public sealed class StorageOnS3Tests(S3Fixture s3)
{
    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Grain_state_survives_a_restart_and_the_loss_of_a_bucket()
    {
        S3RegionStoreOptions[] buckets = [await s3.NewBucketAsync(), await s3.NewBucketAsync(), await s3.NewBucketAsync()];

        Assert.Equal(1, await CountInNewSiloAsync(buckets, mayForm: true));
        await (await s3.GetAsync()).DeleteBucketAsync(buckets[0].Bucket, Stop);

        Assert.Equal(2, await CountInNewSiloAsync(buckets, mayForm: false));
    }

    private static async Task<int> CountInNewSiloAsync(S3RegionStoreOptions[] buckets, bool mayForm)
    {
        var builder = Host.CreateApplicationBuilder();
        builder.Logging.ClearProviders();

        // Other tests share the processors.
        builder.Services.Configure<RegisterOptions>(options => options.ReplicaTimeout = TimeSpan.FromSeconds(20));
        builder.Services.AddQuorumRegions(regions =>
        {
            regions.MayForm = mayForm;
            foreach (var bucket in buckets)
                regions.Add(bucket.Bucket, _ => new S3RegionStore(bucket));
        });
        builder.UseOrleans(silo => silo.UseLocalhostClustering(FreePort.Take(), FreePort.Take()).AddQuorumGrainStorage("counters"));
        using var host = builder.Build();
        await host.StartAsync(Stop);
        var count = await host.Services.GetRequiredService<IGrainFactory>().GetGrain<ICounterGrain>("ann").AddAsync();
        await host.StopAsync(Stop);
        return count;
    }
}
