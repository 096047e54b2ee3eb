using OrleansPim.Replication.Ledger;
using OrleansPim.Vault.Index;
using OrleansPim.Vault.Keys;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Recovery;
using OrleansPim.Vault.Seals;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Tests.Vault.Seals;

/// <summary>Goal: new seals trust exactly the packs that were trusted, and no reader holds all their names. Method: volumes of four packs.</summary>
public sealed class LargeInventoryTests : IDisposable
{
    private const int Packs = 22;

    private readonly VaultSample _vault = new();
    private readonly RecoveryKey _first = RecoveryKey.New();
    private readonly List<Pack> _packs = [];

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public void Dispose() => _vault.Dispose();

    [Fact]
    public async Task Packs_stay_trusted_through_two_new_keys_and_a_pack_under_a_former_secret_is_not()
    {
        var former = await FillAsync();
        await SealAsync(_vault.Store, hours: 1, _first);
        var keys = new[] { RecoveryKey.New(), _first };
        await SealAsync(_vault.Store, hours: 2, keys);

        var forged = await WriteAsync(former, "eve", previous: null, _packs[5].Name.Time.AddSeconds(1));

        var index = await AllFooters.ReadAsync(new LockedVault(_vault.Store, keys), Stop);
        Assert.Equal(_packs.Select(pack => pack.Name), index.Packs.Select(pack => pack.Name));
        Assert.Equal([$"{forged.Name}"], index.Unsealed);
    }

    [Fact]
    public async Task A_reader_opens_only_the_volume_of_the_pack_that_it_reads_and_uses_its_copy()
    {
        await FillAsync();
        await SealAsync(_vault.Store, hours: 1, _first);
        var storage = new WatchedVault(_vault.Store) { IsUnreadable = name => IsVolume(name) && name.Contains(".copy.", StringComparison.Ordinal) };
        var store = new LockedVault(storage, [_first]);

        var seals = await VaultSeals.ReadAsync(store, Stop);
        Assert.DoesNotContain(storage.Reads, IsVolume);
        foreach (var pack in _packs[4..8])
            await new PackReader(store).OpenAsync(new VaultFile(pack.Name.Path, pack.Length), seals, Stop);

        Assert.Equal(2, storage.Reads.Count(IsVolume));
        Assert.Equal(2 * (Packs / 4), (await storage.ListAsync(SealSheet.Folder, Stop)).Count(file => IsVolume(file.Name)));

        // An unreadable volume is a failure of the storage, and makes no pack look forged.
        storage.IsUnreadable = IsVolume;
        await Assert.ThrowsAsync<VaultUnavailableException>(() => AllFooters.ReadAsync(store, Stop));
    }

    [Fact]
    public async Task A_forged_volume_adds_no_pack()
    {
        await FillAsync();
        await SealAsync(_vault.Store, hours: 1, _first);
        var forged = await WriteAsync(keys: null, "eve", previous: null, _packs[5].Name.Time.AddSeconds(1));
        var files = new Dictionary<string, string> { [forged.Name.Path] = string.Empty };

        await SealFiles.WriteVolumeAsync(_vault.Store, new SealSheet(SealSheet.CurrentFormat, VaultSample.Noon.AddHours(1), files), SealKey.New(), Stop);

        Assert.Equal([$"{forged.Name}"], (await AllFooters.ReadAsync(new LockedVault(_vault.Store, [_first]), Stop)).Unsealed);
    }

    /// <summary>The second key finds two neighbours unreadable, of which the first is named by no readable pack.</summary>
    [Fact]
    public async Task A_pack_that_is_unreadable_while_the_key_changes_stays_trusted()
    {
        await FillAsync();
        await SealAsync(Hide(_packs[9]), hours: 1, _first);
        var keys = new[] { RecoveryKey.New(), _first };
        await SealAsync(Hide(_packs[9], _packs[14], _packs[15]), hours: 2, keys);

        Assert.Equal(Packs, (await AllFooters.ReadAsync(new LockedVault(_vault.Store, keys), Stop)).Packs.Count);

        WatchedVault Hide(params Pack[] packs) => new(_vault.Store) { IsUnreadable = name => packs.Any(pack => pack.Name.Path == name) };
    }

