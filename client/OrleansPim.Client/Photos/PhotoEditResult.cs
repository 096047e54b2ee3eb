namespace OrleansPim.Client.Photos;

/// <summary>The result of an edit of several photos.</summary>
/// <param name="Sequences">The committed entries, which the history shows as one event. To undo the edit, undo these.</param>
/// <param name="Missing">The photos that do not exist. The others were edited.</param>
/// <param name="Refusal">Why the edit stopped after <paramref name="Sequences"/>, or <see langword="null"/> if it is complete.</param>
public sealed record PhotoEditResult(IReadOnlyList<long> Sequences, IReadOnlyList<PhotoPlace> Missing, ChangeRefusal? Refusal);
