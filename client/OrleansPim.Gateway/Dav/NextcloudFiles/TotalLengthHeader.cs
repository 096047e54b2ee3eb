using System.Globalization;
using OrleansPim.Gateway.Dav.Dispatch;
using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.Dav.NextcloudFiles;

/// <summary><c>OC-Total-Length</c>: the length of the whole file that an app sends, in one PUT or in chunks.</summary>
/// <remarks>An app may delete its original after a success, so a body that is complete for HTTP must also be the whole file.</remarks>
internal static class TotalLengthHeader
{
    private const string Name = "OC-Total-Length";

    /// <summary>Returns the length in bytes; <see langword="null"/> if the request has none.</summary>
    /// <exception cref="HttpRefusal">400: the value is malformed.</exception>
    public static long? Read(HttpRequest request)
    {
        var text = request.Headers[Name].ToString();
        if (text.Length == 0)
            return null;
        return long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var length)
            ? length
            : throw HttpRefusal.BadRequest($"{Name} must be a number of bytes.");
    }

    /// <summary>Refuses the PUT of a photo whose body is not the announced file.</summary>
    /// <param name="call">The PUT.</param>
    /// <param name="bodyLength">The length of its body; <see langword="null"/> if that is not known yet.</param>
    /// <exception cref="HttpRefusal">400: the value is malformed.</exception>
    /// <exception cref="InvalidException">The lengths differ.</exception>
    public static void Check(DavCall call, long? bodyLength)
    {
        var path = call.Path;
        if (path.Collection.Kind != CollectionKind.Photos || Read(call.Http.Request) is not { } total)
            return;

        // A refused file is not listed if a photo of its name and length is stored, so the body's length must not stand for the file's.
        PhotoAttempt.Announce(call.Http, call.Subscriber, call.Device, path.Collection, path.Item, total);
        if (bodyLength is { } length && length != total)
            throw new InvalidException(InvalidReason.UploadInterrupted, $"The body has {length} bytes, but {Name} announces {total}. Nothing was stored.");
    }
}
