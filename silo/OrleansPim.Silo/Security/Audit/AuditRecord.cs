using System.Text.Json.Serialization;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Silo.Security.Roles;

namespace OrleansPim.Silo.Security.Audit;

/// <summary>An admin action as the audit log stores it. The property names are the stored format.</summary>
/// <param name="Id">Unique, so that an order is not noted down twice.</param>
/// <param name="At">When it was given, by the clock of the process that took it.</param>
/// <param name="By">The person's name.</param>
/// <param name="Role">The person's role.</param>
/// <param name="What">What was ordered, in words.</param>
/// <param name="Request">The request's method, path and query.</param>
/// <param name="Why">The reason that was given.</param>
/// <param name="For">The subscribers whom it concerns, as far as the request names them.</param>
internal sealed record AuditRecord(
    Guid Id, DateTimeOffset At, string By, OperatorRole Role, string What, string Request, string? Why, IReadOnlyList<string> For)
{
    /// <summary>The longest reason, and the longest request that is noted down whole, in characters.</summary>
    public const int MaximumLength = 500;

    /// <summary>A request's method, path and query, as far as they are noted down.</summary>
    public static string LineOf(HttpRequest request) => Shorten($"{request.Method} {request.Path}{request.QueryString}");

    /// <summary>The beginning of a text that may be much too long.</summary>
    public static string Shorten(string text) => text[..Math.Min(text.Length, MaximumLength)];

    /// <summary>Whether those subscribers are told.</summary>
    public bool IsTold { get; init; }

    /// <summary>Whether they read the reason as well: whoever gave it knew that.</summary>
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

    /// <summary>Whether it hurts if it is done to many.</summary>
    public bool HurtsMany { get; init; }

    /// <summary>The approval that was asked for instead of doing it; <see langword="null"/> if it was done.</summary>
    public string? Approval { get; init; }

    /// <summary>The order that was noted down before and not done, because this was asked for instead; <see langword="null"/> if this asks for nothing.</summary>
    public Guid? Undone { get; init; }

    /// <summary>Whether it was noted down on the quorum only after it was done, because no quorum answered.</summary>
    public bool IsLate { get; init; }
}

/// <summary>The status and the plan of an account, as the audit log stores them.</summary>
internal sealed record AccountSnapshot(
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] AccountSuspension? Suspension,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] AccountPlan? Plan,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] bool IsDeleted,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] bool IsRecycled)
{
    public static AccountSnapshot Of(SubscriberInfo info) => new(info.Suspension, info.Plan, info.DeletedAt is not null, info.IsRecycled);
}
