using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Orleans.Core.Internal;
using OrleansPim.Client.Administration;
using OrleansPim.Drills.Workload.Phones;
using OrleansPim.Grains.Verification;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Repair;
using OrleansPim.Replication.Repair.Scrubbing;
using OrleansPim.Replication.Stores;
using OrleansPim.Replication.Verification;
using OrleansPim.Silo.Faults;
using OrleansPim.Silo.Hosting;
using OrleansPim.Vault.Bases;
using OrleansPim.Vault.Intake;
using OrleansPim.Vault.Runs;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Benchmarks.Bill;

/// <summary>Plays one month of a few subscribers on a real node in this process, by moving its clock, and counts the requests of each kind of work.</summary>
/// <remarks>What a pass costs without subscribers is measured first and subtracted, because it would outweigh so few of them.</remarks>
internal sealed class SampleMonth
{
    public const int Days = 30;
    public const int Subscribers = 4;

    /// <summary>The cause of the passes that this class runs itself. The node uses it only to rebuild a region.</summary>
    private const TrafficCause Own = TrafficCause.Repair;

    private static readonly TimeSpan IdleTime = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Settling = TimeSpan.FromMilliseconds(25);

    // Ledgers are read one continuation after the other, as in a grain.
    private readonly TaskFactory _scheduler = new(new ConcurrentExclusiveSchedulerPair().ExclusiveScheduler);
    private readonly Measurements _result = new();
    private readonly PimNode _node;
    private readonly UsageMeter _meter;
    private readonly AdministrationClient _administration;
    private readonly CountedVault _vault;
    private readonly CancellationToken _stop;
    private PollingPhone[] _phones = [];

    private SampleMonth(PimNode node, UsageMeter meter, AdministrationClient administration, CountedVault vault, CancellationToken cancellationToken) =>
        (_node, _meter, _administration, _vault, _stop) = (node, meter, administration, vault, cancellationToken);

    private LedgerSettings Settings => _node.Services.GetRequiredService<LedgerSettings>();

    private RegionSupervisor Supervisor => _node.Services.GetRequiredService<RegionSupervisor>();

