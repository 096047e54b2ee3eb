using System.Text.Json.Serialization;
using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.JsonApi;

/// <summary>One collection.</summary>
/// <param name="Kind">addressBook, calendar or photos.</param>
/// <param name="Name">Unique within the kind. For photos, a folder path, which is empty for the root folder.</param>
/// <param name="ItemCount">How many items it holds.</param>
/// <param name="Sequence">Changes whenever its contents do.</param>
/// <param name="Components">The component types that a calendar accepts; empty for other kinds.</param>
/// <param name="Properties">
/// The client-defined properties, such as display name and colour, keyed by <c>{namespace}local</c>. Each value is text or one XML element.
/// </param>
internal sealed record CollectionModel(
    [property: OneOf<CollectionKind>] string Kind, string Name, int ItemCount, long Sequence, IReadOnlyList<string> Components,
    IReadOnlyDictionary<string, string>? Properties = null)
{
    /// <summary>The name that apps show, as plain text, if one is set.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? DisplayName { get; init; }

    /// <summary>The color, usually #RRGGBB or #RRGGBBAA, if one is set.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Color { get; init; }

    public static CollectionModel Of(CollectionInfo info) =>
        new(CollectionAddress.KindText(info.Id.Kind), info.Id.Name, info.ItemCount, info.Sequence, info.Components, info.Properties);
}
