using System.Text;
using System.Text.Json.Serialization;
using OrleansPim.Client.Fields;
using OrleansPim.Client.Photos;
using OrleansPim.Gateway.Photos;

namespace OrleansPim.Gateway.JsonApi;

/// <summary>One item; its body is in "body", or in "bodyBase64" if it is no text, or left out.</summary>
internal sealed record ItemModel
{
    private static readonly UTF8Encoding Strict = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    public required string Name { get; init; }

    public string? Uid { get; init; }

    public string? Component { get; init; }

    public required string ContentType { get; init; }

    public required long Length { get; init; }

    public required string ETag { get; init; }

    public required DateTimeOffset ModifiedAt { get; init; }

    /// <summary>When a photo was taken, by its camera's clock or as it was corrected; with an offset from UTC only if the camera told it.</summary>
    public string? TakenAt { get; init; }

    /// <summary>The record of a photo or video.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public PhotoModel? Photo { get; init; }

    public string? Body { get; init; }

    public string? BodyBase64 { get; init; }

    /// <summary>The usual fields of a contact, an event or a task, if they were asked for and the body could be read.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ItemFields? Fields { get; init; }

    public static ItemModel Of(ItemInfo info) => new()
    {
        Name = info.Name.Value,
        Uid = info.Uid,
        Component = info.Component,
        ContentType = info.ContentType,
        Length = info.Length,
        ETag = info.FormatETag(),
        ModifiedAt = info.ModifiedAt,
        TakenAt = PhotoDate.Of(info),
        Photo = info.Collection.Kind == CollectionKind.Photos ? PhotoModel.Of(PhotoRecord.Of(info)) : null,
    };

    public static ItemModel Of(Item item, bool withBody) => withBody && item.Body is { } body ? Of(item.Info, body) : Of(item.Info);

    /// <summary>With the body, exactly: text that is not UTF-8 goes as Base64, since a replacement character would lose bytes.</summary>
    private static ItemModel Of(ItemInfo info, ReadOnlyMemory<byte> body)
    {
        if (info.Collection.Kind == CollectionKind.Photos)
            return Of(info) with { BodyBase64 = Convert.ToBase64String(body.Span) };
        try
        {
            return Of(info) with { Body = Strict.GetString(body.Span) };
        }
        catch (DecoderFallbackException)
        {
            return Of(info) with { BodyBase64 = Convert.ToBase64String(body.Span) };
        }
    }
}

/// <summary>One page of items in the order of their names.</summary>
/// <param name="Items">The items.</param>
/// <param name="After">What to pass as <c>after</c> for the next page; absent on the last.</param>
internal sealed record ItemPageModel(IReadOnlyList<ItemModel> Items, string? After);
