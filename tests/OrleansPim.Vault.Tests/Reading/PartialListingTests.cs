using Google.Protobuf;
using OrleansPim.Replication.Ledger;
using OrleansPim.TestKit;
using OrleansPim.Tests.Vault.Restoring;
using OrleansPim.Vault.Bases;
using OrleansPim.Vault.Index;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Reading;
using OrleansPim.Vault.Runs;
using OrleansPim.Vault.Sorted;
using OrleansPim.Vault.Sorted.Format;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Tests.Vault.Reading;

/// <summary>Goal: a reader that lists old days late, or not at all, still finds what the packs say. Method: real ledgers and the real vault process.</summary>
public sealed class PartialListingTests : IDisposable
{
    private static readonly LedgerId Ann = new("ann");

    private readonly AgedVault _aged = new();

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public void Dispose() => _aged.Dispose();

    [Fact]
    public Task A_pruning_between_the_two_listings_hides_no_data() => GrainScheduler.RunAsync(async () =>
    {
        await _aged.LiveAsync();
        _aged.Cluster.Time.Advance(TimeSpan.FromDays(420));
        await _aged.PassAsync(days: 21);
        await _aged.RehearseAsync();
        await using var reader = await OpenAsync();
        var tip = (await reader.FindAsync(Ann, ReadDepth.Current, Stop))!.TryLoad()!.Tip;
        Assert.Single(reader.View.Listing.Days);

        Assert.NotEqual(0, (await _aged.PruneAsync()).Packs);
        var whole = await reader.ReadWholeAsync(Ann, Stop);

        Assert.Equal((tip, 0, 0), (whole.Tip, whole.Others.Count, whole.Superseded.Count));
        Assert.NotEmpty(await reader.Packs.ReadAsync(Assert.Single(whole.Content.Values), Stop));
    });

    [Fact]
    public Task A_lost_pack_of_a_day_that_is_not_listed_is_damage_and_no_reason_to_begin_again() => GrainScheduler.RunAsync(async () =>
    {
        await _aged.LiveAsync();
        await using var reader = await OpenAsync();
        var photo = Assert.Single((await reader.FindAsync(Ann, ReadDepth.Current, Stop))!.TryLoad()!.Content.Values);
        Assert.True(PackFiles.DayOf(photo.Pack.Name.Time) < reader.View.Listing.From);
        Assert.NotEmpty(await reader.Packs.ReadAsync(photo, Stop));

        File.Delete(_aged.Vault.PathOf(photo.Pack));

        await Assert.ThrowsAsync<DamagedPackException>(async () => await reader.Packs.ReadAsync(photo, Stop));
        Assert.Empty((await reader.FindAsync(Ann, ReadDepth.Recent, Stop))!.TryLoad()!.Content);
    });

    /// <summary>The second listing has a new pack of the same day, so the reader sorts that day again.</summary>
    [Fact]
    public Task A_pack_that_a_read_went_without_is_still_named_after_it_became_readable() => GrainScheduler.RunAsync(async () =>
    {
        await _aged.LiveAsync();
        await _aged.PassAsync(days: 1);
        var newest = (await _aged.Vault.ReadIndexAsync()).Newest!;
        var store = new WatchedVault(_aged.Vault.Store) { IsUnreadable = name => name == newest.Name.Path };
        await using var reader = await VaultReader.OpenAsync(store, ScratchSpace.In(), IdRange.All, Stop);
        var without = (await reader.FindAsync(Ann, ReadDepth.Current, Stop))!.TryLoad()!.Tip;
        store.IsUnreadable = _ => false;
        await new PackWriter(_aged.Vault.Store, VaultSample.Deployment, newest, await _aged.Vault.OpenKeysAsync()).WriteAsync(newest.Name.Time, Stop);

        Assert.NotEqual(without, (await reader.ReadWholeAsync(Ann, Stop)).Tip);

        Assert.Equal([$"{newest.Name}"], reader.SkippedPacks);
    });

