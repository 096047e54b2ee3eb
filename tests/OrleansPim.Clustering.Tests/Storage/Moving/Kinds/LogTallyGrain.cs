using Orleans.EventSourcing;
using Orleans.Providers;

namespace OrleansPim.Tests.Clustering.Storage.Moving.Kinds;

/// <summary>Keeps all its events.</summary>
[GrainType("tally-log"), StorageProvider(ProviderName = ProviderConstants.DEFAULT_PUBSUB_PROVIDER_NAME), LogConsistencyProvider(ProviderName = "log")]
internal sealed class LogTallyGrain : JournaledGrain<Tally, TallyEvent>, ITallyGrain
{
    public async Task<int> AddAsync()
    {
        RaiseEvent(new TallyEvent());
        await ConfirmEvents();
        return State.Value;
    }
}
