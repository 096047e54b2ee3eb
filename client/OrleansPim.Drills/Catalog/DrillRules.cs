namespace OrleansPim.Drills.Catalog;

/// <summary>Validates a drill definition, so that the author of a custom drill gets an error before any fault is injected.</summary>
internal static class DrillRules
{
    private const int MaximumName = 40;
    private const int MaximumSeconds = 1_800;
    private const int MaximumPulses = 20;
    private const int MaximumCrowd = 1_000;
    private const int MaximumShards = 8;
    private const int MaximumColdSubscribers = 10;
    private const int MaximumDelay = 1_500;
    private const int MaximumDevicePause = 1_000;

    /// <summary>With a shorter delay of the quorum, a cold request cannot be told from one that is served from memory.</summary>
    private const int MinimumQuorumDelay = 20;

    private static readonly string[] Faults =
    [
        "latency", "blackhole", "errors", "full", "fsync", "denied", "corruption", "forgery", "wipe", "rollback", "loss", "kill", "hang", "clock", "rival",
        "upgrade", "release", "total", "forged", "rubbish", "insider", "heap", "overload", "neighbour", "provider", "rollout", "partition",
    ];

    /// <summary>The faults that only last, while the others have steps of their own or end with a repair.</summary>
    private static readonly string[] LastingFaults = ["blackhole", "errors", "full", "fsync", "denied", "kill", "hang", "partition"];

    private static readonly string[] Defects = ["good", "overwrite", "delete", "fail", "rare", "slow"];

    /// <summary>Finds the first error in a definition.</summary>
    /// <returns>The error message; <see langword="null"/> if the definition is valid.</returns>
    public static string? FindFault(DrillDefinition drill)
    {
        var injection = drill.Injection;
        if (drill.Name.Length is 0 or > MaximumName || drill.Name.Any(letter => !char.IsAsciiLetterLower(letter) && !char.IsAsciiDigit(letter) && letter != '-'))
            return $"A drill's name must have 1 to {MaximumName} characters from a-z, 0-9 and -.";
        if (!Faults.Contains(injection.Fault))
            return $"Unknown fault '{injection.Fault}'. Available faults: {string.Join(", ", Faults)}.";
        if (injection.Seconds is < 1 or > MaximumSeconds || drill.SteadyState.Seconds is < 1 or > MaximumSeconds)
            return $"The steady state and the fault must each last 1 to {MaximumSeconds} s.";
        if (drill.SteadyState.PauseMilliseconds is < 1 or > MaximumDevicePause)
            return $"The steady state's pauseMilliseconds must be 1 to {MaximumDevicePause}.";
        if (injection.Pulses is < 1 or > MaximumPulses || injection.PauseSeconds is < 0 or > MaximumSeconds)
            return $"A fault must have 1 to {MaximumPulses} pulses, at most {MaximumSeconds} s apart.";
        if (injection.Regions is not (1 or 2))
            return "A fault must affect one or two regions at a time.";
        if (injection.NeedsProviders && injection is not { Regions: 1, Pulses: 1 })
            return "The loss of a provider must affect one region and have exactly one pulse.";
        if (injection.Fault == "clock" && injection.OffsetsSeconds?.Count != injection.Pulses)
            return "A clock fault needs one offset for each pulse.";
        if (injection.Fault is "release" or "rubbish" or "insider" && injection.Blobs is not > 0)
            return "Faults that simulate a bad version or an insider need blobs to damage.";
        if (injection.NeedsSmallNode && injection is not { Subscribers: > 0 and <= MaximumCrowd, Pulses: 1 })
            return $"A crowd must have 1 to {MaximumCrowd} subscribers and exactly one pulse.";
        if (injection.Fault == "rollout" && (injection is not { Subscribers: > 0 and <= MaximumCrowd, Defects: { } defects }
            || defects.Count != injection.Pulses || defects.Except(Defects).Any()))
        {
            return $"A rollout needs 1 to {MaximumCrowd} subscribers, and for each pulse one defect from {string.Join(", ", Defects)}.";
        }

        if (injection.DelaysMilliseconds is { } delays && (injection is not { Fault: "latency", Regions: 1, Subscribers: > 0 and <= MaximumColdSubscribers }
            || delays.Count != injection.Pulses
            || !delays.All(pulse => pulse is [>= 0, >= MinimumQuorumDelay, <= MaximumDelay] && pulse.SequenceEqual(pulse.Order()))))
        {
            return $"Delays belong to the fault latency with 1 to {MaximumColdSubscribers} subscribers. "
                + $"Each pulse needs three in ascending order, from 0 to {MaximumDelay} ms; the second must be at least {MinimumQuorumDelay} ms.";
        }

        if (injection is { IsTotalLoss: true, Subscribers: not null } and not { Subscribers: > 0 and <= MaximumCrowd, Pulses: 1 })
            return $"A total loss with realistic subscribers must have 1 to {MaximumCrowd} of them and exactly one pulse.";
        if (injection.Shards is { } shards && !(injection.IsTotalLoss && shards is >= 2 and <= MaximumShards && injection.Subscribers >= shards))
            return $"Only a total loss can have shards. It must have 2 to {MaximumShards}, and at least as many realistic subscribers.";
        if (injection.EnoughWrites is { } writes && (writes < 1 || !LastingFaults.Contains(injection.Fault)))
            return $"enoughWrites must be at least 1, and needs one of the faults {string.Join(", ", LastingFaults)}.";
        if (drill.Monitoring is { HoldSeconds: < 1 or > MaximumSeconds })
            return $"The monitoring section's holdSeconds must be 1 to {MaximumSeconds}.";
        if (drill.Monitoring is { } monitoring && string.IsNullOrWhiteSpace(monitoring.Reason))
            return "The monitoring section must give the reason why the fault pages, or why it does not.";
        if (FindUnknownAlerts(drill) is [_, ..] unknown)
            return $"Unknown alert '{string.Join("', '", unknown)}'. Available alerts: {string.Join(", ", ShippedAlerts.Names)}.";
        return drill.Criteria is { EqualWithinSeconds: > 0, RecoveredWithinSeconds: > 0 } ? null : "The time limits in the criteria must be greater than 0.";
    }

    // An alert that does not exist never fires, so it would pass as silent.
    private static List<string> FindUnknownAlerts(DrillDefinition drill)
    {
        var named = drill.Alerts.Concat(drill.PendingAlerts ?? []).Concat(drill.SilentAlerts ?? []).Concat(drill.Monitoring?.Pages ?? []);
        return [.. named.Except(ShippedAlerts.Names, StringComparer.Ordinal)];
    }
}
