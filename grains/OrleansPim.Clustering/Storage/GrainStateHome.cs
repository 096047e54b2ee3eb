namespace OrleansPim.Clustering.Storage;

/// <summary>Specifies where states belong while an application migrates between two grain storage providers.</summary>
public enum GrainStateHome
{
    /// <summary>States belong in the quorum of regions. Each state migrates on its next write.</summary>
    Quorum = 0,

    /// <summary>
    /// States belong in the former provider, and those in it stay there. Use this value until all silos know both providers, and to roll back.
    /// </summary>
    Former = 1,
}
