using System.Collections.Concurrent;
using System.Reflection;
using System.Text;
using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Client;
using OrleansPim.Client.Testing;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;

namespace OrleansPim.Tests.Client;

/// <summary>The library on the in-memory service, with a record of its grain calls and a way to replace their results.</summary>
internal sealed class CountedPim : IAsyncDisposable
{
    public static readonly DeviceId Phone = new("phone");

    private readonly ConcurrentQueue<string> _calls = new();
    private readonly ServiceProvider _services;

    public CountedPim()
    {
        var grains = DispatchProxy.Create<IGrainFactory, MemoryGrainFactory>();
        ((MemoryGrainFactory)(object)grains).Find = id =>
        {
            var grain = DispatchProxy.Create<ISubscriberGrain, RecordedGrain>();
            ((RecordedGrain)(object)grain).Call = (method, arguments) =>
            {
                _calls.Enqueue(method.Name);
                return Replace(method.Name) ?? method.Invoke(Service.Find(id), BindingFlags.DoNotWrapExceptions, null, arguments, null);
            };
            return grain;
        };

        // No hedged attempts, which would add to the counts on a busy machine.
        _services = new ServiceCollection().AddSingleton(grains)
            .AddOrleansPimClient(options => (options.MaximumAttempts, options.AnswerPatience, options.PositionKey) = (1, TimeSpan.FromMinutes(1), new('k', 32)))
            .BuildServiceProvider();
    }

    public InMemoryPim Service { get; } = new();

    public PimClient Client => _services.GetRequiredService<PimClient>();

    /// <summary>Returns the result for a grain method, or <see langword="null"/> to call the grain.</summary>
    public Func<string, object?> Replace { get; set; } = _ => null;

    public static byte[] Card(string uid, int noteLength = 1) =>
        Encoding.UTF8.GetBytes($"BEGIN:VCARD\r\nVERSION:3.0\r\nUID:{uid}\r\nFN:{uid}\r\nNOTE:{new string('n', noteLength)}\r\nEND:VCARD\r\n");

    public async Task<ISubscriberClient> AddAsync(string id)
    {
        var subscriber = Client.Operator.Subscriber(SubscriberId.Parse(id));
        await subscriber.ProvisionAsync(new RequestId(Guid.NewGuid()), Phone, TestContext.Current.CancellationToken);
        _calls.Clear();
        return subscriber;
    }

    /// <summary>Returns the grain methods called since the last time.</summary>
    public string[] TakeCalls()
    {
        string[] calls = [.. _calls];
        _calls.Clear();
        return calls;
    }

    public async ValueTask DisposeAsync()
    {
        await _services.DisposeAsync();
        await Service.DisposeAsync();
    }
}

#pragma warning disable CA1852 // DispatchProxy derives from it.
internal class RecordedGrain : DispatchProxy
#pragma warning restore CA1852
{
    public Func<MethodInfo, object?[]?, object?> Call { get; set; } = null!;

    protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) => Call(targetMethod!, args);
}
