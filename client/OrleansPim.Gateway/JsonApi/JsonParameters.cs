using System.Globalization;
using System.Security.Cryptography;
using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.JsonApi;

/// <summary>Parses parameters. The framework's own binding would refuse a malformed one without a problem document.</summary>
internal static class JsonParameters
{
    private static readonly string[] TimeFormats = ["yyyy-MM-dd'T'HH:mm:ss.FFFFFFF'Z'", "yyyy-MM-dd'T'HH:mm:ss.FFFFFFFzzz"];

    public static bool ReadFlag(string? text, string name) =>
        bool.TryParse(text ?? bool.FalseString, out var flag) ? flag : throw HttpRefusal.BadRequest($"The {name} parameter must be true or false.");

    /// <returns>The maximum if there is no text.</returns>
    public static int ReadLimit(string? text, int maximum)
    {
        if (text is null)
            return maximum;
        return int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var limit) && limit >= 1 && limit <= maximum
            ? limit
            : throw HttpRefusal.BadRequest($"The limit must be a number from 1 to {maximum}.");
    }

    public static long ReadSequence(string? text, string name) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var sequence) && sequence >= 1
            ? sequence
            : throw HttpRefusal.BadRequest($"The {name} parameter must be a sequence number of at least 1.");

    /// <summary>Reads a time with its offset. Without one, the result would depend on the gateway's zone.</summary>
    public static DateTimeOffset ReadTime(string? text, string name) =>
        DateTimeOffset.TryParseExact(text, TimeFormats, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time)
            ? time
            : throw HttpRefusal.BadRequest($"The {name} parameter must be a time such as 2026-03-01T12:00:00Z. In a URL, write the + of an offset as %2B.");

    public static RequestId ReadRequestId(Guid? id) => id is { } value && value != Guid.Empty
        ? new RequestId(value)
        : throw HttpRefusal.BadRequest("The requestId is required and must be a random UUID.");

    /// <summary>Derives a request id: equal keys give equal ids.</summary>
    public static RequestId DeriveRequestId(byte[] key) => new(new Guid(SHA256.HashData(key).AsSpan(0, 16)));
}
