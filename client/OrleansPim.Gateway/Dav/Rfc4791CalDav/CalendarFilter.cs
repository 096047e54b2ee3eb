using OrleansPim.Formats.Rfc5545ICalendar;
using OrleansPim.Gateway.Dav.Rfc3253Reports;
using OrleansPim.Gateway.Dav.Rfc4790Collations;
using OrleansPim.Gateway.Requests;
using OrleansPim.Gateway.Requests.Xml;

namespace OrleansPim.Gateway.Dav.Rfc4791CalDav;

/// <summary>The <c>filter</c> of a calendar-query (RFC 4791 section 9.7).</summary>
/// <remarks>For one request, whose budget it spends.</remarks>
internal sealed class CalendarFilter : IItemFilter
{
    private static readonly PropertyName CompFilter = PropertyName.CalDav("comp-filter");
    private readonly ComponentFilter _root;
    private readonly ILocalClock _floating;
    private readonly StepBudget _budget;
    private readonly string? _component;

    /// <param name="element">The element.</param>
    /// <param name="floating">The clock for times without a zone.</param>
    /// <param name="budget">Limits the work of the whole request.</param>
    /// <exception cref="HttpRefusal">The filter is malformed.</exception>
    public CalendarFilter(DavElement? element, ILocalClock floating, StepBudget budget)
    {
        _floating = floating;
        _budget = budget;
        if (element?.Elements.ToList() is not [var only] || only.Name != CompFilter || only.Attribute("name")?.ToUpperInvariant() != "VCALENDAR")
            throw HttpRefusal.Refused(Preconditions.ValidFilter(CollectionKind.Calendar), "A filter must have exactly one comp-filter, named VCALENDAR.");
        _root = new ComponentFilter(only);

        // Each object has one kind of component, which the item's metadata records, so filtering by kind needs no body.
        var inner = _root.Components.Where(filter => !filter.IsNotDefined).ToList();
        _component = inner is [var first, ..] && CalendarObject.SupportedComponents.Contains(first.Name) ? first.Name : null;
        NeedsBody = !(_root.IsPlain || (_root.Components is [{ IsPlain: true }] && _component is not null && _root.HasOnlyComponents));
    }

    public bool NeedsBody { get; }

    public bool MayMatch(ItemInfo item) => _component is null || item.Component == _component;

    public bool Matches(ReadOnlyMemory<byte> body)
    {
        var view = new CalendarView(CalendarObject.Read(body, mayBeMessage: true), _floating, _budget.NewForObject());
        return !_root.IsNotDefined && _root.Matches(view.Root, null, view);
    }
}

/// <summary>A <c>comp-filter</c> of a calendar-query (RFC 4791 section 9.7.1).</summary>
internal sealed class ComponentFilter
{
    /// <summary>The most parts within one level of a filter.</summary>
    public const int MaximumParts = 256;

    private static readonly PropertyName[] Known =
    [
        PropertyName.CalDav("is-not-defined"), PropertyName.CalDav("time-range"), PropertyName.CalDav("prop-filter"), PropertyName.CalDav("comp-filter"),
    ];

    private static readonly string[] Timed = ["VCALENDAR", "VEVENT", "VTODO", "VJOURNAL", "VALARM", "VFREEBUSY", "VAVAILABILITY"];

    private readonly TimeRange? _range;
    private readonly List<CalendarPropertyFilter> _properties;

    /// <exception cref="HttpRefusal">The filter is malformed.</exception>
    public ComponentFilter(DavElement element)
    {
        if (element.Elements.Any(part => !Known.Contains(part.Name)) || element.Elements.Count() > MaximumParts)
            throw HttpRefusal.Refused(Preconditions.SupportedFilter(CollectionKind.Calendar), "This filter is not supported.");
        Name = element.Attribute("name")?.ToUpperInvariant()
            ?? throw HttpRefusal.Refused(Preconditions.ValidFilter(CollectionKind.Calendar), "A comp-filter must have a name.");
        IsNotDefined = element.Find(Known[0]) is not null;
        _range = element.Find(Known[1]) is { } range ? TimeRangeElement.Read(range) : null;
        if (_range is not null && !Timed.Contains(Name))
            throw HttpRefusal.Refused(Preconditions.ValidFilter(CollectionKind.Calendar), $"A time-range cannot be applied to {Name}.");
        _properties = [.. element.FindAll(Known[2]).Select(property => new CalendarPropertyFilter(property))];
        Components = [.. element.FindAll(Known[3]).Select(component => new ComponentFilter(component))];
    }

