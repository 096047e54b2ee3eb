using System.Diagnostics.CodeAnalysis;
using Orleans.GrainDirectory;
using Orleans.Metadata;
using Orleans.Runtime.GrainDirectory;
using OrleansPim.Grains.Ledger;

namespace OrleansPim.Silo.Cluster.Placement;

/// <summary>The grain directory of subscribers. It stores nothing: each message goes to the home in the present <see cref="HomeView"/>.</summary>
/// <remarks>
/// Orleans asks the cache of a custom directory for every message, and the addressed silo activates the grain. So no call waits for a silo that only holds a
/// directory entry, or for the membership. A subscriber may then have two activations, which the register and the leases make safe. Thread-safe.
/// </remarks>
internal sealed class HomeDirectory(HomeViews views, HeldLeases leases) : IGrainDirectoryResolver, IGrainDirectory, IGrainDirectoryCache
{
    public IEnumerable<(GrainAddress ActivationAddress, int Version)> KeyValues => [];

    public bool TryResolveGrainDirectory(GrainType grainType, GrainProperties? properties, [NotNullWhen(true)] out IGrainDirectory? grainDirectory)
    {
        grainDirectory = grainType == LocalSubscribers.Type ? this : null;
        return grainDirectory is not null;
    }

    public bool LookUp(GrainId key, [NotNullWhen(true)] out GrainAddress? result, out int version)
    {
        leases.Calls.Note();
        version = 0;
        result = views.Current.HomeOf(key.Key.ToString()!) is { } home ? new GrainAddress { GrainId = key, SiloAddress = home } : null;
        return result is not null;
    }

    /// <summary>Accepts an activation on this silo. If a rollout forbids it, names the silo to which Orleans forwards its calls.</summary>
    /// <remarks>Any other call is served here even if this is not its home, because the caller may be unable to receive the home's response.</remarks>
    public Task<GrainAddress?> Register(GrainAddress address)
    {
        var (view, subscriber) = (views.Current, address.GrainId.Key.ToString()!);
        var home = view.Forbids(subscriber, address.SiloAddress!) ? view.HomeOf(subscriber) : null;
        return Task.FromResult<GrainAddress?>(home is null ? address : new GrainAddress { GrainId = address.GrainId, SiloAddress = home });
    }

    public Task<GrainAddress?> Register(GrainAddress address, GrainAddress? previousAddress) => Register(address);

    // Orleans asks only if the cache has named no live silo, and then places the grain.
    public Task<GrainAddress?> Lookup(GrainId grainId) => Task.FromResult<GrainAddress?>(null);

    public Task Unregister(GrainAddress address) => Task.CompletedTask;

    public Task UnregisterSilos(List<SiloAddress> siloAddresses) => Task.CompletedTask;

    public void AddOrUpdate(GrainAddress value, int version)
    {
    }

    public bool Remove(GrainId key) => false;

    public bool Remove(GrainAddress key) => false;

    public void Clear()
    {
    }
}
