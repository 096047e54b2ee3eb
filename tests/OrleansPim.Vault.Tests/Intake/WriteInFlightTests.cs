using OrleansPim.Replication.Stores;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Regions;
using OrleansPim.Tests.Grains.State;
using OrleansPim.Tests.Grains.Subscribers;
using OrleansPim.Tests.Replication.Repair;
using OrleansPim.Vault.Intake;

namespace OrleansPim.Tests.Vault.Intake;

/// <summary>
/// Goal: a busy service has a healthy vault. Method: one region is lost, and a commit reaches the second of the others after the vault has read its head.
/// </summary>
public sealed class WriteInFlightTests : IDisposable
{
    private static readonly Dictionary<string, byte[]> NoSecrets = [];

    private readonly VaultSample _vault = new();
    private readonly SimulatedCluster _cluster = new(3, seed: 71);
    private readonly HookedRegionStore _slow;

    public WriteInFlightTests() => _slow = new HookedRegionStore(_cluster.Faults[1]);

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public void Dispose() => _vault.Dispose();

    [Fact]
    public Task A_backup_waits_for_a_commit_in_flight() => GrainScheduler.RunAsync(async () =>
    {
        var ann = await ProvisionAsync("ann");
        await using var writer = await OpenAsync();
        ArriveAfterReads(3, await BeginCommitAsync(ann));

        var run = await _cluster.DriveAsync(writer.RunAsync(NoSecrets, Stop));

        Assert.Empty(run.Postponed);
        Assert.Equal(2, writer.Index.Tips.Subscribers["ann"].Tip.Sequence);
    });

    [Fact]
    public Task A_backup_waits_for_a_creation_in_flight() => GrainScheduler.RunAsync(async () =>
    {
        _cluster.Lose(2);
        var (hooked, blank) = (new HookedRegionStore(_cluster.Faults[1]), default(IReadOnlyDictionary<BlobKey, Blob>));
        hooked.BeforeWrite = (key, _, expected) => blank ??= key.Value == "heads/ann" && expected is not null ? _cluster.Stores[1].TakeSnapshot() : null;
        var ann = new SubscriberWorld(_cluster, _cluster.NewProcess(_cluster.NewSeals(), index => index == 1 ? hooked : _cluster.Faults[index]));
        await _cluster.DriveAsync(ann.ProvisionAsync());
        ArriveAfterReads(3, _cluster.Stores[1].TakeSnapshot()!);
        _cluster.Stores[1].Restore(blank!);
        await using var writer = await OpenAsync();

        Assert.Empty((await _cluster.DriveAsync(writer.RunAsync(NoSecrets, Stop))).Postponed);
        Assert.Equal(1, writer.Index.Tips.Subscribers["ann"].Tip.Sequence);
    });

    [Fact]
    public Task A_restore_test_waits_for_a_commit_in_flight() => GrainScheduler.RunAsync(async () =>
    {
        var ann = await ProvisionAsync("ann");
        await using var writer = await OpenAsync();
        await _cluster.DriveAsync(writer.RunAsync(NoSecrets, Stop));
        ArriveAfterReads(3, await BeginCommitAsync(ann));

        var note = await _cluster.DriveAsync(writer.RehearseAsync(TimeSpan.FromMinutes(5), Stop));

        Assert.Empty(note.Differing);
        Assert.Equal("ann", note.Last);
    });

    [Fact]
    public Task A_backup_does_not_wait_for_each_of_many_abandoned_commits() => GrainScheduler.RunAsync(async () =>
    {
        var subscribers = new List<SubscriberWorld>();
        foreach (var index in Enumerable.Range(0, 100))
            subscribers.Add(await ProvisionAsync($"user-{index}"));
        var (before, reads) = (_cluster.Stores[1].TakeSnapshot()!, 0);
        foreach (var subscriber in subscribers)
            await _cluster.DriveAsync(subscriber.ChangeAsync(StateWorld.NewContact("bob", body: "bob")));
        _cluster.Stores[1].Restore(before);
        _cluster.Lose(2);
        _slow.AfterRead = _ => reads++;
        await using var writer = await OpenAsync();

        var run = await _cluster.DriveAsync(writer.RunAsync(NoSecrets, Stop));

        Assert.Equal(100, run.Postponed.Count);
        Assert.InRange(reads, 100, 400);
    });

    private async Task<SubscriberWorld> ProvisionAsync(string id)
    {
        var subscriber = new SubscriberWorld(_cluster, id: id);
        await subscriber.ProvisionAsync();
        await _cluster.DriveAsync(subscriber.Ledger.FlushAsync(TimeSpan.FromMinutes(1)));
        return subscriber;
    }

    private Task<VaultWriter> OpenAsync()
    {
        var regions = _cluster.NewProcess(_cluster.NewSeals(), index => index == 1 ? _slow : _cluster.Faults[index]);
        return VaultWriter.OpenAsync(new SubscriberWorld(_cluster, regions).Ledger.Settings, _vault.Store, VaultSample.Deployment, Stop);
    }

    // Returns what the slow region holds once the commit has arrived.
    private async Task<IReadOnlyDictionary<BlobKey, Blob>> BeginCommitAsync(SubscriberWorld subscriber)
    {
        _cluster.Lose(2);
        var before = _cluster.Stores[1].TakeSnapshot()!;
        await _cluster.DriveAsync(subscriber.ChangeAsync(StateWorld.NewContact("bob", body: "bob")));
        var after = _cluster.Stores[1].TakeSnapshot()!;
        _cluster.Stores[1].Restore(before);
        return after;
    }

    private void ArriveAfterReads(int reads, IReadOnlyDictionary<BlobKey, Blob> blobs) => _slow.AfterRead = key =>
    {
        if (key.Value == "heads/ann" && --reads == 0)
            _cluster.Stores[1].Restore(blobs);
    };
}
