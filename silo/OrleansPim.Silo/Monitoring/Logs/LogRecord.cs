using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Text.RegularExpressions;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Seals;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Silo.Monitoring.Logs;

/// <summary>A log message in memory. Its template and its values are kept apart, so that a bundle shows only the values that are safe.</summary>
internal sealed partial class LogRecord
{
    private const string TemplateField = "{OriginalFormat}";
    private const int MaximumCharacters = 2_000;
    private const int MaximumValueCharacters = 600;
    private const int MaximumValues = 16;
    private const int MaximumExceptions = 3;
    private const int MaximumFrames = 5;

    /// <summary>The string values of our own messages that come from the program and never from a request.</summary>
    private static readonly HashSet<string> SafeFields = ["Task", "Kind", "Release", "Route", "Setting", "Failure", "Needed"];

    private readonly List<Value> _values = [];
    private readonly List<(Value Message, Value Frames)> _exceptions = [];
    private readonly string _heading;
    private int _room = MaximumCharacters;

    private LogRecord(DateTimeOffset at, LogLevel level, string category, EventId id, string template) =>
        (_heading, Template) = (string.Create(CultureInfo.InvariantCulture, $"{at.UtcDateTime:yyyy-MM-dd HH:mm:ss.fff} {level} {category}[{id.Id}]"), template);

    /// <summary>The message's template, a literal of the program.</summary>
    public string Template { get; }

    /// <summary>Copies a message, up to a fixed size.</summary>
    public static LogRecord Of(DateTimeOffset at, LogLevel level, string category, EventId id, object? state, string message, Exception? exception)
    {
        var fields = (state as IEnumerable<KeyValuePair<string, object?>>)?.ToList() ?? [];

        // A template that was built at run time may contain anything.
        var template = fields.Find(field => field.Key == TemplateField).Value is string text && TextRedactor.IsLiteral(text) ? text : null;
        var record = new LogRecord(at, level, category, id, template ?? "{Message}");
        var isOurs = category.StartsWith(nameof(OrleansPim), StringComparison.Ordinal);
        foreach (var (name, value) in template is null ? [new("Message", message)] : fields.Where(field => field.Key != TemplateField).Take(MaximumValues))
        {
            var safe = isOurs && SafeFields.Contains(name) ? value as string ?? SafeText(value) : SafeText(value);
            record._values.Add(record.Take(name, safe ?? value?.ToString() ?? string.Empty, safe is not null));
        }

        for (; exception is not null && record._exceptions.Count < MaximumExceptions; exception = exception.InnerException)
            record._exceptions.Add((record.Take($"{exception.GetType()}", exception.Message, isSafe: false), record.Take("", Frames(exception), isSafe: true)));
        return record;
    }

    /// <summary>The message for a bundle: one line, and indented lines for its exceptions.</summary>
    public string Render(TextRedactor redactor)
    {
        string Show(Value? value) => value is null ? TextRedactor.Removed : (value.IsSafe ? value.Text : redactor.Redact(value.Text)).ReplaceLineEndings(" ");
        var message = Field().Replace(Template, field => Show(_values.Find(value => value.Name == field.Groups[1].Value))).ReplaceLineEndings(" ");
        return $"{_heading} {message}\n" + string.Concat(_exceptions.Select(one => $"    {one.Message.Name}: {Show(one.Message)}\n{one.Frames.Text}"));
    }

    private Value Take(string name, string text, bool isSafe)
    {
        var length = Math.Min(text.Length, Math.Min(_room, MaximumValueCharacters));
        _room -= length;
        return new Value(name, length == text.Length ? text : text[..length] + (name.Length == 0 ? "\n" : TextRedactor.Removed), isSafe);
    }

    // The types that cannot hold a secret or subscriber data. A ledger id prints as a pseudonym.
    private static string? SafeText(object? value) => value switch
    {
        DateTimeOffset at => at.ToString("u", CultureInfo.InvariantCulture),
        bool or int or uint or long or ulong or double or Enum or TimeSpan or DateTime or Guid or Type or SiloAddress or GrainType
            or RegionName or StoreIncarnation or RecordKeyId or LedgerId => Convert.ToString(value, CultureInfo.InvariantCulture),
        RegisterName register => SafeText(register.Key),

        // Without the third part, which is the hash of the content.
        BlobKey key => string.Join('/', key.ToString().Split('/').Take(2)),
        IPAddress or EndPoint => TextRedactor.Removed,
        _ => null,
    };

    // The frames are built from method metadata, because an exception can put any text into its StackTrace property.
    private static string Frames(Exception exception) => string.Concat(new StackTrace(exception, fNeedFileInfo: false).GetFrames()
        .Select(frame => frame.GetMethod())
        .Where(method => method?.DeclaringType?.Namespace is { } space && !space.StartsWith("System.Runtime", StringComparison.Ordinal))
        .Take(MaximumFrames).Select(method => $"      at {method!.DeclaringType!.FullName}.{method.Name}\n"));

    [GeneratedRegex(@"\{([^{}:,]+)[^{}]*\}")]
    private static partial Regex Field();

    private sealed record Value(string Name, string Text, bool IsSafe);
}
