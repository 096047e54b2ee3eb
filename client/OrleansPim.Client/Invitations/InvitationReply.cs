using OrleansPim.Client.Fields;

namespace OrleansPim.Client.Invitations;

/// <summary>A guest's answer to an invitation.</summary>
/// <param name="RequestId">The idempotency key. A retry must use the same id.</param>
/// <param name="Device">The author that the history shows.</param>
/// <param name="Calendar">The calendar that has the event, or that receives the event of a stranger.</param>
/// <param name="Answer">Accepted, tentative or declined.</param>
public sealed record InvitationReply(RequestId RequestId, DeviceId Device, CollectionId Calendar, InvitationAnswer Answer)
{
    /// <summary>Gets the <see cref="Queries.ItemOccurrence.Instance"/> of a stored series that is answered alone. By default all are answered.</summary>
    public string? Instance { get; init; }

    /// <summary>Gets the ETag of the stored event that the guest has seen, so that the answer does not apply to another time.</summary>
    public ETag? IfMatch { get; init; }
}
