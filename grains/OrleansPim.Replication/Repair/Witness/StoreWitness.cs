using Microsoft.Extensions.Logging;
using OrleansPim.Replication.Figures;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair.Replacement;
using OrleansPim.Replication.Repair.Standing;
using OrleansPim.Replication.Seals;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Repair.Witness;

/// <summary>Rollback detection: recognizes a store that was restored from an older copy, with its marker intact (rule V3).</summary>
/// <remarks>
/// <para>
/// Every few seconds, a counter is raised in each store, and the other stores record its value. A store that shows less than another store or this process has
/// recorded was rolled back. A store that keeps blob versions has a second counter, the <i>pulse</i>, which is written without leaving versions.
/// </para>
/// <para><b>No false positives:</b></para>
/// <para>1. A value is recorded only if it was read from the store, or the store confirmed its write.</para>
/// <para>2. Within an incarnation a counter only grows, because each raise is conditional on the version that was read.</para>
/// <para>3. A store is quarantined only if it shows less than was known before that read began (<see cref="ConfirmAsync"/>).</para>
/// <para><b>Evidence is not overwritten:</b></para>
/// <para>4. A store is proven only by an inspection that compared a quorum of stores.</para>
/// <para>
/// 5. A counter is raised only in a proven store that has its vote, conditional on the version that was compared (<see cref="MayRaise"/>). Otherwise a paused
/// or new process could raise an old copy's counter past the evidence.
/// </para>
/// <para>6. Recorded evidence is replaced only by stronger evidence (<see cref="Sighting.And"/>).</para>
/// <para>
/// 7. Nothing is recorded from a store under an unknown key. It is compared by what it claims: if even that is behind, it is an old copy or a forgery, and
/// is rebuilt. So is a store under an earlier key (<see cref="UnknownKey"/>). Any other stays unproven, and <see cref="UnknownKeyCheck"/> decides.
/// </para>
/// <para>docs/concepts/limits.md has the limits. Thread-safe, except that calls of <see cref="RaiseAsync"/> must not overlap.</para>
/// </remarks>
internal sealed class StoreWitness(ReplicaClock clock, TimeProvider time, IIdSource ids, ILogger logger)
{
    /// <summary>How often a suspect store is read again while the evidence against it keeps being newer than its response.</summary>
    private const int MaximumRechecks = 3;

    /// <summary>The number of intervals between raises of the main counter while the pulse advances: ten minutes at the default interval.</summary>
    private const int IntervalsPerRaiseWithPulse = 300;

    /// <summary>The intervals without a change after which a pulse counts as stopped.</summary>
    private const int MaximumPulseGapIntervals = 4;

    private readonly Dictionary<RegionName, (WitnessRecord? Record, long At)> _lastChanges = [];
    private readonly Dictionary<RegionName, (long Counter, long? MovedAt)> _pulses = [];

    /// <summary>The high-water marks that this process knows.</summary>
    public WitnessBook Book { get; } = new();

    /// <summary>Reads the markers and witness records of all stores, compares them, and quarantines rolled-back stores.</summary>
    /// <param name="regions">The regions.</param>
    /// <param name="known">
    /// The configuration, if it is known. A replacement region counts towards the compared quorum only once the configuration lists it.
    /// </param>
    /// <param name="cancellationToken">Stops the inspection.</param>
    /// <returns>One finding for each region, in the order of the regions.</returns>
    public async Task<IReadOnlyList<MarkerFinding>> LookAsync(RegionSet regions, ClusterConfiguration? known, CancellationToken cancellationToken)
    {
        var findings = await InspectAllAsync(regions, known, cancellationToken);
        foreach (var finding in findings)
            Learn(finding);
        for (var index = 0; index < findings.Length; index++)
        {
            if (IsBehind(findings[index]))
                findings[index] = await ConfirmAsync(regions.Regions[index], findings[index], cancellationToken);
            findings[index] = Classify(findings[index], regions.Seals, known);
        }

        // Point 4: stores that form a quorum have been compared with each other. Fewer stores could not decide anything anyway.
        var voters = regions.Widest;
        if (findings.Where((_, index) => voters.Regions.Contains(regions.Regions[index])).Count(finding => IsComparable(finding, known)) >= voters.Quorum.Size)
            return findings;
        return [.. findings.Select(finding => finding.State == MarkerState.Found
            ? finding with { IsProven = false, Reason = "Too few other regions are responding to determine whether it was rolled back." }
            : finding)];
    }