    [Fact]
    public async Task Forged_volumes_are_read_once_and_not_for_every_pack()
    {
        await FillAsync();
        await SealAsync(_vault.Store, hours: 1, _first);
        var sheet = new SealSheet(SealSheet.CurrentFormat, VaultSample.Noon.AddHours(1), _packs.ToDictionary(pack => pack.Name.Path, _ => string.Empty));
        for (var count = 0; count < 4; count++)
            await SealFiles.WriteVolumeAsync(_vault.Store, sheet, SealKey.New(), Stop);
        var storage = new WatchedVault(_vault.Store);

        Assert.Equal(Packs, (await AllFooters.ReadAsync(new LockedVault(storage, [_first]), Stop)).Packs.Count);

        // No authentic volume has the last pack.
        Assert.Equal(2 * 4, storage.Reads.Count(name => IsVolume(name) && name.Contains(PackName.TextOf(_packs[^1].Name.Time), StringComparison.Ordinal)));
    }

    /// <summary>The vault process tries again in every run, with a new secret, and nothing ever deletes a volume.</summary>
    [Fact]
    public async Task A_change_of_the_key_that_cannot_read_the_vault_leaves_no_volumes()
    {
        await FillAsync();
        var storage = new WatchedVault(_vault.Store) { IsUnreadable = name => name.StartsWith(KeySheet.Folder, StringComparison.Ordinal) };

        await Assert.ThrowsAsync<VaultUnavailableException>(() => SealAsync(storage, hours: 1, _first));

        Assert.DoesNotContain(await storage.ListAsync(SealSheet.Folder, Stop), file => IsVolume(file.Name));
    }

    /// <summary>The name is free again once a pruning has deleted the pack.</summary>
    [Fact]
    public async Task No_other_file_is_trusted_under_the_name_of_a_pack_that_was_unreadable_while_the_key_changed()
    {
        await FillAsync();
        await SealAsync(new WatchedVault(_vault.Store) { IsUnreadable = name => name == _packs[9].Name.Path }, hours: 1, _first);
        var forged = await WriteAsync(keys: null, "eve", previous: null, _packs[9].Name.Time);

        File.Move(_vault.PathOf(forged), _vault.PathOf(_packs[9]), overwrite: true);

        Assert.Equal([$"{_packs[9].Name}"], (await AllFooters.ReadAsync(new LockedVault(_vault.Store, [_first]), Stop)).Unsealed);
    }

    private static bool IsVolume(string name) => name.StartsWith(SealSheet.Folder, StringComparison.Ordinal) && name.Count(letter => letter == 'Z') == 3;

    private static async Task<KeyRing> SealAsync(IPrunableVault storage, int hours, params RecoveryKey[] recoveryKeys)
    {
        var keys = new KeyRing(new LockedVault(storage, recoveryKeys));
        await keys.SealAsync(VaultSample.Noon.AddHours(hours), VaultSealing.ListTrusted(volumeSize: 4), Stop);
        await keys.RefreshAsync(Stop);
        return keys;
    }

    // Several days of packs, in a vault without a recovery key.
    private async Task<KeyRing> FillAsync()
    {
        await _vault.CreateAsync();
        var keys = await SealAsync(_vault.Store, hours: 0);
        for (var index = 0; index < Packs; index++)
            _packs.Add(await WriteAsync(keys, $"user{index}", _packs.LastOrDefault(), VaultSample.Noon.AddHours(5 * (index - Packs))));
        return keys;
    }

    private Task<Pack> WriteAsync(KeyRing? keys, string subscriber, Pack? previous, DateTimeOffset time)
    {
        var writer = new PackWriter(_vault.Store, VaultSample.Deployment, previous, keys);
        writer.Add(new LedgerId(subscriber), PieceKind.Entries, VaultSample.NewEntries(subscriber, 1));
        return writer.WriteAsync(time, Stop);
    }
}
