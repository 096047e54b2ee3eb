using System.Globalization;
using NodaTime;
using OrleansPim.Formats.Editing;
using OrleansPim.Formats.Fields;
using OrleansPim.Pages;
using OrleansPim.Portal.Agenda;
using OrleansPim.Portal.Frame;
using OrleansPim.Portal.Items;

namespace OrleansPim.Portal.Tasks;

/// <summary>Turns a task into the fields of its form, and back. Its due time is on the reader's clock.</summary>
internal static class TaskForm
{
    public static FormFields Write(EventSeries series, DateTimeZone zone)
    {
        var task = series.FieldsOf(series.Main);
        var due = task.End is { } end ? EventTime.Of(series, end).In(zone) : (LocalDateTime?)null;
        var form = new FormFields
        {
            ["title"] = task.Title,
            ["due"] = due is { } day ? AgendaEndpoints.TextOf(day.Date) : string.Empty,
            ["time"] = task.End is { IsDate: false } ? due!.Value.ToString("HH:mm", CultureInfo.InvariantCulture) : string.Empty,
            ["priority"] = $"{task.Priority}",
        };
        form.SetNote(task.Note);
        RepetitionForm.Write(form, task);
        ReminderForm.Write(form, task);
        return form;
    }

    /// <summary>The task as the form showed it.</summary>
    public static EventFields ReadShown(ItemForm form, DateTimeZone zone) => Read(form.Shown, zone);

    /// <summary>The task as it was typed.</summary>
    public static EventFields ReadWanted(ItemForm form, DateTimeZone zone) => Read(form.Typed, zone);

    /// <summary>The task that a form creates.</summary>
    public static EventFields ReadNew(ItemForm form, DateTimeZone zone) => ReminderForm.ForNew(ReadShown(form, zone), ReadWanted(form, zone), isTask: true);

    /// <summary>Reads the posted form, with an error for each edited field that is wrong.</summary>
    public static ItemForm Check(Visit visit)
    {
        var (form, words) = (ItemForm.Read(visit), visit.Words);
        var (shown, wanted, typed) = (ReadShown(form, words.Zone), ReadWanted(form, words.Zone), form.Typed);
        if (wanted.Title.Length == 0 && (form.IsNew || shown.Title.Length > 0))
            form.Errors["title"] = words["event.no-title"];

        // Removing the day also removes its time.
        var isEdited = typed["due"] != form.Shown["due"] || typed["time"] != form.Shown["time"];
        var needsDay = wanted.Reminders.Except(shown.Reminders).Any(reminder => reminder.At is null)
            || (wanted.Repetition != Repetition.Never && new RuleEdit(shown, wanted).IsEdited);
        if (wanted.End is null && isEdited && (typed["due"].Length > 0 || (typed["time"].Length > 0 && typed["time"] != form.Shown["time"])))
            form.Errors["due"] = words["task.no-day"];
        else if (wanted.End is null && needsDay)
            form.Errors["due"] = words["task.needs-day"];
        RepetitionForm.Check(form, words, wanted.End);
        ReminderForm.Check(form, words);
        return form;
    }

    /// <summary>Adds the reason for a refused repetition to the form.</summary>
    public static ItemForm Explain(ItemForm form, Words words, EditResult refused)
    {
        form.Errors["repeat"] = words[refused.Refusal == EditRefusal.NoInstances ? "event.no-dates" : "task.unsupported"];
        return form;
    }

    private static EventFields Read(FormFields fields, DateTimeZone zone) => RepetitionForm.Read(fields) with
    {
        Title = fields.Line("title"),
        Note = fields["note"],
        Reminders = ReminderForm.Read(fields),
        Priority = fields.Choice<Priority>("priority"),
        End = fields["time"].Length == 0
            ? EventForm.FindTime(fields["due"]) is { } day ? EventForm.On(day) : null
            : EventForm.FindTime($"{fields["due"]}T{fields["time"]}") is { } time ? EventForm.At(time, zone.Id) : null,
    };
}
