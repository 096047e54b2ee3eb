using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Client.Administration;
using OrleansPim.Drills.Workload.Phones;
using OrleansPim.Grains.Ledger;
using OrleansPim.Grains.Verification;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Repair;
using OrleansPim.Replication.Repair.Scrubbing;
using OrleansPim.Replication.Stores;
using OrleansPim.Replication.Verification;
using OrleansPim.Silo.Faults;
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

    /// <summary>The polls after a restart that are not counted, because a silo may check its first answers against the regions.</summary>
    private const int FirstPolls = 120;

    private static readonly TimeSpan IdleTime = TimeSpan.FromSeconds(10);

    // Ledgers are read one continuation after the other, as in a grain.
    private readonly TaskFactory _scheduler = new(new ConcurrentExclusiveSchedulerPair().ExclusiveScheduler);
    private readonly Measurements _result = new();
    private readonly BillNode _node;
    private readonly UsageMeter _meter;
    private readonly AdministrationClient _administration;
    private readonly CountedVault _vault;
    private readonly CancellationToken _stop;
    private PollingPhone[] _phones = [];

    private SampleMonth(BillNode node, AdministrationClient administration, CountedVault vault, CancellationToken cancellationToken) =>
        (_node, _meter, _administration, _vault, _stop) = (node, node.Meter, administration, vault, cancellationToken);

    private IServiceProvider Services => _node.Node.Services;

    private LedgerSettings Settings => Services.GetRequiredService<LedgerSettings>();

    private RegionSupervisor Supervisor => Services.GetRequiredService<RegionSupervisor>();

    public static async Task<Measurements> MeasureAsync(BillWorkload workload, CancellationToken cancellationToken)
    {
        var folder = Directory.CreateTempSubdirectory("orleanspim-benchmark-");
        try
        {
            await using var node = new BillNode(Path.Combine(folder.FullName, "data"));
            await node.StartAsync(cancellationToken);
            var token = (await File.ReadAllTextAsync(node.Node.TokenFile!, cancellationToken)).Trim();
            using var operators = new HttpClient { BaseAddress = node.Node.AdministrationAddress };
            using var gateway = new HttpClient { BaseAddress = node.Node.GatewayAddress };
            operators.DefaultRequestHeaders.Authorization = new("Bearer", token);
            var vault = new CountedVault(new VaultFolder(Path.Combine(folder.FullName, "vault")));
            var month = new SampleMonth(node, new AdministrationClient(operators, token), vault, cancellationToken);
            await month.RunAsync(gateway, operators, workload);
            return month._result;
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private async Task RunAsync(HttpClient gateway, HttpClient operators, BillWorkload workload)
    {
        await CollectAsync(SubscriberGarbage.DefaultGrace);
        _result.GarbagePage = await CollectAsync(SubscriberGarbage.DefaultGrace);
        var (comparison, scrub) = (await CountAsync(CompareAsync), await CountAsync(ScrubAsync));
        var accounts = await Task.WhenAll(
            Enumerable.Range(0, Subscribers).Select(number => _administration.AddSubscriberAsync($"phone-{number:D6}", device: null, _stop)));
        var shape = new SubscriberShape(workload.Contacts, workload.Events, (workload.AgeInDays - Days) * workload.ChangesPerDay);
        _phones = Array.ConvertAll(accounts, account => new PollingPhone(gateway, account, TimeProvider.System));
        await Task.WhenAll(_phones.Select(phone => phone.FillAsync(shape, _stop)));
        await ColdAsync(static _ => Task.CompletedTask);
        await CollectAsync(TimeSpan.Zero);
        var (pollExtra, changeExtra) = await MeasureRestartAsync();
        await PlayMonthAsync(workload);
        (_result.PollWithChangeAfterRestart, _result.ChangeAfterRestart) = (_result.PollWithChange + pollExtra, _result.Change + changeExtra);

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
        await MeasureComparisonOfChangeAsync();

        // These come last, so that the other figures are those of subscribers without shares and guests.
        var circle = new SampleCircle(_node.Node.GatewayAddress, accounts, _stop);
        await circle.ConnectAsync(operators);
        _result.SharedPoll = await MeasureInTurnsAsync(accounts, index => _phones[index].PollAsync(_stop));
        _result.Invitation = await MeasureInTurnsAsync(accounts, index => circle.InviteAsync(index, () => Task.FromResult<double>(_meter.Delivered)));
    }

    // Simultaneous requests would share activations and the writes of the outbox index. The first round is not counted: it has what happens once, such as the
    // creation of the silo's shard of that index.
    private async Task<Usage> MeasureInTurnsAsync(SubscriberAdded[] accounts, Func<int, Task> work)
    {
        const int Rounds = 10;
        var total = default(Usage);
        for (var turn = -accounts.Length; turn < Rounds * accounts.Length; turn++)
        {
            var index = (turn + accounts.Length) % accounts.Length;
            var usage = await _node.ColdAsync(accounts.Select(account => account.Id), () => work(index), _stop);
            total += turn < 0 ? default : usage;
        }

        return total / (Rounds * accounts.Length);
    }

    // Returns what a restart adds. The blobs that an opening reads vary over the month, so each request is compared with one that follows it closely.
    private async Task<(Usage PollWithChange, Usage Change)> MeasureRestartAsync()
    {
        await ColdAsync(phone => phone.PutAsync(_stop));
        await _node.StartAsync(_stop);
        await Task.Delay(MembershipWatch.SettlingTime, TimeProvider.System, _stop);
        var poll = await ColdAsync(phone => phone.PollAsync(_stop));
        _result.PollAfterRestart = await ColdAsync(phone => phone.PollAsync(_stop));
        var change = await ChangeWithoutFoldAsync();

        // Lets the silo finish what its first commits have started in the background.
        await Task.Delay(SubscriberLedger.MaximumStaleness, TimeProvider.System, _stop);
        for (var done = 0; done < FirstPolls; done += Subscribers)
            await ColdAsync(phone => phone.PollAsync(_stop));
        await ColdAsync(phone => phone.PutAsync(_stop));
        var (usualPoll, usualChange) = (await ColdAsync(phone => phone.PollAsync(_stop)), await ChangeWithoutFoldAsync());
        return (poll - usualPoll, change - usualChange);
    }

    // Few changes fold, so the cheapest of several has not.
    private async Task<Usage> ChangeWithoutFoldAsync()
    {
        var changes = new List<Usage>();
        foreach (var phone in _phones)
            changes.Add(await _node.ColdAsync([phone.Subscriber], () => phone.PutAsync(_stop), _stop));
        return changes.MinBy(change => (change.Writes, change.Reads));
    }

    // The registers that the idle node writes are in both passes.
    private async Task MeasureComparisonOfChangeAsync()
    {
        var memory = new RegisterMemory(period: 0);
        await CountAsync(CompareChangedAsync);
        await ColdAsync(static _ => Task.CompletedTask);
        var idle = await CountAsync(CompareChangedAsync);
        await ColdAsync(phone => phone.PutAsync(_stop));
        _result.ComparisonOfChange = ((await CountAsync(CompareChangedAsync) - idle) / Subscribers) with { Listings = 0, RemoteListed = 0 };

        Task CompareChangedAsync() => new Scrub(Settings.Regions, Settings.Regions.Regions, Settings.NewContext())
        {
            Equal = new EqualRegisters(Settings.Regions, memory, new HashSet<ulong>(), allRegisters: 0),
        }.RunAsync(_stop);
    }

    private async Task PlayMonthAsync(BillWorkload workload)
    {
        await using var writer = await _scheduler.StartNew(() => VaultWriter.OpenAsync(Settings, _vault, Supervisor.Configuration!.Deployment, _stop), _stop).Unwrap();
        var (changes, backups) = (Days * workload.ChangesPerDay, Days * (workload.ChangesPerDay + 1));
        await BackUpAsync(writer);
        var idleBackup = await BackUpAsync(writer);

        // The first restore test writes the base, which needs packs of two days.
        Services.GetRequiredService<ShiftedClock>().Offset += TimeSpan.FromDays(1);
        await ColdAsync(phone => phone.PutAsync(_stop));
        await BackUpAsync(writer);
        await TestRestoreAsync(writer);
        var (firstBytes, vaultUsage) = (_vault.Bytes, _vault.Usage);
        for (var day = 0; day < Days; day++)
        {
            Services.GetRequiredService<ShiftedClock>().Offset += TimeSpan.FromDays(1);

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

    // Returns the usage of one subscriber.
    private async Task<Usage> ColdAsync(Func<PollingPhone, Task> task) =>
        await _node.ColdAsync(_phones.Select(phone => phone.Subscriber), () => Task.WhenAll(_phones.Select(task)), _stop) / Subscribers;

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
