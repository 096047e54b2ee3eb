using Microsoft.Extensions.Caching.Memory;
using OrleansPim.Portal.Frame;

namespace OrleansPim.Portal.Import;

/// <summary>Lets a second click wait for the import that the first has begun. The browser has given that request up, and its answer has the undo of all of it.</summary>
/// <remarks>At another gateway the second click imports again, which stores nothing twice. Thread-safe.</remarks>
internal sealed class RunningImports(IHostApplicationLifetime lifetime) : IDisposable
{
    private const int MaximumRemembered = 10_000;

    private static readonly TimeSpan Memory = TimeSpan.FromMinutes(10);

    private readonly MemoryCache _imports = new(new MemoryCacheOptions { SizeLimit = MaximumRemembered });
    private readonly Lock _lock = new();

    /// <summary>Imports once for an intention, to its end whether anybody waits or not; after a failure anew.</summary>
    public Task<Notice> RunAsync(SubscriberId subscriber, RequestId intention, Func<CancellationToken, Task<Notice>> import)
    {
        Lazy<Task<Notice>>? running;
        lock (_lock)
        {
            if (!_imports.TryGetValue((subscriber, intention), out running) || (running!.IsValueCreated && running.Value is { IsCompleted: true, IsCompletedSuccessfully: false }))
            {
                running = new(() => import(lifetime.ApplicationStopping));
                _imports.Set((subscriber, intention), running, new MemoryCacheEntryOptions { Size = 1, AbsoluteExpirationRelativeToNow = Memory });
            }
        }

        return running.Value;
    }

    public void Dispose() => _imports.Dispose();
}
