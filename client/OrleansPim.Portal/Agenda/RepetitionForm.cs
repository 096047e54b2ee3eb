using System.Globalization;
using OrleansPim.Formats.Fields;
using OrleansPim.Pages;
using OrleansPim.Portal.Items;

namespace OrleansPim.Portal.Agenda;

/// <summary>Turns the repetition of an event or a task into form fields, and back.</summary>
internal static class RepetitionForm
{
    /// <summary>The fields that can have an error.</summary>
    public static readonly string[] Names = ["repeat", "interval", "until", "times"];

    /// <summary>The name of a weekday's checkbox.</summary>
    public static string NameOf(DayOfWeek day) => $"on-{day}";

    public static void Write(FormFields form, EventFields fields)
    {
        form["repeat"] = $"{fields.Repetition}";
        form["interval"] = fields.Interval.ToString(CultureInfo.InvariantCulture);
        form["until"] = fields.Until?.ToString(EventForm.DayFormat, CultureInfo.InvariantCulture) ?? string.Empty;
        form["times"] = fields.Count?.ToString(CultureInfo.InvariantCulture) ?? string.Empty;
        foreach (var day in fields.Weekdays.Days)
            form[NameOf(day)] = "on";
    }

    /// <summary>Reads the repetition, without the fields that do not apply to its frequency.</summary>
    public static EventFields Read(FormFields form)
    {
        var repetition = form.Choice<Repetition>("repeat");
        return new EventFields
        {
            Repetition = repetition,
            Interval = HasInterval(repetition) ? form.Number("interval") ?? 1 : 1,
            Weekdays = repetition == Repetition.Weekly ? Weekdays.Of(Weekdays.Week.Where(day => form[NameOf(day)].Length > 0)) : default,
            Until = EventForm.FindTime(form["until"]) is { } last ? DateOnly.FromDateTime(last) : null,
            Count = form.Number("times"),
        };
    }

    /// <summary>Adds an error for each edited field that is wrong.</summary>
    public static void Check(ItemForm form, Words words, ICalendarDate? start)
    {
        var wanted = Read(form.Typed);
        if (HasInterval(wanted.Repetition))
            CheckNumber("interval");
        CheckNumber("times");
        if (IsEntered("until") && !(wanted.Until?.ToDateTime(TimeOnly.MaxValue) >= (start?.Local ?? DateTime.MinValue)))
            form.Errors["until"] = words["event.until-early"];
        else if ((IsEntered("until") || IsEntered("times")) && wanted.Repetition == Repetition.Never)
            form.Errors["repeat"] = words["event.until-alone"];
        else if (IsEntered("until") && IsEntered("times"))
            form.Errors.TryAdd("times", words["event.two-ends"]);

        bool IsEntered(string name) => form.Typed[name].Length > 0 && form.Typed[name] != form.Shown[name];

        void CheckNumber(string name)
        {
            if (IsEntered(name) && form.Typed.Number(name) is not (>= 1 and <= EventFields.MaximumRuleNumber))
                form.Errors[name] = words["event.no-number", EventFields.MaximumRuleNumber];
        }
    }

    private static bool HasInterval(Repetition repetition) => repetition is not (Repetition.Never or Repetition.Other);
}
