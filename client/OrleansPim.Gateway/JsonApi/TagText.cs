using Microsoft.Net.Http.Headers;
using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.JsonApi;

/// <summary>Accepts an ETag in both forms that the API returns: with quotes in a header, and without them in JSON.</summary>
internal static class TagText
{
    /// <param name="text">The ETag.</param>
    /// <param name="name">The member or header that contains it, for the error message.</param>
    /// <exception cref="HttpRefusal">400. A 412 would look like a conflict, and the client would read and retry forever.</exception>
    public static ETag Read(string text, string name) => ETag.TryParse(text, out var tag)
        ? tag
        : throw HttpRefusal.BadRequest($"{name} must be one ETag: {ETag.Length} lower-case hexadecimal digits and an optional stamp, with or without quotes.");

    /// <summary>Adds the quotes that HTTP requires to the conditions of a read.</summary>
    public static void Quote(IHeaderDictionary headers)
    {
        foreach (var name in (ReadOnlySpan<string>)[HeaderNames.IfMatch, HeaderNames.IfNoneMatch, HeaderNames.IfRange])
        {
            if (IsBare(headers[name].ToString()))
                headers[name] = $"\"{headers[name]}\"";
        }
    }

    private static bool IsBare(string text) => !text.StartsWith('"') && ETag.TryParse(text, out _);
}
