using System.Globalization;
using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.Dav.Rfc9110Http;

/// <summary><c>X-OC-Mtime</c>: the modification time of an uploaded file, as rclone and the apps of ownCloud and Nextcloud send it.</summary>
/// <remarks>
/// Only <c>getlastmodified</c> and Nextcloud's addresses show it. Conditions on dates keep the time of the commit: a file that an older one has
/// replaced must not be reported as unchanged.
/// </remarks>
internal static class FileTimeHeader
{
    private const string Name = "X-OC-Mtime";

    /// <returns>The time in whole seconds; <see langword="null"/> if none was sent, or the item is a contact or calendar object.</returns>
    /// <exception cref="HttpRefusal">400: the value is no Unix time.</exception>
    public static DateTimeOffset? Read(HttpRequest request, CollectionId collection)
    {
        if (collection.Kind != CollectionKind.Photos || request.Headers[Name].ToString() is not { Length: > 0 } text)
            return null;
        return decimal.TryParse(text, NumberStyles.AllowLeadingSign | NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var seconds)
            && seconds >= DateTimeOffset.MinValue.ToUnixTimeSeconds() && seconds <= DateTimeOffset.MaxValue.ToUnixTimeSeconds()
            ? DateTimeOffset.FromUnixTimeSeconds((long)decimal.Floor(seconds))
            : throw HttpRefusal.BadRequest($"{Name} must be a time in seconds since 1970.");
    }

    /// <summary>Tells the client that it need not set the time with a second request.</summary>
    public static void Confirm(HttpResponse response) => response.Headers[Name] = "accepted";
}
