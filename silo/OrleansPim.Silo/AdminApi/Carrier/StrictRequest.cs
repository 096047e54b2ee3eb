using System.Text.Json;
using System.Text.Json.Serialization;
using Microsoft.AspNetCore.Http.Metadata;
using OrleansPim.Contracts.Errors;

namespace OrleansPim.Silo.AdminApi.Carrier;

/// <summary>Refuses unknown parameters and fields, so that a misspelled one is never taken for an absent one.</summary>
/// <param name="parameters">The query parameters of the route.</param>
internal sealed class StrictRequest(params string[] parameters) : IEndpointFilter
{
    private const int MaximumBodyLength = 16 * 1024;

    private static readonly JsonSerializerOptions Json = new()
    {
        PropertyNamingPolicy = JsonNamingPolicy.CamelCase,
        UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
        AllowDuplicateProperties = false,
        RespectRequiredConstructorParameters = true,
    };

    /// <summary>Reads the JSON body of a route that declares one.</summary>
    /// <exception cref="InvalidException">It is missing, too long or malformed, or has an unknown field.</exception>
    public static async Task<T> ReadAsync<T>(HttpContext http)
        where T : class => Parse<T>(await ReadBytesAsync(http));

    /// <inheritdoc/>
    public async ValueTask<object?> InvokeAsync(EndpointFilterInvocationContext context, EndpointFilterDelegate next)
    {
        var http = context.HttpContext;
        if (http.Request.Query.Keys.FirstOrDefault(name => !parameters.Contains(name)) is { } unknown)
        {
            var known = parameters.Length == 0 ? "This route has no query parameters." : $"This route has: {string.Join(", ", parameters)}.";
            throw new InvalidException(InvalidReason.Argument, $"Unknown parameter '{unknown}'. {known}");
        }

        // Some generated clients send an empty object where there is no body.
        if (http.GetEndpoint()?.Metadata.GetMetadata<IAcceptsMetadata>() is null && await ReadBytesAsync(http) is { Length: > 0 } body
            && Parse<Dictionary<string, JsonElement>>(body).Keys.FirstOrDefault() is { } field)
        {
            throw new InvalidException(InvalidReason.Argument, $"Unknown field '{field}'. This route has no body.");
        }

        return await next(context);
    }

    private static async Task<byte[]> ReadBytesAsync(HttpContext http)
    {
        var buffer = new byte[MaximumBodyLength + 1];
        var length = await http.Request.Body.ReadAtLeastAsync(buffer, buffer.Length, throwOnEndOfStream: false, http.RequestAborted);
        return length <= MaximumBodyLength
            ? buffer[..length]
            : throw new InvalidException(InvalidReason.TooLarge, $"The body must have at most {MaximumBodyLength} bytes.");
    }

    private static T Parse<T>(byte[] body)
        where T : class
    {
        try
        {
            return JsonSerializer.Deserialize<T>(body, Json) ?? throw new JsonException();
        }
        catch (JsonException exception)
        {
            throw new InvalidException(InvalidReason.Argument, exception.Path is null or "$"
                ? "The body must be a JSON object with all required fields, as /openapi.json describes it."
                : $"The field {exception.Path} is unknown, repeated or of the wrong type. /openapi.json describes the body.");
        }
    }
}
