using Microsoft.Extensions.Options;
using Microsoft.Extensions.Primitives;
using OrleansPim.Client.Administration;

namespace OrleansPim.Silo.Monitoring.Logs;

/// <summary>Overrides the configured log levels of this process for a limited time. A new override replaces the previous one.</summary>
/// <remarks>Thread-safe. It cannot log, because the logger factory depends on it.</remarks>
internal sealed class LogLevelSwitch(TimeProvider time)
    : IPostConfigureOptions<LoggerFilterOptions>, IOptionsChangeTokenSource<LoggerFilterOptions>, IDisposable
{
    private readonly Lock _lock = new();
    private volatile ConfigurationReloadToken _changed = new();
    private volatile LogLevelOverride? _current;
    private ITimer? _expiry;

    /// <summary>The override; <see langword="null"/> while the configured levels apply.</summary>
    public LogLevelOverride? Current => _current;

    /// <inheritdoc/>
    public string Name => Options.DefaultName;

    /// <summary>Sets the level of all categories that start with a prefix.</summary>
    public void Set(string level, string category, TimeSpan duration)
    {
        var wanted = new LogLevelOverride(level, category, time.GetUtcNow() + duration);
        lock (_lock)
        {
            Apply(wanted);
            _expiry = time.CreateTimer(_ => Expire(wanted), null, duration, Timeout.InfiniteTimeSpan);
        }
    }

    /// <summary>Returns to the configured levels.</summary>
    public void Reset()
    {
        lock (_lock)
            Apply(null);
    }

    /// <inheritdoc/>
    public IChangeToken GetChangeToken() => _changed;

    /// <inheritdoc/>
    public void PostConfigure(string? name, LoggerFilterOptions options)
    {
        if (_current is not { } current)
            return;

        // A rule with a longer category, or with a provider, would win over the new one.
        var providers = options.Rules.Select(rule => rule.ProviderName).Append(null).Distinct().ToList();
        foreach (var rule in options.Rules.Where(rule => rule.CategoryName?.StartsWith(current.Category, StringComparison.OrdinalIgnoreCase) == true).ToList())
            options.Rules.Remove(rule);
        foreach (var provider in providers)
            options.Rules.Add(new LoggerFilterRule(provider, current.Category, Enum.Parse<LogLevel>(current.Level, ignoreCase: true), filter: null));
    }

    /// <inheritdoc/>
    public void Dispose() => _expiry?.Dispose();

    // A timer may still fire after a newer override has disposed it.
    private void Expire(LogLevelOverride expired)
    {
        lock (_lock)
        {
            if (ReferenceEquals(_current, expired))
                Apply(null);
        }
    }

    private void Apply(LogLevelOverride? wanted)
    {
        _expiry?.Dispose();
        var previous = _changed;
        (_current, _changed) = (wanted, new ConfigurationReloadToken());
        previous.OnReload();
    }
}
