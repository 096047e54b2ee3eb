using OrleansPim.Client.Checks;

namespace OrleansPim.Gateway.Requests.Checks;

/// <summary>Checks GET and HEAD: a whole body is the stored one under its ETag, a 404 is the grain's, and a 304 names the stored ETag.</summary>
/// <remarks>The client library has verified an inline body's hash. Byte ranges, thumbnails and converted contacts are not compared.</remarks>
/// <param name="request">The request.</param>
/// <param name="form">The form that the client asks for.</param>
internal sealed class ContentCheck(CheckedRequest request, BodyForm form) : ResponseCheck(CheckKind.Body)
{
    private const string WrongBody = "a body differs from the stored one";

    private BodyDigest? _digest;
    private int _compared;
    private bool _isConverted;

    public override void Downloaded(ItemInfo item, byte[] body) => _isConverted = form.MayAlter(body);

    public override bool Begin(HttpResponse response)
    {
        if (response.StatusCode is StatusCodes.Status404NotFound or StatusCodes.Status410Gone)
            Require(request.IsMissing, "a 404 that the grain did not report");
        if (response.StatusCode == StatusCodes.Status304NotModified)
            Require(request.Item is { } stored && MayBeCurrent(request.Http.Request.Headers, stored.Info.ETag), "a 304 for an outdated copy");
        if (response.StatusCode != StatusCodes.Status200OK || request.Target.Item is null)
            return false;
        if (request.Item is not { } item)
        {
            Require(request.IsItemRead && request.Target.Folder is not null, "a body of an item that the grain did not return");
            return false;
        }

        Require(response.Headers.ETag.ToString() is ['"', ..] tag && tag.AsSpan(1).StartsWith(item.Info.ETag.Value), "an ETag differs from the stored one");
        var isThumbnail = item.Info.Collection.Kind == CollectionKind.Photos && request.Http.Request.Query.ContainsKey("size");
        return !(HttpMethods.IsHead(request.Http.Request.Method) || isThumbnail || _isConverted || (item.Body is { } body && form.MayAlter(body)));
    }

    public override int Scan(ReadOnlySpan<byte> bytes)
    {
        if (request.Item!.Body is not { } body)
        {
            (_digest ??= new BodyDigest(isUpload: false)).Append(bytes);
            return bytes.Length;
        }

        Require(body.AsSpan(_compared).StartsWith(bytes), WrongBody);
        _compared = Math.Min(_compared + bytes.Length, body.Length);
        return bytes.Length;
    }

    public override void End(ReadOnlySpan<byte> rest)
    {
        Scan(rest);
        Require(request.Item!.Body is { } body ? _compared == body.Length : request.Item.Info.Content is { } content && _digest!.Matches(content), WrongBody);
    }

    public override void Dispose()
    {
        _digest?.Dispose();
        base.Dispose();
    }

    private static bool MayBeCurrent(IHeaderDictionary headers, ETag tag) => headers.IfNoneMatch.ToString() is { Length: > 0 } tags
        ? tags.Contains('*', StringComparison.Ordinal) || tags.Contains(tag.Value, StringComparison.Ordinal)
        : headers.IfModifiedSince.Count > 0;
}

/// <summary>The form in which a client asks for bodies.</summary>
internal enum BodyForm
{
    /// <summary>Byte for byte.</summary>
    Stored = 0,

    /// <summary>As vCard 3.0.</summary>
    OlderCard = 1,

    /// <summary>As vCard 4.0.</summary>
    NewerCard = 2,

    /// <summary>In parts, or with expanded recurrences.</summary>
    Derived = 3,
}

/// <summary>Says which bodies a form leaves as they are.</summary>
internal static class BodyForms
{
    /// <summary>Whether the response may differ from a stored body. A card that has the wanted version may not, unless it is a group.</summary>
    public static bool MayAlter(this BodyForm form, ReadOnlySpan<byte> body) => form switch
    {
        BodyForm.Stored => false,
        BodyForm.OlderCard => !body.StartsWith("BEGIN:VCARD\r\nVERSION:3.0\r\n"u8) || body.IndexOf("KIND:"u8) >= 0 || body.IndexOf("kind:"u8) >= 0,
        BodyForm.NewerCard => !body.StartsWith("BEGIN:VCARD\r\nVERSION:4.0\r\n"u8),
        _ => true,
    };
}
