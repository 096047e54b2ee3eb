using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Json;
using NodaTime;
using OrleansPim.Formats.Editing;
using OrleansPim.Formats.Fields;
using OrleansPim.Formats.Rfc5545ICalendar;
using static OrleansPim.Formats.ForeignFiles.GoogleJson;

namespace OrleansPim.Formats.ForeignFiles;

/// <summary>Reads <c>Tasks.json</c> of Google Takeout: task lists, each with its tasks.</summary>
/// <remarks>Each occurrence of a repeating task is a task of its own there, and stays one. One more task continues the series after the last of them.</remarks>
internal static class GoogleTasks
{
    /// <summary>How many bytes from the start of a file <see cref="IsStart"/> needs.</summary>
    public const int StartLength = 4 * 1024;

    /// <summary>The longest task, in bytes. Google limits a note to 8,192 characters.</summary>
    private const int MaximumTaskLength = 256 * 1024;

    /// <summary>The most zones in which a due time is compared with midnight.</summary>
    private const int MaximumZones = 8;

    private static readonly JsonDocumentOptions Options = new() { AllowTrailingCommas = true };

    /// <summary>Whether a file begins like this format. Its name and folder depend on the account's language.</summary>
    public static bool IsStart(ReadOnlySpan<byte> start) => start.TrimStart("\uFEFF \t\r\n"u8) is [(byte)'{', ..] && start.IndexOf("\"tasks#task"u8) >= 0;

    /// <summary>The memory that a file takes while it is read, in bytes: itself, the titles and ids of its series, and the position of each task.</summary>
    public static long CostOf(int length)
    {
        const long Copies = 3, PerTask = 256;
        return (Copies * length) + (PerTask * Math.Min(length / "{},".Length, CalendarFile.MaximumComponents));
    }

    /// <param name="file">The whole file, in UTF-8.</param>
    /// <param name="reportLostRepetition">Gets the title of each series that cannot be continued.</param>
    /// <param name="zone">The subscriber's zone, if it is known. Only the schedules of repeating tasks name one.</param>
    /// <exception cref="ContentFormatException">The file is truncated or malformed. The tasks before that point are returned first.</exception>
    public static IEnumerable<GoogleTask> Read(ReadOnlyMemory<byte> file, Action<string> reportLostRepetition, DateTimeZone? zone = null)
    {
        var (parts, series) = (new List<Part>(), new Dictionary<string, Series>(StringComparer.Ordinal));
        file = file.Span.StartsWith("\uFEFF"u8) ? file["\uFEFF"u8.Length..] : file;
        var isComplete = TryFindParts(file.Span, parts);
        var zones = parts.Where(part => part.IsRecurrence).Select(part => ZoneOf(file[part.Range])).Append(zone).OfType<DateTimeZone>()
            .DistinctBy(one => one.Id).Take(MaximumZones).ToList();
        foreach (var part in parts.Where(part => !part.IsRecurrence))
            yield return Convert(part.List.Title, file[part.Range], series, zones);
        var budget = new StepBudget(StepBudget.ForRequest);
        foreach (var part in parts.Where(part => part.IsRecurrence && isComplete))
        {
            if (Continue(part.List.Title, file[part.Range], series, budget) is { } task)
                yield return task;
        }

        foreach (var lost in series.Values.Where(one => !one.Template.IsEmpty))
            reportLostRepetition(lost.Title);
        if (!isComplete)
            throw CutOffFile.Refusal([]);
    }

