using OrleansPim.Benchmarks.Clusters;
using OrleansPim.Client.Administration;
using OrleansPim.Drills.Workload.Phones;

namespace OrleansPim.Benchmarks.Recover;

/// <summary>Causes each failure of the RTO table in a cluster, and recovers from it as an operator would, but without any delay.</summary>
internal sealed class Recoveries(BenchmarkCluster cluster, CancellationToken stop) : IDisposable
{
    public const int Silos = 3;

    private const int Photos = 3;
    private const int PhotoLength = 2 * 1024 * 1024;

    private static readonly TimeProvider Time = TimeProvider.System;
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(20);

    private readonly HttpClient _http = new() { BaseAddress = cluster.Gateway, Timeout = TimeSpan.FromSeconds(60) };
    private readonly ParallelOptions _parallel = new() { MaxDegreeOfParallelism = 16, CancellationToken = stop };
    private readonly List<(PollingPhone Phone, string Photo)> _phones = [];

    private AdministrationClient Silo => cluster.Administration;

    /// <summary>Adds subscribers until there are this many.</summary>
    public Task FillAsync(int count) => Parallel.ForAsync(_phones.Count, count, _parallel, async (number, _) =>
    {
        // Only a drill's subscriber can be damaged by a simulated release.
        var phone = new PollingPhone(_http, await Silo.AddSubscriberAsync($"drill-rto-{number}", device: null, stop), Time);
        await RepeatAsync(() => phone.FillAsync(new SubscriberShape(Changes: 365), stop));
        var digest = "";
        foreach (var photo in Enumerable.Range(0, Photos).Reverse())
            await RepeatAsync(async () => digest = await phone.PutPhotoAsync(photo, PhotoLength, stop));
        lock (_phones)
            _phones.Add((phone, digest));
    });

    /// <summary>Runs all recoveries, and then checks that every subscriber still has its items and its first photo.</summary>
    public async Task<IReadOnlyList<RecoveryTime>> RunAsync(Action<RecoveryTime> report)
    {
        var times = new List<RecoveryTime>();
        await SettleAsync();
        await cluster.KillSiloAsync();
        await TimeAsync("one silo: all phones have polled", PollAsync);

        await cluster.KillAllAsync();
        await TimeAsync("a whole cluster: new processes are ready", () => cluster.StartMissingAsync(Silos, stop));
        await TimeAsync("then all phones have polled", PollAsync);

        await SettleAsync();
        var wiped = (await Silo.GetRegionsAsync(stop)).Regions[1];
        await Silo.InjectFaultAsync(wiped.Name, new FaultRequest("wipe", 600), stop);
        await TimeAsync("one region: it votes again", () => UntilAsync(regions => regions.Regions[1] is { HasVote: true } region
            && region.Incarnation != wiped.Incarnation));
        await TimeAsync("then it has all photos", () => UntilAsync(regions => regions.Healthy));
        await Silo.HealAsync(wiped.Name, stop);

        await SettleAsync();
        await LoseQuorumAsync();
        await TimeAsync("the quorum: the regions are merged", BeginRecoveryAsync);
        await TimeAsync("then the holds are lifted, and all phones have polled", ReleaseAsync);

        await SettleAsync();
        await cluster.KillAllAsync();
        await TimeAsync("all regions, from copies: copied back, and the processes are ready", RestoreCopiesAsync);
        await TimeAsync("then recovered, and all phones have polled", async () =>
        {
            await BeginRecoveryAsync();
            await ReleaseAsync();
        });

        await SettleAsync();
        var release = $"drill+rto{_phones.Count}";
        await Parallel.ForEachAsync(_phones, _parallel, (one, _) => new(RepeatAsync(() => Silo.DamageAsync(one.Phone.Subscriber, release, stop))));
        await TimeAsync("a bad release: all contacts of all subscribers are back", () => RevertAsync(release));
        await Parallel.ForEachAsync(_phones, _parallel, (one, _) => new(RepeatAsync(() => CheckAsync(one.Phone, one.Photo))));
        return times;

        async Task TimeAsync(string name, Func<Task> recover)
        {
            var (began, used) = (Time.GetTimestamp(), cluster.SiloTime);
            await recover();
            times.Add(new RecoveryTime(name, Time.GetElapsedTime(began).TotalSeconds, (cluster.SiloTime - used).TotalSeconds));
            report(times[^1]);
        }
    }

