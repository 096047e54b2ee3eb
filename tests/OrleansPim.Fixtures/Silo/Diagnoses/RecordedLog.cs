using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace OrleansPim.Tests.Silo.Diagnoses;

/// <summary>Keeps what is logged.</summary>
/// <param name="category">Only what is logged under names that begin so; by default of diagnoses.</param>
internal sealed class RecordedLog(string category = "OrleansPim.Silo.Diagnoses") : ILoggerProvider, ILogger
{
    /// <summary>The messages.</summary>
    public ConcurrentQueue<string> Lines { get; } = [];

    public ILogger CreateLogger(string categoryName) =>
        categoryName.StartsWith(category, StringComparison.Ordinal) ? this : Microsoft.Extensions.Logging.Abstractions.NullLogger.Instance;

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => true;

    public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
        Lines.Enqueue(formatter(state, exception));

    public void Dispose()
    {
    }
}