    /// <summary>Finds only positions, because a parsed document takes many times the memory of its text.</summary>
    private static bool TryFindParts(ReadOnlySpan<byte> file, List<Part> parts)
    {
        const int ListDepth = 2, TaskDepth = 4;
        var json = new Utf8JsonReader(file, new JsonReaderOptions { AllowTrailingCommas = true });
        var (list, isRecurrence) = (new TaskList(), false);
        try
        {
            while (json.Read())
            {
                if (json is { TokenType: JsonTokenType.StartObject, CurrentDepth: ListDepth })
                {
                    list = new TaskList();
                }
                else if (json is { TokenType: JsonTokenType.StartObject, CurrentDepth: TaskDepth })
                {
                    if (parts.Count == CalendarFile.MaximumComponents)
                        throw new ContentFormatException($"A file may contain at most {CalendarFile.MaximumComponents} events and tasks.");
                    var start = (int)json.TokenStartIndex;
                    json.Skip();
                    parts.Add(new Part(list, start..(int)json.BytesConsumed, isRecurrence));
                }
                else if (json.TokenType == JsonTokenType.PropertyName && (json.ValueTextEquals("items"u8) || json.ValueTextEquals("recurrences"u8)))
                {
                    isRecurrence = json.ValueTextEquals("recurrences"u8);
                }
                else if (json.TokenType == JsonTokenType.PropertyName)
                {
                    var isTitle = json.CurrentDepth == ListDepth + 1 && json.ValueTextEquals("title"u8);
                    json.Skip();
                    if (isTitle && json.TokenType == JsonTokenType.String)
                        list.Title = CalendarFile.CleanName(json.GetString());
                }
            }

            return true;
        }
        catch (Exception exception) when (exception is JsonException or InvalidOperationException)
        {
            return false;
        }
    }

    private static DateTimeZone? ZoneOf(ReadOnlyMemory<byte> source)
    {
        if (source.Length > MaximumTaskLength)
            return null;
        using var recurrence = JsonDocument.Parse(source, Options);
        try
        {
            return DatabaseClock.Find(TextOf(Find(recurrence.RootElement, "schedule"), "time_zone"))?.Zone;
        }
        catch (InvalidOperationException)
        {
            return null;
        }
    }

    private static GoogleTask Convert(string? list, ReadOnlyMemory<byte> source, Dictionary<string, Series> series, List<DateTimeZone> zones)
    {
        if (source.Length > MaximumTaskLength)
            return new GoogleTask(list, string.Empty, null) { Error = $"A task is limited to {MaximumTaskLength} bytes." };
        using var document = JsonDocument.Parse(source, Options);
        var (task, title) = (document.RootElement, string.Empty);
        try
        {
            title = TextOf(task, "title");
            var body = IsSet(task, "deleted") ? null : Write(task, title, source.Span, zones);
            if (TextOf(task, "task_recurrence_id") is { Length: > 0 } id)
                (series.GetValueOrDefault(id) ?? (series[id] = new Series())).Add(DueTimeOf(task), title, body is null ? default : source);
            return new GoogleTask(list, title, body);
        }
        catch (Exception exception) when (exception is FormatException or InvalidOperationException)
        {
            return new GoogleTask(list, title, null) { Error = exception is FormatException ? exception.Message : "The text is not valid Unicode." };
        }
    }

    /// <summary>Creates the task that continues a series. A series leaves the dictionary unless its repetition is lost.</summary>
    private static GoogleTask? Continue(string? list, ReadOnlyMemory<byte> source, Dictionary<string, Series> series, StepBudget budget)
    {
        if (source.Length > MaximumTaskLength)
            return null;
        using var recurrence = JsonDocument.Parse(source, Options);
        try
        {
            var id = TextOf(recurrence.RootElement, "id");
            if (series.GetValueOrDefault(id) is not { Template.IsEmpty: false, Last: { } last } known)
                return null;
            using var template = JsonDocument.Parse(known.Template, Options);
            var (task, rest) = (template.RootElement, GoogleSchedule.FindRest(recurrence.RootElement, last, budget.NewForObject()));
            var body = rest is null ? null : TaskEdit.Create(
                UidOf($"series {id}")!,
                (TimeOf(task, "updated") ?? DateTimeOffset.UnixEpoch).UtcDateTime,
                rest with { Title = known.Title, Note = NoteOf(task), Priority = IsSet(task, "starred") ? Priority.High : Priority.None }).Body;
            series.Remove(id);
            return body is null ? null : new GoogleTask(list, known.Title, body);
        }
        catch (Exception exception) when (exception is FormatException or InvalidOperationException)
        {
            return null;
        }
    }

    private static string NoteOf(JsonElement task) =>
        string.Join('\n', ListOf(task, "links").Select(link => TextOf(link, "link")).Prepend(TextOf(task, "notes")).Where(text => text.Length > 0));

