using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace OrleansPim.Tests.Gateway.EndToEnd;

/// <summary>Keeps what the gateway logs as an operator sees it by default: from information up.</summary>
internal sealed class GatewayLog(string? category = null) : ILoggerProvider
{
    private readonly string[] _prefixes = category is null
        ? ["OrleansPim.Gateway", "OrleansPim.Outbound", "OrleansPim.Portal"]
        : [category, "OrleansPim.Portal"];

    private readonly ConcurrentQueue<string> _lines = new();

    public IReadOnlyList<string> Lines => [.. _lines];

    public ILogger CreateLogger(string categoryName) =>
        _prefixes.Any(prefix => categoryName.StartsWith(prefix, StringComparison.Ordinal)) ? new Logger(_lines) : NullLogger.Instance;

    public void Dispose()
    {
        // Nothing is held but lines.
    }

    private sealed class Logger(ConcurrentQueue<string> lines) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Information;

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (IsEnabled(logLevel))
                lines.Enqueue(formatter(state, exception));
        }
    }
}
