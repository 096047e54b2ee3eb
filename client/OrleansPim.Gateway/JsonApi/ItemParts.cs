using OrleansPim.Client.Fields;
using OrleansPim.Client.Queries;
using OrleansPim.Gateway.Requests.Limits;

namespace OrleansPim.Gateway.JsonApi;

/// <summary>What a request wants of each item beside its name and ETag.</summary>
internal sealed class ItemParts(HttpContext http, string? bodies, string? fields)
{
    public const string BodiesText =
        "Whether to include the bodies, about 4 MiB per page. A body that is null, such as that of a photo above 8 KiB, comes from /content.";

    public const string FieldsText = "Whether to include the usual fields of contacts, events and tasks, so that no parser is needed.";

    private readonly bool _withBodies = JsonParameters.ReadFlag(bodies, nameof(bodies));
    private readonly bool _withFields = JsonParameters.ReadFlag(fields, nameof(fields));
    private long _bytes;

    public bool NeedsBodies => _withBodies || _withFields;

    /// <param name="info">The item.</param>
    /// <param name="body">Its whole body; <see langword="null"/> if it was not read.</param>
    public ItemModel ModelOf(ItemInfo info, byte[]? body)
    {
        var model = ItemModel.Of(new Item { Info = info, Body = body }, _withBodies);
        if (!_withFields || body is null)
            return model;

        // The fields of a body take no more than its parsed lines do.
        var budget = RequestBudget.Of(http);
        budget.ReserveParsedItem(body);
        budget.ReserveResponse(_bytes += (BodyPages.Copies * body.Length) + ParseCost.Of(body));
        return model with { Fields = ItemFields.Read(info.Collection.Kind, body) };
    }
}
