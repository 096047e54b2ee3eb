namespace OrleansPim.Clustering.Storage;

/// <summary>The result of migrating all states of one provider.</summary>
/// <param name="IsFinished">Whether all states are where they belong, so that the former provider can be removed.</param>
/// <param name="Moved">The number of states that were migrated and verified.</param>
/// <param name="Settled">The number of states that were already in place.</param>
/// <param name="Unclear">The number of states whose names match no known grain, or more than one.</param>
/// <param name="Failed">The number of states that could not be migrated, and stay where they were.</param>
/// <param name="Problems">The first unclear or failed states, each with the reason.</param>
public sealed record GrainStateMove(bool IsFinished, long Moved, long Settled, long Unclear, long Failed, IReadOnlyList<string> Problems);
