using System.Diagnostics.CodeAnalysis;
using Orleans.GrainDirectory;
using Orleans.Metadata;
using Orleans.Runtime.GrainDirectory;
using OrleansPim.Grains.Ledger;

namespace OrleansPim.Silo.Cluster.Placement;

/// <summary>The grain directory of subscribers. It stores nothing: each message goes to the home in the present <see cref="HomeView"/>.</summary>
/// <remarks>
/// <para>
/// Orleans asks the cache of a custom directory for every message, and the addressed silo activates the grain. So no call waits for a silo that only holds a
/// directory entry, or for the membership. A subscriber may then have two activations, which the register and the leases make safe.
/// </para>
/// <para>A silo of version 0.6.0 knows no leases. While one is a member, all silos therefore share Orleans' own directory. Thread-safe.</para>
/// </remarks>
/// <param name="views">Chooses the homes.</param>
/// <param name="leases">Learns that the silo has calls.</param>
/// <param name="orleans">Orleans' own directory, with its cache.</param>
internal sealed class HomeDirectory(HomeViews views, HeldLeases leases, IGrainLocator orleans) : IGrainDirectoryResolver, IGrainDirectory, IGrainDirectoryCache
{
    public IEnumerable<(GrainAddress ActivationAddress, int Version)> KeyValues => [];

    private IGrainLocator? Shared => views.HasOlderMember ? orleans : null;

    /// <summary>Adds the directory to a silo.</summary>
    public static void AddTo(IServiceCollection services)
    {
        // Orleans registers its own directory only under the name of an internal class.
        var locator = services.First(service => service.ServiceType.Name == "DhtGrainLocator").ServiceType;
        services.AddSingleton(node => ActivatorUtilities.CreateInstance<HomeDirectory>(node, node.GetRequiredService(locator)));
        services.AddSingleton<IGrainDirectoryResolver>(node => node.GetRequiredService<HomeDirectory>());
        services.AddSingleton<IGrainDirectoryCache>(node => node.GetRequiredService<HomeDirectory>());
    }

    public bool TryResolveGrainDirectory(GrainType grainType, GrainProperties? properties, [NotNullWhen(true)] out IGrainDirectory? grainDirectory)
    {
        grainDirectory = grainType == LocalSubscribers.Type ? this : null;
        return grainDirectory is not null;
    }

    public bool LookUp(GrainId key, [NotNullWhen(true)] out GrainAddress? result, out int version)
    {
        leases.Calls.Note();
        version = 0;
        if (Shared is { } shared)
            return shared.TryLookupInCache(key, out result);
        result = views.Current.HomeOf(key.Key.ToString()!) is { } home ? new GrainAddress { GrainId = key, SiloAddress = home } : null;
        return result is not null;
    }

    /// <summary>Accepts an activation on this silo. If a rollout forbids it, names the silo to which Orleans forwards its calls.</summary>
    /// <remarks>Any other call is served here even if this is not its home, because the caller may be unable to receive the home's response.</remarks>
    public async Task<GrainAddress?> Register(GrainAddress address, GrainAddress? previousAddress)
    {
        var (view, subscriber) = (views.Current, address.GrainId.Key.ToString()!);
        var shared = Shared;
        if (!view.Forbids(subscriber, address.SiloAddress!))
            return shared is null ? address : await shared.Register(address, previousAddress);

        // An entry of an activation that has ended would send the call back here.
        var entry = shared is null ? null : await shared.Lookup(address.GrainId);
        if (entry is not null && (address.SiloAddress!.Equals(entry.SiloAddress) || entry.Matches(previousAddress)))
            await shared!.Unregister(entry, UnregistrationCause.Force);
        return new GrainAddress { GrainId = address.GrainId, SiloAddress = view.HomeOf(subscriber) };
    }

    public Task<GrainAddress?> Register(GrainAddress address) => Register(address, previousAddress: null);

    // Without an entry, Orleans places the grain.
    public Task<GrainAddress?> Lookup(GrainId grainId) => Shared?.Lookup(grainId).AsTask() ?? Task.FromResult<GrainAddress?>(null);

    public Task Unregister(GrainAddress address) => Shared?.Unregister(address, UnregistrationCause.Force) ?? Task.CompletedTask;

    // Orleans' own directory follows the membership by itself.
    public Task UnregisterSilos(List<SiloAddress> siloAddresses) => Task.CompletedTask;

    public void AddOrUpdate(GrainAddress value, int version) => Shared?.UpdateCache(value.GrainId, value.SiloAddress!);

    public bool Remove(GrainId key)
    {
        Shared?.InvalidateCache(key);
        return false;
    }

    public bool Remove(GrainAddress key)
    {
        Shared?.InvalidateCache(key);
        return false;
    }

    public void Clear()
    {
    }
}
