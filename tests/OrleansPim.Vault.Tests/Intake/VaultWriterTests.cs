using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Content;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Grains.Items;
using OrleansPim.Grains.Ledger;
using OrleansPim.Grains.State;
using OrleansPim.Grains.Verification;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Ledger.Format;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Regions;
using OrleansPim.Tests.Grains.State;
using OrleansPim.Tests.Grains.Subscribers;
using OrleansPim.Vault.Intake;
using OrleansPim.Vault.Keys;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Tests.Vault.Intake;

/// <summary>Goal: what a quorum acknowledged is in the vault after a run, and nothing else counts there. Method: real ledgers on simulated regions, a vault in a folder.</summary>
public sealed class VaultWriterTests : IDisposable
{
    private static readonly IReadOnlyDictionary<string, byte[]> NoSecrets = new Dictionary<string, byte[]>();

    private readonly VaultSample _vault = new();
    private readonly SubscriberWorld _ann = new(new SimulatedCluster(3, seed: 61));
    private VaultWriter? _writer;

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public Task What_phones_stored_is_in_the_vault_and_is_written_once() => GrainScheduler.RunAsync(async () =>
    {
        await _ann.ProvisionAsync();
        await _ann.ChangeAsync(StateWorld.NewContact("bob", body: "bob"));
        var first = await RunAsync();
        await _ann.ChangeAsync(StateWorld.NewContact("eve", body: "eve"), await NewPhotoAsync());
        var second = await RunAsync();
        await _ann.ChangeAsync(StateWorld.NewContact("eve", body: "eve again"), await NewPhotoAsync());
        await RunAsync();
        var idle = await RunAsync();

        Assert.Equal((1, 1, 0), (first.Packs, second.Packs, idle.Packs));
        Assert.Equal(0, idle.Changed);
        await AssertSameAsync();
        Assert.Single((await _vault.ReadIndexAsync()).Subscribers["ann"].Content);
        Assert.Equal(3, _writer!.Index.Packs.Count);
    });

    /// <summary>The regions show the same change in different runs.</summary>
    [Fact]
    public Task A_ledger_that_changed_while_a_region_was_away_does_not_count_as_changed_for_ever() => GrainScheduler.RunAsync(async () =>
    {
        await _ann.ProvisionAsync();
        await RunAsync();
        await _ann.ChangeAsync(StateWorld.NewContact("bob", body: "bob"));
        await _ann.Cluster.DriveAsync(_ann.Ledger.FinishAsync(TimeSpan.FromMinutes(1)));
        _ann.Cluster.Lose(0);
        await RunAsync();
        _ann.Cluster.Heal(0);
        _ann.Cluster.Time.Advance(TimeSpan.FromMinutes(5));
        await RunAsync();

        int[] idle = [(await RunAsync()).Changed, (await RunAsync()).Changed, (await RunAsync()).Changed];

        Assert.Equal([0, 0, 0], idle);
    });

    [Fact]
    public Task A_new_process_goes_on_where_the_last_one_ended() => GrainScheduler.RunAsync(async () =>
    {
        await _ann.ProvisionAsync();
        await RunAsync();
        await _ann.ChangeAsync(StateWorld.NewContact("bob", body: "bob"));
        _writer = null;

        await RunAsync();

        await AssertSameAsync();
        Assert.Equal(2, (await _vault.ReadIndexAsync()).Subscribers["ann"].Pieces.Count);
    });

    [Fact]
    public Task A_long_history_is_taken_with_its_segments() => GrainScheduler.RunAsync(async () =>
    {
        await ChangeManyTimesAsync(300);

        await RunAsync();

        await AssertSameAsync();
    });

