namespace OrleansPim.Client.Administration;

/// <summary>The result of ending a subscriber's listing pause.</summary>
/// <param name="Id">The subscriber id.</param>
/// <param name="PausedSince">The time of the pause's newest cause.</param>
public sealed record ResumedListings(string Id, DateTimeOffset PausedSince);
