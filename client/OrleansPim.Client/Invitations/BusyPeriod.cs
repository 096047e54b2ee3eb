namespace OrleansPim.Client.Invitations;

/// <summary>A time in which a person is busy.</summary>
/// <param name="Start">The start, inclusive.</param>
/// <param name="End">The end, exclusive.</param>
/// <param name="IsTentative">Whether the person has not firmly accepted. Such a period may overlap a firm one.</param>
public sealed record BusyPeriod(DateTimeOffset Start, DateTimeOffset End, bool IsTentative);
