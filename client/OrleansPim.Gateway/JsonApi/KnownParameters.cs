using System.Collections.Frozen;
using System.Reflection;
using Microsoft.AspNetCore.Routing.Patterns;
using Microsoft.OpenApi;
using OrleansPim.Client.Checks;
using OrleansPim.Formats.Fields;
using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.JsonApi;

/// <summary>Refuses a query parameter that a route would ignore, so that a misspelt filter does not return an unfiltered result.</summary>
/// <remarks>Thread-safe; one for a route.</remarks>
internal sealed class KnownParameters
{
    private readonly FrozenDictionary<string, ParameterAttribute> _known;

    public KnownParameters(RoutePattern pattern, MethodInfo handler) =>
        _known = ParameterAttribute.AllOf(handler).Where(one => one.Attribute.In == ParameterLocation.Query && pattern.GetParameter(one.Name) is null)
            .ToFrozenDictionary(one => one.Name, one => one.Attribute, StringComparer.OrdinalIgnoreCase);

    /// <exception cref="HttpRefusal">400: a parameter is unknown, or is repeated although it is no list.</exception>
    public void Check(IQueryCollection query)
    {
        foreach (var (name, values) in query)
        {
            if (!_known.TryGetValue(name, out var parameter))
            {
                var known = _known.Count == 0 ? "no parameters" : string.Join(", ", _known.Keys.Order(StringComparer.Ordinal));
                throw Refuse($"Unknown parameter {ItemTitle.Shorten(name)}. This operation takes {known}.");
            }

            if (values.Count > 1 && parameter is not ListParameterAttribute)
                throw Refuse($"The {name} parameter must not be repeated.");
        }
    }

    // The previous release ignores such parameters on some routes. So a rollout skips this request, and still compares the route's others.
    private static HttpRefusal Refuse(string reason)
    {
        RequestTrial.Exclude();
        return HttpRefusal.BadRequest(reason);
    }
}