    [Fact]
    public Task A_base_without_the_whole_names_of_its_packs_has_all_days_listed() => GrainScheduler.RunAsync(async () =>
    {
        await _aged.LiveAsync();
        await using (var first = await OpenAsync())
        {
            var (bytes, through) = (await first.FindAsync(Ann, ReadDepth.Current, Stop))!.Base!.Value;
            var (record, range) = (BaseRecord.Parser.ParseFrom(bytes.Span), IdRange.Of(Ann.Value));
            (record.Content[0].PackSha256, record.Content[0].PackLength) = (ByteString.Empty, 0);
            var writer = first.View.Bases.NewWriter(through, range.From, _aged.Cluster.Time.GetUtcNow());
            await writer.AddAsync(new SortedPart(range.From, Ann.Value, record.ToByteArray()), Stop);
            await writer.CompleteAsync(range.To, Stop);
        }

        await using var reader = await OpenAsync();
        var history = (await reader.FindAsync(Ann, ReadDepth.Current, Stop))!.TryLoad()!;

        Assert.Equal(DateOnly.MinValue, reader.View.Listing.From);
        Assert.NotEmpty(await reader.Packs.ReadAsync(Assert.Single(history.Content.Values), Stop));
    });

    [Fact]
    public async Task A_changed_scratch_file_is_a_failure_and_hides_no_pack()
    {
        using var disk = new VaultSample();
        var store = new PhotoPacks(_aged.Vault.Store, new DateOnly(2026, 1, 1), days: 2, perDay: 300);
        await using var listing = await PackListing.ReadAsync(store, new ScratchSpace(disk.Store) { SortLength = 1 }, DateOnly.MinValue, Stop);
        var packs = await listing.ReadAsync(listing.Days[0], Stop);
        foreach (var pack in packs)
            Assert.Equal([pack], await listing.FindAtAsync([pack.Name.Time], Stop));

        AgedVault.Rot(Directory.GetFiles(disk.Root, "1", SearchOption.AllDirectories).Single());

        await Assert.ThrowsAsync<VaultUnavailableException>(() => listing.FindAtAsync([packs[0].Name.Time], Stop));
    }

    [Fact]
    public Task Files_of_other_programs_among_the_packs_are_no_damage() => GrainScheduler.RunAsync(async () =>
    {
        await _aged.LiveAsync();
        var pack = _aged.FilesIn(PackName.Folder)[0];
        foreach (var name in (string[])[".DS_Store", $"._{Path.GetFileName(pack)}", $"{Path.GetFileNameWithoutExtension(pack)} (conflict).pack", "Thumbs.db"])
            File.Copy(pack, Path.Combine(Path.GetDirectoryName(pack)!, name));
        var regions = new RestoredRegions(_aged.Vault.Store);

        await regions.RunAsync();
        _aged.Kept.Reopen();
        _aged.Cluster.Time.Advance(TimeSpan.FromDays(420));
        await _aged.PassAsync(days: 1);

        Assert.Empty(regions.Audit!.Gaps);
        Assert.Empty(await _aged.Kept.AskAsync(writer => Task.FromResult(writer.Index.Damaged)));
        Assert.NotEqual(0, (await _aged.PruneAsync()).Packs);
    });

    [Fact]
    public Task A_restore_is_as_of_the_newest_backup_and_not_of_a_later_pruning() => GrainScheduler.RunAsync(async () =>
    {
        await _aged.LiveAsync();
        _aged.Cluster.Time.Advance(TimeSpan.FromDays(420));
        await _aged.PassAsync(days: 1);
        var backup = (await _aged.Vault.ReadIndexAsync()).Newest!;
        _aged.Cluster.Time.Advance(TimeSpan.FromDays(5));

        // Only the last pack of a pruning names those that it replaces.
        var carried = new PackWriter(_aged.Vault.Store, VaultSample.Deployment, backup, await _aged.Vault.OpenKeysAsync());
        carried.Add(Ann, new byte[] { 1 });
        await carried.WriteAsync(_aged.Cluster.Time.GetUtcNow(), Stop);
        Assert.NotEqual(0, (await _aged.PruneAsync()).Packs);

        Assert.Equal(backup.Name.Time, (await _aged.Vault.AuditAsync()).AsOf);
    });