    [Fact]
    public Task A_history_whose_oldest_part_was_given_up_begins_with_a_state() => GrainScheduler.RunAsync(async () =>
    {
        await ChangeManyTimesAsync(600);
        await new SubscriberGarbage(_ann.Ledger.Settings) { HistoryLimit = 300_000 }.CollectAsync(SubscriberId.Parse("ann"), TimeSpan.Zero, Stop);

        await RunAsync();

        await AssertSameAsync();
        Assert.Equal(PieceKind.State, (await _vault.ReadIndexAsync()).Subscribers["ann"].Pieces[0].Piece.Kind);
    });

    /// <summary>One region is away, or lacks a head and a segment: the vault reads the others, and repairs nothing.</summary>
    [Theory, InlineData(false), InlineData(true)]
    public Task One_region_less_changes_nothing_and_no_region_is_written(bool isSilent) => GrainScheduler.RunAsync(async () =>
    {
        await ChangeManyTimesAsync(50);

        // Otherwise the subscriber's own idle timer writes a snapshot during a slow run.
        await _ann.Cluster.DriveAsync(_ann.Ledger.FinishAsync(TimeSpan.FromMinutes(1)));
        if (isSilent)
        {
            _ann.Cluster.Lose(0);
        }
        else
        {
            foreach (var key in _ann.Cluster.Stores[0].TakeSnapshot()!.Keys.Where(key => !key.Value.StartsWith("cluster/", StringComparison.Ordinal)))
                _ann.Cluster.Delete(0, key.Value);
        }

        var before = _ann.Cluster.Stores.Select(store => store.TakeSnapshot()!.ToDictionary()).ToList();
        var run = await RunAsync();

        Assert.True(run.IsComplete);
        Assert.All(_ann.Cluster.Stores.Zip(before), pair => Assert.Equal(pair.Second, pair.First.TakeSnapshot()!.ToDictionary()));
        _ann.Cluster.Heal(0);
        await AssertSameAsync();
    });

    [Fact]
    public Task What_only_one_region_accepted_waits() => GrainScheduler.RunAsync(async () =>
    {
        await _ann.ProvisionAsync();
        await RunAsync();
        var before = _ann.Cluster.Stores.Select(store => store.TakeSnapshot()).ToList();
        await _ann.ChangeAsync(StateWorld.NewContact("bob", body: "bob"));
        await _ann.Cluster.DriveAsync(_ann.Ledger.FlushAsync(TimeSpan.FromMinutes(1)));

        // As if the change had reached one region when its writer died, and another region were away.
        _ann.Cluster.Stores[1].Restore(before[1]!);
        _ann.Cluster.Lose(2);
        var run = await RunAsync();

        Assert.Equal(["ann"], run.Postponed.Keys);
        Assert.Single((await _vault.ReadIndexAsync()).Subscribers["ann"].Pieces);
    });

    [Fact]
    public Task Too_few_regions_are_no_empty_regions() => GrainScheduler.RunAsync(async () =>
    {
        await _ann.ProvisionAsync();
        _ann.Cluster.Lose(0);
        _ann.Cluster.Lose(1);

        await Assert.ThrowsAsync<QuorumUnavailableException>(RunAsync);
    });

    /// <summary>All regions are put back to an old state, and the phone goes on from there.</summary>
    [Fact]
    public Task A_history_that_contradicts_the_vault_lies_beside_it_and_is_told_of() => GrainScheduler.RunAsync(async () =>
    {
        await _ann.ProvisionAsync();
        await RunAsync();
        var old = _ann.Cluster.Stores.Select(store => store.TakeSnapshot()).ToList();
        await _ann.ChangeAsync(StateWorld.NewContact("bob", body: "bob"));
        await RunAsync();
        var tip = _writer!.Index.Tips.Subscribers["ann"].Tip;
        for (var region = 0; region < old.Count; region++)
            _ann.Cluster.Stores[region].Restore(old[region]!);
        var other = new SubscriberWorld(_ann.Cluster);
        await other.ChangeAsync(StateWorld.NewContact("eve", body: "eve"));
        await RunAsync();
        await other.ChangeAsync(StateWorld.NewContact("eve", body: "eve again"));
        await RunAsync();
        _writer = null;
        var last = await RunAsync();

        var ann = (await _vault.ReadIndexAsync()).Subscribers["ann"];
        Assert.Equal(tip, ann.Tip);
        Assert.Equal([(1L, 2L), (3L, 3L)], ann.Forks.Select(stored => (stored.Piece.First, stored.Piece.Last)));
        Assert.Equal(["ann"], _writer!.Forked);
        Assert.Equal(0, last.Packs);
    });