    private static byte[] Write(JsonElement task, string title, ReadOnlySpan<byte> source, List<DateTimeZone> zones)
    {
        var isDone = TextOf(task, "status") == "completed";
        var (updated, created) = (TimeOf(task, "updated"), TimeOf(task, "created"));
        (string Name, string? Value)[] lines =
        [
            ("UID", UidOf(TextOf(task, "id")) ?? ForeignUid.Of(source)),
            ("DTSTAMP", Format(updated ?? created ?? DateTimeOffset.UnixEpoch)),
            ("CREATED", Format(created)),
            ("LAST-MODIFIED", Format(updated)),
            ("SUMMARY", LineText.Escape(title)),
            ("DESCRIPTION", LineText.Escape(NoteOf(task))),
            DueOf(task, zones),
            ("PRIORITY", IsSet(task, "starred") ? "1" : null),
            ("RELATED-TO;RELTYPE=PARENT", UidOf(TextOf(task, "parent"))),
            ("STATUS", isDone ? "COMPLETED" : "NEEDS-ACTION"),
            ("COMPLETED", isDone ? Format(TimeOf(task, "completed") ?? updated) : null),
        ];
        var output = new ArrayBufferWriter<byte>();
        ContentLineWriter.Write(output, "BEGIN:VCALENDAR\r\nVERSION:2.0\r\nPRODID:-//OrleansPim//Google Tasks//EN\r\nBEGIN:VTODO");
        foreach (var (name, value) in lines.Where(line => !string.IsNullOrEmpty(line.Value)))
            ContentLineWriter.WriteFolded(output, $"{name}:{value}");
        ContentLineWriter.Write(output, "END:VTODO\r\nEND:VCALENDAR");
        return output.WrittenSpan.ToArray();
    }

    /// <summary>Newer exports have the time in <c>scheduled_time</c>.</summary>
    private static DateTimeOffset? DueTimeOf(JsonElement task) => TimeOf(task, "due")
        ?? ListOf(task, "scheduled_time").OrderByDescending(time => IsSet(time, "current")).Select(time => TimeOf(time, "start")).FirstOrDefault();

    /// <summary>Google writes a day as midnight, in UTC or in its owner's zone.</summary>
    private static (string Name, string? Value) DueOf(JsonElement task, List<DateTimeZone> zones)
    {
        var due = DueTimeOf(task);
        due = due?.TimeOfDay == TimeSpan.Zero ? due : due?.ToUniversalTime();
        if (due is { TimeOfDay.Ticks: > 0, Year: > 1_900 and < 9_000 } time)
        {
            due = zones.Select(zone => Instant.FromDateTimeOffset(time).InZone(zone).ToDateTimeOffset())
                .FirstOrDefault(local => local.TimeOfDay == TimeSpan.Zero, time);
        }

        return due is { TimeOfDay.Ticks: 0 } day ? ("DUE;VALUE=DATE", day.ToString("yyyyMMdd", CultureInfo.InvariantCulture)) : ("DUE", Format(due));
    }

    private static string? UidOf(string id) => id.Length == 0 ? null : ForeignUid.Of(Encoding.UTF8.GetBytes($"Google task {id}"));

    private static string? Format(DateTimeOffset? time) => time?.UtcDateTime.ToString("yyyyMMdd'T'HHmmss'Z'", CultureInfo.InvariantCulture);

    /// <summary>The title of a list may follow its tasks.</summary>
    private sealed class TaskList
    {
        public string? Title { get; set; }
    }

    private readonly record struct Part(TaskList List, Range Range, bool IsRecurrence);

    /// <summary>The exported occurrences of a repeating task.</summary>
    private sealed class Series
    {
        private DateTimeOffset? _templateDue;

        /// <summary>When the last one is due, even if it was deleted.</summary>
        public DateTimeOffset? Last { get; private set; }

        /// <summary>The JSON of the last one that was not deleted; empty if all were.</summary>
        public ReadOnlyMemory<byte> Template { get; private set; }

        public string Title { get; private set; } = string.Empty;

        public void Add(DateTimeOffset? due, string title, ReadOnlyMemory<byte> source)
        {
            Last = Nullable.Compare(due, Last) > 0 ? due : Last;
            if (!source.IsEmpty && Nullable.Compare(due, _templateDue) >= 0)
                (_templateDue, Title, Template) = (due, title, source);
        }
    }
}
