using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using OrleansPim.Formats.Editing;
using OrleansPim.Grains.History;

namespace OrleansPim.Tests.Formats.Editing.Contract;

/// <summary>The clauses of the contract of <see cref="SeriesEdit"/>.</summary>
internal enum Clause
{
    Refusal,
    OtherInstances,
    Dates,
    NoOrphans,
    ExceptionsReported,
    Count,
    Reminders,
    Sequence,
}

/// <summary>A deliberate fault around the product's edit, which one clause of the contract must catch.</summary>
/// <param name="Edit">The kind of edit that it is tried on.</param>
/// <param name="Clause">The clause.</param>
internal sealed record SeriesMutant(string Edit = "", Clause Clause = default)
{
    private const string Deleted = @"(?m)^EXDATE.*\n( .*\n)*", Trigger = @"(?m)^TRIGGER.*\n";

    public static IReadOnlyDictionary<string, SeriesMutant> All { get; } = new Dictionary<string, SeriesMutant>
    {
        ["edit of the following instances changes all"] = new("move", Clause.OtherInstances)
        {
            Request = edit => edit.Scope == EditScope.Following ? edit with { Scope = EditScope.All } : edit,
        },
        ["new weekdays move the series by a week"] = new("weekdays", Clause.Dates)
        {
            Body = (_, _, body) => Regex.Replace(body, @"(?m)(?<=^DT(START|END)[^:]*:)203\d{5}", day => WeekAfter(day.Value)),
        },
        ["deleted instances stay on the old weekday"] = new("weekdays", Clause.NoOrphans)
        {
            Body = (edit, old, body) => edit.Scope != EditScope.All ? body : Regex.Replace(body, Deleted, string.Empty).Replace(
                "SUMMARY:Series", $"{string.Concat(Regex.Matches(old, Deleted))}SUMMARY:Series", StringComparison.Ordinal),
        },
        ["exceptions are dropped silently"] = new("end", Clause.ExceptionsReported) { Result = result => result with { DroppedExceptions = 0 } },
        ["second part of a split gets the whole count"] = new("frequency", Clause.Count)
        {
            Body = (edit, _, body) => Regex.Replace(body, @"COUNT=\d+", FormattableString.Invariant($"COUNT={edit.Wanted.Count}")),
        },
        ["reminders ignore a change to or from all-day"] = new("all day", Clause.Reminders)
        {
            Body = (_, old, body) => Regex.Matches(old, Trigger) is [var only] ? Regex.Replace(body, Trigger, only.Value) : body,
        },
        ["new all-day reminder counts from midnight"] = new("reminder", Clause.Reminders)
        {
            Request = edit => edit.Wanted is { Start.IsDate: true, Reminders: [var only] }
                ? edit with { Wanted = edit.Wanted with { Reminders = [new(only.Before + TimeSpan.FromHours(9))] } }
                : edit,
        },
        ["move does not raise SEQUENCE"] = new("move", Clause.Sequence) { Mark = (_, after, _) => after },
        ["undo restores the old SEQUENCE"] = new("move", Clause.Sequence) { MarkRestored = (_, earlier, _) => earlier },
    };

    /// <summary>Alters what the product is asked to do.</summary>
    public Func<SeriesEdit, SeriesEdit> Request { get; init; } = edit => edit;

    /// <summary>Alters the edited text, given the edit and the old text.</summary>
    public Func<SeriesEdit, string, string, string> Body { get; init; } = (_, _, body) => body;

    public Func<EditResult, EditResult> Result { get; init; } = result => result;

    public Func<byte[], byte[], DateTime, byte[]> Mark { get; init; } = Revision.Mark;

    public Func<byte[], byte[], DateTime, byte[]> MarkRestored { get; init; } = (present, earlier, now) => EventStamps.Raise(present, earlier, now) ?? earlier;

    public EditResult Apply(SeriesEdit edit, byte[] old, Func<SeriesEdit, EditResult> product) => Result(product(Request(edit))) switch
    {
        { Body: { } body } result => result with { Body = Encoding.UTF8.GetBytes(Body(edit, Encoding.UTF8.GetString(old), Encoding.UTF8.GetString(body))) },
        var refused => refused,
    };

    private static string WeekAfter(string day) =>
        DateOnly.ParseExact(day, "yyyyMMdd", CultureInfo.InvariantCulture).AddDays(7).ToString("yyyyMMdd", CultureInfo.InvariantCulture);
}
