using Microsoft.Extensions.Logging;
using OrleansPim.Replication.Figures;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair.Replacement;
using OrleansPim.Replication.Repair.Standing;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Repair.Witness;

/// <summary>The witness between stores: how a store is recognised that was put back in time with its marker intact.</summary>
/// <remarks>
/// Every few seconds a counter is raised in every store, and what was read of each store's counter is noted down in the others. A store
/// that shows less than was noted, in any other store or in this process, went back in time (rule V3). Why nobody is accused wrongly and no evidence
/// is overwritten: docs/internals/repair.md, "Rollback detection". Thread-safe but for <see cref="RaiseAsync"/>, which is called once at a time.
/// </remarks>
internal sealed class StoreWitness(ReplicaClock clock, TimeProvider time, IIdSource ids, ILogger logger)
{
    /// <summary>How often a store is asked while evidence against it goes on coming that is younger than its answers.</summary>
    private const int MaximumQuestions = 3;

    /// <summary>So many intervals the first record rests while the pulse beats: ten minutes.</summary>
    private const int Rest = 300;

    /// <summary>So many intervals a pulse may pause.</summary>
    private const int LongestPause = 4;

    private readonly Dictionary<RegionName, (WitnessRecord? Record, long At)> _heard = [];
    private readonly Dictionary<RegionName, (long Counter, long? MovedAt)> _beats = [];

    /// <summary>What this process knows.</summary>
    public WitnessBook Book { get; } = new();

    /// <summary>Looks at the markers and witness records of all stores, in the order of the regions, and compares them.</summary>
    /// <param name="regions">The regions.</param>
    /// <param name="known">The configuration, if it is known: a newcomer counts among those that are compared once it is named.</param>
    /// <param name="cancellationToken">Stops it.</param>
    public async Task<IReadOnlyList<MarkerFinding>> LookAsync(RegionSet regions, ClusterConfiguration? known, CancellationToken cancellationToken)
    {
        var findings = await LookAtAllAsync(regions, cancellationToken);
        foreach (var finding in findings)
            Learn(finding);
        for (var index = 0; index < findings.Length; index++)
        {
            if (IsBehind(findings[index]))
                findings[index] = await ConfirmAsync(regions.Regions[index], findings[index], cancellationToken);
        }

        // Those that decide together have been compared with each other. With fewer nothing could be decided anyway.
        if (findings.Count(finding => IsComparable(finding, known)) >= regions.Quorum.Size)
            return findings;
        return [.. findings.Select(finding => finding.State == MarkerState.Found
            ? finding with { IsProven = false, Reason = "Too few other regions are responding to determine whether it was rolled back." }
            : finding)];
    }

