using System.Globalization;
using OrleansPim.Drills.Catalog;
using OrleansPim.Drills.Reports;
using OrleansPim.Drills.Running.Injections;
using OrleansPim.Drills.Workload;

namespace OrleansPim.Drills.Running;

/// <summary>Evaluates a drill's measurements against its pass criteria.</summary>
/// <param name="drill">The drill.</param>
/// <remarks>Pure.</remarks>
internal sealed class DrillJudge(DrillDefinition drill)
{
    private readonly List<DrillCheck> _checks = [];

    /// <summary>Evaluates every criterion.</summary>
    /// <param name="figures">The statistics of the run.</param>
    /// <param name="verdict">The results of the consistency checks.</param>
    /// <param name="requests">Every request.</param>
    /// <param name="faults">The periods in which a fault was active, in milliseconds since the workload began.</param>
    /// <param name="findings">The injection's own results.</param>
    /// <param name="servedAfterHealing">Seconds from healing until 99 % of the requests were answered again; <see langword="null"/> if they never were.</param>
    public IReadOnlyList<DrillCheck> Judge(
        DrillFigures figures,
        WorkloadVerdict verdict,
        IReadOnlyList<RequestRecord> requests,
        IReadOnlyList<(double From, double To)> faults,
        InjectionFindings findings,
        double? servedAfterHealing)
    {
        var criteria = drill.Criteria;
        var during = requests.Where(request => faults.Any(fault => request.At >= fault.From && request.End <= fault.To)).ToList();
        Check("no acknowledged write is lost", figures.Lost == 0, $"{figures.Lost} of {figures.Acknowledged} lost", FailureKind.LostData);
        Check("every history is linearizable", figures.Violations == 0, Violations(figures), FailureKind.InconsistentData);
        Check("no item disappears without a delete request", figures.Deleted == 0, $"{figures.Deleted} deleted", FailureKind.LostData);
        Check("everything can be read back", verdict.Unread.Count == 0, $"{verdict.Unread.Count} items cannot be read", FailureKind.UnreadableData);
        Within("all replicas are equal", figures.RepairSeconds, criteria.EqualWithinSeconds);
        Within("the last failed request ends after the fault is removed,", figures.RecoverySeconds, criteria.RecoveredWithinSeconds);
        if (criteria.ServedAgainWithinSeconds is { } served)
        {
            Within("99 % of requests are answered in 2 s again, measured from the injection,", figures.ServedAgainSeconds, served);

            // Healing is a second disturbance: a suspended silo resumes, or a restarted silo joins.
            Within("99 % of requests are answered in 2 s again, measured from the fault's removal,", servedAfterHealing, served);
        }

        if (figures.Replayed > 0)
            Check(
                "a write retried with the same request id takes effect only once",
                figures.Violations == 0,
                $"{figures.Replayed} retried, {figures.Violations} violations",
                FailureKind.InconsistentData);
        CheckProgress(criteria, during);
        if (criteria.AddedP99Milliseconds is { } added)
        {
            Check(
                $"p99 grows by less than {added} ms during the fault",
                figures is { SteadyP99: { } before, FaultP99: { } then } && then - before < added,
                $"{Text(figures.SteadyP99)} ms before, {Text(figures.FaultP99)} ms during",
                FailureKind.MissedDeadline);
        }

        if (criteria.NoticedWithinSeconds is { } noticed)
            Within("the cluster detects the fault", figures.NoticedSeconds, noticed);
        if (criteria.BeginsNewLife)
            Check(
                "the store is rebuilt under a new incarnation",
                findings.HasNewIncarnation,
                findings.HasNewIncarnation ? "new incarnation" : "same incarnation as before");
        if (criteria.RepairsDamage)
        {
            Check(
                "every damaged blob is found and repaired",
                figures.DamagedBlobs > 0 && figures.RepairedBlobs == figures.DamagedBlobs,
                $"{figures.RepairedBlobs} of {figures.DamagedBlobs} repaired");
        }

        _checks.AddRange(findings.Checks);
        return _checks;
    }

    private void CheckProgress(DrillCriteria criteria, List<RequestRecord> during)
    {
        var acknowledged = during.Count(request => request.IsAcknowledged);
        if (criteria.AcknowledgesDuring)
            Check("writes continue during the fault", acknowledged > 0, $"{acknowledged} acknowledged");
        else
            Check("nothing is acknowledged during the fault", acknowledged == 0, $"{acknowledged} acknowledged");
        if (criteria.MinimumAnsweredDuring is { } share)
        {
            var answered = during.Count == 0 ? 0 : (double)during.Count(request => request.IsAnswered) / during.Count;
            Check($"at least {share:P1} of the requests are answered during the fault", answered >= share, $"{answered:P2} of {during.Count}");
        }

        if (criteria.SaysWhenToRetry)
        {
            var refused = during.Where(request => request.Status == 503).ToList();
            var mute = refused.Count(request => !request.SaysWhenToRetry);
            Check("every 503 response has a Retry-After header", refused.Count > 0 && mute == 0, $"{refused.Count} responses, {mute} without Retry-After");
        }
    }

    private string Violations(DrillFigures figures) => $"{figures.Violations} violations"
        + (drill.Injection.Fault == "rival" ? "; device reads may be up to 5 s stale, all other reads requested the newest state" : string.Empty);

    private void Within(string what, double? seconds, int limit) =>
        Check($"{what} within {limit} s", seconds <= limit, seconds is null ? "never" : $"{Text(seconds)} s", FailureKind.MissedDeadline);

    private void Check(string criterion, bool passed, string measured, FailureKind kind = FailureKind.Other) =>
        _checks.Add(new DrillCheck(criterion, passed, measured, kind));

    private static string Text(double? value) => value?.ToString("0.#", CultureInfo.InvariantCulture) ?? "none";
}
