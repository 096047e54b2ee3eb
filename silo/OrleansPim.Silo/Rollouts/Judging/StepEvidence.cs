using System.Globalization;

namespace OrleansPim.Silo.Rollouts.Judging;

/// <summary>The evidence that the judge (the grain that checks the new version) has collected during one step of a rollout. Not thread-safe.</summary>
internal sealed class StepEvidence(Guid rollout, int index, TimeProvider time)
{
    /// <summary>The least that a step must have compared before it may advance.</summary>
    public const int MinimumCalls = 100, MinimumChanges = 10, MinimumReads = 10;

    /// <summary>A new gateway that has been silent for longer needs no evidence.</summary>
    private static readonly TimeSpan MaximumSilence = TimeSpan.FromSeconds(30);

    private readonly CohortComparison _calls = new(time);
    private long? _newGatewayAt;
    private long _comparedRequests;
    private bool _hasSampler;

    public (Guid Rollout, int Index) Step { get; } = (rollout, index);

    /// <inheritdoc cref="JudgeFindings.Checked"/>
    public long Checked { get; set; }

    /// <inheritdoc cref="JudgeFindings.Unchecked"/>
    public long Unchecked { get; set; }

    /// <inheritdoc cref="JudgeFindings.Reads"/>
    public long Reads { get; set; }

    /// <inheritdoc cref="JudgeFindings.Decisions"/>
    public long Decisions { get; set; }

    /// <summary>Lists what a step lacks before it may advance.</summary>
    public static IEnumerable<string> FindMissing(JudgeFindings findings, RolloutPlan plan)
    {
        // Until the step has settled, the judge may still have the counts of the step before.
        if (plan.IsSettling)
            yield return "The step has only just begun.";
        if (findings.IsInDoubt)
            yield return "The new version seems to be worse than the old one, and the next minute will show whether that lasts.";
        (long? Count, int Minimum, string What)[] needs =
        [
            (findings.Calls[0], MinimumCalls, "calls of the cohort were observed"),
            (plan.Share < 100 ? findings.Calls[4] : null, CohortComparison.MinimumOtherCalls, "calls of other subscribers were observed"),
            (findings.Checked, MinimumChanges, "changes of the cohort were compared"),
            (findings.Reads, MinimumReads, "reads of the cohort were compared"),
            (findings.Decisions, MinimumChanges, "changes were decided again by an old silo"),
            (findings.GatewayRequests, MinimumCalls, "requests of new gateways were compared"),
        ];
        foreach (var (count, minimum, what) in needs.Where(need => need.Count < need.Minimum))
            yield return string.Create(CultureInfo.InvariantCulture, $"{count} of {minimum} {what}.");
    }

    /// <summary>Adds a gateway's calls to subscribers, while new silos run.</summary>
    public RolloutFault? AddCalls(CallCounts counts, double share, bool isNewGateway)
    {
        var values = counts.ReadCalls();
        _hasSampler |= counts.Further is not null;
        if (CallCounts.HasFailedCheck(values))
        {
            return new RolloutFault("A result for the cohort failed a check, and was withheld. The errors in the new processes' logs name the request.")
            {
                Misled = MisledDevices.Cohort,
            };
        }

        // Only the counts of old gateways are compared, because the new version is not trusted to report on itself.
        return !isNewGateway && _calls.Add(values, share) is { } excess
            ? new RolloutFault(excess.Reason) { Misled = excess.MayMislead ? MisledDevices.Cohort : MisledDevices.None }
            : null;
    }

    /// <summary>Adds a gateway's comparisons. Only an old one makes them.</summary>
    public void AddGateway(GatewayReport report, bool isNewGateway)
    {
        if (isNewGateway)
            _newGatewayAt = time.GetTimestamp();
        else
            _comparedRequests += report.Compared;
    }

    public JudgeFindings ToFindings(bool hasWitness)
    {
        long[] calls = [.. new[] { _calls.Total(isCohort: true), _calls.Total(isCohort: false) }
            .SelectMany(side => new[] { side.Calls, side.Failed, side.Slow, side.Held })];
        return new JudgeFindings(calls, Checked, Unchecked, hasWitness)
        {
            Reads = _hasSampler ? Reads : null,
            GatewayRequests = IsRecent(_newGatewayAt) ? _comparedRequests : null,
            IsInDoubt = _calls.IsInDoubt,
        };
    }

    private bool IsRecent(long? timestamp) => timestamp is { } at && time.GetElapsedTime(at) < MaximumSilence;
}
