using System.Reflection;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Metadata;
using Orleans.Providers;

namespace OrleansPim.Clustering.Storage.Moving;

/// <summary>Discovers by reflection which states the grain classes of this silo persist.</summary>
internal static class PersistedStates
{
    /// <summary>The name under which <see cref="Grain{TGrainState}"/> keeps its state.</summary>
    private const string StateOfGrain = "state";

    /// <summary>
    /// Returns the declared states and the discovered ones: parameters with <see cref="PersistentStateAttribute"/>, subclasses of
    /// <see cref="Grain{TGrainState}"/>, and the results of <see cref="OrleansStates"/>. A class that calls a provider directly must declare its states.
    /// </summary>
    public static IReadOnlyList<PersistedState> Of(IServiceProvider services)
    {
        var states = services.GetServices<PersistedState>().ToList();
        var classes = services.GetRequiredService<GrainClassMap>();
        foreach (var grainType in services.GetRequiredService<IClusterManifestProvider>().LocalGrainManifest.Grains.Keys)
        {
            if (classes.TryGetGrainClass(grainType, out var grainClass) && !grainClass.ContainsGenericParameters)
                states.AddRange(Of(grainType, grainClass, services));
        }

        return states;
    }

    private static IEnumerable<PersistedState> Of(GrainType grainType, Type grainClass, IServiceProvider services)
    {
        var storage = grainClass.GetCustomAttribute<StorageProviderAttribute>()?.ProviderName;
        for (var parent = grainClass.BaseType; parent is not null; parent = parent.BaseType)
        {
            if (parent.IsGenericType && parent.GetGenericTypeDefinition() == typeof(Grain<>))
                yield return New(parent.GetGenericArguments()[0], storage, grainType, StateOfGrain);
        }

        if (OrleansStates.OfStreams(grainType, grainClass, services) is { } stream)
            yield return stream;
        if (OrleansStates.OfEvents(grainClass, services) is { } events)
            yield return New(events, storage, grainType, grainClass.FullName!);
        var parameters = grainClass.GetConstructors(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic).SelectMany(made => made.GetParameters());
        foreach (var parameter in parameters)
        {
            if (parameter.GetCustomAttribute<PersistentStateAttribute>() is { } kept && parameter.ParameterType.IsGenericType
                && parameter.ParameterType.GetGenericTypeDefinition() == typeof(IPersistentState<>))
                yield return New(parameter.ParameterType.GetGenericArguments()[0], kept.StorageName, grainType, kept.StateName);
            else if (OrleansStates.OfTransactions(parameter) is { } changed)
                yield return New(changed.Type, changed.Storage, grainType, changed.Name);
        }
    }

    private static PersistedState New(Type type, string? storage, GrainType grainType, string stateName) => (PersistedState)Activator.CreateInstance(
        typeof(TypedState<>).MakeGenericType(type),
        string.IsNullOrWhiteSpace(storage) ? ProviderConstants.DEFAULT_STORAGE_PROVIDER_NAME : storage,
        grainType,
        stateName)!;
}

/// <summary>A persisted state with its static type, which a provider's generic read and write methods need.</summary>
internal sealed class TypedState<T>(string storage, GrainType grainType, string stateName) : PersistedState(storage, grainType, stateName)
{
    internal override Task<bool> SendHomeAsync(StateSender sender, GrainId grainId, CancellationToken cancellationToken) =>
        sender.SendHomeAsync<T>(StateName, grainId, cancellationToken);
}
