using System.Globalization;
using OrleansPim.Formats.Scheduling;
using OrleansPim.Gateway.Requests;
using OrleansPim.Portal.Frame;

namespace OrleansPim.Portal.Items;

/// <summary>Where the pages of items are.</summary>
internal static class ItemAddress
{
    /// <summary>How an address names one instance of a series.</summary>
    public const string InstanceFormat = GuestAnswer.InstanceFormat;

    /// <summary>The page of a contact, an event, a task or a photo.</summary>
    public static string Of(CollectionId collection, ItemName name, string? component = null) => collection.Kind == CollectionKind.Photos
        ? $"{OfFolder(collection)}?photo={HrefCodec.Encode(name.Value)}"
        : $"/{(collection.Kind == CollectionKind.AddressBook ? "contacts" : component == "VTODO" ? "tasks" : "agenda")}/{HrefCodec.Encode(collection.Name)}/{HrefCodec.Encode(name.Value)}";

    public static string Of(ItemInfo item) => Of(item.Collection, item.Name, item.Component);

    /// <summary>What follows the address of a series to name one of its instances; empty for none.</summary>
    public static string OfInstance(DateTime? name) => name is { } at ? $"?at={at.ToString(InstanceFormat, CultureInfo.InvariantCulture)}" : string.Empty;

    public static string OfFolder(CollectionId folder) => folder.Name.Length == 0 ? "/photos" : $"/photos/{HrefCodec.EncodePath(folder.Name)}";

    /// <summary>The bytes of a photo; with <c>?size=</c> its thumbnail.</summary>
    public static string OfFile(CollectionId folder, ItemName name) => $"/photo/{HrefCodec.EncodePath($"{folder.Name}/{name}".TrimStart('/'))}";

    /// <summary>The instance of a series that the request's URL names, if any.</summary>
    public static DateTime? InstanceOf(Visit visit) =>
        DateTime.TryParseExact(visit.Query("at"), InstanceFormat, CultureInfo.InvariantCulture, DateTimeStyles.None, out var name) ? name : null;
}
