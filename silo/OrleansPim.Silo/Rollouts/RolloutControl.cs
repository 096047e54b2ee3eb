using System.Globalization;
using OrleansPim.Client;
using OrleansPim.Client.Administration;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Replication;
using OrleansPim.Silo.Processes;
using OrleansPim.Silo.Rollouts.Decisions;
using OrleansPim.Silo.Rollouts.Judging;

namespace OrleansPim.Silo.Rollouts;

/// <summary>The operator's actions on the rollout of this cluster.</summary>
/// <remarks>Thread-safe. An action that is not possible now throws <see cref="RolloutRefusedException"/>, and changes nothing.</remarks>
internal sealed class RolloutControl(RolloutStore store, RolloutWatch watch, KnownProcesses processes, IGrainFactory grains, IIdSource ids, TimeProvider time)
{
    private const int MaximumVersionLength = 64, MaximumAccepted = 20, MaximumRouteLength = 200;

    /// <summary>Checks a request, and returns it in the form in which it is stored.</summary>
    /// <exception cref="InvalidException">It is not valid.</exception>
    public static RolloutRequest Check(RolloutRequest request)
    {
        if (request.Version is not { Length: > 0 and <= MaximumVersionLength } version || !char.IsAsciiLetterOrDigit(version[0])
            || !version.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '.' or '-' or '+'))
        {
            throw Invalid($"A version has 1 to {MaximumVersionLength} letters, digits and characters from . - +, such as 0.6.0.");
        }

        if (request.Steps is not { Count: > 0 and <= RolloutRequest.MaximumSteps } steps || steps.Any(step => step is not (>= 0 and <= 100))
            || steps.Zip(steps.Skip(1)).Any(pair => pair.First >= pair.Second))
        {
            throw Invalid($"A rollout has 1 to {RolloutRequest.MaximumSteps} steps: rising percentages from 0 to 100.");
        }

        if (request.AcceptedRoutes is not { Count: <= MaximumAccepted } routes || !routes.All(IsRoute))
            throw Invalid($"A rollout accepts up to {MaximumAccepted} routes. Write each as a stop has named it, such as 'REPORT /dav/calendars'.");
        if (routes.FirstOrDefault(TrialCall.IsUnknownRoute) is { } unknown)
            throw Invalid($"Subscribers have no call '{unknown}'. Copy it from the reason of the stop.");
        return request.Subscribers is { Count: <= RolloutRequest.MaximumSubscribers } listed
            ? request with { Subscribers = [.. listed.Select(id => SubscriberId.Parse(id).Value).Distinct()] }
            : throw Invalid($"A rollout can list at most {RolloutRequest.MaximumSubscribers} subscribers.");

