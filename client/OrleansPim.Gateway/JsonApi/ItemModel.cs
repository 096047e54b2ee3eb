using System.Text;
using System.Text.Json.Serialization;
using OrleansPim.Client.Fields;
using OrleansPim.Client.Photos;
using OrleansPim.Gateway.Photos;

namespace OrleansPim.Gateway.JsonApi;

/// <summary>One item. If its body is included, it is in "body" for text and in "bodyBase64" otherwise.</summary>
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

    /// <summary>When a photo was taken, by the camera's clock or as corrected later. It has a UTC offset only if the camera recorded one.</summary>
    public string? TakenAt { get; init; }

    /// <summary>The metadata of a photo or video.</summary>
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

    /// <summary>Includes the exact body. Text that is not valid UTF-8 is sent as Base64, because replacement characters would lose bytes.</summary>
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
