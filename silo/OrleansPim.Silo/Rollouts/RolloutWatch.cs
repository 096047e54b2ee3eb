using OrleansPim.Client.Administration;
using OrleansPim.Replication.Errors;
using OrleansPim.Silo.Runtime;

namespace OrleansPim.Silo.Rollouts;

/// <summary>Keeps this silo's <see cref="RolloutPlan"/> up to date with the cluster's members and the rollout's record.</summary>
/// <remarks>
/// Thread-safe. While all silos run one version and no rollout is in progress, it reads nothing. A silo of another version gets no subscribers until the
/// record has been read again. If the record is lost or damaged, a stop could not be stored, so the plan is that of a stopped rollout.
/// </remarks>
internal sealed partial class RolloutWatch(RolloutStore store, IClusterMembershipService membership, TimeProvider time, ILogger<RolloutWatch> logger)
    : IPeriodicJob, IDisposable
{
    /// <summary>How long a larger cohort waits, so that the gateways observe it from its first call.</summary>
    public static readonly TimeSpan SettlingTime = TimeSpan.FromSeconds(8);

    private const string Remedy = "The newest silos get no subscribers unless they are needed. Run pim rollout abort to write a new record.";

    private readonly Lock _gate = new();
    private readonly SemaphoreSlim _reading = new(1);
    private volatile View? _view;
    private Rollout _known = Rollout.None;
    private string? _recordProblem;
    private HashSet<string> _versions = [];
    private int _versionsSeen;
    private int _versionsRead = -1;
    private long _widenedAt;
    private int _isAsked;

    public TimeSpan Period => TimeSpan.FromSeconds(2);

    public bool RunsAtStart => true;

    /// <summary>The plan for the silos that are active now.</summary>
    public RolloutPlan Plan => _view is { } view && ReferenceEquals(view.Members, membership.CurrentSnapshot) ? view.Plan : Replan();

    /// <summary>The last record that could be read.</summary>
    public Rollout Known => Volatile.Read(ref _known);

    /// <summary>Whether the record is lost or damaged, as of the last read.</summary>
    public bool IsRecordUnusable { get; private set; }

    /// <summary>The state and the problems, without the evidence.</summary>
    public RolloutReport Report()
    {
        var (plan, rollout) = (Plan, Known);
        var silos = plan.Silos.Values.CountBy(version => version).ToDictionary();
        List<string> problems = Volatile.Read(ref _recordProblem) is { } problem ? [problem] : [];
        if (rollout.State == RolloutState.None)
            return new RolloutReport(RolloutState.None, silos, problems);
        return new RolloutReport(rollout.State, silos, [.. problems, .. plan.FindProblems()])
        {
            Version = rollout.Version,
            Previous = rollout.Previous,
            StartedAt = rollout.StartedAt,
            Steps = rollout.Steps,
            Step = rollout.Step + 1,
            Share = plan.Share,
            Subscribers = rollout.Subscribers,
            AcceptedRoutes = rollout.Accepted,
            Reason = rollout.DescribeReason(),
            Damaged = [.. rollout.Damaged.Select(one => one.Id).Distinct().Order(StringComparer.Ordinal)],
            RevertCommands = rollout.ListRevertCommands(),
            Affected = rollout.ListAffected(),
            Unrepaired = rollout.ListUnrepaired(),
            ResyncCommand = rollout.FindResyncCommand(),
        };
    }

    /// <summary>Makes the next run read the record. It is needed for a gateway of another version, because the membership lists only silos.</summary>
    public void ReadSoon() => Volatile.Write(ref _isAsked, 1);

    /// <inheritdoc/>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        bool isDue;
        lock (_gate)
        {
            Replan();
            isDue = Interlocked.Exchange(ref _isAsked, 0) == 1 || _versionsRead != _versionsSeen || _versions.Count > 1 || _recordProblem is not null
                || _known.State is RolloutState.Running or RolloutState.Stopped;
        }

        if (isDue)
            await RefreshAsync(cancellationToken);
    }

    /// <summary>Reads the record now. A failure becomes a problem in the <see cref="Report"/>.</summary>
    public async Task RefreshAsync(CancellationToken cancellationToken)
    {
        await _reading.WaitAsync(cancellationToken);
        try
        {
            Replan();
            var versionsSeen = Volatile.Read(ref _versionsSeen);
            var rollout = await store.ReadAsync(cancellationToken);
            if (rollout.Id == Guid.Empty && Known.State != RolloutState.None)
                Fail($"The rollout's record is lost. {Remedy}", isUnusable: true);
            else
                Adopt(rollout, versionsSeen);
        }
        catch (CorruptReplicasException exception)
        {
            Fail($"The rollout's record is damaged: {exception.Message} {Remedy}", isUnusable: true);
        }
        catch (ReplicationException)
        {
            Fail("The rollout's record cannot be read now, so no stop can be stored. Check the regions with pim status.", IsRecordUnusable);
        }
        finally
        {
            _reading.Release();
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _reading.Dispose();

    private void Adopt(Rollout rollout, int versionsSeen)
    {
        lock (_gate)
        {
            if ((rollout.Id, rollout.Step) != (_known.Id, _known.Step))
                _widenedAt = time.GetTimestamp();
            if ((rollout.Id, rollout.Step, rollout.State) != (_known.Id, _known.Step, _known.State))
                LogState(rollout.Version, rollout.State, rollout.Step + 1);
            (_known, _versionsRead, _recordProblem, IsRecordUnusable) = (rollout, versionsSeen, null, false);
            Replan();
        }
    }

    private void Fail(string problem, bool isUnusable)
    {
        lock (_gate)
        {
            // Without a rollout and with one version, an outage of the regions is no problem of rollouts.
            if (!isUnusable && _versions.Count <= 1 && _known.State is RolloutState.None or RolloutState.Aborted)
                return;
            if (_recordProblem is null)
                LogProblem(problem);
            (_recordProblem, IsRecordUnusable) = (problem, isUnusable);
            Replan();
        }
    }

    private RolloutPlan Replan()
    {
        lock (_gate)
        {
            var members = membership.CurrentSnapshot;
            var silos = members.Members.Values.Where(member => member.Status == SiloStatus.Active)
                .ToDictionary(member => member.SiloAddress, member => SiloVersion.Of(member.Name));
            if (!_versions.IsSupersetOf(silos.Values))
                (_versionsSeen, _widenedAt) = (_versionsSeen + 1, time.GetTimestamp());
            _versions = [.. silos.Values];
            var isSettling = _versionsRead != _versionsSeen || time.GetElapsedTime(_widenedAt) < SettlingTime;

            // An aborted rollout says nothing about the next version, whose rollout may have started since the last read.
            var confinesNobody = _known.State == RolloutState.None || (_known.State == RolloutState.Aborted && !silos.Values.Any(_known.IsNew));
            var rollout = confinesNobody && (IsRecordUnusable || _versionsRead != _versionsSeen) ? Assume(silos) ?? _known
                : _known.State == RolloutState.Running && IsRecordUnusable ? _known with { State = RolloutState.Stopped }
                : _known;
            var plan = new RolloutPlan(rollout, silos, isSettling, _view?.Plan.Admitted);
            _view = new View(members, plan);
            return plan;
        }
    }

    // Without a record, the version that joined last is treated as aborted. That rollout has no id, so no silo refuses a call because of it.
    private static Rollout? Assume(Dictionary<SiloAddress, string> silos) =>
        silos.OrderBy(silo => silo.Key.Generation).Select(silo => silo.Value).Distinct().ToList() is [var oldest, .., var newest]
            ? Rollout.None with { State = RolloutState.Aborted, Version = newest, Previous = oldest }
            : null;

    [LoggerMessage(5450, LogLevel.Information, "The rollout of version {Version} is now in state {State}, at step {Step}.")]
    private partial void LogState(string version, RolloutState state, int step);

    [LoggerMessage(5451, LogLevel.Warning, "{Problem}")]
    private partial void LogProblem(string problem);

    private sealed record View(ClusterMembershipSnapshot Members, RolloutPlan Plan);
}
