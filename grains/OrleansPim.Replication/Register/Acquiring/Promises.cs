using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Seals;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Register.Acquiring;

/// <summary>Writes the promises of one ballot to replicas.</summary>
/// <remarks>
/// Invariant: an acquisition sends each promise once, conditional on a version that was read before its first promise was sent. A promise that lost its race is
/// not retried under the same ballot: if the record was lost and refilled in between, a retry would lose a write (model <c>gap-promise-retried</c>).
/// </remarks>
internal sealed class Promises(RegisterContext context, Ballot ballot)
{
    /// <summary>The value that is accepted together with the promise. Only for <see cref="Seeding"/> and <see cref="Emptying"/>.</summary>
    public RegisterValue? Seed { get; init; }

    /// <summary>Writes the promise to one replica, conditional on the version in <paramref name="answer"/>.</summary>
    /// <param name="index">The replica's index.</param>
    /// <param name="answer">The result of reading the replica. If it has no usable record, a blank is written.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <returns>The record with the promise, or the failure; <see cref="ReplicaAnswer.Changed"/> if the write lost a race.</returns>
    public async Task<ReplicaAnswer> AskAsync(int index, ReplicaAnswer answer, CancellationToken cancellationToken)
    {
        var region = context.Regions.Regions[index];
        var standing = region.Standing;
        if (!standing.HasVote || (answer.Record is { } held && held.Incarnation != standing.Incarnation))
            return ReplicaAnswer.Unavailable($"has no vote: {standing.Reason}");
        if (!region.Seals.MayWrite)
            return ReplicaAnswer.Unavailable($"cannot be written. {RecordSeals.NoKey}");

        // An undecided record receives a promise only if the loss was accepted. If it keeps a copy of the newest remaining record, it stays undecided until a
        // value is accepted, so that the copy survives.
        var promised = answer.Record is { } record
            ? record with { Promised = ballot, IsUndecided = record.IsUndecided && !record.Payload.IsEmpty }
            : new RegisterRecord(
                context.Name, context.Regions.ConfigurationId, standing.Incarnation, ballot, AcceptedAt.Nothing, Guid.Empty, default);
        if (Seed is { } seed)
            promised = promised with { Accepted = new AcceptedAt(ballot, seed.Version), WriteId = seed.WriteId, Payload = seed.Payload };
        using var deadline = context.Clock.StartDeadline(cancellationToken);
        var began = context.Clock.Timestamp;
        try
        {
            var version = await TryWriteAsync(region, promised, answer.Version, deadline.Token);
            region.Figures.Promises.Learn(context.Clock.ElapsedSince(began) > context.Clock.Promptly);
            if (version is not { } written)
                return ReplicaAnswer.Changed;

            // Rule V2c: the store may have been wiped between the read and this write.
            if (answer.Record is null && await ReplicaReader.CheckMarkerAsync(region, standing, context.Regions.ConfigurationId, deadline.Token) is { } refusal)
                return context.IsSupersededBy(refusal) ? ReplicaAnswer.Changed : refusal;

            // Rule V3: a store that lost its vote during the request may have been rolled back before the write.
            return standing.IsSameVote(region.Standing)
                ? ReplicaAnswer.Of(promised, written)
                : ReplicaAnswer.Unavailable("lost its vote during the request");
        }
        catch (RegionUnavailableException exception)
        {
            return ReplicaAnswer.Unavailable($"{exception.Reason}: {exception.Message}");
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return ReplicaAnswer.Unavailable("did not respond within the replica timeout");
        }
    }

    private async ValueTask<BlobVersion?> TryWriteAsync(
        Region region, RegisterRecord record, BlobVersion? expected, CancellationToken cancellationToken)
    {
        var sealer = region.Seals.Sealer;
        var buffer = RecordBuffers.Take(RegisterRecordCodec.Measure(record, sealer));
        var length = RegisterRecordCodec.Write(record, buffer, sealer);
        var version = await region.Store.TryWriteAsync(context.Name.Key, buffer.AsMemory(0, length), expected, cancellationToken);

        // Not in a finally block: after a failure or cancellation, the store may still be reading the buffer.
        RecordBuffers.Return(buffer);
        return version;
    }
}
