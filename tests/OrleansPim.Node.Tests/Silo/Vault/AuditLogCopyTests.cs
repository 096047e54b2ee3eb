using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Clustering.Documents;
using OrleansPim.Replication.Ledger;
using OrleansPim.Silo.Security;
using OrleansPim.Silo.Security.Audit;
using OrleansPim.Silo.Security.Roles;
using OrleansPim.Silo.Vault;
using OrleansPim.TestKit.Metering;
using OrleansPim.TestKit.Regions;
using OrleansPim.Tests.Grains.Subscribers;
using OrleansPim.Tests.Vault;
using OrleansPim.Tests.Vault.Seals;
using OrleansPim.Vault.Index;
using OrleansPim.Vault.Recovery;
using OrleansPim.Vault.Seals;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Tests.Silo.Vault;

/// <summary>Goal: who can write to the regions cannot hide what was ordered. Method: a trail on simulated regions, a vault in a folder, and somebody who cuts the trail.</summary>
public sealed class AuditLogCopyTests : IDisposable
{
    private readonly VaultSample _vault = new();
    private readonly SimulatedCluster _cluster = new(regions: 3, seed: 17);

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public void Dispose() => _vault.Dispose();

    [Fact]
    public async Task Every_order_is_in_the_vault_once_and_comes_back_with_everybody()
    {
        var (one, two) = (new AuditLogCopy(_vault.Store), new AuditLogCopy(_vault.Store));
        for (var round = 0; round < 6; round++)
        {
            await AddAsync(_cluster, [.. Enumerable.Range(0, 50).Select(number => NewOrder($"{round}/{number}"))]);
            Assert.Null(await CopyAsync(_cluster, round % 2 == 0 ? one : two));
        }

        var entries = await new AuditLogCopy(_vault.Store).ReadAsync(Stop);
        Assert.Equal(300, entries.Count);
        Assert.Equal(300, entries.Select(entry => entry.Read()!.What).Distinct().Count());

        // A restore that broke off begins again.
        var anew = new SimulatedCluster(regions: 3, seed: 18);
        await anew.DriveAsync(AuditLog.BringBackAsync(NewDocuments(anew), entries, Stop));
        await anew.DriveAsync(AuditLog.BringBackAsync(NewDocuments(anew), entries, Stop));
        await AddAsync(anew, [NewOrder("later")]);
        var findings = await anew.DriveAsync(NewTrail(anew).VerifyAsync(new AuditCheckpoint(300, entries[^1].Hash), Stop));
        Assert.Equal((301, 0), (findings.Newest.Number, findings.Problems.Count));
        Assert.Null(await CopyAsync(anew, one));
        Assert.Equal(301, (await two.ReadAsync(Stop)).Count);
    }

    [Fact]
    public async Task What_was_cut_off_or_changed_in_the_regions_is_told_and_stays_in_the_vault()
    {
        var copy = new AuditLogCopy(_vault.Store);
        await AddAsync(_cluster, [NewOrder("one"), NewOrder("two")]);
        Assert.Null(await CopyAsync(_cluster, copy));

        await TamperAsync(page => page with { Entries = [page.Entries[0]] });
        Assert.StartsWith("Audit log entries 2 to 2 are missing from the regions", await CopyAsync(_cluster, copy), StringComparison.Ordinal);
        await AddAsync(_cluster, [NewOrder("another"), NewOrder("three")]);
        Assert.StartsWith("Audit log entry 2, or an earlier one, differs", await CopyAsync(_cluster, new AuditLogCopy(_vault.Store)), StringComparison.Ordinal);

        Assert.Equal(["one", "two"], (await copy.ReadAsync(Stop)).Select(entry => entry.Read()!.What));
    }

    [Fact]
    public async Task With_a_recovery_key_all_orders_are_locked_anew()
    {
        await AddAsync(_cluster, [NewOrder("one")]);
        Assert.Null(await CopyAsync(_cluster, new AuditLogCopy(_vault.Store)));
        var key = RecoveryKey.New();
        Assert.Null(await CopyAsync(_cluster, new AuditLogCopy(new LockedVault(_vault.Store, [key]))));
        Directory.EnumerateFiles(Path.Combine(_vault.Root, LockedVault.Orders), "*.json").ToList().ForEach(File.Delete);

        Assert.Single(await new AuditLogCopy(new LockedVault(_vault.Store, [key])).ReadAsync(Stop));
    }

    /// <summary>It goes on beside one that seals the vault, as during an upgrade.</summary>
    [Fact]
    public async Task Orders_that_a_former_release_took_are_taken_again_and_its_files_are_known()
    {
        await _vault.CreateAsync();
        await VaultSeals.OpenAsync(_vault.Store, VaultSample.Noon, VaultSealing.ListTrusted(), Stop);
        await AddAsync(_cluster, [NewOrder("one")]);
        Assert.Null(await CopyAsync(_cluster, new AuditLogCopy(new FormerRelease(_vault.Store))));
        var former = Assert.Single(await _vault.Store.ListAsync(LockedVault.Orders, Stop)).Name;
        var copy = new AuditLogCopy(_vault.Store);
        Assert.Empty(await copy.ReadAsync(Stop));
        Assert.Empty(await copy.FindKnownAsync([former], Stop));

        Assert.Null(await CopyAsync(_cluster, copy));

        Assert.Equal(["one"], (await copy.ReadAsync(Stop)).Select(entry => entry.Read()!.What));
        Assert.Equal([former], await copy.FindKnownAsync([former, "keys/another"], Stop));
    }

