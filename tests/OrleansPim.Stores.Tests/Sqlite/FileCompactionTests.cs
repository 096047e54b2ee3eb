using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Replication;
using OrleansPim.Replication.Stores;
using OrleansPim.Stores.Sqlite;
using OrleansPim.Stores.Sqlite.Native;

namespace OrleansPim.Tests.Stores.Sqlite;

/// <summary>Goal: a compaction removes all old bytes, and changes no blob or version. Method: marked blobs of all sizes, and a search in the files.</summary>
public sealed class FileCompactionTests : SqliteStoreTest
{
    private const string Mark = "old-secret";

    [Theory, InlineData(null), InlineData("nfs4")]
    public async Task Replaced_and_deleted_bytes_are_gone_from_the_open_file_and_its_log(string? network)
    {
        await Store.DisposeAsync();
        await using var store = Open(new SqliteRegionStoreOptions { Folder = Folder, NetworkOf = _ => network });
        var kept = await FillAsync(store);
        Assert.True(HasMark());

        await store.CompactAsync(marks: true, Stop);

        Assert.False(HasMark());
        await AssertKeptAsync(store, kept);
        Assert.NotNull(await store.TryWriteAsync(kept[0].Key, Content("next"), kept[0].Version, Stop));
    }

    [Fact]
    public async Task Writes_of_another_process_during_compactions_are_all_kept()
    {
        var (kept, other) = (await FillAsync(Store), NewStore());
        var compactions = Task.Run(async () =>
        {
            for (var round = 0; round < 5; round++)
                await RetryAsync(() => Store.CompactAsync(marks: true, Stop));
        }, Stop);

        for (var number = 0; number < 20 || !compactions.IsCompleted; number++)
        {
            var key = new BlobKey($"during/{number}");
            kept.Add((key, (await RetryAsync(() => other.TryWriteAsync(key, Content("new"), null, Stop)))!.Value, "new"));
        }

        await compactions;
        await AssertKeptAsync(Store, kept);
        Assert.False(HasMark());
    }

    [Fact]
    public async Task Compaction_without_enough_free_space_changes_nothing_and_sets_no_mark()
    {
        await using var store = Open(new SqliteRegionStoreOptions { Folder = Folder, FreeBytesOf = _ => 1 << 20 });
        var kept = await FillAsync(store);
        await store.CheckMarkAsync(removes: true, Stop);

        await AssertFailsAsync(RegionFailure.Full, async () => await store.CompactAsync(marks: true, Stop));

        await AssertKeptAsync(store, kept);
        Assert.False(await store.CheckMarkAsync(removes: false, Stop));
    }

    [Fact]
    public async Task Canceled_compaction_stops_its_work_and_the_store_takes_writes_again()
    {
        using var cancel = new CancellationTokenSource();
        await using var store = Open(new SqliteRegionStoreOptions { Folder = Folder, FreeBytesOf = CancelAtTheStart });
        var kept = await FillAsync(store);
        await store.CheckMarkAsync(removes: true, Stop);

        Assert.NotNull(await Record.ExceptionAsync(async () => await store.CompactAsync(marks: true, cancel.Token)));

        Assert.False(await store.CheckMarkAsync(removes: false, Stop));
        using (var connection = new SqliteConnection(Database, create: false, cacheKibibytes: 64))
            Assert.NotEqual("0", connection.Query("PRAGMA freelist_count"));
        await AssertKeptAsync(store, kept);
        Assert.NotNull(await store.TryWriteAsync(kept[0].Key, Content("next"), kept[0].Version, Stop));

        long CancelAtTheStart(string folder)
        {
            cancel.Cancel();
            return long.MaxValue;
        }
    }

    [Fact]
    public async Task New_file_has_the_mark_and_after_its_removal_only_a_marking_compaction_restores_it()
    {
        Assert.True(await Store.CheckMarkAsync(removes: false, Stop));
        await Store.CheckMarkAsync(removes: true, Stop);
        await Store.CompactAsync(marks: false, Stop);
        Assert.False(await Store.CheckMarkAsync(removes: false, Stop));

        await Store.CompactAsync(marks: true, Stop);

        Assert.True(await NewStore().CheckMarkAsync(removes: false, Stop));
    }

    [Fact]
    public void Sqlite_supports_a_temporary_directory_so_that_the_copy_stays_on_the_disk_of_the_region()
    {
        using var connection = new SqliteConnection(Database, create: false, cacheKibibytes: 64);

        Assert.Equal("1", connection.Query("SELECT count(*) FROM pragma_pragma_list WHERE name = 'temp_store_directory'"));
        Assert.Equal("0", connection.Query("SELECT sqlite_compileoption_used('TEMP_STORE=3')"));
    }

    private static SqliteRegionStore Open(SqliteRegionStoreOptions options) => new(options, new RandomIdSource(), NullLogger<SqliteRegionStore>.Instance);

    private static async Task<T> RetryAsync<T>(Func<ValueTask<T>> call)
    {
        for (var attempt = 0; ; attempt++)
        {
            try
            {
                return await call();
            }
            catch (RegionUnavailableException failure) when (failure.Reason == RegionFailure.Locked && attempt < 20)
            {
                // The two processes take turns.
            }
        }
    }

    // Half of the blobs are deleted, and the others are replaced by shorter or longer ones.
    private static async Task<List<(BlobKey Key, BlobVersion Version, string Text)>> FillAsync(SqliteRegionStore store)
    {
        var blobs = await Task.WhenAll(Enumerable.Range(0, 200).Select(async number =>
        {
            var (key, text) = (new BlobKey($"blobs/{number}"), new string('n', number * 37 % 9_000));
            var old = await store.TryWriteAsync(key, Content(string.Concat(Enumerable.Repeat(Mark, 1 + (number * number % 3_000)))), null, Stop);
            if (number % 2 == 0)
                return (Key: key, Version: await store.TryWriteAsync(key, Content(text), old, Stop), Text: text);
            Assert.True(await store.TryDeleteAsync(key, old!.Value, Stop));
            return (key, null, text);
        }));
        return [.. blobs.Where(blob => blob.Version is not null).Select(blob => (blob.Key, blob.Version!.Value, blob.Text))];
    }

    private static async Task AssertKeptAsync(SqliteRegionStore store, List<(BlobKey Key, BlobVersion Version, string Text)> kept)
    {
        foreach (var (key, version, text) in kept)
        {
            var blob = (await store.ReadAsync(key, Stop))!.Value;
            Assert.Equal(version, blob.Version);
            Assert.Equal(Content(text), blob.Content.ToArray());
        }
    }

    // Closing these handles drops this process's file locks, which only other processes would notice.
    private bool HasMark() => Directory.GetFiles(Folder).Any(path =>
    {
        using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        var bytes = new byte[file.Length];
        return bytes.AsSpan(0, file.ReadAtLeast(bytes, bytes.Length, throwOnEndOfStream: false)).IndexOf(Content(Mark)) >= 0;
    });
}
