using Azure.Storage.Blobs;
using Azure.Storage.Blobs.Specialized;
using OrleansPim.Replication.Stores;
using OrleansPim.Stores.Azure;

namespace OrleansPim.Tests.Stores.Azure;

/// <summary>Goal: what is written all the time leaves no versions, and tells all the same that a container was put back. Method: a <see cref="ProtectedAccount"/>.</summary>
[Trait("Category", "Slow")]
public sealed class AzurePulseTests(ProtectedAccountFixture fixture) : IClassFixture<ProtectedAccountFixture>, IAsyncLifetime
{
    private const int Beats = 40;

    private ProtectedAccount _account = null!;
    private AzureRegionStoreOptions _options = null!;
    private AzureRegionStore _store = null!;

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        _account = fixture.Account;
        (_account.Immutability, _account.Containers) = (Immutability.None, ContainerState.There);
        _options = fixture.NewOptions();
        _store = new AzureRegionStore(_options);
        await _store.CreateAsync(Stop);
    }

    public ValueTask DisposeAsync()
    {
        _store?.Dispose();
        return ValueTask.CompletedTask;
    }

    [Fact]
    public async Task The_pulse_is_written_like_any_blob_leaves_no_versions_and_is_in_no_listing()
    {
        BlobVersion? version = null;
        for (var beat = 1; beat <= Beats; beat++)
        {
            var before = version;
            version = await _store.TryWriteAsync(IRegionStore.Pulse, Content(beat), before, Stop);
            Assert.NotNull(version);
            Assert.Null(await _store.TryWriteAsync(IRegionStore.Pulse, Content(0), before, Stop));
        }

        var blob = await _store.ReadAsync(IRegionStore.Pulse, Stop);
        Assert.Equal(Content(Beats), blob!.Value.Content.ToArray());
        Assert.Equal(version, blob.Value.Version);
        Assert.InRange(_account.Versions(_options.Container!), 0, 2);
        Assert.Empty((await _store.ListAsync("", null, 10, Stop)).Blobs);
    }

    /// <summary>Two first beats with the same count would look like a store that went back in time, and take its vote.</summary>
    [Fact]
    public async Task Of_many_who_make_the_pulse_at_once_one_succeeds()
    {
        const int Makers = 6, Rounds = 15;
        for (var round = 0; round < Rounds; round++)
        {
            using var store = new AzureRegionStore(fixture.NewOptions());
            await store.CreateAsync(Stop);

            var made = await Task.WhenAll(Enumerable.Range(1, Makers).Select(async maker =>
            {
                await Task.Delay(maker * round, Stop);
                return await store.TryWriteAsync(IRegionStore.Pulse, Content(maker), null, Stop);
            }));

            Assert.Single(made, version => version is not null);
        }
    }

    /// <summary>A finite lease does not guard the pulse, so it stands for the lease that another writer takes just after the check.</summary>
    [Fact]
    public async Task A_guard_that_another_writer_has_just_leased_is_no_failure()
    {
        var guard = new BlobContainerClient(_options.ConnectionString, _options.Container).GetBlobClient("cluster/pulse.guard");
        await guard.UploadAsync(BinaryData.Empty, Stop);
        await guard.GetBlobLeaseClient("70696d20-7075-6c73-6520-677561726400").AcquireAsync(TimeSpan.FromSeconds(60), cancellationToken: Stop);

        Assert.NotNull(await _store.TryWriteAsync(IRegionStore.Pulse, Content(1), null, Stop));

        Assert.Equal(Content(1), (await _store.ReadAsync(IRegionStore.Pulse, Stop))!.Value.Content.ToArray());
    }

    /// <summary>Two raises to one count would look like a copy that was put back, and take the region's vote.</summary>
    [Fact]
    public async Task Of_many_who_raise_what_they_have_read_one_succeeds_each_time()
    {
        const int Raisers = 6, Raises = 60;
        await _store.TryWriteAsync(IRegionStore.Pulse, Count(1), null, Stop);

        var raised = await Task.WhenAll(Enumerable.Range(0, Raisers).Select(async _ =>
        {
            var counts = new List<int>();
            for (var raise = 0; raise < Raises; raise++)
            {
                var read = (await _store.ReadAsync(IRegionStore.Pulse, Stop))!.Value;
                var next = BitConverter.ToInt32(read.Content.Span) + 1;
                if (await _store.TryWriteAsync(IRegionStore.Pulse, Count(next), read.Version, Stop) is not null)
                    counts.Add(next);
            }

            return counts;
        }));

        var all = raised.SelectMany(counts => counts).Order().ToList();
        Assert.Equal(Enumerable.Range(2, all.Count), all);
    }

    [Fact]
    public async Task A_container_cannot_be_put_back_in_time_before_a_lease_is_broken_and_then_shows_no_pulse()
    {
        await _store.TryWriteAsync(new BlobKey("heads/s"), "old"u8.ToArray(), null, Stop);
        var pulse = await _store.TryWriteAsync(IRegionStore.Pulse, Content(1), null, Stop);
        var then = await _account.CopyBlocksAsync(_options.Container!, Stop);
        await _store.TryWriteAsync(new BlobKey("heads/t"), "new"u8.ToArray(), null, Stop);

        Assert.False(await _account.TryRestoreBlocksAsync(_options.Container!, then, Stop));
        Assert.NotNull(await _store.ReadAsync(IRegionStore.Pulse, Stop));
        await new BlobContainerClient(_options.ConnectionString, _options.Container).GetBlobClient("cluster/pulse.guard").GetBlobLeaseClient().BreakAsync(TimeSpan.Zero, cancellationToken: Stop);
        Assert.True(await _account.TryRestoreBlocksAsync(_options.Container!, then, Stop));

        Assert.Null(await _store.ReadAsync(new BlobKey("heads/t"), Stop));
        Assert.Null(await _store.ReadAsync(IRegionStore.Pulse, Stop));

        // A store that was rebuilt counts anew.
        Assert.NotNull(await _store.TryWriteAsync(IRegionStore.Pulse, Content(2), null, Stop));
        Assert.Null(await _store.TryWriteAsync(IRegionStore.Pulse, Content(3), pulse, Stop));
        Assert.Equal(Content(2), (await _store.ReadAsync(IRegionStore.Pulse, Stop))!.Value.Content.ToArray());
        Assert.False(await _account.TryRestoreBlocksAsync(_options.Container!, then, Stop));
    }

    /// <summary>A late first write finds the lease broken. The retention stands for any failure between its lease and its pages.</summary>
    [Fact]
    public async Task A_first_write_that_fails_after_a_restore_does_not_bring_the_old_pulse_back()
    {
        await _store.TryWriteAsync(IRegionStore.Pulse, Content(7), null, Stop);
        var then = await _account.CopyBlocksAsync(_options.Container!, Stop);
        var guard = new BlobContainerClient(_options.ConnectionString, _options.Container).GetBlobClient("cluster/pulse.guard");
        await guard.GetBlobLeaseClient().BreakAsync(TimeSpan.Zero, cancellationToken: Stop);
        Assert.True(await _account.TryRestoreBlocksAsync(_options.Container!, then, Stop));
        Assert.Null(await _store.ReadAsync(IRegionStore.Pulse, Stop));

        _account.Immutability = Immutability.ContainerRetention;
        Assert.Null(await _store.TryWriteAsync(IRegionStore.Pulse, Content(1), null, Stop));

        Assert.Null(await _store.ReadAsync(IRegionStore.Pulse, Stop));
    }

    /// <summary>Then the witness that everybody knows goes on alone.</summary>
    [Fact]
    public async Task Where_nothing_may_be_written_again_there_is_no_pulse_and_no_failure()
    {
        _account.Immutability = Immutability.ContainerRetention;

        Assert.Null(await _store.TryWriteAsync(IRegionStore.Pulse, Content(1), null, Stop));
        Assert.Null(await _store.ReadAsync(IRegionStore.Pulse, Stop));
    }

    private static byte[] Count(int count) => BitConverter.GetBytes(count);

    private static byte[] Content(int beat) => System.Text.Encoding.UTF8.GetBytes($"beat {beat}{new string('.', 600)}");
}
