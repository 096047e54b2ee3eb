using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging;
using OrleansPim.Contracts.Limits;

namespace OrleansPim.Client.Checks;

/// <summary>Counts and logs the results that an independent check of the library or the gateway withheld. Each is a bug in the running version.</summary>
/// <remarks>Thread-safe; one for a process.</remarks>
internal sealed partial class FailedChecks
{
    /// <summary>The route of a call that serves no request of the gateway.</summary>
    public const string Library = "the client library";

    /// <summary>A bad version may fail every request, and must not fill the log.</summary>
    private const int LogsPerMinute = 60;

    private readonly Counter<long> _failures;
    private readonly KeyedCounter<bool> _logged;
    private readonly ILogger _logger;
    private long _count;

    public FailedChecks(Meter meter, TimeProvider time, ILogger logger)
    {
        (_logged, _logger) = (new(TimeSpan.FromMinutes(1), capacity: 1, time), logger);
        _failures = meter.CreateCounter<long>("pim.failed_checks", description: "Results that were withheld because an independent check disagreed.");

        // Every series starts at zero, so that the first failure is an increase.
        foreach (var kind in Enum.GetValues<CheckKind>())
            _failures.Add(0, Label(kind));
    }

    /// <summary>How many checks have failed in this process.</summary>
    public long Count => Interlocked.Read(ref _count);

    /// <summary>The exception that replaces a withheld result.</summary>
    public static UnavailableException ExceptionOf(string finding) =>
        new($"An independent check failed, and the result was withheld: {finding}.") { IsFailedCheck = true };

    /// <summary>Counts and logs a failed check.</summary>
    /// <param name="kind">The check.</param>
    /// <param name="subscriber">Whose request it was.</param>
    /// <param name="route">The request's method and route pattern.</param>
    /// <param name="finding">A constant text that says what differed.</param>
    /// <returns>The exception for the caller.</returns>
    public UnavailableException Report(CheckKind kind, SubscriberId subscriber, string route, string finding)
    {
        _failures.Add(1, Label(kind));
        Interlocked.Increment(ref _count);
        if (_logged.TryTake(true, LogsPerMinute))
            LogFailed(kind, route, subscriber.Value, finding);
        return ExceptionOf(finding);
    }

    private static KeyValuePair<string, object?> Label(CheckKind kind) => new("reason", kind.ToString().ToLowerInvariant());

    // The message writes the subscriber as a grain key (subscriber/ID), because a node's log replaces ids in that form with pseudonyms.
    [LoggerMessage(8010, LogLevel.Error, "The {Kind} check failed in {Route} for subscriber/{Subscriber}: {Failure}. This is a bug: roll this version back.")]
    private partial void LogFailed(CheckKind kind, string route, string subscriber, string failure);
}

/// <summary>What a check protects.</summary>
internal enum CheckKind
{
    /// <summary>The members of a collection or of a DAV home (the list of collections), and the report that one is missing.</summary>
    Listing = 1,

    /// <summary>The changes since a sync token, and the next token.</summary>
    Sync = 2,

    /// <summary>The bytes of an item that is read.</summary>
    Body = 3,

    /// <summary>The bytes and conditions of a change, and its result.</summary>
    Change = 4,
}
