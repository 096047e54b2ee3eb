using Orleans.Storage;

namespace OrleansPim.Clustering.Storage;

/// <summary>Configures a quorum grain storage provider.</summary>
public sealed class QuorumGrainStorageOptions : IStorageProviderSerializerOptions
{
    /// <summary>Gets or sets the serializer for states. The default is the silo's default grain storage serializer.</summary>
    public IGrainStorageSerializer GrainStorageSerializer { get; set; } = null!;

    /// <summary>
    /// Gets or sets the name of the provider that previously stored these states, or <see langword="null"/> if there is none. A state is read from that
    /// provider until its first write. Remove the setting only after <see cref="GrainStateMover"/> has migrated the remaining states.
    /// </summary>
    public string? MoveFrom { get; set; }

    /// <summary>
    /// Gets or sets where states belong during a migration. Use <see cref="GrainStateHome.Former"/> until all silos know both providers, and to roll back.
    /// </summary>
    public GrainStateHome Home { get; set; }
}
