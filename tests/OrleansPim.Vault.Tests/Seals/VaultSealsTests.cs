using System.Text;
using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Ledger;
using OrleansPim.Vault.Index;
using OrleansPim.Vault.Keys;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Recovery;
using OrleansPim.Vault.Seals;
using OrleansPim.Vault.Secrets;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Tests.Vault.Seals;

/// <summary>Goal: only who keeps a vault decides what counts in it. Method: files of somebody who may add any, with and without a recovery key, before and after the seals.</summary>
public sealed class VaultSealsTests : IDisposable
{
    private readonly VaultSample _vault = new();

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public void Dispose() => _vault.Dispose();

    [Fact]
    public async Task Nobody_makes_a_second_seal_and_puts_the_vault_back_into_the_time_before()
    {
        await KeepAsync([]);
        var forged = await WriteAsync("eve");
        var (mine, files) = (SealKey.New(), new Dictionary<string, string> { [forged.Name.Path] = string.Empty });
        var sheet = new SealSheet(SealSheet.CurrentFormat, VaultSample.Noon, files) { Secret = mine.Secret };

        await SealFiles.WriteFirstAsync(_vault.Store, sheet, mine, Stop);
        await SealFiles.WriteAsync(_vault.Store, sheet, mine, Stop);
        await SealFiles.WriteAsync(_vault.Store, sheet with { Secret = null }, mine, Stop);

        var index = await _vault.ReadIndexAsync();
        Assert.Equal(["ann"], index.Subscribers.Keys);
        Assert.Equal([$"{forged.Name}"], index.Unsealed);
    }

    /// <summary>Whoever read the vault before it was locked knows what sealed it then.</summary>
    [Fact]
    public async Task What_an_open_vault_was_sealed_with_is_worth_nothing_once_a_recovery_key_locks_it()
    {
        await KeepAsync([]);
        var before = new KeyRing(_vault.Store);
        await before.RefreshAsync(Stop);
        RecoveryKey[] keys = [RecoveryKey.New()];
        await KeepAsync(keys);

        var forged = await WriteAsync("eve", before);

        var index = await AllFooters.ReadAsync(new LockedVault(_vault.Store, keys), Stop);
        Assert.Equal(["ann"], index.Subscribers.Keys);
        Assert.Equal([$"{forged.Name}"], index.Unsealed);
    }

    [Fact]
    public async Task What_counted_before_another_recovery_key_counts_after_it()
    {
        RecoveryKey[] keys = [];
        for (var change = 0; change < 3; change++)
        {
            await KeepAsync(keys, $"ann{change}");
            keys = [RecoveryKey.New(), .. keys];
        }

        await KeepAsync(keys);

        Assert.Equal(["ann", "ann0", "ann1", "ann2"], (await AllFooters.ReadAsync(new LockedVault(_vault.Store, [keys[0]]), Stop)).Subscribers.Keys.Order());
        var refusal = await Assert.ThrowsAsync<VaultRefusedException>(() => AllFooters.ReadAsync(new LockedVault(_vault.Store, keys[1..]), Stop));
        Assert.Contains(keys[0].Id, refusal.Message, StringComparison.Ordinal);
        await Assert.ThrowsAsync<VaultRefusedException>(() => AllFooters.ReadAsync(new LockedVault(_vault.Store, []), Stop));
    }

    /// <summary>As in a restore with the key of a year ago, where the node's own file has the newer one; or because an operator goes back to it.</summary>
    [Fact]
    public async Task A_former_recovery_key_that_is_given_first_hides_nothing_that_came_since()
    {
        var (first, second) = (RecoveryKey.New(), RecoveryKey.New());
        await KeepAsync([first]);
        await KeepAsync([second, first], "bob");
        Assert.Equal(["ann", "bob"], await ReadAsync(first, second));

        await KeepAsync([first, second], "eve");

        Assert.Equal(["ann", "bob", "eve"], await ReadAsync(first, second));
        Assert.Equal(["ann", "bob", "eve"], await ReadAsync(second, first));
        Assert.Equal(["ann", "bob", "eve"], await ReadAsync(first));
        Assert.Contains(first.Id, (await Assert.ThrowsAsync<VaultRefusedException>(() => ReadAsync(second))).Message, StringComparison.Ordinal);
    }

    /// <summary>It was changed because somebody has seen it; who keeps the vault knows it until the next pruning.</summary>
    [Fact]
    public async Task What_a_former_recovery_key_seals_is_worth_nothing_once_another_has_taken_over()
    {
        var (first, second) = (RecoveryKey.New(), RecoveryKey.New());
        await KeepAsync([first]);
        var seen = new KeyRing(new LockedVault(_vault.Store, [first]));
        await seen.RefreshAsync(Stop);
        await KeepAsync([second, first], "bob");

        await WriteAsync("eve", seen);

        Assert.Equal(["ann", "bob"], await ReadAsync(second, first));
        Assert.Equal(["ann", "bob"], await ReadAsync(first, second));
    }

