using System.Globalization;
using Microsoft.Extensions.Options;
using Orleans.Serialization;
using Orleans.Storage;
using OrleansPim.TestKit.Simulation;

namespace OrleansPim.Tests.Clustering.Storage.Moving;

/// <summary>A grain storage as Orleans' own for Azure: JSON, a tag of its own for every write, and what is cleared is gone. It leaves a state alone that it does not have.</summary>
/// <param name="time">Measures how long it takes.</param>
/// <param name="random">Chooses how long, and what fails.</param>
internal sealed class FormerStorage(TimeProvider time, SeededRandom random) : IGrainStorage
{
    private readonly Dictionary<string, (BinaryData? Body, string ETag)> _states = [];
    private int _tags;

    /// <summary>What Orleans' storages turn states into bytes with, if nobody says otherwise.</summary>
    public static IGrainStorageSerializer Json { get; } = new JsonGrainStorageSerializer(new OrleansJsonSerializer(Options.Create(new OrleansJsonSerializerOptions())));

    /// <summary>What it turns states into bytes with.</summary>
    public IGrainStorageSerializer Serializer { get; set; } = Json;

    /// <summary>What its tags look like, as a format of the number of the write; plain numbers are those of Orleans' storage in relational databases.</summary>
    public string TagFormat { get; set; } = "\"0x{0:X}\"";

    /// <summary>
    /// Whether what is cleared keeps a tag, as in Orleans' own storages unless they are told to delete it. The one in relational databases then clears whatever is there
    /// for a grain that knows of no record.
    /// </summary>
    public bool KeepsCleared { get; set; }

    /// <summary>The share of calls that fail; half of them after they were done.</summary>
    public double Failures { get; set; }

    /// <summary>The share of calls whose silo falls asleep before or after they are done, for longer than others wait for it.</summary>
    public double Naps { get; set; }

    /// <summary>What every call fails with, and nothing is done; <see langword="null"/> for nothing.</summary>
    public Exception? Refusal { get; set; }

    public Task ReadStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) => CallAsync(() =>
    {
        _states.TryGetValue(Key(stateName, grainId), out var stored);
        (grainState.ETag, grainState.RecordExists) = (stored.ETag, stored.Body is not null);
        if (stored.Body is not null)
            grainState.State = Serializer.Deserialize<T>(stored.Body);
    });

    public Task WriteStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState)
    {
        var body = Serializer.Serialize(grainState.State);
        return CallAsync(() =>
        {
            Demand(stateName, grainId, grainState.ETag);
            grainState.ETag = Store(stateName, grainId, body);
            grainState.RecordExists = true;
        });
    }

    public Task ClearStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) => CallAsync(() =>
    {
        if (!KeepsCleared || grainState.RecordExists)
            Demand(stateName, grainId, grainState.ETag);
        _states.Remove(Key(stateName, grainId));
        (grainState.ETag, grainState.RecordExists) = (KeepsCleared ? Store(stateName, grainId, null) : null, false);
    });

    /// <summary>Stores what somebody else made.</summary>
    /// <returns>Its tag.</returns>
    public string Store(string stateName, GrainId grainId, BinaryData? body)
    {
        var tag = string.Format(CultureInfo.InvariantCulture, TagFormat, ++_tags);
        _states[Key(stateName, grainId)] = (body, tag);
        return tag;
    }

    /// <summary>What it holds of a grain; <see langword="null"/> if nothing.</summary>
    public IReadOnlyList<int>? Find(string stateName, GrainId grainId) =>
        _states.TryGetValue(Key(stateName, grainId), out var stored) && stored.Body is not null ? Json.Deserialize<List<int>>(stored.Body) : null;

    private static string Key(string stateName, GrainId grainId) => $"{stateName}-{grainId}";

    private void Demand(string stateName, GrainId grainId, string? etag)
    {
        var stored = _states.TryGetValue(Key(stateName, grainId), out var found) ? found.ETag : null;
        if (stored != etag)
            throw new InconsistentStateException("Somebody else wrote.", stored, etag);
    }

    private async Task CallAsync(Action call)
    {
        if (Refusal is { } refusal)
            throw refusal;
        await DelayAsync();
        var fails = random.Chance(Failures);
        if (fails && random.Chance(0.5))
            throw new TimeoutException("It took too long, and nothing was done.");
        call();
        await DelayAsync();
        if (fails)
            throw new TimeoutException("It took too long, and was done.");
    }

    private Task DelayAsync() => Task.Delay(random.Chance(Naps) ? TimeSpan.FromSeconds(5) : TimeSpan.FromMilliseconds(random.Next(40)), time);
}
