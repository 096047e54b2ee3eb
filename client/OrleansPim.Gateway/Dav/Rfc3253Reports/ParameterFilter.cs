using OrleansPim.Formats.Rfc5545ICalendar;
using OrleansPim.Gateway.Dav.Rfc4790Collations;
using OrleansPim.Gateway.Requests;
using OrleansPim.Gateway.Requests.Xml;

namespace OrleansPim.Gateway.Dav.Rfc3253Reports;

/// <summary>A <c>param-filter</c>: tests a parameter for presence, absence or a text (RFC 6352 section 10.5.2, RFC 4791 section 9.7.3).</summary>
/// <param name="Name">The parameter's name, in upper case.</param>
/// <param name="IsNotDefined">Whether the parameter must be absent.</param>
/// <param name="Text">The condition that one of its values must match.</param>
internal sealed record ParameterFilter(string Name, bool IsNotDefined, TextMatch? Text)
{
    private const int MaximumTypesLength = 256;

    /// <exception cref="HttpRefusal">The filter is malformed.</exception>
    public static ParameterFilter Read(DavElement element, CollectionKind kind, string space)
    {
        var name = element.Attribute("name")?.ToUpperInvariant()
            ?? throw HttpRefusal.Refused(Preconditions.ValidFilter(kind), "A param-filter must have a name.");
        var text = element.Find(new PropertyName(space, "text-match"));
        return new(name, element.Find(new PropertyName(space, "is-not-defined")) is not null, text is null ? null : TextMatch.Read(text, kind));
    }

    public bool Matches(ContentLine line, StepBudget budget)
    {
        var found = line.ParametersNamed(Name).ToList();
        if (IsNotDefined)
            return found.Count == 0;
        return found.Count > 0 && (Text is null || Text.Matches(found.SelectMany(parameter => parameter.Values).SelectMany(Split), budget));
    }

    /// <summary>Splits a TYPE, because one quoted value can list several types: <c>TYPE="voice,home"</c> (RFC 6350 section 6.4.1).</summary>
    private string[] Split(string value) => Name == "TYPE" && value.Length <= MaximumTypesLength ? value.Split(',') : [value];
}
