using System.Text;
using OrleansPim.Gateway.Requests.Xml;

namespace OrleansPim.Gateway.Feeds;

/// <summary>An external calendar that devices fetch themselves, so only its URL is stored: Apple's resource type <c>subscribed</c>.</summary>
/// <remarks>The ledger stores it as an empty calendar that has the property <c>source</c> and accepts no items. Every version supports that.</remarks>
internal static class KeptAddress
{
    public static readonly PropertyName Subscribed = PropertyName.CalendarServer("subscribed");
    public static readonly PropertyName Source = PropertyName.CalendarServer("source");

    /// <summary>The supported components of such a calendar. Devices cannot store a VFREEBUSY, so the calendar stays empty.</summary>
    public static IReadOnlyList<string> Components { get; } = ["VFREEBUSY"];

    /// <summary>Whether a collection is such a calendar. A collection with items never is, because devices would not show them.</summary>
    public static bool Is(CollectionInfo? collection) =>
        collection is { ItemCount: 0, Components: ["VFREEBUSY"] } && collection.Properties.ContainsKey(Source.Expanded);

    /// <summary>The address in the stored value of <see cref="Source"/>; empty if there is none.</summary>
    public static string In(string? source) => source is ['<', ..]
        ? XmlRequestReader.Read(Encoding.UTF8.GetBytes(source)).Find(PropertyName.Dav("href"))?.Text.Trim() ?? string.Empty
        : string.Empty;
}