    [Fact]
    public Task What_a_lost_pack_held_is_taken_from_the_regions_again() => GrainScheduler.RunAsync(async () =>
    {
        await _ann.ProvisionAsync();
        await _ann.ChangeAsync(StateWorld.NewContact("bob", body: "bob"), await NewPhotoAsync());
        await RunAsync();
        await _ann.ChangeAsync(StateWorld.NewContact("eve", body: "eve"));
        await RunAsync();
        var first = (await _vault.Store.ListAsync(PackName.Folder, Stop))[0];
        await File.WriteAllBytesAsync(Path.Combine(_vault.Root, first.Name), [], Stop);
        _writer = null;

        await RunAsync();

        await AssertSameAsync();
    });

    /// <summary>The end of the pack is whole, so nothing but reading it all tells.</summary>
    [Fact]
    public Task What_rots_in_a_pack_is_found_and_taken_again() => GrainScheduler.RunAsync(async () =>
    {
        await _ann.ProvisionAsync();
        await _ann.ChangeAsync(StateWorld.NewContact("bob", body: "bob"), await NewPhotoAsync());
        await RunAsync();
        await _ann.ChangeAsync(StateWorld.NewContact("eve", body: "eve"));
        await RunAsync();
        var first = Path.Combine(_vault.Root, (await _vault.Store.ListAsync(PackName.Folder, Stop))[0].Name);
        var bytes = await File.ReadAllBytesAsync(first, Stop);
        for (var at = PackReader.Magic.Length; at < bytes.Length / 2; at += 100)
            bytes[at] ^= 0x01;
        await File.WriteAllBytesAsync(first, bytes, Stop);

        Assert.True(await _writer!.VerifyAsync(Stop));
        await RunAsync();
        Assert.False(await _writer!.VerifyAsync(Stop));

        Assert.Equal(Path.GetFileName(first), Assert.Single(_writer.Index.Damaged).Pack);
        Assert.Empty(_writer.Index.Tips.Subscribers["ann"].Detached);
        File.Delete(first);
        await AssertSameAsync();
    });

    [Fact]
    public Task What_no_key_opens_any_more_is_taken_from_the_regions_again() => GrainScheduler.RunAsync(async () =>
    {
        await _ann.ProvisionAsync();
        await _ann.ChangeAsync(StateWorld.NewContact("bob", body: "bob"), await NewPhotoAsync());
        await RunAsync();
        var locked = await _vault.Store.ListAsync(PackName.Folder, Stop);
        Directory.Delete(Path.Combine(_vault.Root, KeySheet.Folder), recursive: true);
        _writer = null;

        await RunAsync();

        Assert.Equal([true, true], _writer!.Index.Damaged.Select(damage => damage.Message.Contains("key", StringComparison.Ordinal)));
        foreach (var pack in locked)
            File.Delete(Path.Combine(_vault.Root, pack.Name));
        await AssertSameAsync();
    });

