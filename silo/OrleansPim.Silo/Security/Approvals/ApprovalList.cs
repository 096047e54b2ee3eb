using OrleansPim.Contracts.Errors;
using OrleansPim.Silo.Security.Roles;

namespace OrleansPim.Silo.Security.Approvals;

/// <summary>The pending and approved requests for two-person approval.</summary>
/// <param name="Requests">Oldest first.</param>
internal sealed record ApprovalList(IReadOnlyList<ApprovalRequest> Requests)
{
    /// <summary>The maximum number of unexpired requests.</summary>
    public const int MaximumCount = 200;

    /// <summary>The maximum per operator, so that one operator cannot fill the list.</summary>
    public const int MaximumCountOfOne = 20;

    /// <summary>How long a request waits for approval.</summary>
    public static readonly TimeSpan Wait = TimeSpan.FromHours(12);

    /// <summary>How long an approved action may be run.</summary>
    public static readonly TimeSpan Validity = TimeSpan.FromHours(1);

    /// <summary>The empty list.</summary>
    public static ApprovalList Empty { get; } = new([]);

    /// <summary>The requests that have not expired.</summary>
    public IReadOnlyList<ApprovalRequest> At(DateTimeOffset now) => [.. Requests.Where(one => now < one.EndsAt)];

    /// <summary>Finds the unexpired request of the same operator for the same action and subscribers.</summary>
    public ApprovalRequest? Find(ApprovalRequest request) =>
        At(request.At).FirstOrDefault(one => one.IsFor(request.By, request.What, request.Whom, request.List?.Digest));

    /// <summary>Removes the approval that covers a request.</summary>
    /// <returns>The new list; <see langword="null"/> if there is no such approval.</returns>
    public ApprovalList? Use(ApprovalRequest request) =>
        Find(request) is { ApprovedBy: not null } approved ? new ApprovalList([.. At(request.At).Where(one => one != approved)]) : null;

    /// <summary>Adds a request, unless an identical one exists.</summary>
    /// <exception cref="InvalidException">There are too many requests.</exception>
    public ApprovalList Ask(ApprovalRequest request)
    {
        if (Find(request) is not null)
            return this;
        var current = At(request.At);
        if (current.Count(one => one.By == request.By) >= MaximumCountOfOne)
            throw new InvalidException(InvalidReason.Limit,
                $"{MaximumCountOfOne} admin actions of {request.By} are already waiting for approval. One action can cover a list of subscribers.");
        if (current.Count >= MaximumCount)
            throw new InvalidException(InvalidReason.Limit, $"{MaximumCount} admin actions are already waiting for approval.");
        var other = current.LastOrDefault(one => one.ApprovedBy is not null && one.By == request.By && one.What == request.What);
        return new ApprovalList([.. current, request with { Other = other?.Id }]);
    }

    /// <summary>Approves a request.</summary>
    /// <returns>The new list; this list if the approval changes nothing; <see langword="null"/> if the request is unknown or the approver's own.</returns>
    public ApprovalList? Approve(string id, string by, DateTimeOffset now)
    {
        if (At(now).FirstOrDefault(one => one.Id == id) is not { } request || OperatorName.IsSamePerson(request.By, by))
            return null;
        if (request.ApprovedBy is not null || (request.FirstApprovedBy is { } first && OperatorName.IsSamePerson(first, by)))
            return this;
        var next = request is { NeedsTwoOthers: true, FirstApprovedBy: null }
            ? request with { FirstApprovedBy = by }
            : request with { ApprovedBy = by, EndsAt = now + Validity };
        return new ApprovalList([.. At(now).Select(one => one == request ? next : one)]);
    }
}
