namespace OrleansPim.Client.Administration;

/// <summary>The outcome of a bulk action for one subscriber.</summary>
/// <typeparam name="T">The type of the report.</typeparam>
/// <param name="Id">The subscriber id.</param>
/// <param name="Report">The report, or <see langword="null"/> if there was nothing to do or the action failed.</param>
/// <param name="Failure">The human-readable reason for the failure, or <see langword="null"/> if the action did not fail.</param>
public sealed record SubscriberOutcome<T>(string Id, T? Report, string? Failure)
    where T : class;
