using System.Text;
using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Ledger;
using OrleansPim.Tests.Vault.Intake;
using OrleansPim.Vault.Keys;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Seals;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Tests.Vault.Keys;

/// <summary>Goal: no key is ever lost or replaced that a piece needs. Method: several processes on one vault, whose sheets are damaged, deleted and written at odd times.</summary>
public sealed class KeyRingTests : IDisposable
{
    private readonly VaultSample _vault = new();

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    private string[] Sheets => [.. Directory.GetFiles(Path.Combine(_vault.Root, KeySheet.Folder)).Order(StringComparer.Ordinal)];

    public void Dispose() => _vault.Dispose();

    [Fact]
    public async Task Everybody_has_a_key_of_their_own_which_the_next_process_goes_on_with()
    {
        var keys = await _vault.OpenKeysAsync();
        var (ann, ben) = (keys.Of("ann"), keys.Of("ben"));
        await keys.SaveAsync(VaultSample.Noon, Stop);

        var next = await _vault.OpenKeysAsync();

        Assert.NotEqual(ann, ben);
        Assert.Equal((ann, ben), (next.Of("ann"), next.Of("ben")));
        Assert.Equal(ann, await new KeyRing(_vault.Store).FindAsync("ann", ann.Id, Stop));
        Assert.Null(await next.FindAsync("ann", ben.Id, Stop));
    }

    /// <summary>The disk is full after the first sheet.</summary>
    [Fact]
    public async Task No_pack_is_written_before_the_keys_that_it_needs()
    {
        var store = new FullVaultStore(_vault.Store) { IsFull = true };
        var keys = new KeyRing(store);
        await keys.RefreshAsync(Stop);
        var writer = new PackWriter(_vault.Store, VaultSample.Deployment, previous: null, keys);
        writer.Add(new LedgerId("ann"), PieceKind.Entries, VaultSample.NewEntries("ann", 1));

        await Assert.ThrowsAsync<VaultUnavailableException>(() => writer.WriteAsync(VaultSample.Noon, Stop));
        Assert.False(Directory.Exists(Path.Combine(_vault.Root, PackName.Folder)));
        store.IsFull = false;
        var pack = await writer.WriteAsync(VaultSample.Noon, Stop);

        Assert.NotEmpty(await new PackReader(_vault.Store).ReadAsync(pack, pack.Footer.Pieces[0], Stop));
    }

    /// <summary>As during an upgrade: both make a key for the same subscriber, and either writes all keys together without knowing the other's newest.</summary>
    [Fact]
    public async Task Two_processes_never_take_away_each_other_s_keys()
    {
        var (one, two) = (await _vault.OpenKeysAsync(), await _vault.OpenKeysAsync());
        var (first, second) = (one.Of("ann"), two.Of("ann"));
        await one.SaveAsync(VaultSample.Noon, Stop);
        await one.RenewAsync(VaultSample.Noon, Stop);
        await two.SaveAsync(VaultSample.Noon, Stop);
        await two.RenewAsync(VaultSample.Noon, Stop);
        var third = one.Of("ben");
        await one.SaveAsync(VaultSample.Noon.AddYears(-1), Stop);
        await two.RenewAsync(VaultSample.Noon.AddYears(1), Stop);

        var next = await _vault.OpenKeysAsync();

        Assert.Equal(first, await next.FindAsync("ann", first.Id, Stop));
        Assert.Equal(second, await next.FindAsync("ann", second.Id, Stop));
        Assert.Equal(third, await next.FindAsync("ben", third.Id, Stop));
    }

    /// <summary>Any two files rot, except the two that say the same of the newest key.</summary>
    [Fact]
    public async Task Where_a_sheet_is_damaged_its_copy_or_an_older_one_has_the_key()
    {
        var keys = await _vault.OpenKeysAsync();
        var ann = keys.Of("ann");
        await keys.SaveAsync(VaultSample.Noon, Stop);
        await keys.RenewAsync(VaultSample.Noon.AddDays(1), Stop);
        var sheets = Sheets;
        Assert.Equal(4, sheets.Length);

        foreach (var (some, other) in sheets.SelectMany(one => sheets.Where(two => two != one).Select(two => (one, two))))
        {
            var (before, beside) = (await File.ReadAllBytesAsync(some, Stop), await File.ReadAllBytesAsync(other, Stop));
            await File.WriteAllTextAsync(some, "{}", Stop);
            File.Delete(other);

            Assert.Equal(ann, await new KeyRing(_vault.Store).FindAsync("ann", ann.Id, Stop));

            await File.WriteAllBytesAsync(some, before, Stop);
            await File.WriteAllBytesAsync(other, beside, Stop);
        }
    }

