using OrleansPim.Replication.Pacing;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Stores;
using OrleansPim.TestKit.Simulation;
using OrleansPim.Vault.Packs;

namespace OrleansPim.Simulation.Backups;

/// <summary>Throttles the regions and the vault of one restoring process. All of it passes, so none of it may cost data or be reported.</summary>
internal sealed class BusyStores(BackupWorld world)
{
    private readonly SeededRandom _random = world.Regions.SplitRandom();
    private (StoreAnswer Answer, DateTimeOffset Until)? _spell;

    /// <summary>The pacing of the regions, once <see cref="Reach"/> was called.</summary>
    public RegionPacing? Pacing { get; private set; }

    /// <summary>Returns a region's store as the process uses it.</summary>
    public IRegionStore Reach(TimeProvider time, RegionName region, IRegionStore store)
    {
        Pacing ??= new RegionPacing(time, world.Regions.Ids, world.Regions.Profile.ReplicaTimeout);
        var throttled = new ThrottledRegionStore(store, NewThrottle(time), NewThrottle(time));
        return Pacing.Add(region, new SilenceWatch(throttled, time, () => world.SilentRegions.Add(region)));
    }

    /// <summary>Returns how a request to the vault fails; <see langword="null"/> if it does not. Sometimes all packs fail for some seconds.</summary>
    public StoreAnswer? FailureOf(string name)
    {
        if (name.StartsWith($"{PackName.Folder}/", StringComparison.Ordinal))
        {
            if (_spell is null && _random.Chance(0.1))
            {
                _spell = (_random.Pick([StoreAnswer.Throttled, StoreAnswer.Silent, StoreAnswer.Failed]), world.Now.AddSeconds(1 + _random.Next(15)));
                world.Reach($"packs fail for a while: {_spell.Value.Answer}");
            }

            if (_spell is { } spell && world.Now < spell.Until)
                return spell.Answer;
        }

        return _random.Chance(0.2) ? StoreAnswer.Throttled : null;
    }

    private Throttle NewThrottle(TimeProvider time) => new(time, _random.Split())
    {
        Share = _random.Pick([0, 0.2, 0.2, 0.5]),
        LandedShare = _random.Pick([0, 0.5]),
        Rate = _random.Pick([0, 0, 20]),
        Failure = _random.Pick([RegionFailure.Busy, RegionFailure.Busy, RegionFailure.Unreachable]),
    };
}
