using System.Text.Json;
using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.ImportExport;

/// <summary>Counts what a file has of each product, and leaves out those that the subscriber has not chosen.</summary>
/// <remarks>For one import; not thread-safe.</remarks>
internal sealed class ImportProducts(IReadOnlyCollection<ImportProduct> without)
{
    private readonly SortedDictionary<ImportProduct, (int Items, long Bytes)> _found = [];

    public IReadOnlyList<ImportProductModel> Found =>
        [.. _found.Select(one => new ImportProductModel(WordOf(one.Key), one.Value.Items, one.Value.Bytes, IsChosen(one.Key)))];

    /// <summary>Reads a list such as <c>photos,hiddenPhotos</c>.</summary>
    /// <exception cref="HttpRefusal">400: a word is unknown.</exception>
    public static ImportProduct[] Parse(string? list)
    {
        var all = Enum.GetValues<ImportProduct>().ToDictionary(WordOf, StringComparer.Ordinal);
        return
        [
            .. (list ?? string.Empty).Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries).Distinct().Select(word =>
                all.TryGetValue(word, out var product) ? product : throw HttpRefusal.BadRequest($"A product must be one of {string.Join(", ", all.Keys)}.")),
        ];
    }

    public static string WordOf(ImportProduct product) => JsonNamingPolicy.CamelCase.ConvertName(product.ToString());

    public static ImportProduct OfComponent(string? component) =>
        component == VCard.ComponentName ? ImportProduct.Contacts : component == "VTODO" ? ImportProduct.Tasks : ImportProduct.Events;

    public bool IsChosen(ImportProduct product) => !without.Contains(product);

    /// <summary>Counts an item, and says whether it is to be imported.</summary>
    public bool Admit(ImportProduct product, long length)
    {
        var (items, bytes) = _found.GetValueOrDefault(product);
        _found[product] = (items + 1, bytes + Math.Clamp(length, 0, ImportLimits.UnpackedBytes));
        return IsChosen(product);
    }
}

/// <summary>A part of an import that the subscriber can leave out.</summary>
internal enum ImportProduct
{
    Contacts,
    Events,
    Tasks,
    Photos,

    /// <summary>Hidden, archived and locked photos.</summary>
    HiddenPhotos,

    /// <summary>The pictures and videos of Google Drive.</summary>
    Drive,
}
