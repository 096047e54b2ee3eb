using OrleansPim.TestKit;
using OrleansPim.Tests.Vault.Restoring;
using OrleansPim.Vault.Intake;
using OrleansPim.Vault.Packs;

namespace OrleansPim.Tests.Vault.Intake;

/// <summary>Goal: contacts never wait for other people's photos. Method: Ann uploads a video, and each run has time for one chunk only.</summary>
public sealed class PhotoLagTests : IDisposable
{
    private const int Chunks = 5;

    private readonly AgedVault _aged = new();

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    private VaultedSubscriber Bob => _aged.Subscribers["bob"];

    public void Dispose() => _aged.Dispose();

    [Fact]
    public Task A_contact_is_backed_up_at_once_while_a_video_of_another_account_takes_several_runs() => LagAsync(async () =>
    {
        var completeAt = (await RunAsync()).StartedAt;
        await _aged.Ann.PutVideoAsync("second.mp4", Chunks);
        await _aged.Ann.ChangeAsync("after the video");
        for (var run = 1; run < Chunks; run++)
        {
            await Bob.ChangeAsync($"friend{run}");
            var result = await RunAsync();

            Assert.Equal((true, false, 1, completeAt), (result.HasMore, result.IsComplete, result.Waiting, result.CompleteAt));
            Assert.True(await IsBackedUpAsync(Bob));
            Assert.False(await IsBackedUpAsync(_aged.Ann));
        }

        var last = await RunAsync();

        Assert.Equal((true, 0, last.StartedAt), (last.IsComplete, last.Waiting, last.CompleteAt));
        Assert.Equal(Chunks, (await _aged.Vault.ReadIndexAsync()).Packs.Sum(pack => pack.Footer.Pieces.Count(IsPhoto)));
        await AssertRestoresAsync();
    }, hasVideo: false);

    [Fact]
    public Task The_progress_counts_the_subscribers_whose_photos_are_done_until_none_waits() => LagAsync(async () =>
    {
        await Bob.PutPhotoAsync();
        await RunAsync();
        var progress = await _aged.Kept.AskAsync(writer => Task.FromResult(writer.Progress));

        Assert.True(progress.Steps is [{ Done: 1, Total: 2 }], string.Join(' ', progress.Steps));
        await FinishAsync();
        Assert.Empty(progress.Steps);
    });

    [Fact]
    public Task A_new_photo_overtakes_a_video_that_has_had_a_turn() => LagAsync(async () =>
    {
        await Bob.PutPhotoAsync();

        Assert.Equal(1, (await RunAsync()).Waiting);
        Assert.True(await IsBackedUpAsync(Bob));
    });

    [Fact]
    public Task A_contact_from_before_the_own_video_does_not_wait() => LagAsync(async () =>
    {
        await _aged.Ann.ChangeAsync("before the video");
        var sequence = (await _aged.Ann.ReadAsync()).Sequence;
        await _aged.Ann.PutVideoAsync("video.mp4", Chunks);

        await RunAsync();

        Assert.Equal(sequence, (await _aged.Vault.ReadHistoryAsync()).Tip.Sequence);
    }, hasVideo: false);

    [Fact]
    public Task A_video_is_not_starved_by_new_photos_in_every_run() => LagAsync(async () =>
    {
        for (var run = 1; run < Chunks; run++)
        {
            await Bob.PutVideoAsync($"{run}.mp4", chunks: 1);
            await RunAsync();
        }

        Assert.True(await IsBackedUpAsync(_aged.Ann));
        Assert.True(await IsBackedUpAsync(Bob));
    });

    [Fact]
    public Task A_restart_continues_with_the_missing_chunks_and_claims_no_complete_backup() => LagAsync(async () =>
    {
        _aged.Kept.Reopen();
        await Bob.ChangeAsync("after the restart");

        var first = await RunAsync();

        Assert.Equal((1, null), (first.Waiting, first.CompleteAt));
        Assert.True(await IsBackedUpAsync(Bob));
        Assert.Equal(Chunks - 2, await FinishAsync());
        await AssertRestoresAsync();
    });

    [Fact]
    public Task The_checks_after_a_pruning_hold_up_no_contact() => LagAsync(async () =>
    {
        await FinishAsync();
        _aged.Cluster.Time.Advance(TimeSpan.FromDays(400));
        await _aged.Ann.PutVideoAsync("later.mp4", Chunks);
        await Bob.ChangeAsync("a year later");
        await RunAsync();
        await _aged.PruneAsync();
        await Bob.ChangeAsync("after the pruning");

        var first = await RunAsync();

        Assert.Equal((1, AgedVault.Ids.Length - 1), (first.Waiting, first.Unchecked));
        Assert.True(await _aged.Kept.AskAsync(writer => Task.FromResult(writer.IsChecking)));
        Assert.True(await IsBackedUpAsync(Bob));
        await FinishAsync();
        var restored = await new RestoredRegions(_aged.Vault.Store).RunAsync();
        Assert.Equal(await _aged.Ann.ReadContentsAsync(), await restored.ReadContentsAsync());
        await restored.AssertWholeAsync();
    });

    [Fact]
    public Task A_total_loss_while_photos_lag_restores_no_entry_without_its_chunks() => LagAsync(async () =>
    {
        await Bob.ChangeAsync("last friend");
        await RunAsync();
        var regions = new RestoredRegions(_aged.Vault.Store);

        var ann = await regions.RunAsync();

        Assert.Empty(regions.Lacks);
        Assert.Equal(0, (await ann.ReadAsync()).ItemCount);
        Assert.Equal(await Bob.ReadContentsAsync(), await new VaultedSubscriber(regions.Cluster, _aged.Vault.Store, "bob").ReadContentsAsync());
    });