    /// <summary>Raises the counters that are due, and records in each store the high-water marks of the others.</summary>
    /// <param name="regions">The regions, with this process's standings.</param>
    /// <param name="findings">The result of the last <see cref="LookAsync"/>.</param>
    /// <param name="known">The configuration.</param>
    /// <param name="interval">The time between two raises of a counter.</param>
    /// <param name="cancellationToken">Stops the writes.</param>
    /// <exception cref="OperationCanceledException">The caller canceled the wait.</exception>
    public Task RaiseAsync(
        RegionSet regions, IReadOnlyList<MarkerFinding> findings, ClusterConfiguration known, TimeSpan interval, CancellationToken cancellationToken)
    {
        var raised = new List<Task>();
        for (var index = 0; index < findings.Count; index++)
        {
            var (region, finding) = (regions.Regions[index], findings[index]);
            if (!MayRaise(region, finding, known))
                continue;
            var next = NextOf(regions, region.Name, finding, finding.Witness, known);
            if (IsDue(finding.Witness.Record, next, IsPulseAdvancing(region.Name, finding, interval) ? interval * IntervalsPerRaiseWithPulse : interval))
                raised.Add(RaiseOneAsync(region, WitnessRecord.Key, finding.Witness, next, cancellationToken));
            if (finding.Pulse is { } pulse
                && NextOf(regions, region.Name, finding, pulse, known) with { Region = WitnessRecord.PulseOf(region.Name) } is var pulseRecord
                && IsDue(pulse.Record, pulseRecord, interval))
                raised.Add(RaiseOneAsync(region, IRegionStore.Pulse, pulse, pulseRecord, cancellationToken));
        }

        return Task.WhenAll(raised);
    }

    // Any one store can reveal that seals are required, or that a key is retired. The other stores may have been checked before that, so the inspection is
    // then repeated.
    private async Task<MarkerFinding[]> InspectAllAsync(RegionSet regions, ClusterConfiguration? known, CancellationToken cancellationToken)
    {
        while (true)
        {
            var (stage, retired) = (regions.Seals.Stage, regions.Seals.Keys.Retired.Count);
            var stores = await Task.WhenAll(regions.Regions.Select(region => InspectAsync(region, cancellationToken)));
            RetiredKeyReader.Learn(regions, [.. stores.Select(store => store.Copy).OfType<ClusterConfiguration>()], known);
            if (regions.Seals.Keys.Retired.Count != retired && known is null)
                Book.Clear();
            if (regions.Seals.Stage == stage && regions.Seals.Keys.Retired.Count == retired)
                return Array.ConvertAll(stores, store => store.Finding);
        }
    }

    private async Task<(MarkerFinding Finding, ClusterConfiguration? Copy)> InspectAsync(Region region, CancellationToken cancellationToken)
    {
        var marker = MarkerReader.ReadAsync(region, clock, cancellationToken);
        var witness = WitnessReader.ReadAsync(region, clock, cancellationToken);
        var pulse = WitnessReader.ReadPulseAsync(region, clock, cancellationToken);
        var keys = RetiredKeyReader.TryReadAsync(region, clock, cancellationToken);
        await Task.WhenAll(marker, witness, pulse, keys);
        var finding = WithWitness(region, await marker, await witness, await pulse);
        var (hasResponded, copy) = await keys;
        return hasResponded || finding.State != MarkerState.Found
            ? (finding, copy)
            : (new MarkerFinding(MarkerState.Unavailable, null, "The store did not return its copy of the configuration."), null);
    }

    // Point 7. A store of another deployment or region is left alone, whatever its key.
    private static MarkerFinding Classify(MarkerFinding finding, RecordSeals seals, ClusterConfiguration? known)
    {
        if (finding.OtherKey is not { } id)
            return finding;
        var key = UnknownKey.Classify(seals, id, known?.Keys, finding.Witness.Claim?.Version);
        return key.IsOldCopy && finding.Claim is { } claim && (known is null || claim.Deployment == known.Deployment)
            ? finding with { Unknown = key, IsProven = true, Reason = key.Describe() }
            : finding with { Unknown = key };
    }

