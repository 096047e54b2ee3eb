using System.Collections.Frozen;
using System.Reflection;
using Microsoft.AspNetCore.Routing.Patterns;
using Microsoft.OpenApi;
using OrleansPim.Formats.Fields;
using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.JsonApi;

/// <summary>Refuses a query parameter that a route would ignore, so that a misspelt filter does not return an unfiltered result.</summary>
/// <remarks>Routes up to 0.5.0 ignored unknown parameters, and still do. Thread-safe; one for a route.</remarks>
internal sealed class KnownParameters
{
    /// <summary>The routes of 0.5.0. This list never grows.</summary>
    private static readonly FrozenSet<string> TolerantRoutes = FrozenSet.Create(
        StringComparer.Ordinal, "/collections", "/items", "/content", "/changes", "/events", "/export", "/import", "/account", "/orders", "/restore",
        "/history", "/history/changes", "/undo", "/shares", "/shares/given", "/shares/received/{share}");

    private readonly bool _isTolerant;
    private readonly FrozenDictionary<string, ParameterAttribute> _known;

    public KnownParameters(RoutePattern pattern, MethodInfo handler)
    {
        _isTolerant = TolerantRoutes.Contains(pattern.RawText!.Split("{id}")[^1]);
        _known = ParameterAttribute.AllOf(handler).Where(one => one.Attribute.In == ParameterLocation.Query && pattern.GetParameter(one.Name) is null)
            .ToFrozenDictionary(one => one.Name, one => one.Attribute, StringComparer.OrdinalIgnoreCase);
    }

    /// <exception cref="HttpRefusal">400: a parameter is unknown, or is repeated although it is no list.</exception>
    public void Check(IQueryCollection query)
    {
        if (_isTolerant)
            return;
        foreach (var (name, values) in query)
        {
            if (!_known.TryGetValue(name, out var parameter))
            {
                var known = _known.Count == 0 ? "no parameters" : string.Join(", ", _known.Keys.Order(StringComparer.Ordinal));
                throw HttpRefusal.BadRequest($"Unknown parameter {ItemTitle.Shorten(name)}. This operation takes {known}.");
            }

            if (values.Count > 1 && parameter is not ListParameterAttribute)
                throw HttpRefusal.BadRequest($"The {name} parameter must not be repeated.");
        }
    }
}
