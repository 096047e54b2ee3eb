using Google.Protobuf;
using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Ledger.Upkeep;
using OrleansPim.TestKit;

namespace OrleansPim.Tests.Replication.Ledger.Upkeep;

public sealed class IdleUpkeepTests
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(1);

    private readonly LedgerWorld _world = new(seed: 1);

    [Theory, InlineData(false), InlineData(true)]
    public Task Changes_that_come_one_per_activation_leave_a_short_tail_and_no_unreferenced_blob(bool isClosedAtOnce) => GrainScheduler.RunAsync(async () =>
    {
        var contents = Enumerable.Range(0, 60).Select(number => $"{number}:".PadRight(1_200, 'x')).ToArray();
        var (snapshots, segments) = (new HashSet<ByteString>(), new HashSet<ByteString>());
        foreach (var content in contents)
        {
            await using var ledger = await _world.CreateAsync();
            await _world.AppendAsync(ledger, content);
            await (isClosedAtOnce ? ledger.FinishAsync(Timeout) : PauseAsync(ledger));
            Assert.InRange(ledger.Head.TailLength, 0, _world.Options.TailSoftLimit);

            // The head keeps only some of them, but each was referenced once.
            snapshots.UnionWith(ledger.Head.Snapshots.Select(snapshot => snapshot.Sha256));

            // A merge replaces segments only once snapshots are replaced too.
            if (ledger.Head.Snapshots.Count < LedgerHead.MaximumSnapshots)
                segments.Clear();
            segments.UnionWith((await ledger.Blobs.FindSegmentsAsync(ledger.Head, 0, CancellationToken.None)).Select(segment => segment.Sha256));
        }

        await using var last = await _world.OpenAsync();
        Assert.Equal(contents, last.Committed.Contents);
        Assert.NotEmpty(last.Head.Snapshots);
        Assert.Equal(Names(segments), StoredNames(LedgerKeys.SegmentPrefix));
        Assert.Equal(Names(snapshots), StoredNames(LedgerKeys.SnapshotPrefix));
    });

    [Fact]
    public Task Change_that_makes_nothing_due_is_one_commit() => GrainScheduler.RunAsync(async () =>
    {
        await using var ledger = await _world.CreateAsync();
        await _world.AppendAsync(ledger, "short");

        await PauseAsync(ledger);
        await ledger.FinishAsync(Timeout);

        Assert.Equal(1, _world.Cluster.RecordAt(0, LedgerWorld.HeadKey)!.Accepted.Version);
    });

    [Fact]
    public Task Commit_without_an_entry_never_overwrites_the_entry_of_another_writer() => GrainScheduler.RunAsync(async () =>
    {
        await using var former = await _world.CreateAsync();
        var contents = await _world.FillAsync(former, entries: 1, length: 5_000);
        await using var other = await _world.CreateAsync();
        await _world.AppendAsync(other, "newer");

        await former.FinishAsync(Timeout);

        Assert.True(former.IsDropped);
        Assert.Equal([.. contents, "newer"], (await _world.OpenAsync()).Committed.Contents);
    });

    [Theory, InlineData(2, true), InlineData(12, false)]
    public Task Ledger_is_busy_during_a_burst_of_commits_and_after_a_short_pause(int pause, bool isBusy) => GrainScheduler.RunAsync(() =>
    {
        var upkeep = new IdleUpkeep(_world.Settings, () => false, () => Task.CompletedTask);
        for (var commit = 0; commit < IdleUpkeep.BusyCommits; commit++)
        {
            Assert.False(upkeep.IsBusy);
            upkeep.NoteCommit();
        }

        Assert.True(upkeep.IsBusy);
        upkeep.NoteCommit();
        _world.Cluster.Time.Advance(pause * _world.Options.IdleDelay);
        Assert.Equal(isBusy, upkeep.IsBusy);
        upkeep.NoteCommit();
        Assert.Equal(isBusy, upkeep.IsBusy);
        _world.Cluster.Time.Advance(_world.Options.IdleDelay);
        Assert.False(upkeep.IsBusy);
        return Task.CompletedTask;
    });

    [Theory, InlineData(2, 0), InlineData(12, 1)]
    public Task Commit_that_continues_a_burst_delays_upkeep_as_the_burst_did(int pause, int earlySteps) => GrainScheduler.RunAsync(async () =>
    {
        var (isDue, steps) = (false, 0);
        var upkeep = new IdleUpkeep(_world.Settings, () => isDue, () => Task.FromResult((isDue, steps) = (false, steps + 1)));
        for (var commit = 0; commit <= IdleUpkeep.BusyCommits; commit++)
            upkeep.NoteCommit();
        _world.Cluster.Time.Advance(pause * _world.Options.IdleDelay);
        isDue = true;
        upkeep.NoteCommit();

        _world.Cluster.Time.Advance(_world.Options.IdleDelay / 2);

        // A timer that has fired continues on this scheduler, before the code after the yield.
        await Task.Yield();
        Assert.Equal(earlySteps, steps);
        _world.Cluster.Time.Advance(_world.Options.IdleDelay);
        await upkeep.Pending;
        Assert.Equal(1, steps);
    });

    private static string[] Names(IEnumerable<ByteString> hashes) => [.. hashes.Select(hash => BlobHash.Of(hash).ToString()).Order(StringComparer.Ordinal)];

    private string[] StoredNames(string prefix) => [.. _world.KeysUnder(prefix).Select(key => key[^BlobHash.TextLength..]).Order(StringComparer.Ordinal)];

    private async Task PauseAsync(Ledger<TallyState> ledger)
    {
        _world.Cluster.Time.Advance(_world.Options.IdleDelay);
        await ledger.WhenUpkeepEndsAsync();
    }
}
