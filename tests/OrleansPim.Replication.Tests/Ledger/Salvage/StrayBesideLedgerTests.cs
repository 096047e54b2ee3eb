using OrleansPim.Replication.Garbage;
using OrleansPim.Replication.Ledger.Salvage;
using OrleansPim.Replication.Stores;
using OrleansPim.Replication.Verification;
using OrleansPim.TestKit;

namespace OrleansPim.Tests.Replication.Ledger.Salvage;

/// <summary>
/// Goal: what somebody leaves beside a subscriber's blobs in one region keeps nobody from working on them. Method: one file there that no release would write, and then
/// what operators do: collect garbage, and go on without a head that is lost.
/// </summary>
public sealed class StrayBesideLedgerTests
{
    private static readonly CancellationToken Stop = CancellationToken.None;

    [Theory, InlineData("content/ann/stray"), InlineData("snapshots/ann/a/b"), InlineData("indexes/ann/00")]
    public Task Garbage_is_collected_all_the_same(string name) => RunAsync(async world =>
    {
        await world.Cluster.Stores[1].TryWriteAsync(new BlobKey(name), "a file"u8.ToArray(), null, Stop);

        Assert.NotNull(await CollectAsync(world));
        Assert.NotNull(world.Cluster.Stores[1].Peek(new BlobKey(name)));
    });

    [Fact]
    public Task Ledger_without_a_head_is_salvaged_all_the_same() => RunAsync(async world =>
    {
        await world.Cluster.Stores[1].TryWriteAsync(new BlobKey("segments/ann/stray"), "a file"u8.ToArray(), null, Stop);
        world.DeleteEverywhere(LedgerWorld.HeadKey);

        Assert.NotNull(await LedgerSalvage.OpenAsync(world.Settings, LedgerWorld.Id, TallyState.Empty, Stop));
    });

    private static Task RunAsync(Func<LedgerWorld, Task> test) => GrainScheduler.RunAsync(async () =>
    {
        var world = new LedgerWorld(seed: 35);
        await using (var ledger = await world.CreateAsync())
        {
            await world.FillAsync(ledger, 700, 300);
            await ledger.FlushAsync(TimeSpan.FromSeconds(1));
        }

        await test(world);
    });

    private static Task<CollectedGarbage?> CollectAsync(LedgerWorld world) => world.DriveAsync(
        new GarbageCollector<TallyState>(world.Settings, LedgerWorld.Id).RunAsync(
        async token =>
        {
            var findings = new VerificationFindings();
            var replicas = new ReplicaVerification(world.Settings, findings);
            await new LedgerVerification<TallyState>(LedgerWorld.Id, findings, replicas).RunAsync(token);
            return replicas.Named.ToHashSet();
        },
        TimeSpan.Zero,
        Stop));
}
