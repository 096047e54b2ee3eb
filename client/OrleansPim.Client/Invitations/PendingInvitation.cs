using OrleansPim.Client.Fields;

namespace OrleansPim.Client.Invitations;

/// <summary>A stranger's invitation, which is in no calendar until the subscriber answers it.</summary>
/// <param name="Id">The id by which it is answered or discarded.</param>
/// <param name="Sender">The verified e-mail address of the sender.</param>
/// <param name="Uid">The UID of the event.</param>
/// <param name="ReceivedAt">The time of arrival.</param>
/// <param name="Event">The event, without its people and with texts cut to 2,000 characters; null if it cannot be read. Show it as plain text.</param>
public sealed record PendingInvitation(Guid Id, string Sender, string Uid, DateTimeOffset ReceivedAt, EventData? Event);
