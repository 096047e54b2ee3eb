namespace OrleansPim.Silo.Processes;

/// <summary>The heartbeat of a process. Only <see cref="HasFailedCheck"/> changes while the process runs.</summary>
/// <param name="Role">Its role, as settings write it.</param>
/// <param name="Host">The name of its machine or pod.</param>
/// <param name="Administration">The URL of its admin API.</param>
/// <param name="Phones">The URL that it serves phones on; <see langword="null"/> unless it serves them.</param>
/// <param name="Release">Its release.</param>
/// <param name="StartedAt">When it started, by its own clock.</param>
[GenerateSerializer, Immutable, Alias("pim.ProcessNote")]
internal sealed record ProcessNote(
    [property: Id(0)] string Role,
    [property: Id(1)] string Host,
    [property: Id(2)] string? Administration,
    [property: Id(3)] string? Phones,
    [property: Id(4)] string Release,
    [property: Id(5)] DateTimeOffset StartedAt)
{
    /// <summary>Its address in the cluster, if it is a silo.</summary>
    [Id(6)]
    public SiloAddress? Silo { get; init; }

    /// <summary>Whether it is a gateway that reports its graceful stop. Only such a gateway counts as missing when its heartbeats end.</summary>
    [Id(7)]
    public bool SaysGoodbye { get; init; }

    /// <summary>The newest blob format that its release knows; 0 from releases before 0.3.0.</summary>
    [Id(8)]
    public uint BlobFormat { get; init; }

    /// <summary>Its findings for the production checklist, as JSON; <see langword="null"/> if it or the list's silo is older than 0.4.0.</summary>
    [Id(9)]
    public string? Findings { get; init; }

    /// <summary>The version of its time zone data; <see langword="null"/> if it or the list's silo is older than 0.5.0.</summary>
    [Id(10)]
    public string? TimeZones { get; init; }

    /// <summary>The id of its observer for debug requests; <see langword="null"/> if it or the list's silo is older than 0.5.0.</summary>
    [Id(11)]
    public string? DebugAgent { get; init; }

    /// <summary>The number of regions in its settings; <see langword="null"/> if it or the list's silo is older than 0.5.0.</summary>
    [Id(12)]
    public int? Regions { get; init; }

    /// <summary>The id of its first integrity key; empty if it has none, and <see langword="null"/> if it or the list's silo is older than 0.6.0.</summary>
    [Id(13)]
    public string? FirstKey { get; init; }

    /// <summary>Whether one of its checks has recently withheld a result. The list moves this flag to the <see cref="ProcessSighting"/>.</summary>
    [Id(14)]
    public bool HasFailedCheck { get; init; }
}