    /// <summary>A former release wrote it, and nobody can tell by the regions.</summary>
    [Fact]
    public async Task What_an_operator_vouches_for_once_counts_from_then_on()
    {
        await KeepAsync([]);
        await WriteAsync("eve");

        await new KeyRing(new LockedVault(_vault.Store, []) { IncludesUnsealed = true }).SealAsync(VaultSample.Noon, Stop);
        var later = await WriteAsync("bob");

        var index = await _vault.ReadIndexAsync();
        Assert.Equal(["ann", "eve"], index.Subscribers.Keys.Order());
        Assert.Equal([$"{later.Name}"], index.Unsealed);
    }

    /// <summary>A file that another recovery key seems to lock.</summary>
    [Theory, InlineData(true), InlineData(false)]
    public async Task A_key_that_nobody_made_stops_nobody_who_keeps_the_vault(bool isLocked)
    {
        RecoveryKey[] keys = isLocked ? [RecoveryKey.New()] : [];
        await KeepAsync(keys);
        const string Forged = "keys/20261202T120000000Z-0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef.json.2147483647-deadbeef.locked";
        await _vault.Store.TryCreateAsync(Forged, ["forged"u8.ToArray()], Stop);

        await KeepAsync(keys, "bob");

        var store = new LockedVault(_vault.Store, keys);
        var index = await AllFooters.ReadAsync(store, Stop);
        Assert.Equal(["ann", "bob"], index.Subscribers.Keys.Order());
        Assert.Equal([Forged], await VaultInventory.FindUnsealedAsync(store, index.Seals, index.Unsealed, Stop));
        await KeepAsync([RecoveryKey.New(), .. keys], "eve");
    }

    /// <summary>After a full restore, the node has only the newest recovery key.</summary>
    [Fact]
    public async Task Files_of_a_former_recovery_key_are_not_reported_as_forged()
    {
        var (first, second, third) = (RecoveryKey.New(), RecoveryKey.New(), RecoveryKey.New());
        await KeepAsync([first]);
        var forged = $"keys/20261202T120000000Z-{BlobHash.Of("forged"u8)}.json.1-{first.Id}.locked";

        await KeepAsync([second, first], "bob");
        Assert.Empty(await FindUnsealedAsync(second));
        await KeepAsync([third, second], "cy");
        await _vault.Store.TryCreateAsync(forged, ["forged"u8.ToArray()], Stop);

        Assert.Equal([forged], await FindUnsealedAsync(third));
    }

    /// <summary>The seals have the new recovery key, but the subscribers' keys do not have it yet.</summary>
    [Fact]
    public async Task Files_of_a_former_recovery_key_are_reported_after_an_interrupted_rotation()
    {
        var (first, second) = (RecoveryKey.New(), RecoveryKey.New());
        await KeepAsync([first]);

        await new KeyRing(new LockedVault(_vault.Store, [second, first])).SealAsync(VaultSample.Noon, Stop);

        Assert.Contains(await FindUnsealedAsync(second), name => name.EndsWith($"{first.Id}.locked", StringComparison.Ordinal));
    }

    /// <summary>In a vault that a former release has locked, somebody puts seals before the first start of this one.</summary>
    [Fact]
    public async Task Seals_that_were_there_before_the_first_start_take_nothing_away_from_a_locked_vault()
    {
        RecoveryKey[] keys = [RecoveryKey.New()];
        await _vault.CreateAsync();
        var former = new KeyRing(new LockedVault(new FormerRelease(_vault.Store), keys));
        await former.RefreshAsync(Stop);
        await WriteAsync("ann", former);
        var mine = SealKey.New();
        await SealFiles.WriteFirstAsync(_vault.Store, new SealSheet(SealSheet.CurrentFormat, VaultSample.Noon, new Dictionary<string, string>()) { Secret = mine.Secret }, mine, Stop);

        await KeepAsync(keys, "bob");

        Assert.Equal(["ann", "bob"], (await AllFooters.ReadAsync(new LockedVault(_vault.Store, keys), Stop)).Subscribers.Keys.Order());
    }

