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

    /// <summary>The name of the grain storage that one of them keeps it in.</summary>
    internal virtual string StorageOf(GrainId grainId) => Storage;

    /// <summary>Tells from the state itself whose it is, where its name in the former storage does not.</summary>
    /// <param name="sender">Reads it there.</param>
    /// <param name="likely">A grain whose state has the same name there.</param>
    /// <param name="cancellationToken">Stops it.</param>
    /// <returns><see langword="null"/> if it does not tell either.</returns>
    internal virtual Task<GrainId?> IdentifyAsync(StateSender sender, GrainId likely, CancellationToken cancellationToken) => Task.FromResult<GrainId?>(null);

    /// <summary>Moves that of one grain to where it belongs.</summary>
    /// <inheritdoc cref="StateSender.SendHomeAsync"/>
    internal abstract Task<bool> SendHomeAsync(StateSender sender, GrainId grainId, CancellationToken cancellationToken);
}
