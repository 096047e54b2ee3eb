namespace OrleansPim.Contracts.Scheduling;

/// <summary>An iTIP message in a scheduling inbox.</summary>
[GenerateSerializer, Immutable, Alias("pim.InboxMessage")]
public sealed record InboxMessage
{
    /// <summary>Gets the id, which is unique in the inbox.</summary>
    [Id(0)]
    public required Guid Id { get; init; }

    /// <summary>Gets the verified address of the sender.</summary>
    [Id(1)]
    public required string Sender { get; init; }

    /// <summary>Gets the iTIP method, such as <c>REQUEST</c>.</summary>
    [Id(2)]
    public required string Method { get; init; }

    /// <summary>Gets the UID of the event.</summary>
    [Id(3)]
    public required string Uid { get; init; }

    /// <summary>Gets the time of arrival.</summary>
    [Id(4)]
    public required DateTimeOffset ReceivedAt { get; init; }

    /// <summary>Gets the reference to the message's text.</summary>
    [Id(5)]
    public required ContentReference Content { get; init; }

    /// <summary>Gets a value indicating whether this is a stranger's invitation, which is in no calendar until the subscriber stores it there.</summary>
    [Id(6)]
    public bool IsWaiting { get; init; }

    /// <summary>Gets a value indicating whether a CalDAV client has deleted this waiting invitation. Only the portal still lists it.</summary>
    [Id(7)]
    public bool IsHidden { get; init; }
}
