using System.Text.Json;
using OrleansPim.Client.Administration;

namespace OrleansPim.Benchmarks.Million;

/// <summary>The steps of <see cref="MillionBenchmark"/>. Each returns a remark for the table.</summary>
internal sealed class MillionSteps(MillionNode node, string folder, MillionOptions options, CancellationToken stop) : IAsyncDisposable
{
    private const int Connections = 32, Attempts = 60;

    private static readonly TimeProvider Time = TimeProvider.System;
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly SmallAccounts _small = new(node, folder, options.Accounts);
    private readonly RealisticAccounts _realistic = new(node, folder, options.Realistic);
    private readonly string _lossFile = Path.Combine(folder, "loss.json");

    public BusyPhones Phones => field ??= new BusyPhones(_small, folder, options.Rate);

    /// <summary>The steps in order. Phones are busy from the second to the last but one.</summary>
    public IReadOnlyList<(string Name, Func<Task<string>> RunAsync)> All =>
    [
        ("add the accounts", () => QuietlyAsync(_small.AddAsync(stop))),
        ("import five contacts each", () => QuietlyAsync(ForEachAccountAsync(account => _small.ImportAsync(account, stop)))),
        ("fill the realistic accounts", () => QuietlyAsync(_realistic.FillAsync(stop))),
        ("finish the backup", BackUpAsync),
        ("serve for two backup intervals", MeasureLagAsync),
        ("delete a region, until it is rebuilt", DeleteRegionAsync),
        ("kill the node, until it is healthy", KillAsync),
        ("lose all regions, and restore", RestoreAsync),
        ("compare every account", CompareAsync),
    ];

    public ValueTask DisposeAsync() => Phones.DisposeAsync();

    private static async Task<string> QuietlyAsync(Task step)
    {
        await step;
        return string.Empty;
    }

    private async Task<string> BackUpAsync()
    {
        var vault = await node.Administration.RunVaultAsync(stop);
        return vault is { Healthy: true, CompleteAt: not null }
            ? $"{vault.Packs:N0} packs, {RoomReport.Describe(vault.Bytes)}"
            : throw new InvalidOperationException($"The backup is incomplete. {vault.Error}");
    }

    private async Task<string> MeasureLagAsync()
    {
        // The first run catches up with the changes that arrived during the previous step.
        await node.Administration.RunVaultAsync(stop);
        var (began, longest) = (Time.GetTimestamp(), 0.0);
        while (Time.GetElapsedTime(began) < 2 * options.Interval)
        {
            await Task.Delay(Second, Time, stop);
            var vault = await node.Administration.GetVaultAsync(stop);
            longest = Math.Max(longest, vault.SecondsBehind);
        }

        return $"the backup was at most {longest:0} s behind";
    }

    private async Task<string> DeleteRegionAsync()
    {
        var before = (await node.Administration.GetRegionsAsync(stop)).Regions[1];
        node.DeleteRegion(before.Name);
        await WaitAsync(status => status.Healthy && status.Regions[1].Incarnation != before.Incarnation);
        return string.Empty;
    }

    private async Task<string> KillAsync()
    {
        var began = Time.GetTimestamp();
        await node.KillAsync();
        node.ForgetPeak();
        await node.StartAsync(stop);
        var ready = Time.GetElapsedTime(began);
        await WaitAsync(status => status.Healthy);
        await BackUpAsync();
        return $"ready after {ready.TotalSeconds:0} s; includes the first backup";
    }

    private async Task<string> RestoreAsync()
    {
        var vault = await node.Administration.GetVaultAsync(stop);
        for (var attempt = 0; attempt < Attempts && vault.SecondsToRestore is null; attempt++)
        {
            await Task.Delay(Second, Time, stop);
            vault = await node.Administration.GetVaultAsync(stop);
        }

        await node.KillAsync();
        node.ForgetPeak();
        var completeAt = vault.CompleteAt ?? throw new InvalidOperationException("No backup has completed since the node started.");
        await File.WriteAllTextAsync(_lossFile, JsonSerializer.Serialize(new Loss(completeAt, Time.GetUtcNow() + Second)), stop);
        var served = await node.RestoreAsync(stop);
        await node.StartAsync(stop);
        return $"phase 1 took {served.TotalSeconds:0} s; the estimate was {(vault.SecondsToRestore is { } estimate ? $"{estimate:0} s" : "unknown")}";
    }

    private async Task<string> CompareAsync()
    {
        await Phones.StopAsync();
        var loss = JsonSerializer.Deserialize<Loss>(await File.ReadAllTextAsync(_lossFile, stop))!;
        var acknowledged = Phones.ReadAcknowledged();
        var (lost, unsaved) = (0, 0);
        await ForEachAccountAsync(async account =>
        {
            var imported = Enumerable.Range(0, SmallAccounts.FirstContacts).Select(number => (long)number);
            var missing = await _small.FindMissingAsync(account, imported.Concat(acknowledged[account].Select(change => change.Number)), stop);
            var excused = acknowledged[account].Count(change => missing.Contains(change.Number) && loss.Covers(change.At));
            Interlocked.Add(ref unsaved, excused);
            Interlocked.Add(ref lost, missing.Count - excused);
        });
        var different = await _realistic.FindDifferentAsync(stop);
        if (lost + different.Count > 0)
            throw new InvalidOperationException($"{lost:N0} contacts are lost, and these realistic accounts differ: {string.Join(", ", different)}.");
        return $"nothing is lost but {unsaved:N0} of {acknowledged.Sum(account => account.Count()):N0} changes, which came after the last backup";
    }

    private Task ForEachAccountAsync(Func<int, Task> request)
    {
        var parallel = new ParallelOptions { MaxDegreeOfParallelism = Connections, CancellationToken = stop };
        return Parallel.ForAsync(0, options.Accounts, parallel, async (account, _) =>
        {
            for (var attempt = 1; ; attempt++)
            {
                try
                {
                    await request(account);
                    return;
                }
                catch (Exception failure) when (attempt < Attempts && BusyPhones.IsFailedRequest(failure))
                {
                    await Task.Delay(Second, Time, stop);
                }
            }
        });
    }

    // The limit only ends a run that is stuck.
    private async Task WaitAsync(Func<RegionsReport, bool> holds)
    {
        var (began, limit) = (Time.GetTimestamp(), TimeSpan.FromMinutes(5) + (options.Accounts * TimeSpan.FromMilliseconds(20)));
        while (true)
        {
            var status = await node.Administration.GetRegionsAsync(stop);
            if (holds(status))
                return;
            if (Time.GetElapsedTime(began) > limit)
                throw new TimeoutException($"The node is not healthy after {limit}: {string.Join(", ", status.Findings?.Select(one => one.Kind) ?? [])}.");
            await Task.Delay(Second, Time, stop);
        }
    }

    /// <summary>The time whose changes a total loss may destroy: from the last complete backup until the node's end.</summary>
    private sealed record Loss(DateTimeOffset From, DateTimeOffset To)
    {
        public bool Covers(DateTimeOffset time) => time >= From && time <= To;
    }
}
