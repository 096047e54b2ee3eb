using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Benchmarks.Commit;
using OrleansPim.Grains.Items;
using OrleansPim.Grains.State;
using OrleansPim.Replication;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair;
using OrleansPim.Stores.Sqlite;
using OrleansPim.Vault.Reading;
using OrleansPim.Vault.Restoring;
using OrleansPim.Vault.Sorted;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Benchmarks.Vaults;

/// <summary>Three embedded regions on this disk that were restored from a vault, and ledgers in them to which changes are committed.</summary>
internal sealed class VaultedRegions : IAsyncDisposable
{
    private const int BodyLength = 400;
    private const double WritePrice = 12.5;
    private static readonly DeviceId Device = new("phone");

    private readonly RandomIdSource _ids = new();
    private readonly SqliteRegionStore[] _embedded;

    /// <param name="folder">Where they lie.</param>
    public VaultedRegions(string folder)
    {
        _embedded = [.. Enumerable.Range(0, 3).Select(index => new SqliteRegionStore(
            new SqliteRegionStoreOptions { Folder = Path.Combine(folder, $"r{index}") }, _ids, NullLogger<SqliteRegionStore>.Instance))];
        Stores = [.. _embedded.Select(store => new MeasuredStore(store))];
        var regions = new RegionSet([.. Stores.Select((store, index) => new Region(new RegionName($"r{index}"), store))]);

        // A busy machine must not look like a failed region.
        var options = new RegisterOptions { ReplicaTimeout = TimeSpan.FromSeconds(30) };
        Settings = new LedgerSettings(regions, _ids, TimeProvider.System, options, new LedgerOptions(), "benchmark", NullLogger.Instance);
    }

    /// <summary>The stores, whose requests are counted.</summary>
    public IReadOnlyList<MeasuredStore> Stores { get; }

    /// <summary>What all ledgers share.</summary>
    public LedgerSettings Settings { get; }

    /// <summary>Creates the regions for a restore, or finds the restore for which they were created.</summary>
    public Task<RestoreAttempt> FormAsync(Guid deployment, CancellationToken cancellationToken) => FormAsync(Settings, deployment, cancellationToken);

    /// <summary>The same for any regions.</summary>
    public static async Task<RestoreAttempt> FormAsync(LedgerSettings settings, Guid deployment, CancellationToken cancellationToken)
    {
        var (ids, time) = (settings.Ids, settings.Time);
        var options = new SupervisorOptions { FormsEncrypted = settings.Regions.Seals.KeyIds.Count > 0 };
        var supervisor = new RegionSupervisor(settings.Regions, ids, time, settings.RegisterOptions, options, NullLogger.Instance);
        await supervisor.FormAsync(deployment, new ClusterRecovery(ids.NextId(), time.GetUtcNow(), RecoveryCause.Restored), cancellationToken);
        return new RestoreAttempt(supervisor.Configuration!.Recovery!.Id, supervisor.Configuration.Recovery.Since);
    }

    /// <summary>Makes the regions and brings everybody back into them.</summary>
    public async Task RestoreAsync(string vault, CancellationToken cancellationToken)
    {
        var store = new VaultFolder(vault);
        using var scratch = ScratchSpace.In();
        await using var reader = await VaultReader.OpenAsync(store, scratch, IdRange.All, cancellationToken);
        var attempt = await FormAsync(reader.View.Identity.Deployment, cancellationToken);
        var writeBack = new DeploymentWriteBack(Settings, reader, attempt, new RestoreListener(lack => throw new InvalidOperationException(lack)));
        await new ShardRestore(reader, writeBack, new MemoryRestoreBoard(), IdRange.All, Settings).RunAsync(static _ => Task.CompletedTask, cancellationToken);
        Settings.Regions.Learn(latest: null);
    }

    /// <summary>Opens a subscriber's ledger.</summary>
    public Task<Ledger<SubscriberState>> OpenAsync(string subscriber, CancellationToken cancellationToken) =>
        Ledger<SubscriberState>.OpenOrCreateAsync(Settings, new LedgerId(subscriber), cancellationToken);

    /// <summary>Commits one contact.</summary>
    public async Task CommitAsync(Ledger<SubscriberState> ledger, int number, CancellationToken cancellationToken)
    {
        var put = new PutItem
        {
            Collection = CollectionId.Contacts,
            Name = new ItemName($"{number % 5}.vcf"),
            Uid = $"{number % 5}",
            ContentType = "text/vcard",
            Body = System.Text.Encoding.UTF8.GetBytes($"BEGIN:VCARD {_ids.NextId()}".PadRight(BodyLength)),
        };
        var request = new ChangeRequest { RequestId = new RequestId(_ids.NextId()), Device = Device, Changes = [put] };
        var now = TimeProvider.System.GetUtcNow();
        var content = ChangeDecider.Decide(ledger.Decided, request, now).Content ?? throw new InvalidOperationException("The change was refused.");
        await ledger.AppendAsync(new EntryDraft(now, Device.Value, request.RequestId.Value, content), cancellationToken);
    }

    /// <summary>Begins to count anew.</summary>
    public void Reset()
    {
        foreach (var store in Stores)
            store.Reset();
    }

    /// <summary>Writes, reads and listings of all regions since.</summary>
    public (int Writes, int Reads) Counts => (Stores.Sum(store => store.Counts.Heads + store.Counts.Others), Stores.Sum(store => store.Counts.Reads));

    /// <summary>What all requests since cost, in reads: a write costs 12.5 of them, and so does a listing. See docs/reference/bill.md.</summary>
    public double Price => Counts.Reads + (Counts.Writes * WritePrice) + (Stores.Sum(store => store.Listings) * (WritePrice - 1));

    public async ValueTask DisposeAsync()
    {
        foreach (var store in _embedded)
            await store.DisposeAsync();
    }
}