    // Point 3. The evidence may be newer than the store's response, so the store is read again. Evidence that arrives during that read, such as a raise by this
    // process, may be newer again, so the response is compared with what was known before it. The marker is read last, which proves that the counters were read
    // in its incarnation.
    private async Task<MarkerFinding> ConfirmAsync(Region region, MarkerFinding suspect, CancellationToken cancellationToken)
    {
        var finding = suspect;
        for (var attempt = 1; attempt <= MaximumRechecks; attempt++)
        {
            var deployment = ShownBy(finding)!.Deployment;
            var seen = SeenOf(deployment, region.Name);
            var witness = await WitnessReader.ReadAsync(region, clock, cancellationToken);
            var pulse = await WitnessReader.ReadPulseAsync(region, clock, cancellationToken);
            finding = WithWitness(region, await MarkerReader.ReadAsync(region, clock, cancellationToken), witness, pulse);
            Learn(finding);
            if (!IsBehind(finding))
                return finding;
            if (ShownBy(finding)!.Deployment == deployment && FindRollback(finding, seen) is { } reason)
                return finding.OtherKey is { } key ? AsOldCopy(finding, key, reason) : QuarantineAsRolledBack(region, finding, reason);
        }

        return finding with { IsProven = false, Reason = "Its counter was raised during every check, so it is unknown whether it was rolled back." };
    }

    private MarkerFinding QuarantineAsRolledBack(Region region, MarkerFinding finding, string reason)
    {
        var incarnation = finding.Marker!.Incarnation;
        if (!region.Distrusts(incarnation))
        {
            region.Figures.Violations.Add(IntegrityViolation.Rollback);
            RepairLog.WentBack(logger, region.Name, reason, incarnation);
        }

        region.QuarantineForGoingBack(incarnation, reason);
        return finding with { State = MarkerState.Behind, Reason = reason };
    }

    // Point 7. The claimed incarnation is not remembered, because a forger could invent any number of them.
    private static MarkerFinding AsOldCopy(MarkerFinding finding, RecordKeyId key, string reason) =>
        finding with { IsProven = true, Reason = $"It is an old copy under integrity key {key}, which this process does not have. {reason}" };

    private static MarkerFinding WithWitness(Region region, MarkerFinding finding, WitnessReading witness, WitnessReading? pulse)
    {
        if (finding is { State: MarkerState.Found, Marker: { } marker })
        {
            (witness, pulse) = (witness.In(marker.Incarnation), pulse?.In(marker.Incarnation));
            if ((witness.OtherKey ?? pulse?.OtherKey) is { } key)
                finding = MarkerFinding.OfUnknownKey(region, key, marker);
            else if (!HasCounters(witness, pulse))
                return new MarkerFinding(MarkerState.Unavailable, null, "The store did not return its rollback detection counter.");
        }

        return finding with { Witness = witness, Pulse = pulse };
    }

    // A store that returns its marker but not its counters cannot be checked for a rollback.
    private static bool HasCounters(WitnessReading witness, WitnessReading? pulse) =>
        witness.State != WitnessState.Unavailable && pulse?.State != WitnessState.Unavailable;

    private void Learn(MarkerFinding finding)
    {
        if (RecordOf(finding, finding.Witness) is { } record)
            Book.Learn(record);
        if (RecordOf(finding, finding.Pulse) is { } pulseRecord)
            Book.Learn(pulseRecord);
    }

    private (Sighting? Own, Sighting? Pulse) SeenOf(Guid deployment, RegionName region) =>
        (Book.Of(deployment, region), Book.Of(deployment, WitnessRecord.PulseOf(region)));

    // Compares each counter with its own high-water mark. If the pulse was not read, it is not compared.
    private static string? FindRollback(MarkerFinding finding, (Sighting? Own, Sighting? Pulse) seen) =>
        FindRollback(finding, finding.Witness, seen.Own) ?? (finding.Pulse is null ? null : FindRollback(finding, finding.Pulse, seen.Pulse));

    private static string? FindRollback(MarkerFinding finding, WitnessReading reading, Sighting? seen)
    {
        var marker = ShownBy(finding)!;
        var record = (reading.Record ?? reading.Claim) is { } read && read.Deployment == marker.Deployment ? read : null;

        // Point 7. A damaged or absent counter claims nothing, and the store may be the only current one.
        return finding.OtherKey is not null && record is null && seen?.Incarnation == marker.Incarnation
            ? null
            : WitnessBook.FindRollback(marker, record, seen);
    }

    private bool IsBehind(MarkerFinding finding) =>
        ShownBy(finding) is { } marker && FindRollback(finding, SeenOf(marker.Deployment, marker.Region)) is not null;

    // The marker by which a store is compared with its high-water marks; null if it cannot be compared.
    private static StoreMarker? ShownBy(MarkerFinding finding) =>
        finding.State == MarkerState.Found ? finding.Marker : HasCounters(finding.Witness, finding.Pulse) ? finding.Claim : null;

