using System.Text.Json.Serialization;
using OrleansPim.Client.Administration;
using OrleansPim.Silo.Security.Roles;

namespace OrleansPim.Silo.Security.Approvals;

/// <summary>A pending or approved request for two-person approval of an admin action.</summary>
/// <param name="Id">The short id by which operators refer to it.</param>
/// <param name="By">The operator who requested the action.</param>
/// <param name="What">The description of the action.</param>
/// <param name="Whom">The only subscriber for whom it may be done; <see langword="null"/> if it concerns none, or a list of them.</param>
/// <param name="Why">The reason that was given.</param>
/// <param name="At">When it was asked for.</param>
/// <param name="EndsAt">When it expires.</param>
internal sealed record ApprovalRequest(
    string Id, string By, string What, string? Whom, string? Why, DateTimeOffset At, DateTimeOffset EndsAt)
{
    /// <summary>The owner who approved it; <see langword="null"/> as long as it waits.</summary>
    public string? ApprovedBy { get; init; }

    /// <summary>The first of the two approvers that an action with the anonymous node token needs.</summary>
    public string? FirstApprovedBy { get; init; }

    /// <summary>The only subscribers that the approval covers; <see langword="null"/> if the action has no list.</summary>
    public ApprovedList? List { get; init; }

    /// <summary>The id of this operator's approved request for the same action on other subscribers; <see langword="null"/> if there is none.</summary>
    public string? Other { get; init; }

    /// <summary>Whether the action used the node's own token. It then needs two approvers, because one of them could be the requester.</summary>
    [JsonIgnore]
    public bool NeedsTwoOthers => By == OperatorName.OfNodeToken;

    /// <summary>Whether it matches this operator, action and subscribers.</summary>
    public bool IsFor(string by, string what, string? whom, ListDigest? list) => By == by && What == what && Whom == whom && List?.Digest == list;
}

/// <summary>Identifies the exact list of subscribers that an approval covers.</summary>
/// <param name="Digest">The list's length and hash.</param>
/// <param name="Some">The first few subscribers of the HTTP request that asked for approval.</param>
internal sealed record ApprovedList(ListDigest Digest, IReadOnlyList<string> Some)
{
    /// <summary>The number of ids stored here. The audit log has all of them, in the entries that asked for approval.</summary>
    public const int ShownCount = 3;
}
