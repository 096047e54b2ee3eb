using OrleansPim.Portal.Frame;
using OrleansPim.Portal.Items;

namespace OrleansPim.Portal.Collections;

/// <summary>The colours in which pages show calendars, as <c>#RRGGBB</c>. A calendar that has none is shown in the least used one of the palette.</summary>
internal sealed class CalendarColours
{
    /// <summary>The colour of birthdays, which are in no calendar.</summary>
    public const string Birthdays = "#C2487A";

    private const string OfDefaultCalendar = "#0F8A83";

    private readonly Dictionary<CollectionId, string> _colours = [];

    private CalendarColours(Visit visit)
    {
        var calendars = visit.ShownCollections(CollectionKind.Calendar, "VEVENT");
        foreach (var calendar in calendars)
            _colours[calendar.Id] = CollectionForm.ColourOf(calendar);
        if (_colours.GetValueOrDefault(CollectionId.Calendar) is "")
            _colours[CollectionId.Calendar] = OfDefaultCalendar;

        // The oldest choose first, so that a new calendar changes no other's colour.
        var uses = CollectionForm.Palette.Select(colour => All.Count(used => used == colour.Value)).ToList();
        foreach (var calendar in calendars.Where(one => _colours[one.Id].Length == 0).OrderBy(one => (one.Origin is not null, one.CreatedSequence)))
        {
            var index = uses.IndexOf(uses.Min());
            uses[index]++;
            _colours[calendar.Id] = CollectionForm.Palette[index].Value;
        }
    }

    public IEnumerable<string> All => _colours.Values.Prepend(Birthdays);

    /// <summary>Computes them once for a request.</summary>
    public static CalendarColours Of(Visit visit)
    {
        var colours = visit.Http.Features.Get<CalendarColours>() ?? new(visit);
        visit.Http.Features.Set(colours);
        return colours;
    }

    /// <returns>Empty for an address book or a task list without a colour.</returns>
    public string ColourOf(CollectionInfo collection) => _colours.GetValueOrDefault(collection.Id) ?? CollectionForm.ColourOf(collection);

    public string ColourOf(CollectionId calendar) => _colours.GetValueOrDefault(calendar, OfDefaultCalendar);
}