    /// <summary>Raises the counters that are due, and notes down in each store how far the others were seen.</summary>
    /// <param name="regions">The regions, with this process's standings.</param>
    /// <param name="findings">From the last look.</param>
    /// <param name="known">The configuration.</param>
    /// <param name="interval">How long a counter stays as it is.</param>
    /// <param name="cancellationToken">Stops it.</param>
    /// <exception cref="OperationCanceledException">It was stopped.</exception>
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
            if (IsDue(finding.Witness.Record, next, IsBeating(region.Name, finding, interval) ? interval * Rest : interval))
                raised.Add(RaiseOneAsync(region, WitnessRecord.Key, finding.Witness, next, cancellationToken));
            if (finding.Pulse is { } pulse
                && NextOf(regions, region.Name, finding, pulse, known) with { Region = WitnessRecord.PulseOf(region.Name) } is var beat
                && IsDue(pulse.Record, beat, interval))
                raised.Add(RaiseOneAsync(region, IRegionStore.Pulse, pulse, beat, cancellationToken));
        }

        return Task.WhenAll(raised);
    }

    // Which seals are demanded is known from the first marker that says so; the others may have been judged before it.
    private async Task<MarkerFinding[]> LookAtAllAsync(RegionSet regions, CancellationToken cancellationToken)
    {
        while (true)
        {
            var stage = regions.Seals.Stage;
            var findings = await Task.WhenAll(regions.Regions.Select(region => LookAsync(region, cancellationToken)));
            if (regions.Seals.Stage == stage)
                return findings;
        }
    }

    private async Task<MarkerFinding> LookAsync(Region region, CancellationToken cancellationToken)
    {
        var marker = MarkerReader.ReadAsync(region, clock, cancellationToken);
        var witness = WitnessReader.ReadAsync(region, clock, cancellationToken);
        var pulse = WitnessReader.ReadPulseAsync(region, clock, cancellationToken);
        await Task.WhenAll(marker, witness, pulse);
        return WithWitness(await marker, await witness, await pulse);
    }

    // What others said may be younger than what the store said: it is asked again. So may be what becomes known while it answers, such as a raise of
    // this very process: its answer is held against what was known before the question. The marker last, so that the record was read in its incarnation.
    private async Task<MarkerFinding> ConfirmAsync(Region region, MarkerFinding doubtful, CancellationToken cancellationToken)
    {
        var finding = doubtful;
        for (var question = 1; question <= MaximumQuestions; question++)
        {
            var deployment = finding.Marker!.Deployment;
            var seen = SeenOf(deployment, region.Name);
            var witness = await WitnessReader.ReadAsync(region, clock, cancellationToken);
            var pulse = await WitnessReader.ReadPulseAsync(region, clock, cancellationToken);
            finding = WithWitness(await MarkerReader.ReadAsync(region, clock, cancellationToken), witness, pulse);
            Learn(finding);
            if (!IsBehind(finding))
                return finding;
            if (finding.Marker!.Deployment == deployment && FindRollback(finding, seen) is { } reason)
                return Accuse(region, finding, reason);
        }

        return finding with { IsProven = false, Reason = "Its counter was raised during every check, so it is unknown whether it was rolled back." };
    }

    private MarkerFinding Accuse(Region region, MarkerFinding finding, string reason)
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

    // A store that answers for its marker and not for its record may be any store.
    private static MarkerFinding WithWitness(MarkerFinding marker, WitnessReading witness, WitnessReading? pulse) =>
        marker.State == MarkerState.Found && (witness.State == WitnessState.Unavailable || pulse?.State == WitnessState.Unavailable)
            ? new MarkerFinding(MarkerState.Unavailable, null, "The store did not return its rollback detection counter.")
            : marker with { Witness = witness, Pulse = pulse };

    private void Learn(MarkerFinding finding)
    {
        if (RecordOf(finding, finding.Witness) is { } record)
            Book.Learn(record);
        if (RecordOf(finding, finding.Pulse) is { } beat)
            Book.Learn(beat);
    }

    private (Sighting? Own, Sighting? Pulse) SeenOf(Guid deployment, RegionName region) =>
        (Book.Of(deployment, region), Book.Of(deployment, WitnessRecord.PulseOf(region)));

    // Each counter against what is known of it. Who cannot read a store's pulse says nothing of it.
    private static string? FindRollback(MarkerFinding finding, (Sighting? Own, Sighting? Pulse) seen) =>
        WitnessBook.FindRollback(finding.Marker!, RecordOf(finding, finding.Witness), seen.Own)
        ?? (finding.Pulse is null ? null : WitnessBook.FindRollback(finding.Marker!, RecordOf(finding, finding.Pulse), seen.Pulse));

    private bool IsBehind(MarkerFinding finding) =>
        finding is { State: MarkerState.Found, Marker: { } marker }
        && FindRollback(finding, SeenOf(marker.Deployment, marker.Region)) is not null;

    // A newcomer knows nothing of the others, and decides with nobody before it is named.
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

        // Of all that the configuration names: who does not know yet that a region took another's place must not drop what was seen of it.
        foreach (var (other, named) in known.Incarnations)
        {
            if (other == name)
                continue;
            var hasGoneBack = regions.Regions.FirstOrDefault(region => region.Name == other)?.HasGoneBack(named) == true;
            var sighting = new Sighting(named, 0, known.Version, hasGoneBack, Guid.Empty);
            var (own, pulse) = SeenOf(known.Deployment, other);
            sightings.Add(other, own is { } seen ? seen.And(sighting) : sighting);
            if (pulse is { } beat)
                sightings.Add(WitnessRecord.PulseOf(other), beat.And(sighting));
        }

        var incarnation = finding.Marker!.Incarnation;
        var counter = RecordOf(finding, reading) is { } record && record.Incarnation == incarnation ? record.Counter : 0;
        return new WitnessRecord(known.Deployment, name, incarnation, counter + 1, known.Version, sightings, ids.NextId());
    }

    // One process of many is enough: whoever sees a counter that somebody else has just raised leaves it. News goes out at once.
    private bool IsDue(WitnessRecord? record, WitnessRecord next, TimeSpan interval)
    {
        var now = time.GetTimestamp();
        if (!_heard.TryGetValue(next.Region, out var heard) || heard.Record?.Counter != record?.Counter || heard.Record?.Incarnation != record?.Incarnation)
            _heard[next.Region] = heard = (record, now);
        var isDue = record is null || record.Incarnation != next.Incarnation || record.Version < next.Version
            || time.GetElapsedTime(heard.At, now) >= interval
            || next.Sightings.Any(line => line.Value.HasGoneBack && !(record.Sightings.TryGetValue(line.Key, out var told) && told.HasGoneBack));
        if (isDue)
            _heard[next.Region] = (next, now);
        return isDue;
    }

    // Seen to move, and not only written: where its writes fail, the first record has to go on.
    private bool IsBeating(RegionName region, MarkerFinding finding, TimeSpan interval)
    {
        if (RecordOf(finding, finding.Pulse) is not { } beat || beat.Incarnation != finding.Marker!.Incarnation)
            return false;
        var isKnown = _beats.TryGetValue(region, out var last);
        if (!isKnown || last.Counter != beat.Counter)
            _beats[region] = last = (beat.Counter, isKnown ? time.GetTimestamp() : null);
        return last.MovedAt is { } at && time.GetElapsedTime(at) < interval * LongestPause;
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
            // Whether it was written is told by the next look; that the store fails is told by its marker.
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            // The same.
        }
    }
}
