using System.Text.Json.Serialization;
using OrleansPim.Client.Administration;
using OrleansPim.Silo.Security.Roles;

namespace OrleansPim.Silo.Security.Approvals;

/// <summary>An order that waits for a second person, or has one.</summary>
/// <param name="Id">What people call it.</param>
/// <param name="By">Who gave the order.</param>
/// <param name="What">What will happen, in words.</param>
/// <param name="Whom">The only subscriber for whom it may be done; <see langword="null"/> if it concerns none, or a list of them.</param>
/// <param name="Why">The reason that was given.</param>
/// <param name="At">When it was asked for.</param>
/// <param name="EndsAt">From when on it is worthless.</param>
internal sealed record ApprovalRequest(
    string Id, string By, string What, string? Whom, string? Why, DateTimeOffset At, DateTimeOffset EndsAt)
{
    /// <summary>The owner who approved it; <see langword="null"/> as long as it waits.</summary>
    public string? ApprovedBy { get; init; }

    /// <summary>The first of two owners who have to approve it, where nobody knows who gave the order.</summary>
    public string? FirstApprovedBy { get; init; }

    /// <summary>The list of subscribers for whom alone it may be done; <see langword="null"/> if it is for no list.</summary>
    public ApprovedList? List { get; init; }

    /// <summary>The same order of the same person that was approved, but for others; <see langword="null"/> if there is none.</summary>
    public string? Other { get; init; }

    /// <summary>Whether it was given with the node's own token: whoever approves it may have that too, so two have to.</summary>
    [JsonIgnore]
    public bool NeedsTwoOthers => By == OperatorName.OfNodeToken;

    /// <summary>Whether it is for this order of this person.</summary>
    public bool IsFor(string by, string what, string? whom, ListDigest? list) => By == by && What == what && Whom == whom && List?.Digest == list;
}

/// <summary>The list of subscribers for whom, and for nobody else, an order may be done once it is approved.</summary>
/// <param name="Digest">How many they are, and what tells this list from every other.</param>
/// <param name="Some">The first few of the request that asked.</param>
internal sealed record ApprovedList(ListDigest Digest, IReadOnlyList<string> Some)
{
    /// <summary>How many are kept here by name. All of them are in the trail, with the requests that asked.</summary>
    public const int ShownCount = 3;
}
