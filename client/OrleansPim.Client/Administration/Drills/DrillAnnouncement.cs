namespace OrleansPim.Client.Administration;

/// <summary>The announcement of a drill's start.</summary>
/// <param name="Name">The drill name: 1 to 64 characters from <c>a-z 0-9 -</c>.</param>
/// <param name="Seconds">The maximum duration in seconds, after which the drill is considered over.</param>
public sealed record DrillAnnouncement(string Name, int Seconds);
