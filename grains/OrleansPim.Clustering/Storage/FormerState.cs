namespace OrleansPim.Clustering.Storage;

/// <summary>A state in the grain storage provider that is being replaced.</summary>
/// <param name="Name">The name of the state in that provider, for use in messages.</param>
/// <param name="State">The declaration of the state, or <see langword="null"/> if no known grain class declares it.</param>
/// <param name="GrainId">The grain that owns the state, or the default value if it is unknown.</param>
/// <param name="Doubt">The reason why the state may belong to another grain, or <see langword="null"/> if its owner is certain.</param>
public sealed record FormerState(string Name, PersistedState? State, GrainId GrainId, string? Doubt = null);
