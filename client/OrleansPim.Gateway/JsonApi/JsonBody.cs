using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;
using OrleansPim.Formats.Fields;
using OrleansPim.Gateway.Requests;
using OrleansPim.Gateway.Requests.Limits;

namespace OrleansPim.Gateway.JsonApi;

/// <summary>Reads and deserializes JSON request bodies.</summary>
internal static class JsonBody
{
    /// <summary>A misspelt member is an error, not a request that silently lacks its condition.</summary>
    private static readonly JsonSerializerOptions Options = new(JsonSerializerDefaults.Web)
    {
        UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
        AllowDuplicateProperties = false,
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
    };

    /// <param name="http">The request.</param>
    /// <param name="limit">The maximum length, in bytes.</param>
    /// <param name="name">The noun for the body in error messages.</param>
    /// <exception cref="HttpRefusal">The body is too long, or is not valid JSON of the expected type.</exception>
    /// <exception cref="RefusedException">One change of a batch is malformed.</exception>
    public static async Task<T> ReadAsync<T>(HttpContext http, int limit, string name)
    {
        var bytes = await BodyReader.ReadAsync(http, limit);
        var values = new JsonValueCounter(JsonApiLimits.Values);
        values.Add(bytes.Span);
        RequestBudget.Of(http).ReserveParsed(values.Cost);
        try
        {
            return JsonSerializer.Deserialize<T>(bytes.Span, Options) ?? throw HttpRefusal.BadRequest($"The {name} must be a JSON object.");
        }
        catch (JsonException exception)
        {
            // The path may contain a name of any length.
            var path = ItemTitle.Shorten(exception.Path ?? "$");
            var refusal = HttpRefusal.BadRequest($"The body is not a valid {name}: error at {path}, line {exception.LineNumber}.");
            if (path.Split('[', ']') is ["$.changes", var position, ..] && int.TryParse(position, CultureInfo.InvariantCulture, out var index))
                throw RefusedException.At(index, refusal);
            throw refusal;
        }
    }
}