    /// <summary>Its name has the right hash, so it did not rot: somebody made it up, or a release that is to come.</summary>
    [Theory, InlineData("rubbish"), InlineData("{\"keys\":{}}"), InlineData("{\"format\":1,\"writtenAt\":\"2026-12-02T12:00:00Z\",\"keys\":{\"ann\":null}}")]
    [InlineData("{\"format\":1,\"writtenAt\":\"2026-12-02T12:00:00Z\",\"keys\":{\"ann\":[null]}}")]
    public async Task A_file_that_is_no_sheet_keeps_nobody_from_the_others(string text)
    {
        var keys = await _vault.OpenKeysAsync();
        var ann = keys.Of("ann");
        await keys.SaveAsync(VaultSample.Noon, Stop);
        var bytes = Encoding.UTF8.GetBytes(text);
        await _vault.Store.TryCreateAsync($"{KeySheet.Folder}/20261202T120000000Z-{BlobHash.Of(bytes)}.json", [bytes], Stop);

        Assert.Equal(ann, await new KeyRing(_vault.Store).FindAsync("ann", ann.Id, Stop));
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task A_process_that_remembers_the_keys_makes_up_for_sheets_that_are_lost(bool areDeleted)
    {
        var keys = await _vault.OpenKeysAsync();
        var ann = keys.Of("ann");
        await keys.SaveAsync(VaultSample.Noon, Stop);
        await keys.RenewAsync(VaultSample.Noon, Stop);
        Assert.False(await NeedsRenewalAsync(keys, VaultSample.Noon));
        foreach (var sheet in Sheets)
        {
            if (areDeleted)
                File.Delete(sheet);
            else
                await File.WriteAllTextAsync(sheet, "rotten", Stop);
        }

        // Rot is looked for once a day.
        Assert.True(await NeedsRenewalAsync(keys, VaultSample.Noon.AddDays(1)));
        await keys.RenewAsync(VaultSample.Noon.AddDays(1), Stop);

        Assert.False(await NeedsRenewalAsync(keys, VaultSample.Noon.AddDays(1)));
        Assert.Equal(ann, await new KeyRing(_vault.Store).FindAsync("ann", ann.Id, Stop));
    }

    [Fact]
    public async Task A_clock_that_jumps_has_all_keys_written_once_more_and_not_again_and_again()
    {
        var keys = await _vault.OpenKeysAsync();
        keys.Of("ann");
        await keys.SaveAsync(VaultSample.Noon, Stop);
        foreach (var now in new[] { VaultSample.Noon, VaultSample.Noon.AddYears(1), VaultSample.Noon.AddMinutes(5) })
        {
            Assert.True(await NeedsRenewalAsync(keys, now));
            await keys.RenewAsync(now, Stop);
            Assert.False(await NeedsRenewalAsync(keys, now.AddMinutes(5)));
            Assert.False(await NeedsRenewalAsync(await _vault.OpenKeysAsync(), now.AddMinutes(5)));
        }
    }

    [Fact]
    public async Task A_key_that_ended_is_on_no_new_sheet_and_opens_nothing_new()
    {
        var keys = await _vault.OpenKeysAsync();
        var (ann, ben) = (keys.Of("ann"), keys.Of("ben"));
        await keys.SaveAsync(VaultSample.Noon, Stop);

        keys.Forget([ann.Id]);
        await keys.RenewAsync(VaultSample.Noon.AddDays(7), Stop);

        Assert.NotEqual(ann, keys.Of("ann"));
        var (newest, _) = await KeySheet.TryReadAsync(_vault.Store, (await _vault.Store.ListAsync(KeySheet.Folder, Stop))[^1], VaultSeals.None, Stop);
        Assert.Equal(["ben"], newest!.Keys.Keys);
        Assert.Equal([ben.Secret], newest.Keys["ben"]);
    }

    private static async Task<bool> NeedsRenewalAsync(KeyRing keys, DateTimeOffset now)
    {
        await keys.RefreshAsync(Stop);
        return await keys.NeedsRenewalAsync(now, Stop);
    }
}
