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

    /// <summary>The record of a cluster that never had a rollout.</summary>
    public static Rollout None { get; } = new(Guid.Empty, RolloutState.None, "", "", [0], [], default);

    /// <summary>The index of the current step.</summary>
    public int Step { get; init; }

    /// <inheritdoc cref="RolloutReport.Reason"/>
    public string? Reason { get; init; }

    /// <inheritdoc cref="RolloutReport.Damaged"/>
    public IReadOnlyList<DamagedSubscriber> Damaged { get; init; } = [];

    /// <summary>Whether a gateway has dropped a receipt, so that <see cref="Damaged"/> may be incomplete.</summary>
    public bool HasUncheckedChanges { get; init; }

    /// <summary>Whether a record that was read has all its parts.</summary>
    public bool IsWellFormed() => this is { Version: not null, Previous: not null, Steps: not null, Subscribers: not null, Damaged: not null, Step: >= 0 }
        && Step < Steps.Count && Enum.IsDefined(State) && Damaged.All(one => one is { Id: not null, Version: not null });

    /// <summary>Whether a full version is the new one. <c>0.6.0</c> names every commit of that version, and <c>0.6.0+1a</c> those that start so.</summary>
    public bool IsNew(string version) => Version.Length > 0 && version.StartsWith(Version, StringComparison.Ordinal)
        && (version.Length == Version.Length || version[Version.Length] == '+' || Version.Contains('+', StringComparison.Ordinal));

    /// <summary>Returns the record after the automatic check has found a fault; the same object if the record already says so.</summary>
    public Rollout WithFault(string reason, IEnumerable<DamagedSubscriber> found)
    {
        var merged = Damaged.Concat(found)
            .GroupBy(one => (one.Id, one.Version), (_, all) => all.First() with { First = all.Min(one => one.First), Last = all.Max(one => one.Last) })
            .Take(MaximumDamaged).ToList();
        if (State == RolloutState.None || (Reason is not null && merged.SequenceEqual(Damaged)))
            return this;
        return this with { State = State == RolloutState.Running ? RolloutState.Stopped : State, Reason = Reason ?? reason, Damaged = merged };
    }

    /// <summary>Returns <see cref="Reason"/>, with a warning if the revert commands may miss damage.</summary>
    public string? DescribeReason() => HasUncheckedChanges && Damaged is [var first, ..]
        ? $"{Reason} Some changes were not compared, so the revert may be incomplete: pim release show {first.Version} --since {Text(StartedAt)} "
            + "lists every subscriber that the version wrote to."
        : Reason;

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
