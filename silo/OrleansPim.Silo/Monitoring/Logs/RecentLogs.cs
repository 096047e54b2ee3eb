namespace OrleansPim.Silo.Monitoring.Logs;

/// <summary>Keeps the newest log messages of this process in memory, for debug bundles.</summary>
/// <remarks>
/// Thread-safe. An incident repeats its symptoms, which must not push out its cause. So verbose messages never displace warnings, and a message that
/// repeats displaces only its own earlier occurrences.
/// </remarks>
internal sealed class RecentLogs(TimeProvider time)
{
    /// <summary>How many warnings and errors are kept, and how many other messages.</summary>
    public const int Capacity = 600;

    /// <summary>How many messages with one template are kept of either kind.</summary>
    public const int MaximumRepeats = 50;

    private readonly Lock _lock = new();
    private readonly List<(long Number, LogRecord Record)> _serious = [];
    private readonly List<(long Number, LogRecord Record)> _verbose = [];
    private long _count;

    /// <summary>Adds a message.</summary>
    public void Add(LogLevel level, string category, EventId id, object? state, string message, Exception? exception)
    {
        var record = LogRecord.Of(time.GetUtcNow(), level, category, id, state, message, exception);
        var kept = level >= LogLevel.Warning ? _serious : _verbose;
        bool IsRepeat((long, LogRecord Record) other) => ReferenceEquals(other.Record.Template, record.Template);
        lock (_lock)
        {
            if (kept.Count(IsRepeat) == MaximumRepeats)
                kept.RemoveAt(kept.FindIndex(IsRepeat));
            else if (kept.Count == Capacity)
                kept.RemoveAt(0);
            kept.Add((_count++, record));
        }
    }

    /// <summary>The kept messages in order. If they are too long, the oldest verbose ones are left out first.</summary>
    public string Render(TextRedactor redactor, int maximumCharacters)
    {
        List<(long Number, LogRecord Record)> wanted;
        long count;
        lock (_lock)
            (wanted, count) = ([.. Enumerable.Reverse(_serious), .. Enumerable.Reverse(_verbose)], _count);
        var lines = wanted.Select(one => (one.Number, Text: one.Record.Render(redactor)))
            .TakeWhile(line => (maximumCharacters -= line.Text.Length) >= 0).OrderBy(line => line.Number).ToList();
        return $"# {lines.Count} of {count} messages since the start. Times are UTC; {TextRedactor.Removed} marks removed text.\n"
            + string.Concat(lines.Select(line => line.Text));
    }
}
