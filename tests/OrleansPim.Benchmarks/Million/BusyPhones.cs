using System.Globalization;
using OrleansPim.Drills.Workload.Phones;

namespace OrleansPim.Benchmarks.Million;

/// <summary>Phones of random accounts that poll and add contacts at a steady rate. A file keeps every acknowledged change.</summary>
internal sealed class BusyPhones(SmallAccounts accounts, string folder, double rate) : IAsyncDisposable
{
    private const int Lanes = 32;

    private readonly string _file = Path.Combine(folder, "acknowledged.txt");
    private readonly CancellationTokenSource _stop = new();
    private readonly Lock _gate = new();
    private Task? _running;
    private long _lastNumber = TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds();
    private long _served;
    private long _failed;
    private long _changes;

    /// <summary>The changes a second, and as many polls.</summary>
    public double Rate { get; set; } = rate;

    /// <summary>The polls and changes so far that have succeeded, and that have failed.</summary>
    public (long Served, long Failed) Counts => (Interlocked.Read(ref _served), Interlocked.Read(ref _failed));

    /// <summary>The changes that this process has had acknowledged.</summary>
    public long Changes => Interlocked.Read(ref _changes);

    private TimeSpan Period => TimeSpan.FromSeconds(Lanes / Rate);

    /// <summary>Whether a failure is one that a phone answers with a later attempt.</summary>
    public static bool IsFailedRequest(Exception failure) => failure is HttpRequestException or PhoneException or IOException
        or TaskCanceledException { InnerException: TimeoutException };

    public void Start() => _running ??= Task.WhenAll(Enumerable.Range(0, Lanes).Select(RunAsync));

    public async Task StopAsync()
    {
        await _stop.CancelAsync();
        await (_running ?? Task.CompletedTask);
    }

    /// <summary>The acknowledged changes of this and earlier runs, by account.</summary>
    public ILookup<int, AcknowledgedChange> ReadAcknowledged()
    {
        var lines = File.Exists(_file) ? File.ReadLines(_file) : [];
        var rows = lines.Select(line => Array.ConvertAll(line.Split(' '), word => long.Parse(word, CultureInfo.InvariantCulture)));
        return rows.ToLookup(row => (int)row[0], row => new AcknowledgedChange(row[1], DateTimeOffset.FromUnixTimeMilliseconds(row[2])));
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        _stop.Dispose();
    }

    private async Task RunAsync(int lane)
    {
        try
        {
            await Task.Delay(Period * lane / Lanes, TimeProvider.System, _stop.Token);
            using var timer = new PeriodicTimer(Period, TimeProvider.System);
            do
            {
                await CountAsync(() => accounts.PollAsync(SampleItems.Below(accounts.Count), CancellationToken.None));
                await CountAsync(ChangeAsync);
                if (timer.Period != Period)
                    timer.Period = Period;
            }
            while (await timer.WaitForNextTickAsync(_stop.Token));
        }
        catch (OperationCanceledException) when (_stop.IsCancellationRequested)
        {
            // The benchmark has stopped the phones.
        }
    }

    private async Task ChangeAsync()
    {
        var (account, number) = (SampleItems.Below(accounts.Count), Interlocked.Increment(ref _lastNumber));
        await accounts.PutAsync(account, number, CancellationToken.None);
        var line = FormattableString.Invariant($"{account} {number} {TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds()}");
        lock (_gate)
            File.AppendAllLines(_file, [line]);
        Interlocked.Increment(ref _changes);
    }

    private async Task CountAsync(Func<Task> request)
    {
        try
        {
            await request();
            Interlocked.Increment(ref _served);
        }
        catch (Exception failure) when (IsFailedRequest(failure))
        {
            Interlocked.Increment(ref _failed);
        }
    }
}

/// <summary>A contact that the node has acknowledged.</summary>
/// <param name="Number">The number from which its text follows.</param>
/// <param name="At">When the response arrived.</param>
internal sealed record AcknowledgedChange(long Number, DateTimeOffset At);