    public void Dispose() => _http.Dispose();

    private async Task CheckAsync(PollingPhone phone, string photo)
    {
        await phone.FullSyncAsync(stop);
        if (await phone.ReadPhotoAsync(0, stop) != photo)
            throw new InvalidOperationException($"A photo of {phone.Subscriber} has changed.");
    }

    private Task PollAsync() => Parallel.ForEachAsync(_phones, _parallel, (one, _) => new(RepeatAsync(() => one.Phone.PollAsync(stop))));

    private async Task SettleAsync()
    {
        await cluster.StartMissingAsync(Silos, stop);
        await UntilAsync(regions => regions.Healthy);
        await PollAsync();
    }

    private async Task LoseQuorumAsync()
    {
        var lost = (await Silo.GetRegionsAsync(stop)).Regions.Skip(1).Select(region => region.Name).ToList();
        await Task.WhenAll(lost.Select(region => Silo.InjectFaultAsync(region, new FaultRequest("loss", 600), stop)));
        await UntilAsync(async () => (await Silo.GetRecoveryAsync(stop)).State == RecoveryReport.Needed);
        foreach (var region in lost)
            await Silo.HealAsync(region, stop);
    }

    private async Task BeginRecoveryAsync()
    {
        await RepeatAsync(() => Silo.BeginRecoveryAsync(stop));
        await UntilAsync(async () => (await Silo.GetRecoveryAsync(stop)).State == RecoveryReport.Recovering);
    }

    private async Task ReleaseAsync()
    {
        await UntilAsync(async () =>
        {
            var (held, after) = (0L, default(string));
            do
            {
                var page = await Silo.RecoverAsync(new RecoveryRequest { After = after, Release = true }, stop);
                (held, after) = (held + page.Checked - page.Served, page.After);
            }
            while (after is not null);
            return held == 0;
        });
        await RepeatAsync(async () => await Silo.EndRecoveryAsync((await Silo.GetRecoveryAsync(stop)).Id!.Value, stop));
        await PollAsync();
    }

    // The files of stopped processes are a consistent copy, so copying them once takes as long as putting an older copy back.
    private async Task RestoreCopiesAsync()
    {
        foreach (var file in Directory.GetFiles(cluster.Folder, "region.db*", SearchOption.AllDirectories))
        {
            await using (var source = File.OpenRead(file))
            await using (var copy = File.Create($"{file}.copy"))
            {
                await source.CopyToAsync(copy, stop);
                RandomAccess.FlushToDisk(copy.SafeFileHandle);
            }

            File.Move($"{file}.copy", file, overwrite: true);
        }

        await cluster.StartMissingAsync(Silos, stop);
    }

    // As `pim release revert --all` does: each page of the listing is one request.
    private async Task RevertAsync(string release)
    {
        string? after = null;
        do
        {
            var page = await Silo.GetReleasesAsync(since: null, after, SubscriberList.DefaultLimit, stop);
            List<string> ids = [.. page.Subscribers.Where(one => one.Releases.Any(found => found.Release == release)).Select(one => one.Id)];
            if (ids.Count > 0)
                await Silo.RevertAsync(ids, release, since: null, until: null, stop);
            after = page.After;
        }
        while (after is not null);
    }

    private Task UntilAsync(Func<RegionsReport, bool> holds) => UntilAsync(async () => holds(await Silo.GetRegionsAsync(stop)));

    private Task RepeatAsync(Func<Task> step) => UntilAsync(async () =>
    {
        await step();
        return true;
    });

    private async Task UntilAsync(Func<Task<bool>> holds)
    {
        for (var began = Time.GetTimestamp(); ; await Task.Delay(TimeSpan.FromMilliseconds(200), Time, stop))
        {
            var isLate = Time.GetElapsedTime(began) > Limit;
            try
            {
                if (await holds())
                    return;
            }
            catch (Exception failure) when (!isLate && failure is AdministrationException { Error: AdministrationError.Unavailable }
                or PhoneException { IsUnanswered: true } or PhoneException { RetryAfter: not null })
            {
                // The service has not recovered yet.
            }

            if (isLate)
                throw new TimeoutException($"A step of the recovery did not end within {Limit}.");
        }
    }
}
