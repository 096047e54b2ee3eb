using OrleansPim.Replication.Figures;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Register;

/// <summary>Reads one replica of one register and judges what it says by rules V1 and V2.</summary>
internal static class ReplicaReader
{
    /// <summary>Reads one replica within the replica timeout; failures of the store come back as answers.</summary>
    /// <exception cref="OperationCanceledException">The caller stopped the wait.</exception>
    public static async Task<ReplicaAnswer> ReadAsync(
        Region region, RegisterName name, long configurationId, ReplicaClock clock, CancellationToken cancellationToken)
    {
        var standing = region.Standing;
        if (!standing.HasVote)
            return ReplicaAnswer.Unavailable($"has no vote: {standing.Reason}");

        using var deadline = clock.StartDeadline(cancellationToken);
        var began = clock.Timestamp;
        try
        {
            var blob = await region.Store.ReadAsync(name.Key, deadline.Token);
            var took = clock.ElapsedSince(began);
            region.Figures.Reads.Learn(took > clock.Promptly);
            region.Figures.Latency.Add(took);
            var answer = blob is { } found ? Judge(region, found, name, configurationId, standing) : ReplicaAnswer.Absent;
            if (answer.Kind is AnswerKind.Absent or AnswerKind.Blank or AnswerKind.Damaged)
                answer = await ConfirmHoleAsync(region, standing, answer, deadline.Token);
            return standing.IsSameVote(region.Standing)
                ? answer with { IsForgetful = standing.IsForgetful }
                : ReplicaAnswer.Unavailable("lost its vote during the request");
        }
        catch (RegionUnavailableException exception) when (exception.Reason == RegionFailure.Archived)
        {
            return ReplicaAnswer.Unavailable($"{exception.Reason}: {exception.Message}") with { IsArchived = true };
        }
        catch (RegionUnavailableException exception)
        {
            region.Figures.Latency.Add(clock.ReplicaTimeout);
            return ReplicaAnswer.Unavailable($"{exception.Reason}: {exception.Message}");
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            region.Figures.Latency.Add(clock.ReplicaTimeout);
            return ReplicaAnswer.Unavailable("did not respond within the replica timeout");
        }
    }

    /// <summary>Tells whether the store still carries the marker of the incarnation that has the vote.</summary>
    /// <exception cref="RegionUnavailableException">The store could not tell.</exception>
    public static async ValueTask<bool> HasMarkerAsync(Region region, RegionStanding standing, CancellationToken cancellationToken)
    {
        var blob = await region.MarkerReads.ReadAsync(cancellationToken);
        return blob is { } found
            && StoreMarker.TryRead(found.Content.Span, region.Seals) is { } marker
            && marker.Region == region.Name
            && marker.Incarnation == standing.Incarnation;
    }

    private static ReplicaAnswer Judge(Region region, Blob blob, RegisterName name, long configurationId, RegionStanding standing)
    {
        var damage = RegisterRecordCodec.TryRead(blob.Content, name, region.Seals, out var record);
        if (damage == RecordDamage.TooNew)
            return new ReplicaAnswer(AnswerKind.Foreign, null, blob.Version, "has a record that requires a newer software version") { IsForOthers = true };
        if (record is null || damage != RecordDamage.None)
        {
            region.Figures.Violations.Add(IntegrityViolation.Record);
            return new ReplicaAnswer(AnswerKind.Damaged, null, blob.Version,
                $"has a damaged record ({damage})")
            { IsForOthers = damage == RecordDamage.UnknownKey };
        }

        if (record.ConfigurationId != configurationId)
            return new ReplicaAnswer(AnswerKind.Foreign, null, blob.Version, $"has a record from configuration {record.ConfigurationId}");
        if (record.Incarnation != standing.Incarnation)
        {
            // Blanks of a former incarnation land late in the next one, and whether the store is in this one is asked afterwards. A whole
            // record never lands late, so where one is, somebody may know more.
            var kind = standing.IsRenewed || record.IsBlank ? AnswerKind.Damaged : AnswerKind.Foreign;
            return new ReplicaAnswer(kind, null, blob.Version, $"has a record from incarnation {record.Incarnation}");
        }

        return ReplicaAnswer.Of(record, blob.Version);
    }

    // A store that was wiped says "absent" of everything until somebody looks at its marker, and a must-not-exist write that was
    // on its way lands in it and leaves a blank of the incarnation that is over. Looking after the absence was
    // read makes the answer true of the incarnation that has the vote (rule V3); it costs a read only where no vote was found.
    private static async Task<ReplicaAnswer> ConfirmHoleAsync(
        Region region, RegionStanding standing, ReplicaAnswer answer, CancellationToken cancellationToken)
    {
        if (await HasMarkerAsync(region, standing, cancellationToken))
            return answer;
        region.Quarantine(standing.Incarnation, "Its marker is missing or belongs to another incarnation.");
        return ReplicaAnswer.Unavailable("lost its marker");
    }
}
