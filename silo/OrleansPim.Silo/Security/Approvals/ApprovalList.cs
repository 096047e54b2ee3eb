using OrleansPim.Contracts.Errors;
using OrleansPim.Silo.Security.Roles;

namespace OrleansPim.Silo.Security.Approvals;

/// <summary>The orders that wait for a second person, or have one.</summary>
/// <param name="Requests">Oldest first.</param>
internal sealed record ApprovalList(IReadOnlyList<ApprovalRequest> Requests)
{
    /// <summary>The most that may wait at a time.</summary>
    public const int MaximumCount = 200;

    /// <summary>The most of one person: nobody keeps the others from asking.</summary>
    public const int MaximumCountOfOne = 20;

    /// <summary>How long an order waits for a second person.</summary>
    public static readonly TimeSpan Wait = TimeSpan.FromHours(12);

    /// <summary>How long an approved order may be given again.</summary>
    public static readonly TimeSpan Validity = TimeSpan.FromHours(1);

    /// <summary>Nothing waits.</summary>
    public static ApprovalList Empty { get; } = new([]);

    /// <summary>What is not over.</summary>
    public IReadOnlyList<ApprovalRequest> At(DateTimeOffset now) => [.. Requests.Where(one => now < one.EndsAt)];

    /// <summary>Asks for a second person, unless the same was asked already.</summary>
    /// <exception cref="InvalidException">Too many wait.</exception>
    public ApprovalList Ask(ApprovalRequest request)
    {
        var current = At(request.At);
        if (current.Any(one => one.IsFor(request.By, request.What, request.Whom, request.List?.Digest)))
            return this;
        if (current.Count(one => one.By == request.By) >= MaximumCountOfOne)
            throw new InvalidException(InvalidReason.Limit,
                $"{MaximumCountOfOne} admin actions of {request.By} are already waiting for approval. One action can cover a list of subscribers.");
        if (current.Count >= MaximumCount)
            throw new InvalidException(InvalidReason.Limit, $"{MaximumCount} admin actions are already waiting for approval.");
        var other = current.LastOrDefault(one => one.ApprovedBy is not null && one.By == request.By && one.What == request.What);
        return new ApprovalList([.. current, request with { Other = other?.Id }]);
    }

    /// <summary>Approves one.</summary>
    /// <returns>The list; this one if this person can add nothing to it; <see langword="null"/> if there is none that this person may approve.</returns>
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
