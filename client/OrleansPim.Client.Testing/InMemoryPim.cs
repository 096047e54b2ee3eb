using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using System.Reflection;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace OrleansPim.Client.Testing;

/// <summary>An in-memory service for testing code that uses <see cref="PimClient"/> or <see cref="IPimClient"/>.</summary>
/// <remarks>
/// The client library calls the real grains, which store their ledgers in three in-memory regions, so ETags, sync tokens, refusals and limits match those of a
/// node. Only Orleans and its delays are absent. Each instance starts without subscribers. Thread-safe.
/// </remarks>
public sealed class InMemoryPim : IAsyncDisposable
{
    private readonly ConcurrentQueue<NextAnswer> _answers = new();
    private readonly ConcurrentDictionary<string, MemorySubscriber> _subscribers = new(StringComparer.Ordinal);
    private readonly ServiceProvider _services = new ServiceCollection().AddMetrics().BuildServiceProvider();
    private readonly MemoryRegions _regions;

    /// <summary>Creates a service without subscribers.</summary>
    /// <param name="time">The clock for stored timestamps; the system clock by default. No operation waits on it.</param>
    /// <param name="configure">
    /// Configures the client's options. Unlike the normal default, each call is attempted only once, so that injected failures reach the caller.
    /// </param>
    public InMemoryPim(TimeProvider? time = null, Action<PimClientOptions>? configure = null)
    {
        time ??= TimeProvider.System;
        var options = new PimClientOptions { MaximumAttempts = 1 };
        configure?.Invoke(options);
        var meters = _services.GetRequiredService<IMeterFactory>();
        _regions = new MemoryRegions(time, meters);
        var grains = DispatchProxy.Create<IGrainFactory, MemoryGrainFactory>();
        ((MemoryGrainFactory)(object)grains).Find = Find;
        var chosen = Options.Create(options);
        Client = new PimClient(grains, new CallPolicy(chosen, new SiloLosses(), time), new RequestIdSource(), new ChangeInstruments(meters, time), chosen);
    }

    /// <summary>Gets the client to pass to the code under test. It cannot list admin actions.</summary>
    public PimClient Client { get; }

    /// <summary>Makes the next change, provisioning or device operation fail. Several injected failures apply in order. Reads never fail.</summary>
    public void Answer(NextAnswer next) => _answers.Enqueue(next);

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        foreach (var subscriber in _subscribers.Values)
            await subscriber.DisposeAsync().ConfigureAwait(false);
        await _services.DisposeAsync().ConfigureAwait(false);
    }

    private MemorySubscriber Find(string id) => _subscribers.GetOrAdd(id, static (key, pim) => new MemorySubscriber(pim._regions.NewGrain(SubscriberId.Parse(key)), pim._answers), this);
}