    /// <summary>The component's name, in upper case.</summary>
    public string Name { get; }

    public bool IsNotDefined { get; }

    public IReadOnlyList<ComponentFilter> Components { get; }

    /// <summary>Whether the filter only requires the component to exist.</summary>
    public bool IsPlain => HasOnlyComponents && Components.Count == 0;

    /// <summary>Whether the filter has no conditions other than nested component filters.</summary>
    public bool HasOnlyComponents => _range is null && _properties.Count == 0 && !IsNotDefined;

    /// <summary>Whether a parent has a matching component or, for <c>is-not-defined</c>, no component of this name.</summary>
    public bool MatchesWithin(Component parent, CalendarView view)
    {
        var found = parent.Components.Where(component => component.Name == Name);
        return IsNotDefined ? !found.Any() : found.Any(component => Matches(component, parent, view));
    }

    /// <summary>Whether a component of this name meets all conditions. If the budget runs out, it counts as a match.</summary>
    public bool Matches(Component component, Component? parent, CalendarView view) =>
        !view.Budget.TrySpend(1) || (_properties.All(property => property.Matches(component, view))
        && Components.All(inner => inner.MatchesWithin(component, view))
        && (_range is not { } range || IsInRange(component, parent, range, view)));

    private static bool IsInRange(Component component, Component? parent, TimeRange range, CalendarView view) => component.Name switch
    {
        "VEVENT" or "VTODO" or "VJOURNAL" => view.Touches(component, range),
        "VALARM" => parent is not null && view.Rings(parent, component, range),

        // Some clients put a time-range on VCALENDAR to request components of every kind in that range.
        "VCALENDAR" => component.Components.Exists(inner => inner.Name is "VEVENT" or "VTODO" or "VJOURNAL" && view.Touches(inner, range)),
        _ => true,
    };
}

/// <summary>A <c>prop-filter</c> of a calendar-query (RFC 4791 section 9.7.2).</summary>
internal sealed class CalendarPropertyFilter
{
    /// <summary>The number of lines that can be scanned for one step of the budget.</summary>
    private const int LinesPerStep = 16;

    private readonly string _name;
    private readonly bool _isNotDefined;
    private readonly TimeRange? _range;
    private readonly TextMatch? _text;
    private readonly List<ParameterFilter> _parameters;

    /// <exception cref="HttpRefusal">The filter is malformed.</exception>
    public CalendarPropertyFilter(DavElement element)
    {
        _name = element.Attribute("name")?.ToUpperInvariant()
            ?? throw HttpRefusal.Refused(Preconditions.ValidFilter(CollectionKind.Calendar), "A prop-filter must have a name.");
        _isNotDefined = element.Find(PropertyName.CalDav("is-not-defined")) is not null;
        _range = element.Find(PropertyName.CalDav("time-range")) is { } range ? TimeRangeElement.Read(range) : null;
        _text = element.Find(PropertyName.CalDav("text-match")) is { } text ? TextMatch.Read(text, CollectionKind.Calendar) : null;
        _parameters =
        [
            .. element.FindAll(PropertyName.CalDav("param-filter"))
                .Select(parameter => ParameterFilter.Read(parameter, CollectionKind.Calendar, XmlNamespaces.CalDav)),
        ];
    }

    /// <summary>Whether a component meets the filter. If the budget runs out, it counts as a match.</summary>
    public bool Matches(Component component, CalendarView view)
    {
        if (!view.Budget.TrySpend(1 + (component.Lines.Count / LinesPerStep)))
            return true;
        var lines = component.Lines.Where(line => line.Name == _name).ToList();
        return _isNotDefined ? lines.Count == 0 : lines.Any(line => Matches(line, view));
    }

    private bool Matches(ContentLine line, CalendarView view) =>
        (_range is not { } range || (view.TimeOf(line) is { } time && range.Contains(time)))
        && (_text is null || _text.Matches(line, view.Budget))
        && _parameters.All(parameter => parameter.Matches(line, view.Budget));
}
