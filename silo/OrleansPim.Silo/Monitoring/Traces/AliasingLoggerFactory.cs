using System.Text.RegularExpressions;
using OrleansPim.Replication;

namespace OrleansPim.Silo.Monitoring.Traces;

/// <summary>Replaces subscriber ids by their <see cref="LogAlias"/> in the messages of Orleans, which names grains in warnings such as that of a slow turn.</summary>
/// <remarks>Those messages lose their separate fields, which repeat the id. Thread-safe.</remarks>
internal sealed partial class AliasingLoggerFactory(LoggerFactory inner) : ILoggerFactory
{
    public void AddProvider(ILoggerProvider provider) => inner.AddProvider(provider);

    public ILogger CreateLogger(string categoryName) =>
        categoryName.StartsWith("Orleans.", StringComparison.Ordinal) ? new AliasingLogger(inner.CreateLogger(categoryName)) : inner.CreateLogger(categoryName);

    public void Dispose()
    {
        // The container disposes the inner factory.
    }

    // The types of the grains whose key is a subscriber id. An activation's id may follow the key.
    [GeneratedRegex(@"(?<=\b(subscriber|accountorders|badrelease|vaultrestore)/)[\w.@+-]+?(?=@[0-9a-f]{32}|[^\w.@+-]|$)")]
    private static partial Regex GrainKey();

    private sealed class AliasingLogger(ILogger inner) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => inner.BeginScope(state);

        public bool IsEnabled(LogLevel logLevel) => inner.IsEnabled(logLevel);

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (!IsEnabled(logLevel))
                return;
            var text = formatter(state, exception) + (exception is null ? string.Empty : $"{Environment.NewLine}{exception}");
            if (GrainKey().IsMatch(text))
                inner.Log(logLevel, eventId, GrainKey().Replace(text, key => LogAlias.Of(key.Value)), null, static (message, _) => message);
            else
                inner.Log(logLevel, eventId, state, exception, formatter);
        }
    }
}
