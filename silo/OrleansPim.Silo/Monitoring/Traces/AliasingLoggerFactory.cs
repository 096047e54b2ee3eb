using System.Text.RegularExpressions;
using OrleansPim.Replication;
using OrleansPim.Silo.Monitoring.Logs;

namespace OrleansPim.Silo.Monitoring.Traces;

/// <summary>Replaces subscriber ids by their <see cref="LogAlias"/> where Orleans names a grain, as in its warning about a slow turn.</summary>
/// <remarks>
/// Thread-safe. It covers all categories, because any code may log an exception of Orleans. A changed message loses its separate fields, which repeat the id.
/// Each message is also copied to <see cref="RecentLogs"/>, which needs those fields and does its own redaction.
/// </remarks>
internal sealed partial class AliasingLoggerFactory(LoggerFactory inner, RecentLogs? recent = null) : ILoggerFactory
{
    public void AddProvider(ILoggerProvider provider) => inner.AddProvider(provider);

    public ILogger CreateLogger(string categoryName) => new AliasingLogger(inner.CreateLogger(categoryName), categoryName, recent);

    public void Dispose()
    {
        // The container disposes the inner factory.
    }

    // The types of the grains whose key is a subscriber id. An activation's id may follow the key.
    [GeneratedRegex(@"(?<=\b(subscriber|accountorders|badrelease|vaultrestore)/)[\w.@+-]+?(?=@[0-9a-f]{32}|[^\w.@+-]|$)")]
    private static partial Regex GrainKey();

    private sealed class AliasingLogger(ILogger inner, string category, RecentLogs? recent) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => inner.BeginScope(state);

        public bool IsEnabled(LogLevel logLevel) => inner.IsEnabled(logLevel);

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (!IsEnabled(logLevel))
                return;
            var formatted = formatter(state, exception);
            recent?.Add(logLevel, category, eventId, state, formatted, exception);
            var text = formatted + (exception is null ? string.Empty : $"{Environment.NewLine}{exception}");
            if (GrainKey().IsMatch(text))
                inner.Log(logLevel, eventId, GrainKey().Replace(text, key => LogAlias.Of(key.Value)), null, static (message, _) => message);
            else
                inner.Log(logLevel, eventId, state, exception, formatter);
        }
    }
}
