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
/// <remarks>Each occurrence of a repeating task is a task of its own there. The completed ones stay so; the open ones become one task.</remarks>
internal static class GoogleTasks
{
    /// <summary>How many bytes from the start of a file <see cref="IsStart"/> needs.</summary>
    public const int StartLength = 4 * 1024;

    /// <summary>The longest task, in bytes. Google limits a note to 8,192 characters.</summary>
    private const int MaximumTaskLength = 256 * 1024;

    /// <summary>The most zones that are tried to recognize a due time as local midnight, which stands for a whole day.</summary>
    private const int MaximumZones = 8;

    private static readonly JsonDocumentOptions Options = new() { AllowTrailingCommas = true };

    /// <summary>Whether a file begins like this format. Its name and folder depend on the account's language.</summary>
    public static bool IsStart(ReadOnlySpan<byte> start) => start.TrimStart("\uFEFF \t\r\n"u8) is [(byte)'{', ..] && start.IndexOf("\"tasks#task"u8) >= 0;

    /// <summary>The memory that a file takes while it is read, in bytes: itself, the texts and ids of its series, and the position of each task.</summary>
    public static long CostOf(int length)
    {
        const long Copies = 3, PerTask = 256;
        return (Copies * length) + (PerTask * Math.Min(length / "{},".Length, CalendarFile.MaximumComponents));
    }

    /// <param name="file">The whole file, in UTF-8.</param>
    /// <param name="now">The time of the import, which decides when a repeating task is due next.</param>
    /// <param name="reportLostRepetition">Gets the title of each series that cannot be continued.</param>
    /// <param name="zone">The subscriber's zone, if it is known. Only the schedules of repeating tasks name one.</param>
    /// <exception cref="ContentFormatException">The file is truncated or malformed. The tasks before that point are returned first.</exception>
    public static IEnumerable<GoogleTask> Read(ReadOnlyMemory<byte> file, DateTimeOffset now, Action<string> reportLostRepetition, DateTimeZone? zone = null)
    {
        var (parts, series) = (new List<Part>(), new Dictionary<string, GoogleSeries>(StringComparer.Ordinal));
        file = file.Span.StartsWith("\uFEFF"u8) ? file["\uFEFF"u8.Length..] : file;
        var isComplete = TryFindParts(file.Span, parts);
        var zones = parts.Where(part => part.IsRecurrence).Select(part => ZoneOf(file[part.Range])).Append(zone).OfType<DateTimeZone>()
            .DistinctBy(one => one.Id).Take(MaximumZones).ToList();
        foreach (var part in parts.Where(part => !part.IsRecurrence))
        {
            if (Convert(part.List.Title, file[part.Range], series, zones) is { } task)
                yield return task;
        }

        var budget = new StepBudget(StepBudget.ForRequest);
        foreach (var part in parts.Where(part => part.IsRecurrence && isComplete))
        {
            if (Continue(file[part.Range], series, now, budget) is { } task)
                yield return task;
        }

        foreach (var one in series.Values)
        {
            var kept = one.FindKept(now);
            foreach (var open in one.Open)
                yield return kept.Contains(open) ? Convert(open.List, open.Source, null, zones)! : new(open.List, open.Title, null) { IsMerged = true };
            if (one is { HasSchedule: false, Newest: { } newest })
                reportLostRepetition(newest.Title);
        }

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

    /// <returns><see langword="null"/> for an open occurrence of a repeating task, which waits in its series.</returns>
    private static GoogleTask? Convert(string? list, ReadOnlyMemory<byte> source, Dictionary<string, GoogleSeries>? series, List<DateTimeZone> zones)
    {
        if (source.Length > MaximumTaskLength)
            return new GoogleTask(list, string.Empty, null) { Error = $"A task is limited to {MaximumTaskLength} bytes." };
        using var document = JsonDocument.Parse(source, Options);
        var (task, title) = (document.RootElement, string.Empty);
        try
        {
            title = TextOf(task, "title");
            var converted = new GoogleTask(list, title, IsSet(task, "deleted") ? null : Write(task, title, source.Span, zones));
            if (series is null || TextOf(task, "task_recurrence_id") is not { Length: > 0 } id)
                return converted;
            var (own, due) = (series.GetValueOrDefault(id) ?? (series[id] = new GoogleSeries()), DueTimeOf(task));
            if (converted.Body is not null)
                own.Add(new GoogleOccurrence(list, title, NoteOf(task), due, source), IsDone(task));
            else if (due is not null)
                own.Deleted.Add(due.Value);
            return converted.Body is null || IsDone(task) ? converted : null;
        }
        catch (Exception exception) when (exception is FormatException or InvalidOperationException)
        {
            return new GoogleTask(list, title, null) { Error = exception is FormatException ? exception.Message : "The text is not valid Unicode." };
        }
    }

    /// <summary>Creates the task that continues a series, and records in the series whether that was possible.</summary>
    private static GoogleTask? Continue(ReadOnlyMemory<byte> source, Dictionary<string, GoogleSeries> series, DateTimeOffset now, StepBudget budget)
    {
        if (source.Length > MaximumTaskLength)
            return null;
        using var recurrence = JsonDocument.Parse(source, Options);
        try
        {
            var id = TextOf(recurrence.RootElement, "id");
            if (series.GetValueOrDefault(id) is not { HasSchedule: false, Newest: { } newest } known)
                return null;
            using var template = JsonDocument.Parse(newest.Source, Options);
            var (task, rest) = (template.RootElement, GoogleSchedule.FindRest(recurrence.RootElement, known, now, budget.NewForObject()));
            var body = rest is null ? null : TaskEdit.Create(
                UidOf($"series {id}")!,
                (TimeOf(task, "updated") ?? DateTimeOffset.UnixEpoch).UtcDateTime,
                rest with { Title = newest.Title, Note = newest.Note, Priority = IsSet(task, "starred") ? Priority.High : Priority.None }).Body;
            (known.HasSchedule, known.IsContinued) = (true, body is not null);
            return body is null ? null : new GoogleTask(newest.List, newest.Title, body);
        }
        catch (Exception exception) when (exception is FormatException or InvalidOperationException)
        {
            return null;
        }
    }

    private static bool IsDone(JsonElement task) => TextOf(task, "status") == "completed";

    private static string NoteOf(JsonElement task) =>
        string.Join('\n', ListOf(task, "links").Select(link => TextOf(link, "link")).Prepend(TextOf(task, "notes")).Where(text => text.Length > 0));

    private static byte[] Write(JsonElement task, string title, ReadOnlySpan<byte> source, List<DateTimeZone> zones)
    {
        var isDone = IsDone(task);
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
}