    [Fact]
    public Task What_a_release_without_keys_wrote_goes_on_and_what_is_new_is_encrypted() => GrainScheduler.RunAsync(async () =>
    {
        await _ann.ProvisionAsync();
        await RunAsync();
        var encrypted = (await _vault.ReadIndexAsync()).Packs[0];
        var entries = SegmentRecord.Parser.ParseFrom(await new PackReader(_vault.Store).ReadAsync(encrypted, encrypted.Footer.Pieces[0], Stop)).Entries.Select(Entry.Read);
        Directory.Delete(_vault.Root, recursive: true);
        var plain = await _vault.WriteAsync(null, ("ann", entries));
        _writer = null;
        await _ann.ChangeAsync(StateWorld.NewContact("bob", body: "a secret of bob"));

        await RunAsync();

        var packs = (await _vault.ReadIndexAsync()).Packs;
        Assert.Equal((plain.Name, 1, 2), (packs[0].Name, packs[0].Footer.Format, packs[1].Footer.Format));
        Assert.DoesNotContain("a secret of bob", await File.ReadAllTextAsync(_vault.PathOf(packs[1]), System.Text.Encoding.Latin1, Stop), StringComparison.Ordinal);
        await AssertSameAsync();
    });

    [Fact]
    public Task A_vault_without_room_takes_everything_later() => GrainScheduler.RunAsync(async () =>
    {
        var store = new FullVaultStore(_vault.Store);
        await _ann.ProvisionAsync();
        await RunAsync(store);
        await _ann.ChangeAsync(StateWorld.NewContact("bob", body: "bob"));
        store.IsFull = true;
        await Assert.ThrowsAsync<VaultUnavailableException>(() => RunAsync(store));

        store.IsFull = false;
        await RunAsync(store);

        await AssertSameAsync();
    });

    [Fact]
    public Task A_vault_of_another_deployment_is_refused() => GrainScheduler.RunAsync(async () =>
    {
        await RunAsync();

        var refusal = await Assert.ThrowsAsync<VaultRefusedException>(() => VaultWriter.OpenAsync(_ann.Ledger.Settings, _vault.Store, Guid.Empty, Stop));

        Assert.Contains(_vault.Root, refusal.Message, StringComparison.Ordinal);
    });

    public void Dispose() => _vault.Dispose();

    private Task<VaultRun> RunAsync() => RunAsync(_vault.Store);

    private async Task<VaultRun> RunAsync(IVaultStore store)
    {
        VaultRun? run = null;
        await _ann.Cluster.DriveAsync(GrainScheduler.RunAsync(async () =>
        {
            _writer ??= await VaultWriter.OpenAsync(_ann.Ledger.Settings, store, VaultSample.Deployment, Stop);
            run = await _writer.RunAsync(NoSecrets, Stop);
        }));
        return run!;
    }

    private async Task AssertSameAsync()
    {
        var living = await new SubscriberWorld(_ann.Cluster).Ledger.ReadAsync(Caller.Service, ReadConsistency.Linearizable, Stop);
        var kept = await VaultReplay.RunAsync(_vault.Store, "ann");
        Assert.Equal(Records(living), Records(kept));
    }

    private static IEnumerable<string> Records(SubscriberState state) => state.ToRecords().Select(record => Convert.ToHexString(record.Span));

    private async Task ChangeManyTimesAsync(int count)
    {
        await _ann.ProvisionAsync();
        for (var index = 0; index < count; index++)
        {
            _ann.Cluster.Time.Advance(TimeSpan.FromSeconds(1));
            Assert.True((await _ann.ChangeAsync(StateWorld.NewContact("eve", body: $"{index}".PadRight(2_000)))).IsCommitted);
        }

        await _ann.Cluster.DriveAsync(_ann.Ledger.FlushAsync(TimeSpan.FromMinutes(1)));
    }

    private async Task<PutItem> NewPhotoAsync()
    {
        var photo = new byte[50_000];
        new Random(1).NextBytes(photo);
        var chunk = await new ContentChunks(_ann.Ledger.Blobs).WriteAsync(photo, condemnationsSeen: 0, Stop);
        return new PutItem
        {
            Collection = CollectionId.Photos,
            Name = new ItemName("a.jpg"),
            ContentType = "image/jpeg",
            Content = new ContentReference { Sha256 = chunk.Value, Length = photo.Length, Chunks = [chunk] },
        };
    }
}
