using System.Text.RegularExpressions;
using OrleansPim.Client.Administration;

namespace OrleansPim.Silo.Security.Audit;

/// <summary>What somebody who uses a route orders, in words; declared beside the route.</summary>
/// <param name="Template">A sentence without a subject; <c>{name}</c> stands for what the request calls so.</param>
internal sealed partial record OrderText(string Template)
{
    /// <summary>The sentence for a request that names nobody and so concerns everybody; <see langword="null"/> where none does.</summary>
    public string? ForEverybody { get; init; }

    /// <summary>Whether subscribers are told that it was done to their accounts.</summary>
    public bool IsTold { get; init; }

    /// <summary>Whether they read the reason as well.</summary>
    public bool IsReasonTold { get; init; }

    /// <inheritdoc cref="Contracts.Subscribers.AccountOrder.Kind"/>
    public string? Kind { get; init; }

    /// <summary>Whether it is ordered for one subscriber or part of a list after the other: it is noted down once an hour, and without their names.</summary>
    public bool IsRoutine { get; init; }

    /// <summary>Whether the route knows <c>dryRun=true</c>, with which nothing is ordered.</summary>
    public bool CanRehearse { get; init; }

    /// <summary>Whether it hurts many or cannot be undone, and so needs a second person; <see langword="null"/> if it never does.</summary>
    public Func<HandlerArguments, bool>? IsGrave { get; init; }

    /// <summary>Whether it hurts if it is done to many: owners, too, then need a second person.</summary>
    public bool HurtsMany { get; init; }

    /// <summary>Whether it approves an order of somebody else, which is all that the spare token does.</summary>
    public bool IsApproval { get; init; }

    /// <summary>Whether it can be ordered for a list at once: a second person then approves it for exactly that list, and otherwise for an hour.</summary>
    public bool IsForLists { get; init; }

    /// <summary>For <see cref="IsGrave"/>: it always does.</summary>
    public static bool Always(HandlerArguments arguments) => true;

    /// <summary>Whether a request sets an option, for <see cref="Words"/>: read as the route's handler reads it.</summary>
    public static bool IsSet(HttpRequest request, string name) => bool.TryParse(request.Query[name], out var isSet) && isSet;

    /// <summary>Says it where a template cannot; <see langword="null"/> where it can.</summary>
    public Func<HttpRequest, string>? Words { get; init; }

    /// <summary>Whether a call only tells what would be done, and so orders nothing.</summary>
    public bool IsRehearsed(EndpointFilterInvocationContext context) =>
        (CanRehearse && new HandlerArguments(context).Find<bool?>("dryRun") == true)
        || context.Arguments.OfType<RecoveryRequest>().Any(request => !request.Release);

    /// <summary>The sentence for one request.</summary>
    public string Of(HttpRequest request) => Words?.Invoke(request) ?? Place().Replace(Template, place =>
    {
        var name = place.Groups[1].Value;
        return request.RouteValues.TryGetValue(name, out var value) ? $"{value}" : $"{request.Query[name]}";
    }).Trim();

    [GeneratedRegex(@"\{(\w+)\}")]
    private static partial Regex Place();
}
