using System.Collections.Concurrent;

namespace OrleansPim.Tests.Silo.Hosting.Doctor;

/// <summary>Builds the history of each <see cref="Change"/> once for a test class.</summary>
public sealed class Histories : IAsyncDisposable
{
    private readonly ConcurrentDictionary<Change, Lazy<Task<History>>> _all = new();

    internal Task<History> OfAsync(Change change) => _all.GetOrAdd(change, _ => new(() => History.BuildAsync(change))).Value;

    public async ValueTask DisposeAsync()
    {
        foreach (var history in _all.Values.Select(lazy => lazy.Value).Where(task => task.IsCompletedSuccessfully))
            await (await history).DisposeAsync();
    }
}
