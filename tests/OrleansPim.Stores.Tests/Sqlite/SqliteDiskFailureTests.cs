using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Replication;
using OrleansPim.Replication.Stores;
using OrleansPim.Stores.Sqlite;
using OrleansPim.Stores.Sqlite.Native;
using OrleansPim.TestKit.Disks;

namespace OrleansPim.Tests.Stores.Sqlite;

/// <summary>
/// Goal: what is acknowledged after a failed fsync survives a power cut. Method: real processes on a disk that treats a failed fsync as Linux does, and
/// that shows afterwards what it really holds.
/// </summary>
[Trait("Category", "Slow")]
public sealed class SqliteDiskFailureTests : IAsyncLifetime
{
    private const string Region = "region";

    private readonly TemporaryFolder _temporary = new();
    private readonly List<StoreProcess> _processes = [];
    private ForgetfulDisk? _disk;

    public SqliteDiskFailureTests() => Folder = Path.Combine(_temporary.Path, Region);

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    private ForgetfulDisk Disk => _disk!;

    private string Folder { get; set; }

    public async ValueTask InitializeAsync()
    {
        if (StoreProcess.IsThis)
            return;
        _disk = await ForgetfulDisk.TryMakeAsync(Stop);
        Assert.SkipWhen(_disk is null, ForgetfulDisk.Missing);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var process in _processes)
            await process.DisposeAsync();
        _disk?.Dispose();
        _temporary.Dispose();
    }

    /// <summary>The commit that failed is still in memory, where whoever opens the file next finds it.</summary>
    [Theory, InlineData("fail"), InlineData("kill")]
    public async Task Writes_acknowledged_after_a_failed_commit_survive_a_power_cut(string failure)
    {
        var process = await StartAsync();
        Assert.True(await process.CreateAsync());
        Assert.True(await process.WriteAsync("before"));
        Disk.Ask(Region, "wal", failure);
        Assert.False(await process.WriteAsync("failed", 50_000));
        if (failure == "kill")
            process = await StartAsync();

        string[] after = ["after/1", "after/2", "after/3", "after/4", "after/5"];
        foreach (var key in after)
            Assert.True(await process.WriteAsync(key));

        await AssertThereAfterPowerCutAsync(["before", .. after]);
    }

    [Fact]
    public async Task Nothing_is_acknowledged_while_the_disk_stores_nothing_and_the_store_comes_back_with_it()
    {
        var process = await StartAsync();
        Assert.True(await process.CreateAsync());
        Assert.True(await process.WriteAsync("before"));

        Disk.Ask(Region, "wal", "broken");
        for (var number = 0; number < 3; number++)
            Assert.False(await process.WriteAsync($"failed/{number}"));
        Disk.Heal(Region, "wal", "broken");

        Assert.True(await process.WriteAsync("after"));
        await AssertThereAfterPowerCutAsync("before", "after");
    }

    [Fact]
    public async Task Store_made_while_the_disk_fails_is_none_until_the_disk_has_it()
    {
        var process = await StartAsync();
        Disk.Ask(Region, "db", "fail");
        Assert.False(await process.CreateAsync());

        Assert.True(await process.CreateAsync());
        Assert.True(await process.WriteAsync("after"));

        await AssertThereAfterPowerCutAsync("after");
    }

    [Fact]
    public async Task Nothing_is_acknowledged_while_the_names_of_the_files_are_not_on_the_disk()
    {
        var process = await StartAsync();
        Disk.Ask(Region, "folder", "broken");

        Assert.False(await process.CreateAsync());
        Assert.False(await process.WriteAsync("early"));
        Disk.Heal(Region, "folder", "broken");

        Assert.True(await process.CreateAsync());
        Assert.True(await process.WriteAsync("after"));
    }

    /// <summary>A checkpoint that has not reached the log's end synchronises nothing, and the next one goes on behind what it copied.</summary>
    [Theory, InlineData(false), InlineData(true)]
    public async Task Pages_that_a_checkpoint_lost_are_copied_again_before_the_log_is_given_up(bool hasNeighbour)
    {
        var process = await StartAsync();
        Assert.True(await process.CreateAsync());
        if (hasNeighbour)
            Assert.True(await (await StartAsync()).WriteAsync("neighbour"));
        string[] early = ["early/1", "early/2"];
        foreach (var key in early)
            Assert.True(await process.WriteAsync(key, 100_000));

        // A checkpoint copies no more than what the oldest reader sees.
        Disk.Ask(Region, "db", "lose");
        using (HoldSnapshot())
        {
            for (var number = 0; new FileInfo(Path.Combine(Folder, "region.db")).Length < 200_000; number++)
                await WriteSlowlyAsync(process, $"more/{number}");
        }
        Disk.Heal(Region, "db", "lose");

        // Enough for many checkpoints, of which the first is told that pages were lost.
        var late = new List<string>();
        for (var number = 0; number < 60; number++)
        {
            if (await WriteSlowlyAsync(process, $"late/{number}"))
                late.Add($"late/{number}");
        }

        Assert.InRange(late.Count, 50, 60);
        await AssertThereAfterPowerCutAsync([.. early, .. late]);
    }

    /// <summary>The same without any imitation: ext4 goes on losing what is written where an fsync failed, until it has forgotten what it has in memory.</summary>
    [Fact]
    public async Task Writes_acknowledged_after_a_real_disk_had_no_room_survive_a_power_cut()
    {
        using var disk = new SparseDisk();
        Folder = Path.Combine(disk.Path, Region);
        var process = await StartAsync();
        Assert.True(await process.CreateAsync());
        Assert.True(await process.WriteAsync("before"));
        disk.Exhaust();
        Assert.False(await process.WriteAsync("failed", 3_000_000));
        Assert.False(await process.WriteAsync("failed/again", 3_000_000));
        disk.Relieve();

        // Some kernels answer EIO where the fsync failed, until the disk is mounted again. What lies there cannot be known, so nothing is confirmed on top of it.
        if (!SparseDisk.CanRead(Path.Combine(Folder, "region.db-wal")))
        {
            Assert.False(await process.WriteAsync("unreadable"));
            await KillAsync();
            disk.MountAgain();
            process = await StartAsync();
        }

        string[] after = ["after/1", "after/2", "after/3"];
        foreach (var key in after)
            Assert.True(await process.WriteAsync(key));
        await KillAsync();
        disk.CutPower();

        await AssertThereAsync(["before", .. after]);
    }

    /// <summary>What the processes of these tests do; by itself, a look at whether they do it.</summary>
    [Fact]
    public async Task Process_does_what_it_is_told()
    {
        if (StoreProcess.IsThis)
        {
            await StoreProcess.ObeyAsync(Stop);
            return;
        }

        var process = await StartAsync();
        Assert.True(await process.CreateAsync());
        Assert.True(await process.WriteAsync("one"));
        Assert.False(await process.WriteAsync("one"));
        Assert.True(await process.ReadAsync("one"));
        Assert.False(await process.ReadAsync("two"));
    }

    private async Task<StoreProcess> StartAsync()
    {
        var test = $"{typeof(SqliteDiskFailureTests).FullName}.{nameof(Process_does_what_it_is_told)}";
        var process = await StoreProcess.StartAsync(Disk.Settings, Folder, test, Stop);
        _processes.Add(process);
        return process;
    }

    // Little is written, so that checkpoints come often.
    private static async Task<bool> WriteSlowlyAsync(StoreProcess process, string key)
    {
        await Task.Delay(TimeSpan.FromMilliseconds(10), TimeProvider.System, Stop);
        return await process.WriteAsync(key, 100_000);
    }

    private SqliteConnection HoldSnapshot()
    {
        var reader = new SqliteConnection(Path.Combine(Folder, "region.db"), create: false, cacheKibibytes: 64);
        reader.Execute("BEGIN; SELECT count(*) FROM blobs");
        return reader;
    }

    private async Task AssertThereAfterPowerCutAsync(params string[] keys)
    {
        await KillAsync();
        await Disk.CutPowerAsync([Folder], Stop);
        await AssertThereAsync(keys);
    }

    private async Task KillAsync()
    {
        foreach (var process in _processes)
            await process.DisposeAsync();
        _processes.Clear();
    }

    private async Task AssertThereAsync(params string[] keys)
    {
        var options = new SqliteRegionStoreOptions { Folder = Folder };
        await using var store = new SqliteRegionStore(options, new RandomIdSource(), NullLogger<SqliteRegionStore>.Instance);
        foreach (var key in keys)
            Assert.True(await store.ReadAsync(new BlobKey(key), Stop) is not null, $"{key} was acknowledged and is gone.");
    }
}
