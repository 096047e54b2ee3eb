using Orleans.Streams;

namespace OrleansPim.Tests.Clustering.Storage.Moving.Kinds;

/// <summary>Keeps nothing itself: it subscribes once more to its stream, and counts its subscriptions.</summary>
[GrainType("tally-stream")]
internal sealed class StreamTallyGrain : Grain, ITallyGrain
{
    public async Task<int> AddAsync()
    {
        var stream = this.GetStreamProvider("letters").GetStream<int>("box", this.GetPrimaryKeyString());
        await stream.SubscribeAsync((_, _) => Task.CompletedTask);
        return (await stream.GetAllSubscriptionHandles()).Count;
    }
}