    public static async Task<Measurements> MeasureAsync(BillWorkload workload, CancellationToken cancellationToken)
    {
        var folder = Directory.CreateTempSubdirectory("orleanspim-benchmark-");
        try
        {
            using var meter = new UsageMeter();
            await using var node = PimNode.Build(
                [
                    $"--Pim:DataPath={Path.Combine(folder.FullName, "data")}", "--Pim:Gateway:Url=http://127.0.0.1:0", "--Pim:Admin:Url=http://127.0.0.1:0",
                    "--Pim:Silo:Port=0", "--Pim:Silo:GatewayPort=0", "--Pim:Demo:Subscriber=", "--Pim:Vault:Enabled=false", "--Pim:Faults:Allowed=true",
                    "--Logging:LogLevel:OrleansPim=Error", "--Logging:LogLevel:Orleans=Error",
                ],
                TextWriter.Null);
            await node.StartAsync(cancellationToken);
            using var operators = new HttpClient { BaseAddress = node.AdministrationAddress };
            using var gateway = new HttpClient { BaseAddress = node.GatewayAddress };
            var administration = new AdministrationClient(operators, (await File.ReadAllTextAsync(node.TokenFile!, cancellationToken)).Trim());
            var vault = new CountedVault(new VaultFolder(Path.Combine(folder.FullName, "vault")));
            var month = new SampleMonth(node, meter, administration, vault, cancellationToken);
            await month.RunAsync(gateway, workload);
            await node.StopAsync(cancellationToken);
            return month._result;
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private async Task RunAsync(HttpClient gateway, BillWorkload workload)
    {
        await CollectAsync(SubscriberGarbage.DefaultGrace);
        _result.GarbagePage = await CollectAsync(SubscriberGarbage.DefaultGrace);
        var (comparison, scrub) = (await CountAsync(CompareAsync), await CountAsync(ScrubAsync));
        _phones = await Task.WhenAll(Enumerable.Range(0, Subscribers).Select(async number =>
        {
            var phone = new PollingPhone(gateway, await _administration.AddSubscriberAsync($"phone-{number:D6}", device: null, _stop), TimeProvider.System);
            await phone.FillAsync(new SubscriberShape(workload.Contacts, workload.Events, (workload.AgeInDays - Days) * workload.ChangesPerDay), _stop);
            return phone;
        }));
        await ColdAsync(static _ => Task.CompletedTask);
        await CollectAsync(TimeSpan.Zero);
        await PlayMonthAsync(workload);

        // Listings of all keys have many subscribers in a page, so the bill computes their number.
        var whole = await CountAsync(CompareAsync) - comparison;
        _result.Comparison = (whole / Subscribers) with { Listings = 0, RemoteListed = 0 };
        _result.Verification = ((await CountAsync(ScrubAsync) - scrub - whole) / Subscribers) with { Listings = 0, RemoteListed = 0 };
        var search = SubscriberVerification.NewSearch(Settings);
        _result.LossSearch = await CountAsync(() => Task.WhenAll(_phones.Select(phone => search(new LedgerId(phone.Subscriber), _stop)))) / Subscribers;
        var ledgers = _phones.Select(phone => new LedgerId(phone.Subscriber));
        var check = await CountAsync(() => new QuickLossCheck(Settings).FindSuspectsAsync(Settings.Regions.Regions[0], ledgers, _stop));
        _result.LossCheck = (check / Subscribers) with { Listings = 0 };
        var stored = (await Settings.Regions.Regions[0].Store.ListAsync(string.Empty, after: null, IRegionStore.MaximumPageSize, _stop)).Blobs
            .Where(blob => blob.Key.Value.Contains("/phone-", StringComparison.Ordinal)).ToList();
        (_result.Blobs, _result.Bytes) = ((double)stored.Count / Subscribers, (double)stored.Sum(blob => blob.Length) / Subscribers);

        var idle = _meter.Of(TrafficCause.Cluster) + _meter.Of(TrafficCause.Phone);
        await Task.Delay(IdleTime, TimeProvider.System, _stop);
        _result.IdleSecond = (_meter.Of(TrafficCause.Cluster) + _meter.Of(TrafficCause.Phone) - idle) / IdleTime.TotalSeconds;
    }

    private async Task PlayMonthAsync(BillWorkload workload)
    {
        await using var writer = await _scheduler.StartNew(() => VaultWriter.OpenAsync(Settings, _vault, Supervisor.Configuration!.Deployment, _stop), _stop).Unwrap();
        var (changes, backups) = (Days * workload.ChangesPerDay, Days * (workload.ChangesPerDay + 1));
        await BackUpAsync(writer);
        var idleBackup = await BackUpAsync(writer);

        // The first restore test writes the base, which needs packs of two days.
        _node.Services.GetRequiredService<ShiftedClock>().Offset += TimeSpan.FromDays(1);
        await ColdAsync(phone => phone.PutAsync(_stop));
        await BackUpAsync(writer);
        await TestRestoreAsync(writer);
        var (firstBytes, vaultUsage) = (_vault.Bytes, _vault.Usage);
        for (var day = 0; day < Days; day++)
        {
            _node.Services.GetRequiredService<ShiftedClock>().Offset += TimeSpan.FromDays(1);

            // The last use is written in the background, so it may still be under way during a second poll.
            _result.LastUse += (await ColdAsync(phone => phone.PollAsync(_stop)) + await ColdAsync(phone => phone.PollAsync(_stop))) / Days;
            _result.BackedUpChange += (await BackUpAsync(writer) - idleBackup) / Subscribers / backups;
            _result.Poll += await ColdAsync(phone => phone.PollAsync(_stop)) / Days;
            for (var change = 0; change < workload.ChangesPerDay; change++)
            {
                _result.Change += await ColdAsync(phone => phone.PutAsync(_stop)) / changes;
                _result.PollWithChange += await ColdAsync(phone => phone.PollAsync(_stop)) / changes;
                _result.BackedUpChange += (await BackUpAsync(writer) - idleBackup) / Subscribers / backups;
            }

            _result.GarbageMonth += (await CollectAsync(SubscriberGarbage.DefaultGrace) - _result.GarbagePage) / Subscribers;
        }

        // The vault began with a copy of the history. A real one would have grown like this in every month, so the sum is an upper bound.
        var months = (double)workload.AgeInDays / Days;
        _result.LastUse -= _result.Poll * 2;
        _result.Backup = idleBackup + ((_vault.Usage - vaultUsage) / backups);
        _result.VaultBytes = (firstBytes + ((_vault.Bytes - firstBytes) * months)) / Subscribers;
        await MeasureCachesAsync(writer, months);
    }

    private async Task MeasureCachesAsync(VaultWriter writer, double months)
    {
        using var scratch = ScratchSpace.In();
        var merger = new RunMerger(_vault, scratch, Settings.Time);
        await merger.RunAsync(_stop);
        var before = _vault.Usage;
        await merger.RunAsync(_stop);
        _result.IdleMerge = _vault.Usage - before;

        // An upper bound: the base is a month old, and so few subscribers share the reads of its runs and the write of the next base.
        before = _vault.Usage;
        var regions = await TestRestoreAsync(writer);
        _result.RestoreTest = (regions + ((_vault.Usage - before) with { Listings = 0 })) / Subscribers;

        // The replaced base counts too, because it stays until the next pruning.
        _result.BaseBytes = (double)(await _vault.ListAsync(BaseCatalog.Folder, _stop)).Sum(file => file.Length) / Subscribers;
        _result.RunBytes = (await _vault.ListAsync(RunManifest.FileFolder, _stop)).Sum(file => file.Length) * months / Subscribers;
    }

    // Returns the usage of one subscriber, including the upkeep when its activation ends.
    private async Task<Usage> ColdAsync(Func<PollingPhone, Task> task)
    {
        var (before, grains) = (_meter.Of(TrafficCause.Phone), _node.Services.GetRequiredService<IGrainFactory>());
        await Task.WhenAll(_phones.Select(task));
        await SettleAsync();
        foreach (var phone in _phones)
            await grains.GetGrain<ISubscriberGrain>(phone.Subscriber).AsReference<IGrainManagementExtension>().DeactivateOnIdle();
        await SettleAsync();

        // The idle node lists subscribers too, which a phone never does.
        return ((_meter.Of(TrafficCause.Phone) - before) / Subscribers) with { Listings = 0, RemoteListed = 0 };
    }

    private async Task SettleAsync()
    {
        for (Usage? seen = null; seen != _meter.Of(TrafficCause.Phone); await Task.Delay(Settling, TimeProvider.System, _stop))
            seen = _meter.Of(TrafficCause.Phone);
    }

    // A collection asks the subscriber's grain about a hold, which counts as a phone's request.
    private async Task<Usage> CollectAsync(TimeSpan grace)
    {
        var (before, phone) = (_meter.Of(TrafficCause.Gc), _meter.Of(TrafficCause.Phone));
        var page = await _administration.CollectGarbagePageAsync(after: null, GarbagePage.DefaultLimit, examinesAll: grace == TimeSpan.Zero, grace, _stop);
        if (page.Failures.Count > 0)
            throw new InvalidOperationException(string.Join('\n', page.Failures));
        await ColdAsync(static _ => Task.CompletedTask);
        return _meter.Of(TrafficCause.Gc) - before + ((_meter.Of(TrafficCause.Phone) - phone) with { Listings = 0, RemoteListed = 0 });
    }

    private Task<Usage> BackUpAsync(VaultWriter writer) => CountAsync(() => writer.RunAsync(new Dictionary<string, byte[]>(), _stop));

    private Task<Usage> TestRestoreAsync(VaultWriter writer) => CountAsync(() => writer.RehearseAsync(TimeSpan.FromDays(Days), _stop));

    private Task CompareAsync() => new Scrub(Settings.Regions, Settings.Regions.Regions, Settings.NewContext()).RunAsync(_stop);

    private Task ScrubAsync() => new RegionScrubber(
        Settings.Regions, Supervisor, Settings.Ids, Settings.Time, Settings.RegisterOptions, new SupervisorOptions(), NullLogger.Instance).ScrubNowAsync(_stop);

    private Task<Usage> CountAsync(Func<Task> work) => _scheduler.StartNew(
        async () =>
        {
            RegionTraffic.AttributeTo(Own);
            var before = _meter.Of(Own);
            await work();
            return _meter.Of(Own) - before;
        },
        _stop).Unwrap();
}

/// <summary>What <see cref="SampleMonth"/> measured, for one subscriber unless noted.</summary>
internal sealed class Measurements
{
    public Usage Poll { get; set; }

    public Usage PollWithChange { get; set; }

    public Usage Change { get; set; }

    /// <summary>On top of its poll.</summary>
    public Usage LastUse { get; set; }

    /// <summary>Of one process.</summary>
    public Usage IdleSecond { get; set; }

    /// <summary>Thirty daily runs.</summary>
    public Usage GarbageMonth { get; set; }

    /// <summary>The listing and the cursor of one page of subscribers.</summary>
    public Usage GarbagePage { get; set; }

    public Usage Comparison { get; set; }

    /// <summary>The daily check, without its listings.</summary>
    public Usage LossCheck { get; set; }

    public Usage LossSearch { get; set; }

    public Usage Verification { get; set; }

    /// <summary>One run of the vault, without its subscribers.</summary>
    public Usage Backup { get; set; }

    public Usage BackedUpChange { get; set; }

    /// <summary>One pass of the merger that finds nothing to do, for all subscribers.</summary>
    public Usage IdleMerge { get; set; }

    public Usage RestoreTest { get; set; }

    /// <summary>In one region.</summary>
    public double Blobs { get; set; }

    /// <summary>In one region.</summary>
    public double Bytes { get; set; }

    /// <summary>In packs.</summary>
    public double VaultBytes { get; set; }

    public double RunBytes { get; set; }

    public double BaseBytes { get; set; }
}
