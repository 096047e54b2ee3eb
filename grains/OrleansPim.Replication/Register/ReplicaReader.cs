using OrleansPim.Replication.Figures;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Register;

/// <summary>Reads one replica of a register, and classifies its response by rules V1, V1a and V3.</summary>
internal static class ReplicaReader
{
    /// <summary>Reads one replica within the replica timeout. Failures of the store are returned as responses.</summary>
    /// <exception cref="OperationCanceledException">The caller canceled the wait.</exception>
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
            var (blob, unreadable) = await ReadBlobAsync(region, name, deadline.Token);
            var elapsed = clock.ElapsedSince(began);
            region.Figures.Reads.Learn(elapsed > clock.Promptly);
            region.Figures.Latency.Add(elapsed);
            var answer = blob is { } found ? Classify(region, found, name, configurationId, standing) : unreadable ?? ReplicaAnswer.Absent;
            if (answer.IsUnreadable || answer.Kind is AnswerKind.Absent or AnswerKind.Blank or AnswerKind.Damaged)
                answer = await ConfirmHoleAsync(region, standing, configurationId, answer, deadline.Token);
            else if (answer.LaterConfigurationId > 0)
                answer = await ExplainLaterRecordAsync(region, standing, answer, deadline.Token);
            return standing.IsSameVote(region.Standing)
                ? answer with { IsForgetful = standing.IsForgetful }
                : ReplicaAnswer.Unavailable("lost its vote during the request");
        }
        catch (RegionUnavailableException exception) when (exception.Reason == RegionFailure.Archived)
        {
            return ReplicaAnswer.Unavailable($"{exception.Reason}: {exception.Message}") with { IsArchived = true };
        }
        catch (RegionUnavailableException exception) when (exception.IsKeyOutsideRing)
        {
            return ReplicaAnswer.Unavailable($"{exception.Reason}: {exception.Message}") with { IsKeyOutsideRing = true };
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

    /// <summary>Returns whether the store still has the marker of the incarnation that has the vote.</summary>
    /// <exception cref="RegionUnavailableException">The marker could not be read.</exception>
    public static async ValueTask<bool> HasMarkerAsync(Region region, RegionStanding standing, CancellationToken cancellationToken) =>
        await ReadMarkerAsync(region, standing, cancellationToken) is not null;

    /// <summary>Reads the marker after a hole was found or written over, and returns whether that counts (rules V2c, V3 and V4).</summary>
    /// <returns><see langword="null"/> if it counts; otherwise the replica's response. A store that has lost its marker is quarantined.</returns>
    /// <exception cref="RegionUnavailableException">The marker could not be read.</exception>
    public static async ValueTask<ReplicaAnswer?> CheckMarkerAsync(
        Region region, RegionStanding standing, long configurationId, CancellationToken cancellationToken)
    {
        if (await ReadMarkerAsync(region, standing, cancellationToken) is { } marker)
            return marker.ConfigurationId > configurationId ? Moved(marker.ConfigurationId) : null;
        region.Quarantine(standing.Incarnation, "Its marker is missing or belongs to another incarnation.");
        return ReplicaAnswer.Unavailable("lost its marker");
    }

    private static ReplicaAnswer Moved(long configurationId) =>
        new(AnswerKind.Unavailable, null, null, "belongs to a later set of regions than this process knows: the number of regions is changing or has changed")
        {
            LaterConfigurationId = configurationId,
        };

    // If the marker confirms the record's id, this process is outdated, and the record is no sign of damage.
    private static async Task<ReplicaAnswer> ExplainLaterRecordAsync(
        Region region, RegionStanding standing, ReplicaAnswer answer, CancellationToken cancellationToken) =>
        (await ReadMarkerAsync(region, standing, cancellationToken))?.ConfigurationId >= answer.LaterConfigurationId
            ? Moved(answer.LaterConfigurationId)
            : answer;

    private static async ValueTask<StoreMarker?> ReadMarkerAsync(Region region, RegionStanding standing, CancellationToken cancellationToken)
    {
        var blob = await region.MarkerReads.ReadAsync(cancellationToken);
        return blob is { } found
            && StoreMarker.TryRead(found.Content.Span, region.Seals) is { } marker
            && marker.Region == region.Name
            && marker.Incarnation == standing.Incarnation ? marker : null;
    }

    private static async ValueTask<(Blob? Blob, ReplicaAnswer? Unreadable)> ReadBlobAsync(Region region, RegisterName name, CancellationToken cancellationToken)
    {
        try
        {
            return (await region.Store.ReadAsync(name.Key, cancellationToken), null);
        }
        catch (RegionUnavailableException failure) when (failure.MayConcernOneBlob)
        {
            try
            {
                return (await UnreadableBlobs.ReadAgainAsync(region.Store, name.Key, static again => again.MayConcernOneBlob, cancellationToken), null);
            }
            catch (RegionUnavailableException found) when (found.DamagedVersion is { } version)
            {
                region.Figures.Violations.Add(IntegrityViolation.Record);
                return (null, ReplicaAnswer.Unavailable($"{found.Reason}: {found.Message}") with { Version = version });
            }
        }
    }

    private static ReplicaAnswer Classify(Region region, Blob blob, RegisterName name, long configurationId, RegionStanding standing)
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

        if (record.ConfigurationId > configurationId)
        {
            return new ReplicaAnswer(AnswerKind.Foreign, null, blob.Version, $"has a record from configuration {record.ConfigurationId}")
            {
                LaterConfigurationId = record.ConfigurationId,
            };
        }

        if (record.Incarnation != standing.Incarnation)
        {
            // A record of another incarnation is damage, and may be overwritten, in two cases:
            // 1. It is a blank. A late must-not-exist write can put one into the next incarnation, and ConfirmHoleAsync checks the marker afterwards.
            // 2. The store is read under the incarnation in its own marker (IsRenewed), so the record is a leftover from before a rebuild.
            // Otherwise it is foreign: a record with a value never arrives late, so this process's knowledge of the incarnation may be outdated.
            var kind = standing.IsRenewed || record.IsBlank ? AnswerKind.Damaged : AnswerKind.Foreign;
            return new ReplicaAnswer(kind, null, blob.Version, $"has a record from incarnation {record.Incarnation}");
        }

        return ReplicaAnswer.Of(record, blob.Version);
    }

    // Rule V3. A wiped store reports every key as absent, or shows a blank that a late must-not-exist write left in it. Only its marker reveals the wipe.
    // Reading the marker after the hole proves that the hole belongs to the voting incarnation. The extra read is needed only if no vote was found.
    private static async Task<ReplicaAnswer> ConfirmHoleAsync(
        Region region, RegionStanding standing, long configurationId, ReplicaAnswer answer, CancellationToken cancellationToken) =>
        await CheckMarkerAsync(region, standing, configurationId, cancellationToken) ?? answer;
}
