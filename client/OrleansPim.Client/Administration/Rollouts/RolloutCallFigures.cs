namespace OrleansPim.Client.Administration;

/// <summary>The gateways' calls for one group of subscribers during the current step of a rollout.</summary>
/// <param name="Calls">All calls. Each attempt counts.</param>
/// <param name="Failed">The calls that ended with an error other than a hold.</param>
/// <param name="Slow">The calls that took longer than a second.</param>
/// <param name="Held">The calls that were refused because the subscriber is on hold.</param>
public sealed record RolloutCallFigures(long Calls, long Failed, long Slow, long Held);
