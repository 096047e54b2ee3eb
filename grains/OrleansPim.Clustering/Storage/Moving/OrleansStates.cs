using System.Collections;
using System.Reflection;
using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Providers;
using Orleans.Storage;

namespace OrleansPim.Clustering.Storage.Moving;

/// <summary>Discovers the states of Orleans' streams, transactions and event sourcing, which call a storage provider directly.</summary>
/// <remarks>Their types are looked up by name, so an application that does not use these features needs none of their packages.</remarks>
internal static class OrleansStates
{
    private const string StreamGrain = "Orleans.Streams.PubSubRendezvousGrain";
    private const string StreamState = "Orleans.Streams.PubSubGrainState";
    private const string Transactional = "Orleans.Transactions.Abstractions.TransactionalStateAttribute";
    private const string TransactionalRecord = "Orleans.Transactions.TransactionalStateRecord`1";
    private const string EventGrain = "Orleans.EventSourcing.JournaledGrain`2";
    private const string EventProvider = "Orleans.EventSourcing.ILogViewAdaptorFactory";
    private const string EventProviderAttribute = "LogConsistencyProviderAttribute";

    /// <summary>The pub-sub state of streams, if the class is Orleans' rendezvous grain.</summary>
    public static PersistedState? OfStreams(GrainType grainType, Type grainClass, IServiceProvider services) =>
        grainClass.FullName == StreamGrain && grainClass.Assembly.GetType(StreamState) is { } state
            ? (PersistedState)Activator.CreateInstance(typeof(StreamState<>).MakeGenericType(state), services, grainType, grainClass.Name)!
            : null;

    /// <summary>The type, provider and name of a transactional state, if the constructor parameter declares one.</summary>
    public static (Type Type, string? Storage, string Name)? OfTransactions(ParameterInfo parameter)
    {
        var kept = parameter.GetCustomAttributes().FirstOrDefault(attribute => attribute.GetType().FullName == Transactional);
        return kept is null ? null : (
            kept.GetType().Assembly.GetType(TransactionalRecord, throwOnError: true)!.MakeGenericType(parameter.ParameterType.GetGenericArguments()[0]),
            Read(kept, "StorageName"),
            Read(kept, "StateName")!);
    }

    /// <summary>The stored type of a journaled grain; <see langword="null"/> if the grain is not journaled or does not use grain storage.</summary>
    public static Type? OfEvents(Type grainClass, IServiceProvider services)
    {
        var parent = grainClass.BaseType;
        while (parent is not null && !(parent.IsGenericType && parent.GetGenericTypeDefinition().FullName == EventGrain))
            parent = parent.BaseType;
        if (parent is null)
            return null;
        var provider = parent.Assembly.GetType(EventProvider, throwOnError: true)!;
        var named = grainClass.GetCustomAttributes(inherit: true).FirstOrDefault(attribute => attribute.GetType().Name == EventProviderAttribute);
        var found = named is null ? services.GetService(provider) : ((IKeyedServiceProvider)services).GetKeyedService(provider, Read(named, "ProviderName"));
        var (view, log) = (parent.GetGenericArguments()[0], parent.GetGenericArguments()[1]);
        return found?.GetType().Namespace switch
        {
            null when named is null => Make("Orleans.EventSourcing.StateStorage.GrainStateWithMetaData`1", view),
            "Orleans.EventSourcing.StateStorage" => Make("Orleans.EventSourcing.StateStorage.GrainStateWithMetaData`1", view),
            "Orleans.EventSourcing.LogStorage" => Make("Orleans.EventSourcing.LogStorage.LogStateWithMetaData`1", log),
            _ => null,
        };

        Type Make(string name, Type argument) => parent.Assembly.GetType(name, throwOnError: true)!.MakeGenericType(argument);
    }

    private static string? Read(object attribute, string property) => (string?)attribute.GetType().GetProperty(property)!.GetValue(attribute);
}

/// <summary>The pub-sub state of an Orleans stream: its consumers and producers.</summary>
/// <remarks>The grain's key is <c>PROVIDER/NAMESPACE/KEY</c>. It uses the storage with the stream provider's name, or else <c>PubSubStore</c>.</remarks>
internal sealed class StreamState<T>(IServiceProvider services, GrainType grainType, string stateName)
    : PersistedState(ProviderConstants.DEFAULT_PUBSUB_PROVIDER_NAME, grainType, stateName)
{
    private static readonly string[] Members = ["Consumers", "Producers"];

    /// <inheritdoc/>
    internal override string StorageOf(GrainId grainId)
    {
        var key = grainId.Key.AsSpan();
        var provider = Encoding.UTF8.GetString(key[..Math.Max(0, key.IndexOf((byte)'/'))]);
        return provider.Length > 0 && services.GetKeyedService<IGrainStorage>(provider) is not null ? provider : Storage;
    }

    /// <inheritdoc/>
    internal override Task<bool> SendHomeAsync(StateSender sender, GrainId grainId, CancellationToken cancellationToken) =>
        sender.SendHomeAsync<T>(StateName, grainId, cancellationToken);

    /// <inheritdoc/>
    internal override async Task<GrainId?> IdentifyAsync(StateSender sender, GrainId likely, CancellationToken cancellationToken)
    {
        var state = await sender.ReadFormerAsync<T>(StateName, likely, cancellationToken);
        var member = state is null ? null : Members.SelectMany(list => ((IEnumerable)typeof(T).GetProperty(list)!.GetValue(state)!).Cast<object>()).FirstOrDefault();
        return member?.GetType().GetField("Stream")!.GetValue(member)!.ToString() is { } key ? GrainId.Create(GrainType, key) : null;
    }
}
