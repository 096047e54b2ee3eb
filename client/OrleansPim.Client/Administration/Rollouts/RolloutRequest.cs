namespace OrleansPim.Client.Administration;

/// <summary>A request to start a staged rollout.</summary>
/// <param name="Version">The new version, such as <c>0.6.0</c>. It may continue with <c>+</c> and the start of a commit id.</param>
public sealed record RolloutRequest(string Version)
{
    /// <summary>The maximum number of steps.</summary>
    public const int MaximumSteps = 10;

    /// <summary>The maximum number of listed subscribers.</summary>
    public const int MaximumSubscribers = 100;

    /// <summary>Gets the cohort's percentage of all subscribers at each step, rising, from 0 to 100. Default: 1, 10, 50 and 100.</summary>
    public IReadOnlyList<double> Steps { get; init; } = [1, 10, 50, 100];

    /// <summary>Gets the ids of subscribers that are in the cohort at every step, such as test accounts.</summary>
    public IReadOnlyList<string> Subscribers { get; init; } = [];

    /// <summary>Gets the routes on which the new gateways may differ from the old ones, as a stopped rollout names them.</summary>
    public IReadOnlyList<string> AcceptedRoutes { get; init; } = [];
}
