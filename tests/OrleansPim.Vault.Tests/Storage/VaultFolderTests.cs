using OrleansPim.Vault.Storage;

namespace OrleansPim.Tests.Vault.Storage;

/// <summary>Goal: a vault's folder only grows, and only its owner reads it. Method: a real folder.</summary>
public sealed class VaultFolderTests : VaultStoreContract, IDisposable
{
    private readonly VaultSample _vault = new();

    [Fact]
    public async Task What_a_writer_left_half_done_is_not_listed_and_goes_away()
    {
        await _vault.Store.TryCreateAsync("packs/one", [Bytes("first")], Stop);
        var draft = Path.Combine(_vault.Root, "packs", "two.0123456789abcdef.new");
        await File.WriteAllTextAsync(draft, "ha", Stop);

        Assert.Single(await _vault.Store.ListAsync("packs", Stop));
        _vault.Store.RemoveDrafts();

        Assert.False(File.Exists(draft));
    }

    [Fact]
    public async Task Only_its_owner_reads_it()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Windows has no file modes.");
        await _vault.Store.TryCreateAsync("packs/one", [Bytes("first")], Stop);

        if (!OperatingSystem.IsWindows())
        {
            Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(Path.Combine(_vault.Root, "packs/one")));
            Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute, File.GetUnixFileMode(_vault.Root));
        }
    }

    [Fact]
    public async Task A_place_that_cannot_be_written_is_named()
    {
        Directory.CreateDirectory(_vault.Root);
        await File.WriteAllTextAsync(Path.Combine(_vault.Root, "packs"), "a file where the folder should be", Stop);

        var failure = await Assert.ThrowsAsync<VaultUnavailableException>(() => _vault.Store.TryCreateAsync("packs/one", [Bytes("first")], Stop));

        Assert.Contains(_vault.Root, failure.Message, StringComparison.Ordinal);
    }

    /// <summary>A link that leads to itself stands for whatever keeps the node out: to who tests as root, every folder is open.</summary>
    [Fact]
    public async Task A_folder_that_cannot_be_opened_is_never_taken_for_an_empty_one()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Windows lets few users make links.");
        Directory.CreateDirectory(_vault.Root);
        Directory.CreateSymbolicLink(Path.Combine(_vault.Root, "packs"), "packs");

        await Assert.ThrowsAsync<VaultUnavailableException>(() => _vault.Store.ListAsync("packs", Stop));
    }

    [Fact]
    public async Task A_new_file_is_confirmed_only_after_its_folder_and_the_root_are_synced()
    {
        var synced = new List<string>();
        var store = new VaultFolder(_vault.Root) { SyncFolder = folder => synced.AddRange(Directory.GetFileSystemEntries(folder)) };

        await store.TryCreateAsync("packs/one", [Bytes("first")], Stop);

        Assert.Contains(Path.Combine(_vault.Root, "packs"), synced);
        Assert.Contains(Path.Combine(_vault.Root, "packs", "one"), synced);
    }

    [Fact]
    public async Task A_file_whose_folder_cannot_be_synced_is_not_confirmed_by_a_retry_or_a_later_run()
    {
        var store = WithBrokenFolder("packs");

        for (var attempt = 0; attempt < 2; attempt++)
            await Assert.ThrowsAsync<VaultUnavailableException>(() => store.TryCreateAsync("packs/one", [Bytes("first")], Stop));

        Assert.Throws<VaultUnavailableException>(store.Sync);
    }

    [Fact]
    public async Task Nothing_is_deleted_or_created_while_a_listed_file_of_another_writer_cannot_be_synced()
    {
        await _vault.Store.TryCreateAsync("packs/old", [Bytes("first")], Stop);
        await _vault.Store.TryCreateAsync("keys/new", [Bytes("second")], Stop);
        var store = WithBrokenFolder("keys");
        await store.ListAsync("keys", Stop);

        await Assert.ThrowsAsync<VaultUnavailableException>(() => store.TryDeleteAsync("packs/old", Stop));
        await Assert.ThrowsAsync<VaultUnavailableException>(() => store.TryCreateAsync("packs/new", [Bytes("third")], Stop));

        Assert.Equal("packs/old", Assert.Single(await store.ListAsync("packs", Stop)).Name);
    }

    public void Dispose() => _vault.Dispose();

    private protected override Task<IVaultStore> NewStoreAsync() => Task.FromResult<IVaultStore>(new VaultFolder(_vault.Root) { PageSize = 2 });

    private VaultFolder WithBrokenFolder(string name) => new(_vault.Root)
    {
        SyncFolder = folder =>
        {
            if (Path.GetFileName(folder) == name)
                throw new IOException("Input/output error");
        },
    };

    /// <summary>The rounds move the pack at different moments of the listing.</summary>
    [Fact]
    public async Task A_listing_beside_a_pruning_has_the_pack_or_its_replacement()
    {
        using var vault = new VaultSample();
        var folder = Directory.CreateDirectory(Path.Combine(vault.Root, "packs")).FullName;
        for (var index = 0; index < 1_500; index++)
            await File.WriteAllBytesAsync(Path.Combine(folder, $"other{index}"), [], TestContext.Current.CancellationToken);
        await File.WriteAllBytesAsync(Path.Combine(folder, "moving0"), [], TestContext.Current.CancellationToken);
        for (var round = 0; round < 60; round++)
        {
            var listing = Task.Run(() => vault.Store.ListPageAsync("packs", new PageStart("packs/"), CancellationToken.None));
            Thread.SpinWait(round * 2_000);
            File.Create(Path.Combine(folder, $"moving{round + 1}")).Dispose();
            File.Delete(Path.Combine(folder, $"moving{round}"));

            Assert.Contains((await listing).Files, file => file.Name.StartsWith("packs/moving", StringComparison.Ordinal));
        }
    }
}
