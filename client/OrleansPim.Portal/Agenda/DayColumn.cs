using NodaTime;

namespace OrleansPim.Portal.Agenda;

/// <summary>One day on the time axis. Events that overlap stand side by side.</summary>
/// <remarks>The axis shows the reader's clock, so it has 24 hours also on a day when the clocks change.</remarks>
/// <param name="Day">The day.</param>
/// <param name="Blocks">The events, sorted by start.</param>
/// <param name="Omitted">How many events found no room.</param>
internal sealed record DayColumn(LocalDate Day, IReadOnlyList<TimeBlock> Blocks, int Omitted)
{
    /// <summary>The unit of the axis, in minutes.</summary>
    public const int StepMinutes = 5;

    public const int StepsPerHour = NodaConstants.MinutesPerHour / StepMinutes, Steps = NodaConstants.HoursPerDay * StepsPerHour;

    /// <summary>Half an hour has room for a title, and is large enough to tap.</summary>
    public const int MinimumSteps = StepsPerHour / 2;

    /// <summary>The most events that stand side by side.</summary>
    public int Columns => Blocks.Count == 0 ? 1 : Blocks.Max(block => block.Columns);

    /// <param name="day">The day.</param>
    /// <param name="entries">Those that touch it.</param>
    /// <param name="columns">The most events side by side.</param>
    /// <param name="maximum">The most events in all.</param>
    public static DayColumn Of(LocalDate day, IEnumerable<AgendaEntry> entries, int columns, int maximum)
    {
        // A group is a run of events that overlap each other directly or through others. Its events share the width equally.
        var (blocks, group, columnEnds, omitted) = (new List<TimeBlock>(), new List<TimeBlock>(), new List<int>(), 0);
        foreach (var (entry, top, bottom) in entries.Select(entry => ExtentOf(entry, day)).OrderBy(one => one.Top).ThenByDescending(one => one.Bottom))
        {
            if (columnEnds.Count > 0 && columnEnds.Max() <= top)
                CloseGroup();
            var column = 0;
            while (column < columnEnds.Count && columnEnds[column] > top)
                column++;
            if (column == columns || blocks.Count + group.Count == maximum)
            {
                omitted++;
                continue;
            }

            if (column == columnEnds.Count)
                columnEnds.Add(bottom);
            columnEnds[column] = bottom;
            group.Add(new TimeBlock(entry, top, bottom, column, Width: 1, Columns: 1));
        }

        CloseGroup();
        return new(day, blocks, omitted);

        // An event widens into the columns on its right that are free during all of it.
        void CloseGroup()
        {
            blocks.AddRange(group.Select(block => block with
            {
                Columns = columnEnds.Count,
                Width = group.Where(other => other.Column > block.Column && other.Top < block.Bottom && block.Top < other.Bottom)
                    .Select(other => other.Column).DefaultIfEmpty(columnEnds.Count).Min() - block.Column,
            }));
            group.Clear();
            columnEnds.Clear();
        }
    }

    /// <summary>The position of a time on the axis, in steps from midnight.</summary>
    public static int StepOf(LocalTime time) => (time.Hour * StepsPerHour) + (time.Minute / StepMinutes);

    private static (AgendaEntry Entry, int Top, int Bottom) ExtentOf(AgendaEntry entry, LocalDate day)
    {
        var top = entry.Start.Date < day ? 0 : Math.Min(StepOf(entry.Start.TimeOfDay), Steps - MinimumSteps);
        var bottom = entry.End.Date > day ? Steps : entry.End.Date < day ? 0 : StepOf(entry.End.TimeOfDay);
        return (entry, top, Math.Max(bottom, top + MinimumSteps));
    }
}

/// <summary>The part of an event on one day of the time axis.</summary>
/// <param name="Entry">The event.</param>
/// <param name="Top">The start, in steps of five minutes from midnight.</param>
/// <param name="Bottom">The end, in the same unit.</param>
/// <param name="Column">Its first column, from 0.</param>
/// <param name="Width">In columns.</param>
/// <param name="Columns">Into how many columns the day is divided there.</param>
internal sealed record TimeBlock(AgendaEntry Entry, int Top, int Bottom, int Column, int Width, int Columns);
