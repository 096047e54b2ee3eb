using Orleans.Storage;

namespace OrleansPim.Tests.Clustering.Storage.Moving;

/// <summary>The former storage as a silo sees it that falls asleep for a minute before each of its changes arrives there.</summary>
/// <param name="storage">The former storage.</param>
/// <param name="time">Measures the sleep.</param>
internal sealed class SleepingSilo(IGrainStorage storage, TimeProvider time) : IGrainStorage
{
    private static readonly TimeSpan Sleep = TimeSpan.FromMinutes(1);

    public Task ReadStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) => storage.ReadStateAsync(stateName, grainId, grainState);

    public async Task WriteStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState)
    {
        await Task.Delay(Sleep, time);
        await storage.WriteStateAsync(stateName, grainId, grainState);
    }

    public async Task ClearStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState)
    {
        await Task.Delay(Sleep, time);
        await storage.ClearStateAsync(stateName, grainId, grainState);
    }
}