    /// <summary>Lifetime 111200.</summary>
    [Theory, InlineData("run"), InlineData("restart"), InlineData("pruning")]
    public Task The_reported_time_is_from_before_the_waiting_photos(string then) => LagAsync(async () =>
    {
        await Bob.ChangeAsync("a year ago");
        await RunAsync();
        _aged.Cluster.Time.Advance(TimeSpan.FromDays(400));
        var finished = await RunAsync();
        await _aged.Ann.PutVideoAsync("video.mp4", Chunks);
        await Bob.ChangeAsync("friend");
        await RunAsync();
        if (then == "restart")
            _aged.Kept.Reopen();
        await Bob.ChangeAsync("last friend");
        await RunAsync();
        if (then == "pruning")
            await _aged.PruneAsync();

        var lagging = (await _aged.Vault.AuditAsync()).Time!;

        var newest = (await _aged.Vault.ReadIndexAsync()).Packs[^1];
        Assert.Equal(then == "pruning", newest.Footer.Replaces is not null);
        Assert.Equal(finished.StartedAt, lagging.AsOf);
        Assert.StartsWith("Newer packs were written until", lagging.Warning, StringComparison.Ordinal);
    }, hasVideo: false);

    [Fact]
    public Task Only_the_pack_with_the_entries_ends_the_reported_lag() => LagAsync(async () =>
    {
        var before = (await _aged.Vault.AuditAsync()).Time!.AsOf;
        var run = await RunAsync();
        while (run.Waiting > 0)
            run = await RunAsync();

        var time = (await _aged.Vault.AuditAsync()).Time!;

        var packs = (await _aged.Vault.ReadIndexAsync()).Packs;
        Assert.Equal((run.StartedAt, null), (time.AsOf, time.Warning));
        Assert.Contains(packs[^2].Footer.Pieces, IsPhoto);
        Assert.Equal(before, packs[^2].Footer.CompleteAt);
    });

    [Fact]
    public Task An_unfinished_first_backup_is_reported() => GrainScheduler.RunAsync(async () =>
    {
        await _aged.Cluster.DriveAsync(_aged.Ann.World.ProvisionAsync());
        await _aged.Ann.PutVideoAsync("video.mp4", Chunks);
        await RunAsync();

        var time = (await _aged.Vault.AuditAsync()).Time!;

        Assert.StartsWith("No readable pack records a finished backup run", time.Warning, StringComparison.Ordinal);
    });

    [Fact]
    public Task Photos_have_packs_of_their_own_which_precede_the_entries() => LagAsync(async () =>
    {
        await _aged.Ann.PutVideoAsync("video.mp4", Chunks);
        await Bob.ChangeAsync("friend");

        await _aged.Kept.AskAsync(writer => RunAsync(writer, BacklogPace.Unlimited));

        var packs = (await _aged.Vault.ReadIndexAsync()).Packs.TakeLast(3).ToList();
        Assert.Equal(["bob Entries", "ann Content", "ann Entries"], packs.Select(Describe));
        Assert.Equal(packs.SkipLast(1).Select(pack => $"{pack.Name}"), packs.Skip(1).Select(pack => pack.Footer.Previous));

        static string Describe(Pack pack) => Assert.Single(pack.Footer.Pieces.Select(piece => $"{piece.Subscriber} {piece.Kind}").Distinct());
    }, hasVideo: false);

    private static bool IsPhoto(PackPiece piece) => piece is { Kind: PieceKind.Content, Length: > PackWriter.PhotoLength };

    private static Task<VaultRun> RunAsync(VaultWriter writer, BacklogPace pace)
    {
        writer.Photos = pace;
        return writer.RunAsync(new Dictionary<string, byte[]>(), Stop);
    }

    private Task LagAsync(Func<Task> test, bool hasVideo = true) => GrainScheduler.RunAsync(async () =>
    {
        foreach (var subscriber in _aged.Subscribers.Values)
            await _aged.Cluster.DriveAsync(subscriber.World.ProvisionAsync());
        await _aged.Kept.RunAsync();
        if (hasVideo)
        {
            await _aged.Ann.PutVideoAsync("video.mp4", Chunks);
            Assert.True((await RunAsync()).HasMore);
        }

        await test();
    });

    private Task<VaultRun> RunAsync()
    {
        _aged.Cluster.Time.Advance(TimeSpan.FromMinutes(5));
        return _aged.Kept.AskAsync(writer => RunAsync(writer, new BacklogPace(TimeSpan.Zero, TimeSpan.Zero)));
    }

    // Returns the number of runs.
    private async Task<int> FinishAsync()
    {
        for (var runs = 1; runs <= 4 * Chunks; runs++)
        {
            if ((await RunAsync()).IsComplete)
                return runs;
        }

        throw new InvalidOperationException("The backlog does not end.");
    }

    private async Task<bool> IsBackedUpAsync(VaultedSubscriber subscriber)
    {
        var history = await _aged.Vault.ReadHistoryAsync(subscriber.World.Ledger.Blobs.Keys.Id.Value);
        var state = await subscriber.ReadAsync();
        return history.Tip.Sequence == state.Sequence;
    }

    private async Task AssertRestoresAsync()
    {
        var regions = new RestoredRegions(_aged.Vault.Store);
        await regions.RunAsync();
        await _aged.AssertRestoredAsync(regions);
    }
}
