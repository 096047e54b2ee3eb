using System.Globalization;
using OrleansPim.Client.Administration;

namespace OrleansPim.Silo.Rollouts;

/// <summary>Decides which silos host which subscribers, from a rollout and the active silos. Pure and immutable.</summary>
internal sealed class RolloutPlan
{
    /// <summary>The most that a rollout gives a silo, as a multiple of an even share. So no stop or step puts a large cluster on one silo.</summary>
    public const int MaximumLoad = 3;

    private readonly HashSet<SiloAddress> _new;
    private readonly HashSet<SiloAddress> _old;
    private readonly Cohort _hosted;
    private readonly double _wanted;

    /// <param name="rollout">The record.</param>
    /// <param name="silos">The version of each active silo.</param>
    /// <param name="isSettling">Whether gateways may not observe the cohort yet. The new version then keeps its subscribers, but gets no more.</param>
    /// <param name="admittedBefore">The <see cref="Admitted"/> cohort of the previous plan, if there was one.</param>
    public RolloutPlan(Rollout rollout, IReadOnlyDictionary<SiloAddress, string> silos, bool isSettling, Cohort? admittedBefore = null)
    {
        (Rollout, Silos, IsSettling) = (rollout, silos, isSettling);
        _new = [.. silos.Where(silo => rollout.IsNew(silo.Value)).Select(silo => silo.Key)];
        _old = [.. silos.Where(silo => silo.Value == rollout.Previous).Select(silo => silo.Key)];

        // Silos of a third version count as old ones only if too few old silos are left, or after an abort, when theirs is simply the next version.
        if (rollout.State == RolloutState.Aborted || _old.Count * MaximumLoad < silos.Count)
            _old = [.. silos.Keys.Except(_new)];
        var isRunning = rollout.State == RolloutState.Running;
        var (least, most) = (100 - CapacityOf(_old), CapacityOf(_new));
        _wanted = isRunning ? rollout.Steps[rollout.Step] : 0;
        Share = rollout.State == RolloutState.None || _new.Count == 0 ? 0 : Math.Max(least, Math.Min(_wanted, most));
        _hosted = new Cohort(rollout.Id, Share, isRunning ? [.. rollout.Subscribers] : []);
        var kept = admittedBefore?.Rollout == rollout.Id ? admittedBefore : new Cohort(rollout.Id, 0, []);
        var keptShare = Math.Max(least, Math.Min(kept.Share, Share));
        Admitted = isSettling ? new Cohort(rollout.Id, keptShare, [.. kept.Listed.Intersect(_hosted.Listed)]) : _hosted;

        double CapacityOf(HashSet<SiloAddress> group) => Math.Min(100, 100.0 * MaximumLoad * group.Count / Math.Max(1, silos.Count));
    }

    public Rollout Rollout { get; }

    /// <summary>The version of each active silo.</summary>
    public IReadOnlyDictionary<SiloAddress, string> Silos { get; }

    /// <summary>Whether the step or a version is so new that gateways may not observe the cohort yet.</summary>
    public bool IsSettling { get; }

    /// <inheritdoc cref="RolloutReport.Share"/>
    public double Share { get; }

    /// <summary>The subscribers whose calls go to the new version, if the plan <see cref="IsConfining"/>.</summary>
    public Cohort Admitted { get; }

    /// <summary>The active silos of the new version.</summary>
    public IReadOnlySet<SiloAddress> NewSilos => _new;

    /// <summary>Whether a silo of the new version is active.</summary>
    public bool HasNewSilos => Rollout.State != RolloutState.None && _new.Count > 0;

    /// <summary>Whether some silos must not host some subscribers.</summary>
    public bool IsConfining => Rollout.State != RolloutState.None && _old.Count > 0 && _old.Count < Silos.Count;

    /// <summary>The subscribers whose calls and changes are evidence. After a stop, it includes those that may not have moved back yet.</summary>
    public Cohort Observed =>
        new(Rollout.Id, Rollout.State == RolloutState.Running && HasNewSilos ? Share : Math.Max(Share, Rollout.Steps[Rollout.Step]), [.. Rollout.Subscribers]);

    /// <summary>The silos that may activate a grain, if the plan <see cref="IsConfining"/>.</summary>
    /// <param name="subscriber">The id of a subscriber grain; <see langword="null"/> for any other grain, which may serve everybody.</param>
    public IReadOnlySet<SiloAddress> HostsOf(string? subscriber) => subscriber is not null && _new.Count > 0 && Admitted.Contains(subscriber) ? _new : _old;

    /// <summary>Whether a subscriber's activation must leave a silo, if the plan <see cref="IsConfining"/>.</summary>
    public bool IsMisplaced(string subscriber, SiloAddress silo) =>
        _new.Contains(silo) ? !_hosted.Contains(subscriber) : !HostsOf(subscriber).Contains(silo);

    /// <summary>Whether a silo runs the old version, or stands in for it.</summary>
    public bool IsOld(SiloAddress silo) => _old.Contains(silo);

    /// <summary>The number of silos of the new version that a percentage of the subscribers needs, beside the other silos that run now.</summary>
    public int CountSilosNeededFor(double share) => Math.Max(1, (int)Math.Ceiling(share * (Silos.Count - _new.Count) / ((100 * MaximumLoad) - share)));

    /// <summary>Whether enough silos of the new version run for a share.</summary>
    public bool CanHost(double share) => _new.Count >= CountSilosNeededFor(share);

    /// <inheritdoc cref="RolloutReport.Problems"/>
    public IEnumerable<string> FindProblems()
    {
        if (Rollout.State == RolloutState.None)
            yield break;
        if (HasNewSilos && _old.Count == 0)
        {
            yield return $"No silo of the old version runs, so version {Rollout.Version} serves all subscribers and nothing checks it. "
                + $"Start silos of version {Rollout.Previous}, or accept the new version with pim rollout abort --forget.";
        }
        else if (Share > _wanted)
        {
            yield return Text($"Too few silos of the old version run, so version {Rollout.Version} serves {Share:0.#} % of the subscribers. ")
                + "Start more old silos, or stop new ones.";
        }
        else if (HasNewSilos && Share < _wanted)
        {
            yield return Text($"Too few silos of the new version run for {_wanted:0.####} % of the subscribers: it needs {CountSilosNeededFor(_wanted)}.");
        }

        var third = Silos.Values.Where(version => !Rollout.IsNew(version) && version != Rollout.Previous).Distinct().Order(StringComparer.Ordinal).ToList();
        if (third.Count > 0 && Rollout.State != RolloutState.Aborted)
        {
            yield return $"Silos of a third version run: {string.Join(", ", third)}. They get subscribers only if too few old silos are left. "
                + "Stop them, or abort the rollout and start it with the right version.";
        }
    }

    private static string Text(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
}
