using System.Text.Json;
using OrleansPim.Client.Administration;
using OrleansPim.Contracts.Errors;

namespace OrleansPim.Benchmarks.Million;

/// <summary>The steps of <see cref="MillionBenchmark"/>.</summary>
internal sealed class MillionSteps(MillionNode node, string folder, MillionOptions options, CancellationToken stop) : IAsyncDisposable
{
    private const int ParallelRequests = 192, Attempts = 60, AccountsPerImport = 10_000;

    private static readonly TimeProvider Time = TimeProvider.System;
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly SmallAccounts _small = new(node, folder, options.Accounts);
    private readonly RealisticAccounts _realistic = new(node, folder, options.Realistic);
    private readonly string _lossFile = Path.Combine(folder, "loss.json");

    public BusyPhones Phones => field ??= new BusyPhones(_small, folder, MillionOptions.SteadyRate);

    /// <summary>The steps in order. The import has many, so that it resumes near its end. Phones are busy from the second to the last but one.</summary>
    public IReadOnlyList<MillionStep> All =>
    [
        .. Enumerable.Range(0, options.Accounts).Chunk(AccountsPerImport).Select(ImportStep),
        new("fill the realistic accounts", () => QuietlyAsync(_realistic.FillAsync(stop))),
        new("finish the backup", BackUpAsync) { IncludesStart = true },
        new("serve for two backup intervals", MeasureLagAsync),
        new("delete a region, until it is rebuilt", DeleteRegionAsync),
        new("kill the node, until it is healthy", KillAsync) { IncludesStart = true },
        new("lose all regions, and restore", RestoreAsync),
        new("compare every account", CompareAsync) { IncludesStart = true },
    ];

    /// <summary>Waits for the work that follows a node's start: the comparison of the regions, and the first backup.</summary>
    public async Task SettleAsync()
    {
        await WaitAsync(status => status.Healthy);
        await BackUpAsync();
    }

    public ValueTask DisposeAsync() => Phones.DisposeAsync();

    private static async Task<string> QuietlyAsync(Task step)
    {
        await step;
        return string.Empty;
    }

    private MillionStep ImportStep(int[] accounts) => new("import accounts with five contacts each", async () =>
    {
        var client = await node.ConnectAsync(stop);
        var first = _small.Count;
        var passwords = new string[accounts[^1] + 1 - first];
        await ForEachAsync(Enumerable.Range(first, passwords.Length), async account =>
        {
            passwords[account - first] = await _small.ImportAsync(client, account, stop);
        });
        await _small.RecordAsync(passwords, stop);
        return $"{_small.Count:N0} accounts";
    });

    private async Task<string> BackUpAsync()
    {
        var requestedAt = Time.GetUtcNow();
        var vault = await node.Administration.RunVaultAsync(stop);
        return vault.Healthy && vault.CompleteAt >= requestedAt - Second
            ? $"{vault.Packs:N0} packs, {RoomReport.Describe(vault.Bytes)}"
            : throw new InvalidOperationException($"The backup is incomplete. {vault.Error}");
    }

    private async Task<string> MeasureLagAsync()
    {
        Phones.Rate = options.FullRate;

        // The first run catches up with the changes that arrived during the previous step.
        await node.Administration.RunVaultAsync(stop);
        var (began, longest) = (Time.GetTimestamp(), 0.0);
        var changesBefore = Phones.Changes;
        while (Time.GetElapsedTime(began) < 2 * options.Interval)
        {
            await Task.Delay(Second, Time, stop);
            var vault = await node.Administration.GetVaultAsync(stop);
            longest = Math.Max(longest, vault.SecondsBehind);
        }

        Phones.Rate = MillionOptions.SteadyRate;
        var rate = (Phones.Changes - changesBefore) / Time.GetElapsedTime(began).TotalSeconds;
        if (rate == 0)
            throw new InvalidOperationException("The node acknowledged no change.");
        return $"at {rate:0} changes a second, the backup was at most {longest:0} s behind";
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
        await SettleAsync();
        return $"ready after {ready.TotalSeconds:0} s; includes the first backup";
    }

    private async Task<string> RestoreAsync()
    {
        // The previous run may have been long. The comparison excuses only the changes after the start of this one.
        await BackUpAsync();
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
        var client = await node.ConnectAsync(stop);
        var (lost, unsaved) = (0, 0);
        await ForEachAsync(Enumerable.Range(0, options.Accounts), async account =>
        {
            var imported = Enumerable.Range(0, SmallAccounts.FirstContacts).Select(number => (long)number);
            var missing = await _small.FindMissingAsync(client, account, imported.Concat(acknowledged[account].Select(change => change.Number)), stop);
            var excused = acknowledged[account].Count(change => missing.Contains(change.Number) && loss.Covers(change.At));
            Interlocked.Add(ref unsaved, excused);
            Interlocked.Add(ref lost, missing.Count - excused);
        });
        var different = await _realistic.FindDifferentAsync(stop);
        if (lost + different.Count > 0)
            throw new InvalidOperationException($"{lost:N0} contacts are lost, and these realistic accounts differ: {string.Join(", ", different)}.");
        var changes = acknowledged.Sum(account => account.Count());
        return $"nothing is lost but {unsaved:N0} of {changes:N0} changes, from the {(loss.To - loss.From).TotalSeconds:0} s after the last backup began";
    }

    private Task ForEachAsync(IEnumerable<int> accounts, Func<int, Task> request)
    {
        var parallel = new ParallelOptions { MaxDegreeOfParallelism = ParallelRequests, CancellationToken = stop };
        return Parallel.ForEachAsync(accounts, parallel, async (account, _) =>
        {
            for (var attempt = 1; ; attempt++)
            {
                try
                {
                    await request(account);
                    return;
                }
                catch (Exception failure) when (attempt < Attempts && failure is UnavailableException or UnknownOutcomeException)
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

/// <summary>One step of <see cref="MillionBenchmark"/>.</summary>
/// <param name="Name">Its row in the table. The figures of steps with the same name are added.</param>
/// <param name="RunAsync">Runs it, and returns a remark for the table.</param>
internal sealed record MillionStep(string Name, Func<Task<string>> RunAsync)
{
    /// <summary>Whether its figures include the work that follows a node's start. Before other steps, a resumed run waits for the end of that work.</summary>
    public bool IncludesStart { get; init; }
}