    [Fact]
    public Task The_progress_of_a_sort_counts_the_packs_that_were_read() => GrainScheduler.RunAsync(async () =>
    {
        await _aged.LiveAsync(days: 20);
        foreach (var folder in (string[])[RunManifest.Folder, BaseCatalog.Folder])
            Directory.Delete(Path.Combine(_aged.Vault.Root, folder), recursive: true);
        VaultReader? reader = null;
        var (all, seen) = (_aged.FilesIn(PackName.Folder).Length, new SortedSet<(int, int)>());
        var store = new WatchedVault(_aged.Vault.Store)
        {
            BeforeRead = name => Task.FromResult(
                name.StartsWith(PackName.Folder, StringComparison.Ordinal) && seen.Add((reader!.SortedPacks, reader.PacksToSort))),
        };
        await using (reader = await VaultReader.OpenAsync(store, ScratchSpace.In(), IdRange.All, Stop))
            await reader.OpenAllAsync(Stop);

        // The first 16 days are read together, and have 17 packs.
        Assert.Equal([(0, all), (17, all)], seen);
        Assert.Equal(all, reader.SortedPacks);
    });

    [Fact]
    public Task The_names_that_a_large_pruning_replaced_are_not_kept_and_still_excuse_a_deleted_pack() => GrainScheduler.RunAsync(async () =>
    {
        await _aged.LiveAsync();
        var all = await _aged.Vault.ReadIndexAsync();
        var others = Enumerable.Range(0, 60_000).Select(second => $"{all.Packs[0].Name with { Time = VaultSample.Noon.AddYears(-9).AddSeconds(second) }}");
        var last = new PackWriter(_aged.Vault.Store, VaultSample.Deployment, all.Newest, await _aged.Vault.OpenKeysAsync());
        last.Replaces = [$"{all.Packs[0].Name}", .. others];
        await last.WriteAsync(_aged.Cluster.Time.GetUtcNow(), Stop);
        File.Delete(_aged.Vault.PathOf(all.Packs[0]));
        await using var reader = await OpenAsync();

        await reader.FindAsync(Ann, ReadDepth.Current, Stop);
        await reader.OpenAllAsync(Stop);

        Assert.Equal([$"{all.Packs[0].Name}"], reader.Findings.Replaced.Names);
        Assert.Empty(await reader.Findings.FindMissingAsync(reader.View.Listing, Stop));
        Assert.Empty((await _aged.Vault.ReadIndexAsync()).Missing);
    });

    [Fact]
    public Task A_single_restore_and_the_daily_look_of_the_vault_process_open_no_pack_that_has_a_run() => GrainScheduler.RunAsync(async () =>
    {
        await _aged.LiveAsync(days: 10);
        _aged.Cluster.Time.Advance(TimeSpan.FromHours(1));
        await _aged.MergeAsync();
        var (all, store) = (await _aged.Vault.ReadIndexAsync(), new WatchedVault(_aged.Vault.Store));

        await using var reader = await VaultReader.OpenAsync(store, [Ann.Value], Stop);
        var history = await reader.ReadWholeAsync(Ann, Stop);
        var index = await VaultIndex.ReadAsync(store, [], IndexScope.Names, Stop);

        Assert.Equal(all.Of(Ann).Pieces.Select(stored => (stored.Pack.Name, stored.Piece)), history.Pieces.Select(stored => (stored.Pack.Name, stored.Piece)));
        Assert.Equal(all.Packs.Select(pack => pack.Name), index.Packs.Select(pack => pack.Name));
        Assert.Equal([all.Newest!.Name.Path], store.Reads.Where(name => name.StartsWith(PackName.Folder, StringComparison.Ordinal)).Distinct());
    });

    private Task<VaultReader> OpenAsync() => VaultReader.OpenAsync(_aged.Vault.Store, ScratchSpace.In(), IdRange.All, Stop);
}
