using Microsoft.Extensions.Caching.Memory;
using OrleansPim.Client.Checks;
using OrleansPim.Gateway.ImportExport;
using OrleansPim.Pages;
using OrleansPim.Portal.Frame;

namespace OrleansPim.Portal.Import;

/// <summary>Runs this gateway's imports to their end, even if the browser leaves, and knows their progress.</summary>
/// <remarks>A second click waits for the first click's import. At another gateway it imports again, which stores nothing twice. Thread-safe.</remarks>
internal sealed class RunningImports(ArchiveSpools spools, TimeProvider time, IHostApplicationLifetime lifetime) : IDisposable
{
    private const int MaximumRemembered = 10_000, MaximumShown = 3;

    private static readonly MemoryCacheEntryOptions Remembered = new() { Size = 1, AbsoluteExpirationRelativeToNow = TimeSpan.FromHours(1) };

    private readonly MemoryCache _cache = new(new MemoryCacheOptions { SizeLimit = MaximumRemembered });
    private readonly List<(SubscriberId Subscriber, string Name, ImportProgress Progress)> _active = [];
    private readonly Lock _lock = new();

    /// <summary>Imports once for each request id (the intention), and again only after a failure.</summary>
    public Task<ImportOutcome> RunAsync(Visit visit, RequestId intention, string name, Func<ImportCall, Task<ImportOutcome>> import)
    {
        RequestTrial.Exclude();
        var id = visit.Subscriber.Id;
        Lazy<Task<ImportOutcome>>? running;
        lock (_lock)
        {
            if (!_cache.TryGetValue((id, intention), out running) || (running!.IsValueCreated && running.Value is { IsFaulted: true } or { IsCanceled: true }))
            {
                var call = new ImportCall(visit.Subscriber.InBatch(name), visit.Author, lifetime.ApplicationStopping);
                running = _cache.Set((id, intention), new Lazy<Task<ImportOutcome>>(() => TrackAsync(visit, call, name, import)), Remembered);
            }
        }

        return running.Value;
    }

    /// <summary>Takes the outcome of an import whose browser left before the end.</summary>
    public ImportOutcome? TakeUnseen(SubscriberId subscriber)
    {
        var outcome = _cache.Get<ImportOutcome>(subscriber);
        if (RequestTrial.Current is null)
            _cache.Remove(subscriber);
        return outcome;
    }

    /// <summary>The subscriber's running imports, then the interrupted ones. Makes no call.</summary>
    public List<ImportStatus> List(Visit visit)
    {
        List<ImportStatus> here;
        var id = visit.Subscriber.Id;
        lock (_lock)
            here = [.. _active.Where(run => run.Subscriber == id).Select(run => new ImportStatus(run.Name, run.Progress.Items, run.Progress.Percent))];
        var recorded = UnfinishedImport.All(visit).OrderByDescending(record => record.At).Select(record =>
            record.Gateway != UnfinishedImport.GatewayOf(visit) && time.GetUtcNow() - record.At < UnfinishedImport.Timeout
                ? new ImportStatus(record.File.Name, record.Items, record.Percent)
                : new ImportStatus(record.File.Name, record.Items, record.Percent) { Interrupted = record, HasFile = record.File.IsAvailable(visit, spools) });
        return [.. here.Concat(recorded).DistinctBy(status => status.Name).Take(MaximumShown)];
    }

    public void Dispose() => _cache.Dispose();

    private async Task<ImportOutcome> TrackAsync(Visit visit, ImportCall call, string name, Func<ImportCall, Task<ImportOutcome>> import)
    {
        var run = (call.Subscriber.Id, name, call.Progress);
        lock (_lock)
            _active.Add(run);
        try
        {
            var outcome = await import(call);
            if (visit.Cancellation.IsCancellationRequested)
                _cache.Set(call.Subscriber.Id, outcome, Remembered);
            return outcome;
        }
        finally
        {
            lock (_lock)
                _active.Remove(run);
        }
    }
}

/// <summary>The page that follows an import, and its notice.</summary>
internal sealed record ImportOutcome(string Address, Notice Notice);

/// <summary>An import that has not completed.</summary>
internal sealed record ImportStatus(string Name, int Items, int? Percent)
{
    /// <summary>Its record, if it no longer runs.</summary>
    public UnfinishedImport? Interrupted { get; init; }

    /// <summary>Whether it can continue without another upload.</summary>
    public bool HasFile { get; init; }

    public string TextIn(Words words) => Items == 0 ? words["import.starting"] : words.Count("import.progress", Items);
}
