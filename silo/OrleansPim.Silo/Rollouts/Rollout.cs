using System.Globalization;
using OrleansPim.Client.Administration;

namespace OrleansPim.Silo.Rollouts;

/// <summary>The stored record of a cluster's rollout. The previous version reads and writes it too, so fields may only be added.</summary>
/// <param name="Id">Random. It also chooses the cohort, so each rollout has another one and nobody can know it in advance.</param>
/// <param name="State">The state.</param>
/// <param name="Version">The new version, as the operator named it.</param>
/// <param name="Previous">The full old version.</param>
/// <param name="Steps">The cohort's percentage at each step.</param>
/// <param name="Subscribers">The subscribers that are in the cohort at every step.</param>
/// <param name="StartedAt">The time of the start.</param>
internal sealed record Rollout(
    Guid Id, RolloutState State, string Version, string Previous, IReadOnlyList<double> Steps, IReadOnlyList<string> Subscribers, DateTimeOffset StartedAt)
{
    /// <summary>The most damaged subscribers that are listed. Their ids must fit on one command line.</summary>
    public const int MaximumDamaged = 1_000;

    /// <summary>How much earlier than the first known damage another gateway may still report some.</summary>
    private static readonly TimeSpan ReportLag = TimeSpan.FromSeconds(10);

    /// <summary>The record of a cluster that never had a rollout.</summary>
    public static Rollout None { get; } = new(Guid.Empty, RolloutState.None, "", "", [0], [], default);

    /// <summary>The index of the current step.</summary>
    public int Step { get; init; }

    /// <inheritdoc cref="RolloutReport.Reason"/>
    public string? Reason { get; init; }

    /// <inheritdoc cref="RolloutReport.Damaged"/>
    public IReadOnlyList<DamagedSubscriber> Damaged { get; init; } = [];

    /// <summary>The subscribers that a fault has named. A record of version 0.5.0 has only <see cref="Damaged"/>.</summary>
    public IReadOnlyList<string> Affected { get; init; } = [];

    /// <summary>The subscribers with a change that can never be stored again.</summary>
    public IReadOnlyList<string> Unrepaired { get; init; } = [];

    /// <summary>The changes whose repair has failed so far. One stays here for good if its gateway loses the request.</summary>
    public IReadOnlyList<WaitingRepair> Waiting { get; init; } = [];

    /// <inheritdoc cref="RolloutFault.Misled"/>
    public MisledDevices Misled { get; init; }

    /// <summary>Whether a gateway has dropped a receipt, so that <see cref="Damaged"/> may be incomplete.</summary>
    public bool HasUncheckedChanges { get; init; }

    /// <inheritdoc cref="RolloutRequest.AcceptedRoutes"/>
    public IReadOnlyList<string> Accepted { get; init; } = [];

    /// <summary>Whether a record that was read has all its parts.</summary>
    public bool IsWellFormed() => this is { Version: not null, Previous: not null, Steps: not null, Subscribers: not null, Damaged: not null, Step: >= 0 }
        && this is { Affected: not null, Unrepaired: not null, Waiting: not null, Accepted: not null } && Waiting.All(one => one is { Id: not null })
        && Step < Steps.Count && Enum.IsDefined(State) && Damaged.All(one => one is { Id: not null, Version: not null });

    /// <summary>Whether a full version is the new one. <c>0.6.0</c> names every commit of that version, and <c>0.6.0+1a</c> those that start so.</summary>
    public bool IsNew(string version) => Version.Length > 0 && version.StartsWith(Version, StringComparison.Ordinal)
        && (version.Length == Version.Length || version[Version.Length] == '+' || Version.Contains('+', StringComparison.Ordinal));

    /// <summary>Returns the record after the automatic check has found at least one fault; the same object if the record already says so.</summary>
    public Rollout WithFaults(IReadOnlyList<RolloutFault> faults)
    {
        var next = this with
        {
            State = State == RolloutState.Running ? RolloutState.Stopped : State,
            Reason = Reason ?? faults[0].Reason,
            Damaged = [.. Damaged.Concat(faults.Select(fault => fault.Damage).OfType<DamagedSubscriber>())
                .GroupBy(one => (one.Id, one.Version), (_, all) => all.First() with { First = all.Min(one => one.First), Last = all.Max(one => one.Last) })
                .Take(MaximumDamaged)],
            Affected = Merge(Affected, faults),
            Unrepaired = Merge(Unrepaired, faults.Where(fault => fault.IsUnrepaired)),
            Misled = faults.Select(fault => fault.Misled).Append(Misled).Max(),
        };
        var isKnown = Reason is not null && next.Damaged.SequenceEqual(Damaged)
            && (next.Affected.Count, next.Unrepaired.Count, next.Misled) == (Affected.Count, Unrepaired.Count, Misled);
        return State == RolloutState.None || isKnown ? this : next;

        static List<string> Merge(IEnumerable<string> known, IEnumerable<RolloutFault> found) =>
            [.. known.Union(found.Select(fault => fault.Subscriber).OfType<string>()).Take(MaximumDamaged)];
    }

    /// <summary>Returns the record after attempts to repair changes; the same object if the record already says so.</summary>
    public Rollout WithRepairs(IEnumerable<WaitingRepair> finished, IEnumerable<WaitingRepair> unfinished)
    {
        var waiting = Waiting.Except(finished).Union(unfinished).ToList();
        var next = this with { Waiting = [.. waiting.Take(MaximumDamaged)], HasUncheckedChanges = HasUncheckedChanges || waiting.Count > MaximumDamaged };
        return next.Waiting.SequenceEqual(Waiting) && next.HasUncheckedChanges == HasUncheckedChanges ? this : next;
    }

    /// <summary>Whether the revert commands may undo an entry that the new version wrote at a time.</summary>
    public bool MayRevert(string subscriber, DateTimeOffset time) =>
        (Damaged.Count >= MaximumDamaged || Damaged.Any(one => one.Id == subscriber)) && Damaged.Any(one => one.First - time <= ReportLag);

    /// <inheritdoc cref="RolloutReport.Affected"/>
    public List<string> ListAffected() => [.. Affected.Union(Damaged.Select(one => one.Id)).Order(StringComparer.Ordinal)];

    /// <inheritdoc cref="RolloutReport.Unrepaired"/>
    public List<string> ListUnrepaired() => [.. Unrepaired.Union(Waiting.Select(one => one.Id)).Order(StringComparer.Ordinal)];

    /// <summary>Returns <see cref="Reason"/>, with a warning if the repair may miss damage.</summary>
    public string? DescribeReason() => HasUncheckedChanges && ListAffected().Count > 0
        ? $"{Reason} Some changes were not compared or not stored again, so the repair may be incomplete: "
            + $"pim release show {(Damaged is [var first, ..] ? first.Version : Version)} --since {Text(StartedAt)} "
            + "lists every subscriber that the version wrote to."
        : Reason;

    /// <inheritdoc cref="RolloutReport.ResyncCommand"/>
    public string? FindResyncCommand()
    {
        List<string> ids = [.. ListAffected().Union(Misled == MisledDevices.None ? [] : Subscribers).Order(StringComparer.Ordinal)];
        return Misled == MisledDevices.All || (Misled == MisledDevices.Cohort && Steps[Step] > 0) || ids.Count >= MaximumDamaged ? "pim subscriber resync --all"
            : ids.Count > 0 ? $"pim subscriber resync {string.Join(' ', ids)}"
            : null;
    }

    /// <inheritdoc cref="RolloutReport.RevertCommands"/>
    public IReadOnlyList<string> ListRevertCommands() =>
    [
        .. Damaged.GroupBy(one => one.Version, (version, all) => Damaged.Count < MaximumDamaged
            ? $"pim release revert {version} --since {Text(all.Min(one => one.First))} --until {Text(all.Max(one => one.Last).AddMilliseconds(1))} "
                + string.Join(' ', all.Select(one => one.Id).Order(StringComparer.Ordinal))
            : $"pim release revert {version} --since {Text(all.Min(one => one.First))} --all"),
    ];

    private static string Text(DateTimeOffset time) => time.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture);
}

/// <summary>A subscriber with entries that differ from their requests.</summary>
/// <param name="Id">The subscriber.</param>
/// <param name="Version">The full version that wrote the entries.</param>
/// <param name="First">The time of the first such entry.</param>
/// <param name="Last">The time of the last one.</param>
internal sealed record DamagedSubscriber(string Id, string Version, DateTimeOffset First, DateTimeOffset Last);

/// <summary>A change that is not stored again yet.</summary>
/// <param name="Id">The subscriber.</param>
/// <param name="Request">The request id.</param>
internal sealed record WaitingRepair(string Id, Guid Request);
