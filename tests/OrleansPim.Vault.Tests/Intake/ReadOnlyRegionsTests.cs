using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Stores;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Regions;
using OrleansPim.Tests.Grains.Subscribers;
using OrleansPim.Vault.Intake;

namespace OrleansPim.Tests.Vault.Intake;

/// <summary>Goal: the vault's listings get past slow empty pages. Method: a store that times out after each empty page.</summary>
public sealed class ReadOnlyRegionsTests
{
    private const int EmptyPages = 2 * BoundedRetry.MaximumAttempts;

    [Fact]
    public Task A_listing_resumes_after_empty_pages_instead_of_restarting() => GrainScheduler.RunAsync(async () =>
    {
        var ann = new SubscriberWorld(new SimulatedCluster(3, seed: 67));
        await ann.ProvisionAsync();
        await ann.Cluster.DriveAsync(ann.Ledger.FlushAsync(TimeSpan.FromMinutes(1)));
        var slow = new SlowPages(ann.Cluster.Stores[0]);
        var region = new Region(new RegionName("slow"), new ReadOnlyRegionStore(slow));

        var page = await ann.Cluster.DriveAsync(
            LedgerListing.ReadPageAsync(ann.Ledger.Settings, region, LedgerKeys.HeadPrefix, after: null, TestContext.Current.CancellationToken));

        Assert.Single(page.Blobs);
        Assert.Equal(EmptyPages + 1, slow.Requests);
    });

    private sealed class SlowPages(IRegionStore store) : IRegionStore
    {
        public int Requests { get; private set; }

        public ValueTask<BlobPage> ListAsync(string prefix, BlobKey? after, int limit, CancellationToken cancellationToken) =>
            ListAsync(prefix, after, limit, new ListingCursor(), cancellationToken);

        public async ValueTask<BlobPage> ListAsync(string prefix, BlobKey? after, int limit, ListingCursor cursor, CancellationToken cancellationToken)
        {
            Requests++;
            if (cursor.EmptyPages == EmptyPages)
                return await store.ListAsync(prefix, after, limit, cancellationToken);
            cursor.Advance("next");
            throw new RegionUnavailableException(RegionFailure.TimedOut, "The next page took too long.");
        }

        public ValueTask<Blob?> ReadAsync(BlobKey key, CancellationToken cancellationToken) => store.ReadAsync(key, cancellationToken);

        public ValueTask<BlobVersion?> TryWriteAsync(BlobKey key, ReadOnlyMemory<byte> content, BlobVersion? expected, CancellationToken cancellationToken) =>
            throw new NotSupportedException();

        public ValueTask<bool> TryDeleteAsync(BlobKey key, BlobVersion expected, CancellationToken cancellationToken) => throw new NotSupportedException();

        public ValueTask CreateAsync(CancellationToken cancellationToken) => throw new NotSupportedException();
    }
}