        static InvalidException Invalid(string message) => new(InvalidReason.Argument, message);
    }

    /// <summary>Reads the record, and asks the judge for the evidence.</summary>
    public async Task<RolloutReport> ReportAsync(CancellationToken cancellationToken)
    {
        await watch.RefreshAsync(cancellationToken);
        var report = watch.Report();
        report = report with { MissingEvidence = report.State == RolloutState.Running ? ["Nothing was compared in this step."] : [] };
        if (report.State != RolloutState.None && GatewayLoad.NeedsNewGateways(watch.Known, processes.All))
            report = With(report, $"Too few old gateways run, so those of version {report.Version} serve anybody. Start more old ones, or stop new ones.");
        if (report.State == RolloutState.None || !watch.Plan.HasNewSilos)
            return report;
        try
        {
            var findings = await grains.GetGrain<IRolloutJudgeGrain>(0).GetFindingsAsync(cancellationToken);
            var (calls, done, dropped, hasWitness) = findings;
            report = report with
            {
                Evidence = new(new(calls[0], calls[1], calls[2], calls[3]), new(calls[4], calls[5], calls[6], calls[7]), done, dropped)
                {
                    Reads = findings.Reads,
                    GatewayRequests = findings.GatewayRequests,
                    Decisions = findings.Decisions,
                },
                MissingEvidence = report.State == RolloutState.Running ? [.. StepEvidence.FindMissing(findings, watch.Plan)] : [],
            };
            return hasWitness || report.State != RolloutState.Running || !watch.Plan.IsConfining
                ? report
                : With(report, "No gateway of the old version reports its calls, so nothing checks the new version. Start one, or abort the rollout.");
        }
        catch (Exception exception) when (CallPolicy.IsTransport(exception))
        {
            return With(report, "The silo that checks the new version does not respond. If that lasts, abort the rollout.");
        }

        static RolloutReport With(RolloutReport report, string problem) => report with { Problems = [.. report.Problems, problem] };
    }

    /// <param name="request">A request that has passed <see cref="Check"/>.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    public async Task StartAsync(RolloutRequest request, CancellationToken cancellationToken)
    {
        await RequireRecordAsync(cancellationToken);
        RequireEnded(watch.Known);
        var rollout = new Rollout(ids.NextId(), RolloutState.Running, request.Version, "", request.Steps, request.Subscribers, time.GetUtcNow())
        {
            Accepted = request.AcceptedRoutes,
        };
        var versions = watch.Plan.Silos.Values.Distinct().Order(StringComparer.Ordinal).ToList();
        rollout = versions.FindAll(version => !rollout.IsNew(version)) switch
        {
            [] => throw new RolloutRefusedException(
                $"All silos already run {string.Join(", ", versions)}. To roll out another build of that version, add + and the start of its commit id."),
            [var previous] => rollout with { Previous = previous },
            var others => throw new RolloutRefusedException($"The silos must run one old version, but run {string.Join(", ", others)}. Replace them first."),
        };
        await store.ChangeAsync(
            stored =>
            {
                if (stored.Id == rollout.Id)
                    return stored;
                RequireEnded(stored);
                return rollout;
            },
            cancellationToken);
    }

    /// <param name="forces">Whether to advance without enough evidence.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    public async Task AdvanceAsync(bool forces, CancellationToken cancellationToken)
    {
        await RequireRecordAsync(cancellationToken);
        var (seen, plan) = (RequireRunning(watch.Known), watch.Plan);
        var next = seen.Step + 1 < seen.Steps.Count ? seen with { Step = seen.Step + 1 } : seen with { State = RolloutState.None };
        if (next.Steps[next.Step] is var share && !plan.CanHost(share))
        {
            throw new RolloutRefusedException(string.Create(
                CultureInfo.InvariantCulture,
                $"Too few silos of version {seen.Version} run: {share:0.####} % of the subscribers need {plan.CountSilosNeededFor(share)}. Start them first."));
        }

        if (!forces && (await ReportAsync(cancellationToken)).MissingEvidence is { Count: > 0 } missing)
            throw new RolloutRefusedException($"The step has too little evidence. {string.Join(' ', missing)} Wait, or advance with --force.");

        // If another operator has advanced meanwhile, both meant the same step, so the rollout is not advanced a second time.
        await store.ChangeAsync(
            stored => stored.Id != seen.Id ? throw new RolloutRefusedException("Another rollout has started meanwhile. See pim rollout status.")
                : stored.Step != seen.Step || stored.State == RolloutState.None ? stored
                : RequireRunning(stored) with { Step = next.Step, State = next.State },
            cancellationToken);
    }

    /// <param name="forgets">Whether to end the rollout, instead of keeping the new version without subscribers.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    public async Task AbortAsync(bool forgets, CancellationToken cancellationToken)
    {
        await watch.RefreshAsync(cancellationToken);
        var state = forgets ? RolloutState.None : RolloutState.Aborted;
        if (!watch.IsRecordUnusable)
        {
            await store.ChangeAsync(
                stored => stored.State == RolloutState.None || stored.State == state ? stored : stored with { State = state }, cancellationToken);
            return;
        }

        // The plan has the last record that this silo read, or else its assumption about the versions.
        var known = watch.Plan.Rollout;
        await store.ReplaceAsync(known with { Id = ids.NextId(), State = known.State == RolloutState.None ? RolloutState.None : state }, cancellationToken);
    }

    private static bool IsRoute(string? route) =>
        route is { Length: <= MaximumRouteLength } && route.Split(' ') is [{ Length: > 0 } method, ['/', ..]] && method.All(char.IsAsciiLetterUpper);

    private static void RequireEnded(Rollout rollout)
    {
        if (rollout.State is RolloutState.Running or RolloutState.Stopped)
            throw new RolloutRefusedException($"The rollout of version {rollout.Version} has not ended. Advance it to its end, or run pim rollout abort.");
    }

    private static Rollout RequireRunning(Rollout rollout) => rollout.State switch
    {
        RolloutState.Running => rollout,
        RolloutState.None => throw new RolloutRefusedException("No rollout is in progress. Start one with pim rollout start."),
        _ => throw new RolloutRefusedException($"The rollout of version {rollout.Version} was stopped or aborted. See pim rollout status."),
    };

    private async Task RequireRecordAsync(CancellationToken cancellationToken)
    {
        await watch.RefreshAsync(cancellationToken);
        if (watch.IsRecordUnusable)
            throw new RolloutRefusedException("The rollout's record is lost or damaged. Run pim rollout abort to write a new one.");

        // Throws if the record cannot be read now.
        await store.ReadAsync(cancellationToken);
    }
}

/// <summary>An action on a rollout is not possible in its present state. The message says what to do.</summary>
internal sealed class RolloutRefusedException(string message) : Exception(message);
