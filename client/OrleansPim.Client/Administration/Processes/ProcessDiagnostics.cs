namespace OrleansPim.Client.Administration;

/// <summary>One process's response to a debug request, or the reason why there is none. It contains no secrets and no subscriber data.</summary>
/// <param name="Name">Its role, host and admin port, such as <c>silo-host-8081</c>; <c>vault</c> for the vault process.</param>
/// <param name="Administration">The host and port of its admin API, if known.</param>
/// <param name="Version">Its version, if known.</param>
internal sealed record ProcessDiagnostics(string Name, string? Administration, string? Version)
{
    /// <summary>The most processes that one request reaches. The others are named as not collected.</summary>
    public const int MaximumProcesses = 100;

    /// <summary>The longest response of one process, in bytes.</summary>
    public const int MaximumLength = 2 << 20;

    /// <summary>Why the process did not respond; <see langword="null"/> if it did.</summary>
    public string? Problem { get; init; }

    /// <summary>Whether it accepts requests.</summary>
    public bool IsReady { get; init; }

    /// <summary>Its temporary log level; <see langword="null"/> while the configured levels apply.</summary>
    public LogLevelOverride? LogLevel { get; init; }

    /// <summary>Its part of a debug bundle, by file name.</summary>
    public IReadOnlyDictionary<string, string>? Files { get; init; }
}

/// <summary>A temporary log level.</summary>
/// <param name="Level">One of <see cref="Levels"/>.</param>
/// <param name="Category">The prefix of the log categories that it applies to.</param>
/// <param name="Until">When the configured levels return, by the process's clock.</param>
internal sealed record LogLevelOverride(string Level, string Category, DateTimeOffset Until)
{
    public const string DefaultCategory = "OrleansPim";
    public const int DefaultMinutes = 15;
    public const int MaximumMinutes = 1_440;

    /// <summary>Errors cannot be turned off.</summary>
    public static IReadOnlyList<string> Levels { get; } = ["trace", "debug", "information", "warning", "error"];
}
