using OrleansPim.Grains.State.Format;

namespace OrleansPim.Grains.History;

/// <summary>The part of a restore that goes into one entry.</summary>
/// <param name="Mutations">The entry's mutations; empty if nothing needs to change.</param>
/// <param name="Restored">The number of restored items.</param>
/// <param name="Removed">The number of deleted items.</param>
/// <param name="Next">The index of the difference at which the next step starts.</param>
/// <param name="IsLast">Whether all differences have been processed.</param>
internal sealed record RestoreStep(IReadOnlyList<Mutation> Mutations, int Restored, int Removed, int Next, bool IsLast)
{
    /// <summary>The number of photos that get a numbered name.</summary>
    public int Numbered { get; init; }
}
