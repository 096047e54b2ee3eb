using OrleansPim.Silo.Security.Audit;

namespace OrleansPim.Silo.Security.Actions;

/// <summary>What an admin action does, and the rules that apply to it.</summary>
/// <param name="Description">A verb phrase, such as "begin a drill". It is trimmed.</param>
/// <param name="Audit">How the action is logged.</param>
/// <param name="Approval">When it needs a second person.</param>
internal sealed record ActionKind(string Description, AuditRule Audit = AuditRule.Log, ApprovalRule Approval = ApprovalRule.Never)
{
    /// <summary>The text in the audit log. An approval is bound to this text, so it names every argument that the approver must see.</summary>
    public string Description { get; init; } = Description.Trim();

    /// <inheritdoc cref="Contracts.Subscribers.AccountOrder.Kind"/>
    public string? Category { get; init; }

    /// <summary>The label of the device that the action concerns; it is only logged if it is valid.</summary>
    public string? Device { get; init; }

    /// <inheritdoc cref="AuditRecord.Before"/>
    public AccountSnapshot? Before { get; init; }

    /// <summary>Whether the action counts towards even an owner's hourly limit of accounts, and towards a program's daily limit (its share).</summary>
    public bool HurtsMany => Approval is ApprovalRule.OverLimit or ApprovalRule.OverLimitPerList or ApprovalRule.AlwaysAndOverLimit
        or ApprovalRule.SecondPerson;
}

/// <summary>How an admin action is written to the audit log. It is always written before the work begins.</summary>
internal enum AuditRule
{
    /// <summary>One entry for each request.</summary>
    Log,

    /// <summary>One entry for each request, which the subscribers see too. Only these entries count towards the <see cref="AccountLimit"/>.</summary>
    LogAndNotify,

    /// <summary>For bulk work: one entry an hour for each operator and description, without the subscribers.</summary>
    LogHourly,

    /// <summary>For a request that only prepares the action, so that approval is asked for early: only the request for approval is logged.</summary>
    LogApprovalOnly,
}

/// <summary>When a person's admin action needs two-person approval. A program never asks for one: its share limits it.</summary>
internal enum ApprovalRule
{
    /// <summary>Never.</summary>
    Never,

    /// <summary>Beyond the <see cref="AccountLimit"/>, unless the actor is an owner. The approval lifts the limit for an hour.</summary>
    OverLimitUnlessOwner,

    /// <summary>Beyond the <see cref="AccountLimit"/>. The approval lifts the limit for an hour.</summary>
    OverLimit,

    /// <summary>Beyond the <see cref="AccountLimit"/>. The approval is for exactly this action and list; for the role support it lifts the limit.</summary>
    OverLimitPerList,

    /// <summary>As soon as there are two owners, because the action affects many subscribers or cannot be undone.</summary>
    Always,

    /// <summary>Both <see cref="Always"/> and <see cref="OverLimit"/>, so that it is limited with a single owner too.</summary>
    AlwaysAndOverLimit,

    /// <summary>Always, unless the actor is an owner whom nobody could approve. <see cref="OverLimit"/> applies too.</summary>
    SecondPerson,
}
