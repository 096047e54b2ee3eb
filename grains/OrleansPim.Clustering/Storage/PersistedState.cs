using OrleansPim.Clustering.Storage.Moving;

namespace OrleansPim.Clustering.Storage;

/// <summary>Describes a state that the grains of one type persist.</summary>
public abstract class PersistedState
{
    private protected PersistedState(string storage, GrainType grainType, string stateName) =>
        (Storage, GrainType, StateName) = (storage, grainType, stateName);

    /// <summary>Gets the name of the grain storage provider, if all grains of the type use the same one.</summary>
    public string Storage { get; }

    /// <summary>Gets the grain type.</summary>
    public GrainType GrainType { get; }

    /// <summary>Gets the name of the state.</summary>
    public string StateName { get; }

    /// <summary>The name of the provider that stores one grain's state.</summary>
    internal virtual string StorageOf(GrainId grainId) => Storage;

    /// <summary>Identifies the grain from the state's content, if the state's name in the former provider is ambiguous.</summary>
    /// <param name="sender">Reads the state from the former provider.</param>
    /// <param name="likely">A grain id that maps to the same stored name.</param>
    /// <param name="cancellationToken">Cancels the read.</param>
    /// <returns><see langword="null"/> if the content does not identify the grain.</returns>
    internal virtual Task<GrainId?> IdentifyAsync(StateSender sender, GrainId likely, CancellationToken cancellationToken) => Task.FromResult<GrainId?>(null);

    /// <summary>Moves one grain's state to the target provider.</summary>
    /// <inheritdoc cref="StateSender.SendHomeAsync"/>
    internal abstract Task<bool> SendHomeAsync(StateSender sender, GrainId grainId, CancellationToken cancellationToken);
}
