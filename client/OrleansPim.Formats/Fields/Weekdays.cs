namespace OrleansPim.Formats.Fields;

/// <summary>A set of days of the week.</summary>
/// <param name="Bits">One bit for each day, by its number in <see cref="DayOfWeek"/>.</param>
internal readonly record struct Weekdays(int Bits)
{
    /// <summary>All days, from Monday on.</summary>
    public static IReadOnlyList<DayOfWeek> Week { get; } = [.. Enum.GetValues<DayOfWeek>().OrderBy(day => day == DayOfWeek.Sunday)];

    public bool IsEmpty => Bits == 0;

    /// <summary>Its days, from Monday on.</summary>
    public IEnumerable<DayOfWeek> Days => Week.Where(Contains);

    public static Weekdays Of(IEnumerable<DayOfWeek> days) => new(days.Aggregate(0, (bits, day) => bits | (1 << (int)day)));

    public bool Contains(DayOfWeek day) => (Bits & (1 << (int)day)) != 0;
}
