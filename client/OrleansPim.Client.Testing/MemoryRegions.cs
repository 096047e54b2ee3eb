using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Grains.Ledger;
using OrleansPim.Grains.Metering;
using OrleansPim.Grains.Subscribers;
using OrleansPim.Replication;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;

namespace OrleansPim.Client.Testing;

/// <summary>Three regions in memory that always vote, and the grains on them.</summary>
internal sealed class MemoryRegions
{
    private readonly TimeProvider _time;
    private readonly LedgerSettings _settings;
    private readonly GrainInstruments _instruments;

    public MemoryRegions(TimeProvider time, IMeterFactory meters)
    {
        _time = time;
        var ids = new RandomIdSource();
        var regions = MemoryRegionStore.NewRegions(FormatLevel.Newest, ids);
        _settings = new LedgerSettings(regions, ids, time, new RegisterOptions(), new LedgerOptions(), "in-memory", NullLogger.Instance);
        _instruments = new GrainInstruments(meters);
    }

    public RegionSet Regions => _settings.Regions;

    public SubscriberGrain NewGrain(SubscriberId id, Func<SubscriberId, ISubscriberGrain> findSubscriber) =>
        new(id, _settings, _instruments, new NoWitness(), new MembershipWatch(_time), services: new SiloServices { FindSubscriber = findSubscriber });
}