    [Theory, InlineData(1, true), InlineData(1, false), InlineData(3, true)]
    public async Task A_lost_file_is_named_and_the_later_entries_are_restored_as_a_valid_log(int lost, bool isEmptied)
    {
        var files = await CopyOneByOneAsync(count: 4);
        if (isEmptied)
            await File.WriteAllBytesAsync(files[lost], [], Stop);
        else
            File.Delete(files[lost]);

        var (entries, gap) = await new AuditLogCopy(_vault.Store).SalvageAsync(Stop);

        Assert.Contains(isEmptied ? Path.GetFileName(files[lost]) : "is missing", gap, StringComparison.Ordinal);
        Assert.Equal(Enumerable.Range(0, 4).Where(number => number != lost).Select(number => $"{number}"), entries.Select(entry => entry.Read()!.What));
        var anew = new SimulatedCluster(regions: 3, seed: 18);
        await anew.DriveAsync(AuditLog.BringBackAsync(NewDocuments(anew), entries, Stop));
        await AddAsync(anew, [NewOrder("later")]);
        Assert.Empty((await anew.DriveAsync(NewTrail(anew).VerifyAsync(new AuditCheckpoint(3, entries[^1].Hash), Stop))).Problems);

        // The restored deployment continues with this vault, and a second restore repeats no entry.
        Assert.Null(await CopyAsync(anew, new AuditLogCopy(_vault.Store)));
        (entries, gap) = await new AuditLogCopy(_vault.Store).SalvageAsync(Stop);
        Assert.Equal((4, null), (entries.Count, gap));
    }

    /// <summary>The lock makes every read fail. A restore's vault then tries for two minutes, and a backup must not pass over the file.</summary>
    [Fact]
    public async Task An_unreadable_file_is_named_and_stops_no_restore()
    {
        var lost = (await CopyOneByOneAsync(count: 3))[1];
        await using var locked = new FileStream(lost, FileMode.Open, FileAccess.ReadWrite, FileShare.None);
        using var paced = new PacedVault(_vault.Store, _cluster.Time, _cluster.Ids);

        var (entries, gap) = await _cluster.DriveAsync(new AuditLogCopy(paced).SalvageAsync(Stop));

        Assert.Equal(["0", "2"], entries.Select(entry => entry.Read()!.What));
        Assert.Contains(Path.GetFileName(lost), gap, StringComparison.Ordinal);
        await Assert.ThrowsAsync<VaultUnavailableException>(() => new AuditLogCopy(_vault.Store).ReadAsync(Stop));
    }

    [Fact]
    public async Task A_damaged_file_is_copied_again_although_its_name_is_taken()
    {
        await File.WriteAllBytesAsync((await CopyOneByOneAsync(count: 2))[1], [], Stop);

        Assert.Null(await CopyAsync(_cluster, new AuditLogCopy(_vault.Store)));

        var (entries, gap) = await new AuditLogCopy(_vault.Store).SalvageAsync(Stop);
        Assert.Equal((2, null), (entries.Count, gap));
    }

    private async Task<string[]> CopyOneByOneAsync(int count)
    {
        for (var number = 0; number < count; number++)
        {
            await AddAsync(_cluster, [NewOrder($"{number}")]);
            Assert.Null(await CopyAsync(_cluster, new AuditLogCopy(_vault.Store)));
        }

        return [.. Directory.GetFiles(Path.Combine(_vault.Root, LockedVault.Orders)).Order()];
    }

    private static AuditRecord NewOrder(string what) => new(Guid.CreateVersion7(), default, "ann", OperatorRole.Support, what, "POST /", Why: null, For: []);

    private static DocumentPool NewDocuments(SimulatedCluster cluster) =>
        new(cluster.NewProcess(), cluster.Ids, cluster.Time, cluster.Options, NullLogger<DocumentPool>.Instance);

    private static AuditLog NewTrail(SimulatedCluster cluster) =>
        new(NewDocuments(cluster), new AuditLogMemory(path: null, NullLogger<AuditLogMemory>.Instance), new AuditMeter(new TestMeters()),
            NullLogger<AuditLog>.Instance);

    private static async Task AddAsync(SimulatedCluster cluster, IReadOnlyCollection<AuditRecord> orders)
    {
        await cluster.DriveAsync(NewTrail(cluster).AddAsync(orders, Stop));
        cluster.Time.Advance(TimeSpan.FromSeconds(10));
    }

    private static Task<string?> CopyAsync(SimulatedCluster cluster, AuditLogCopy copy)
    {
        LedgerSettings settings = new SubscriberWorld(cluster, cluster.NewProcess()).Ledger.Settings;
        return cluster.DriveAsync(copy.RunAsync(settings, Stop));
    }

    private Task<AuditPage?> TamperAsync(Func<AuditPage, AuditPage> change) =>
        _cluster.DriveAsync(new SharedDocument<AuditPage>(NewDocuments(_cluster), "trust/orders/newest", AuditPage.Empty).ChangeAsync(change, Stop));
}
