using OrleansPim.Contracts.Changes;
using OrleansPim.Grains.Items;

namespace OrleansPim.Silo.Rollouts.Judging;

/// <summary>A change that a silo acknowledged to a gateway.</summary>
/// <param name="Subscriber">The owner of the ledger.</param>
/// <param name="Request">The request id, as in the entry.</param>
/// <param name="Sequence">The entry that the silo named.</param>
/// <param name="Effects">What the gateway asked for.</param>
[GenerateSerializer, Immutable, Alias("pim.ChangeReceipt")]
internal sealed record ChangeReceipt(
    [property: Id(0)] string Subscriber, [property: Id(1)] Guid Request, [property: Id(2)] long Sequence, [property: Id(3)] RequestEffects Effects)
{
    /// <summary>The request, which is only ever in memory; <see langword="null"/> from version 0.5.0, or if the gateway had no memory for it.</summary>
    [Id(4)]
    public ChangeRequest? Sent { get; init; }

    /// <summary>When the gateway sent the request, by its clock.</summary>
    [Id(5)]
    public DateTimeOffset SentAt { get; init; }

    /// <param name="subscriber">The owner of the ledger.</param>
    /// <param name="request">The request, with the id and the device of its entry.</param>
    /// <param name="sequence">The entry that the silo named.</param>
    /// <param name="sentAt">When the gateway sent the request.</param>
    public static ChangeReceipt Of(string subscriber, ChangeRequest request, long sequence, DateTimeOffset sentAt) =>
        new(subscriber, request.RequestId.Value, sequence, RequestEffects.Of(request.Changes)) { Sent = request, SentAt = sentAt };
}
