using System.Text.Json.Serialization;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Silo.Security.Roles;

namespace OrleansPim.Silo.Security.Audit;

/// <summary>An admin action as the audit log stores it. The property names are the stored format.</summary>
/// <param name="Id">A unique id, which prevents duplicate entries.</param>
/// <param name="At">The time of the request, by the clock of the process that received it.</param>
/// <param name="By">The operator's name.</param>
/// <param name="Role">The operator's role.</param>
/// <param name="What">The description of the action.</param>
/// <param name="Request">The request's method, path and query.</param>
/// <param name="Why">The reason that was given.</param>
/// <param name="For">The subscribers whom it concerns, as far as the request names them.</param>
internal sealed record AuditRecord(
    Guid Id, DateTimeOffset At, string By, OperatorRole Role, string What, string Request, string? Why, IReadOnlyList<string> For)
{
    /// <summary>The maximum length of a reason and of a logged request line, in characters.</summary>
    public const int MaximumLength = 500;

    /// <summary>A request's method, path and query, truncated for the log.</summary>
    public static string LineOf(HttpRequest request) => Shorten($"{request.Method} {request.Path}{request.QueryString}");

    /// <summary>Truncates a text to the maximum length.</summary>
    public static string Shorten(string text) => text[..Math.Min(text.Length, MaximumLength)];

    /// <summary>Whether the action is shown to the affected subscribers.</summary>
    public bool IsTold { get; init; }

    /// <summary>Whether they also see the reason. Set only if the operator knew that when entering it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsReasonTold { get; init; }

    /// <inheritdoc cref="AccountOrder.Kind"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Kind { get; init; }

    /// <inheritdoc cref="AccountOrder.Device"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Device { get; init; }

    /// <inheritdoc cref="AccountOrder.LastUsedAt"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? LastUsedAt { get; init; }

    /// <summary>The account as it was before a change of its status or plan, for an undo; <see langword="null"/> if it was not read.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public AccountSnapshot? Before { get; init; }

    /// <summary>Whether the action would be harmful if applied to many accounts.</summary>
    public bool HurtsMany { get; init; }

    /// <summary>The id of the approval that was requested instead of running the action; <see langword="null"/> if none was.</summary>
    public string? Approval { get; init; }

    /// <summary>The id of a logged action that did not run, because it needed approval or was refused; otherwise <see langword="null"/>.</summary>
    public Guid? Undone { get; init; }

    /// <summary>Whether the entry reached the quorum only after the action ran, because no quorum was available.</summary>
    public bool IsLate { get; init; }
}

/// <summary>The status and the plan of an account, as the audit log stores them.</summary>
internal sealed record AccountSnapshot(
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] AccountSuspension? Suspension,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] AccountPlan? Plan,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] bool IsDeleted,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] bool IsRecycled)
{
    /// <summary>The number before a change of it, as the carrier API shows it; <see langword="null"/> for every other action.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Number { get; init; }

    /// <summary>The profile's phone that a change of the number has overwritten, if it was not the account's number.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Phone { get; init; }

    /// <summary>The provider's identity that the account was linked to before a change of its number.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Guid? Identity { get; init; }

    public static AccountSnapshot Of(SubscriberInfo info) => new(info.Suspension, info.Plan, info.DeletedAt is not null, info.IsRecycled);
}
