using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Replication;
using OrleansPim.Replication.Stores;
using OrleansPim.Stores.Sqlite;
using OrleansPim.Stores.Sqlite.Native;

namespace OrleansPim.Tests.Stores.Sqlite.Native;

/// <summary>
/// Goal: on a network file system a region store is whole, and never used by two processes at once. Method: the contract of a region store, on a folder
/// that is said to lie on one; and what Linux writes of real ones.
/// </summary>
public sealed class NetworkFolderTests : RegionStoreContract
{
    private static readonly BlobKey Name = new("heads/alice");

    private readonly TemporaryFolder _folder = new();
    private readonly List<SqliteRegionStore> _stores = [];

    public override async ValueTask DisposeAsync()
    {
        foreach (var store in _stores)
            await store.DisposeAsync();
        _folder.Dispose();
        await base.DisposeAsync();
    }

    [Theory]
    [InlineData("642 25 0:57 / /srv/pim rw,relatime shared:331 - nfs4 nas:/pim rw,vers=4.2", "nfs4")]
    [InlineData("642 25 0:57 / /srv/pim rw,relatime shared:331 master:2 - cifs //nas/pim rw", "cifs")]
    [InlineData("642 25 0:57 / /srv/pim rw - fuse.sshfs ann@nas:/pim rw", "fuse.sshfs")]
    [InlineData("642 25 0:57 / /srv/pim rw - ext4 /dev/sda1 rw", null)]
    [InlineData("642 25 0:58 / /srv/other rw - nfs4 nas:/pim rw", null)]
    [InlineData("642 25 0:57 / /srv/pim rw -", null)]
    [InlineData("", null)]
    public void Network_file_system_is_told_by_what_is_mounted(string mounted, string? system) =>
        Assert.Equal(system, NetworkFolder.SystemOf(new FileIdentity(57, 2, 0, 0), ["24 1 8:1 / / rw - ext4 /dev/sda1 rw", mounted]));

    [Fact]
    public void Local_folder_is_none_even_before_it_is_made() =>
        Assert.Null(NetworkFolder.SystemOf(Path.Combine(_folder.Path, "not", "yet")));

    [Fact]
    public async Task Second_process_is_told_why_it_has_to_wait_and_goes_on_when_the_first_has_ended()
    {
        var first = NewStore("region", "nfs4");
        await first.CreateAsync(Stop);
        Assert.NotNull(await first.TryWriteAsync(Name, new byte[10], null, Stop));

        foreach (var network in (string?[])["nfs4", null])
        {
            var refusal = await Assert.ThrowsAsync<RegionUnavailableException>(async () => await NewStore("region", network).ReadAsync(Name, Stop));
            Assert.Equal(RegionFailure.Locked, refusal.Reason);
            if (network is not null)
                Assert.Contains("network file system (nfs4)", refusal.Message, StringComparison.Ordinal);
        }

        await first.DisposeAsync();
        Assert.NotNull(await NewStore("region", "nfs4").ReadAsync(Name, Stop));
    }

    /// <summary>So a folder can be moved to a local disk and back.</summary>
    [Fact]
    public async Task What_was_stored_on_a_local_disk_is_there_on_a_network_and_the_other_way_round()
    {
        BlobVersion? version = null;
        foreach (var network in (string?[])[null, "nfs4", null])
        {
            var store = NewStore("region", network);
            await store.CreateAsync(Stop);
            Assert.Equal(version, (await store.ReadAsync(Name, Stop))?.Version);
            version = await store.TryWriteAsync(Name, new byte[100_000], version, Stop);
            Assert.NotNull(version);
            await store.DisposeAsync();
        }
    }

    protected override IRegionStore NewMissingStore() => NewStore($"region-{_stores.Count}", "nfs4");

    private SqliteRegionStore NewStore(string name, string? network)
    {
        var options = new SqliteRegionStoreOptions { Folder = Path.Combine(_folder.Path, name), NetworkOf = _ => network };
        var store = new SqliteRegionStore(options, new RandomIdSource(), NullLogger<SqliteRegionStore>.Instance);
        _stores.Add(store);
        return store;
    }
}
