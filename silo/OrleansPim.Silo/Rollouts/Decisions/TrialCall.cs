using System.Reflection;
using OrleansPim.Contracts.Subscribers;

namespace OrleansPim.Silo.Rollouts.Decisions;

/// <summary>A call that a new silo has received, with all that another version needs to decide it in the same situation. It is only ever in memory.</summary>
/// <param name="Subscriber">The grain.</param>
/// <param name="Method">The name of the grain's method.</param>
/// <param name="Arguments">The serialized array of its arguments. A cancellation token is <see langword="null"/> in it.</param>
/// <param name="Context">The caller's request context.</param>
/// <param name="Now">The time that the clock shows throughout a trial.</param>
[GenerateSerializer, Immutable, Alias("pim.TrialCall")]
internal sealed record TrialCall(
    [property: Id(0)] string Subscriber, [property: Id(1)] string Method, [property: Id(2)] byte[] Arguments,
    [property: Id(3)] Dictionary<string, object> Context, [property: Id(4)] DateTimeOffset Now)
{
    private const string RoutePrefix = "CALL /";

    /// <summary>The methods of a subscriber's grain.</summary>
    public static IReadOnlyList<MethodInfo> Methods { get; } =
        [.. typeof(ISubscriberGrain).GetInterfaces().Append(typeof(ISubscriberGrain)).SelectMany(type => type.GetMethods())];

    /// <summary>The ledger's head from before the call.</summary>
    [Id(5)]
    public byte[] Head { get; init; } = [];

    /// <summary>The round of the comparison, from 0. Trials of one round get the same ids.</summary>
    [Id(6)]
    public int Round { get; init; }

    /// <summary>The name by which a stop and <c>--accept</c> refer to the method, such as <c>CALL /Undo</c>.</summary>
    public static string RouteOf(string method) => RoutePrefix + (method.EndsWith("Async", StringComparison.Ordinal) ? method[..^"Async".Length] : method);

    /// <summary>Whether a route has the form of a call, but names none.</summary>
    public static bool IsUnknownRoute(string route) =>
        route.StartsWith(RoutePrefix, StringComparison.Ordinal) && !Methods.Any(method => RouteOf(method.Name) == route);
}
