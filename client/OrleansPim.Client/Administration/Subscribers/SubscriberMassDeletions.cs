namespace OrleansPim.Client.Administration;

/// <summary>One subscriber's mass deletions that have not been undone or marked as intentional.</summary>
/// <param name="Id">The subscriber id.</param>
/// <param name="Deletions">The deletions, oldest first.</param>
/// <param name="Detail">The reason why the subscriber cannot be read now, or <see langword="null"/> on success.</param>
public sealed record SubscriberMassDeletions(string Id, IReadOnlyList<MassDeletionFigures> Deletions, string? Detail);
