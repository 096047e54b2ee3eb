namespace OrleansPim.TestKit.Programs;

/// <summary>Timeouts for nodes on the real clock that a busy machine does not reach. Only a test about a timeout runs without them.</summary>
public static class PatientTimeouts
{
    /// <summary>The timeout for one region. A node hedges a call after one and a half times as long.</summary>
    /// <remarks>It stays below Orleans' response timeout of 30 s. The scrub also pauses this long before it repairs a lagging replica.</remarks>
    public static TimeSpan Replica { get; } = TimeSpan.FromSeconds(15);

    /// <summary>The settings as environment variables. A silo is suspected after 15 to 30 s of silence.</summary>
    public static IReadOnlyList<(string Name, string Value)> Variables { get; } =
    [
        ("Pim__Replication__ReplicaTimeout", $"{Replica}"),
        ("Pim__Membership__ProbeTimeout", "00:00:05"),
        ("Pim__Membership__MinimumProbeTimeout", "00:00:05"),
        ("Pim__Membership__MaximumProbeTimeout", "00:00:10"),
        ("Pim__Membership__MissedProbes", "3"),
    ];

    /// <summary>The same settings as command-line arguments.</summary>
    public static IReadOnlyList<string> Arguments { get; } =
        [.. Variables.Select(setting => $"--{setting.Name.Replace("__", ":", StringComparison.Ordinal)}={setting.Value}")];

    /// <summary>The additional environment variables for the region with this index, if it is an Azure container.</summary>
    public static IReadOnlyList<(string Name, string Value)> OfAzureRegion(int index) =>
        [($"Pim__Regions__{index}__Azure__NetworkTimeoutMilliseconds", $"{Replica.TotalMilliseconds}")];
}
