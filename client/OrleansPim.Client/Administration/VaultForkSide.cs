namespace OrleansPim.Client.Administration;

/// <summary>The changes in one of two histories since they diverged.</summary>
/// <param name="Changes">The number of changes.</param>
/// <param name="First">The time of the first change, or <see langword="null"/> if there is none.</param>
/// <param name="Last">The time of the last change.</param>
/// <param name="Writers">The devices that made the changes, and the service versions that wrote them.</param>
public sealed record VaultForkSide(int Changes, DateTimeOffset? First, DateTimeOffset? Last, IReadOnlyList<string> Writers);
