using Orleans.Storage;

namespace OrleansPim.Clustering.Storage;

/// <summary>Configures a quorum grain storage provider.</summary>
public sealed class QuorumGrainStorageOptions : IStorageProviderSerializerOptions
{
    /// <summary>Gets or sets the serializer for states. The default is the silo's default grain storage serializer.</summary>
    public IGrainStorageSerializer GrainStorageSerializer { get; set; } = null!;

    /// <summary>
    /// Gets or sets a value indicating whether the regions are encrypted, so that no single region can read a state. The default is false. The key is derived
    /// from the active one of <see cref="Hosting.QuorumRegionsOptions.RecordKeys"/>.
    /// </summary>
    /// <remarks>
    /// It applies to all data in the regions, and cannot be undone. Existing data is converted in the background. Versions before 0.5.0 cannot use encrypted
    /// regions, and a silo without the key cannot write to them. So first upgrade all silos and clients, and give all silos the key.
    /// </remarks>
    public bool Encrypt { get; set; }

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
