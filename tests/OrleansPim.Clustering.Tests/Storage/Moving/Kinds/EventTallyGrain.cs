using Orleans.EventSourcing;
using Orleans.Providers;

namespace OrleansPim.Tests.Clustering.Storage.Moving.Kinds;

/// <summary>Keeps the newest state of its events.</summary>
[GrainType("tally-events"), StorageProvider(ProviderName = ProviderConstants.DEFAULT_PUBSUB_PROVIDER_NAME)]
internal sealed class EventTallyGrain : JournaledGrain<Tally, TallyEvent>, ITallyGrain
{
    public async Task<int> AddAsync()
    {
        RaiseEvent(new TallyEvent());
        await ConfirmEvents();
        return State.Value;
    }
}
