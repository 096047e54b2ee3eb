using OrleansPim.Formats.Rfc5545ICalendar;
using OrleansPim.Gateway.Dav.Rfc3253Reports;
using OrleansPim.Gateway.Dav.Rfc4790Collations;
using OrleansPim.Gateway.Requests;
using OrleansPim.Gateway.Requests.Xml;

namespace OrleansPim.Gateway.Dav.Rfc6352CardDav;

/// <summary>The <c>filter</c> of an addressbook-query (RFC 6352 section 10.5).</summary>
/// <remarks>An instance serves one request, because it holds that request's step budget.</remarks>
internal sealed class AddressBookFilter : IItemFilter
{
    /// <summary>The maximum number of prop-filters in a filter, and of text-match elements in a prop-filter.</summary>
    public const int MaximumParts = 256;

    private static readonly PropertyName PropFilter = PropertyName.CardDav("prop-filter");
    private readonly List<VCardPropertyFilter> _properties;
    private readonly StepBudget _budget = new(StepBudget.ForRequest);
    private readonly bool _isAllOf;

    private AddressBookFilter(List<VCardPropertyFilter> properties, bool isAllOf)
    {
        _properties = properties;
        _isAllOf = isAllOf;
    }

    public bool NeedsBody => _properties.Count > 0;

    /// <exception cref="HttpRefusal">The filter is malformed.</exception>
    public static AddressBookFilter Read(DavElement? element)
    {
        if (element is null)
            return new AddressBookFilter([], isAllOf: false);
        if (element.Elements.Any(part => part.Name != PropFilter) || element.Elements.Count() > MaximumParts)
            throw HttpRefusal.Refused(Preconditions.SupportedFilter(CollectionKind.AddressBook), $"A filter is limited to {MaximumParts} prop-filters.");
        return new AddressBookFilter([.. element.Elements.Select(VCardPropertyFilter.Read)], IsAllOf(element));
    }

    /// <summary>Whether all conditions of an element must hold (<c>allof</c>) instead of at least one (<c>anyof</c>).</summary>
    public static bool IsAllOf(DavElement element) => element.Attribute("test") switch
    {
        null or "anyof" => false,
        "allof" => true,
        _ => throw HttpRefusal.Refused(Preconditions.SupportedFilter(CollectionKind.AddressBook), "The test attribute must be anyof or allof."),
    };

    public bool MayMatch(ItemInfo item) => true;

    public bool Matches(ReadOnlyMemory<byte> body)
    {
        var card = VCard.Read(body);
        var budget = _budget.NewForObject();
        return _isAllOf
            ? _properties.All(property => property.Matches(card, budget))
            : _properties.Any(property => property.Matches(card, budget));
    }
}

/// <summary>A <c>prop-filter</c> of an addressbook-query.</summary>
internal sealed class VCardPropertyFilter
{
    private readonly string _group;
    private readonly string _name;
    private readonly bool _isNotDefined;
    private readonly bool _isAllOf;
    private readonly List<TextMatch> _texts;
    private readonly List<ParameterFilter> _parameters;

    private VCardPropertyFilter(DavElement element, string name)
    {
        var dot = name.IndexOf('.', StringComparison.Ordinal);
        _group = dot < 0 ? string.Empty : name[..dot];
        _name = name[(dot + 1)..];
        _isNotDefined = element.Find(PropertyName.CardDav("is-not-defined")) is not null;
        _isAllOf = AddressBookFilter.IsAllOf(element);
        _texts = [.. element.FindAll(PropertyName.CardDav("text-match")).Select(text => TextMatch.Read(text, CollectionKind.AddressBook))];
        if (_texts.Count > AddressBookFilter.MaximumParts)
            throw HttpRefusal.Refused(
                Preconditions.SupportedFilter(CollectionKind.AddressBook),
                $"A prop-filter is limited to {AddressBookFilter.MaximumParts} text-match elements.");
        _parameters =
        [
            .. element.FindAll(PropertyName.CardDav("param-filter"))
                .Select(parameter => ParameterFilter.Read(parameter, CollectionKind.AddressBook, XmlNamespaces.CardDav)),
        ];
    }

    /// <exception cref="HttpRefusal">The filter is malformed.</exception>
    public static VCardPropertyFilter Read(DavElement element) => new(
        element,
        element.Attribute("name")?.ToUpperInvariant()
            ?? throw HttpRefusal.Refused(Preconditions.SupportedFilter(CollectionKind.AddressBook), "A prop-filter must have a name."));

    /// <summary>Whether a card matches the filter. A condition that cannot be decided within the budget counts as a match.</summary>
    public bool Matches(VCard card, StepBudget budget)
    {
        var lines = card.Lines.Where(line => line.Name == _name && (_group.Length == 0 || line.Group == _group)).ToList();
        if (_isNotDefined)
            return lines.Count == 0;
        if (lines.Count == 0)
            return false;
        if (_texts.Count + _parameters.Count == 0)
            return true;
        return lines.Any(line => Matches(line, budget));
    }

    /// <summary>Tests all conditions against the same line: "home" and "example.org" must match one address, not two different ones.</summary>
    private bool Matches(ContentLine line, StepBudget budget) => _isAllOf
        ? _texts.All(text => text.Matches(line, budget)) && _parameters.All(parameter => parameter.Matches(line, budget))
        : _texts.Any(text => text.Matches(line, budget)) || _parameters.Any(parameter => parameter.Matches(line, budget));
}