    // A replacement region has no evidence about the others, and is in no quorum before the configuration lists it.
    private static bool IsComparable(MarkerFinding finding, ClusterConfiguration? known) =>
        finding is { State: MarkerState.Found, IsProven: true, Marker: { } marker }
        && (marker.Role is MarkerRole.Member or MarkerRole.Survivor || (known is not null && NewcomerPromotion.IsNamed(marker, known)));

    private static WitnessRecord? RecordOf(MarkerFinding finding, WitnessReading? reading) =>
        finding.Marker is { } marker && reading?.Record is { } record && record.Deployment == marker.Deployment ? record : null;

    private static bool MayRaise(Region region, MarkerFinding finding, ClusterConfiguration known)
    {
        var standing = region.Standing;
        return finding is { State: MarkerState.Found, IsProven: true, Marker: { } marker }
            && standing.HasVote && standing.Incarnation == marker.Incarnation
            && marker.Deployment == known.Deployment
            && known.Incarnations.TryGetValue(region.Name, out var named) && named == marker.Incarnation
            && !(RecordOf(finding, finding.Witness)?.Version > known.Version)
            && region.Seals.MayWrite;
    }

    private WitnessRecord NextOf(RegionSet regions, RegionName name, MarkerFinding finding, WitnessReading reading, ClusterConfiguration known)
    {
        var sightings = new Dictionary<RegionName, Sighting>();

        // Covers all regions of the configuration, not only those in the settings. A process that does not know a replacement region yet must not drop the
        // evidence about it.
        foreach (var (other, named) in known.Incarnations)
        {
            if (other == name)
                continue;
            var hasGoneBack = regions.Regions.FirstOrDefault(region => region.Name == other)?.HasGoneBack(named) == true;
            var sighting = new Sighting(named, 0, known.Version, hasGoneBack, Guid.Empty);
            var (own, pulse) = SeenOf(known.Deployment, other);
            sightings.Add(other, own is { } seen ? seen.And(sighting) : sighting);
            if (pulse is { } pulseRecord)
                sightings.Add(WitnessRecord.PulseOf(other), pulseRecord.And(sighting));
        }

        var incarnation = finding.Marker!.Incarnation;
        var counter = RecordOf(finding, reading) is { } record && record.Incarnation == incarnation ? record.Counter : 0;
        return new WitnessRecord(known.Deployment, name, incarnation, counter + 1, known.Version, sightings, ids.NextId());
    }

    // One process suffices for each raise, so the interval restarts whenever the counter is seen to change. A new incarnation, configuration version or
    // detected rollback is recorded at once.
    private bool IsDue(WitnessRecord? record, WitnessRecord next, TimeSpan interval)
    {
        var now = time.GetTimestamp();
        if (!_lastChanges.TryGetValue(next.Region, out var lastChange)
            || lastChange.Record?.Counter != record?.Counter || lastChange.Record?.Incarnation != record?.Incarnation)
            _lastChanges[next.Region] = lastChange = (record, now);
        var isDue = record is null || record.Incarnation != next.Incarnation || record.Version < next.Version
            || time.GetElapsedTime(lastChange.At, now) >= interval
            || next.Sightings.Any(pair => pair.Value.HasGoneBack && !(record.Sightings.TryGetValue(pair.Key, out var recorded) && recorded.HasGoneBack));
        if (isDue)
            _lastChanges[next.Region] = (next, now);
        return isDue;
    }

    // The pulse must be seen to advance, not merely be written: if its writes fail, the main counter must take over.
    private bool IsPulseAdvancing(RegionName region, MarkerFinding finding, TimeSpan interval)
    {
        if (RecordOf(finding, finding.Pulse) is not { } pulseRecord || pulseRecord.Incarnation != finding.Marker!.Incarnation)
            return false;
        var isKnown = _pulses.TryGetValue(region, out var last);
        if (!isKnown || last.Counter != pulseRecord.Counter)
            _pulses[region] = last = (pulseRecord.Counter, isKnown ? time.GetTimestamp() : null);
        return last.MovedAt is { } at && time.GetElapsedTime(at) < interval * MaximumPulseGapIntervals;
    }

    private async Task RaiseOneAsync(Region region, BlobKey key, WitnessReading reading, WitnessRecord next, CancellationToken cancellationToken)
    {
        using var deadline = clock.StartDeadline(cancellationToken);
        try
        {
            if (await region.Store.TryWriteAsync(key, next.ToBytes(region.Seals.Sealer), reading.Blob, deadline.Token) is not null)
                Book.Learn(next);
        }
        catch (RegionUnavailableException)
        {
            // The next inspection shows whether the write landed, and reports a failing store when it reads the marker.
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            // A timeout, handled in the same way.
        }
    }
}