    [Fact]
    public async Task Either_copy_of_the_seals_is_enough_and_without_both_nobody_guesses()
    {
        await KeepAsync([]);
        await WriteAsync("eve");
        await File.WriteAllTextAsync(Path.Combine(_vault.Root, "seals", "first.json"), "{\"format\":1}", Stop);
        Assert.Equal(["ann"], (await _vault.ReadIndexAsync()).Subscribers.Keys);

        await File.WriteAllTextAsync(Path.Combine(_vault.Root, "seals", "first.copy.json"), "rotten", Stop);

        Assert.Contains("seals/first.json", (await Assert.ThrowsAsync<VaultRefusedException>(_vault.ReadIndexAsync)).Message, StringComparison.Ordinal);
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task Secrets_of_somebody_else_never_win_whatever_time_they_claim(bool isLocked)
    {
        await _vault.CreateAsync();
        var mine = new LockedVault(_vault.Store, isLocked ? [RecoveryKey.New()] : []);
        await WriteSecretsAsync(VaultSeals.None, "theirs, before", DateTimeOffset.MaxValue);
        var seals = await VaultSeals.OpenAsync(mine, VaultSample.Noon, VaultSealing.ListTrusted(), Stop);
        await ServiceSecrets.KeepAsync(mine, seals, new Dictionary<string, byte[]> { ["admin.token"] = "ours"u8.ToArray() }, VaultSample.Noon, Stop);

        await WriteSecretsAsync(VaultSeals.None, "theirs, after", DateTimeOffset.MaxValue);
        await ServiceSecrets.KeepAsync(mine, seals, new Dictionary<string, byte[]> { ["admin.token"] = "ours"u8.ToArray() }, VaultSample.Noon.AddHours(1), Stop);

        Assert.Equal("ours", Encoding.ASCII.GetString((await ServiceSecrets.ReadAsync(mine, Stop))!.Files["admin.token"]));
    }

    /// <summary>It keeps fewer files than this one, and writes them beside it, as during an upgrade.</summary>
    [Fact]
    public async Task Secrets_that_a_former_release_repeats_are_told_from_those_of_somebody_else()
    {
        await _vault.CreateAsync();
        var seals = await VaultSeals.OpenAsync(_vault.Store, VaultSample.Noon, VaultSealing.ListTrusted(), Stop);
        await ServiceSecrets.KeepAsync(_vault.Store, seals, new Dictionary<string, byte[]> { ["admin.token"] = "ours"u8.ToArray(), ["more"] = [1] }, VaultSample.Noon, Stop);
        await WriteSecretsAsync(VaultSeals.None, "ours", VaultSample.Noon.AddHours(1));
        var former = (await _vault.AuditAsync()).Unsealed;
        await WriteSecretsAsync(VaultSeals.None, "theirs", VaultSample.Noon.AddHours(2));
        var unsealed = (await _vault.AuditAsync()).Unsealed;

        Assert.Equal((2, 4), (former.Count, unsealed.Count));
        Assert.Equal(former, await ServiceSecrets.FindKnownAsync(_vault.Store, seals, unsealed, Stop));
    }

    /// <summary>A former release writes some as well, beside this one. What they say is only read where they have a seal, and is in the packs.</summary>
    [Fact]
    public async Task Lists_without_a_seal_are_nothing_to_tell_of()
    {
        await KeepAsync([]);
        var table = "{\"packs\":[],\"parts\":[]}"u8.ToArray();
        await _vault.Store.TryCreateAsync($"lists/20261201T120000000Z-{BlobHash.Of(table)}.list2", [table, new byte[] { 0, 0, 0, 0, 0, 0, 0, (byte)table.Length }], Stop);

        Assert.Empty((await _vault.AuditAsync()).Unsealed);
    }

    /// <summary>Before any release that seals has kept it.</summary>
    [Fact]
    public async Task Unlocked_secrets_never_win_over_locked_ones()
    {
        var mine = new LockedVault(_vault.Store, [RecoveryKey.New()]);
        await ServiceSecrets.KeepAsync(mine, VaultSeals.None, new Dictionary<string, byte[]> { ["admin.token"] = "ours"u8.ToArray() }, VaultSample.Noon, Stop);

        await WriteSecretsAsync(VaultSeals.None, "theirs", VaultSample.Noon.AddHours(1));

        Assert.Equal("ours", Encoding.ASCII.GetString((await ServiceSecrets.ReadAsync(mine, Stop))!.Files["admin.token"]));
    }

    private async Task<IEnumerable<string>> ReadAsync(params RecoveryKey[] keys) =>
        (await AllFooters.ReadAsync(new LockedVault(_vault.Store, keys), Stop)).Subscribers.Keys.Order();

    private async Task<IReadOnlyList<string>> FindUnsealedAsync(RecoveryKey key)
    {
        var store = new LockedVault(_vault.Store, [key]);
        return await VaultInventory.FindUnsealedAsync(store, await VaultSeals.ReadAsync(store, Stop), [], Stop);
    }

    private Task WriteSecretsAsync(VaultSeals seals, string token, DateTimeOffset time) =>
        ServiceSecrets.KeepAsync(_vault.Store, seals, new Dictionary<string, byte[]> { ["admin.token"] = Encoding.ASCII.GetBytes(token) }, time, Stop);

    // As the vault's own process does it.
    private async Task KeepAsync(RecoveryKey[] recoveryKeys, string subscriber = "ann")
    {
        await _vault.CreateAsync();
        var keys = new KeyRing(new LockedVault(_vault.Store, recoveryKeys));
        await keys.SealAsync(VaultSample.Noon, Stop);
        await keys.RefreshAsync(Stop);
        await WriteAsync(subscriber, keys);
        if (await keys.NeedsRenewalAsync(VaultSample.Noon, Stop))
            await keys.RenewAsync(VaultSample.Noon, Stop);
    }

    private async Task<Pack> WriteAsync(string subscriber, KeyRing? keys = null)
    {
        var files = await _vault.Store.ListAsync(PackName.Folder, Stop);
        var writer = new PackWriter(_vault.Store, VaultSample.Deployment, previous: null, keys);
        writer.Add(new LedgerId(subscriber), PieceKind.Entries, VaultSample.NewEntries(subscriber, 1));
        return await writer.WriteAsync(VaultSample.Noon.AddMinutes(files.Count), Stop);
    }
}
