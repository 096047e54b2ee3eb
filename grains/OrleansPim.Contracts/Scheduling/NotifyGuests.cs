namespace OrleansPim.Contracts.Scheduling;

/// <summary>Sends the messages for the present state of an event, because a person asks for it, for example after an undo.</summary>
/// <param name="Uid">The UID of the event. If no calendar has it, the guests of <paramref name="Previous"/> get a cancellation.</param>
/// <param name="Previous">
/// The body that the guests know, so that only those are notified for whom something changed; <see langword="null"/> to notify all.
/// </param>
/// <remarks>It is refused with <see cref="RefusalReason.NotAllowed"/> if it would send nothing.</remarks>
[GenerateSerializer, Immutable, Alias("pim.NotifyGuests")]
public sealed record NotifyGuests([property: Id(0)] string Uid, [property: Id(1)] byte[]? Previous) : SchedulingChange;
