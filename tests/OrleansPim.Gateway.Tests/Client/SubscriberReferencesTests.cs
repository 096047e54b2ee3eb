using System.Reflection;
using OrleansPim.Client;
using OrleansPim.Client.Testing;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;

namespace OrleansPim.Tests.Client;

/// <summary>Goal: the cache never returns another subscriber's grain. Method: use more subscribers than it has slots, from several threads.</summary>
public sealed class SubscriberReferencesTests
{
    private int _created;

    [Fact]
    public void Subscribers_that_share_a_slot_each_get_their_own_grain()
    {
        var references = NewReferences();

        Parallel.For(0, 8 * SubscriberReferences.Capacity, number =>
        {
            var id = $"s{number % (3 * SubscriberReferences.Capacity)}";
            Assert.Equal(id, ((NamedGrain)(object)references.Get(SubscriberId.Parse(id))).Id);
        });
    }

    [Fact]
    public void Repeated_requests_of_a_subscriber_create_one_reference()
    {
        var references = NewReferences();

        Assert.Same(references.Get(SubscriberId.Parse("ann")), references.Get(SubscriberId.Parse("ann")));
        Assert.Equal(1, _created);
    }

    private SubscriberReferences NewReferences()
    {
        var grains = DispatchProxy.Create<IGrainFactory, MemoryGrainFactory>();
        ((MemoryGrainFactory)(object)grains).Find = id =>
        {
            Interlocked.Increment(ref _created);
            var grain = DispatchProxy.Create<ISubscriberGrain, NamedGrain>();
            ((NamedGrain)(object)grain).Id = id;
            return grain;
        };
        return new SubscriberReferences(grains);
    }

#pragma warning disable CA1852 // DispatchProxy derives from it.
    private class NamedGrain : DispatchProxy
#pragma warning restore CA1852
    {
        public string Id { get; set; } = string.Empty;

        protected override object Invoke(MethodInfo? targetMethod, object?[]? args) => throw new InvalidOperationException("The cache calls no grain.");
    }
}
