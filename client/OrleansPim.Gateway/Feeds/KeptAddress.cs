using System.Text;
using OrleansPim.Gateway.Requests.Xml;

namespace OrleansPim.Gateway.Feeds;

/// <summary>An outside calendar of which only the address is kept, for devices that fetch it themselves: Apple's resource type <c>subscribed</c>.</summary>
/// <remarks>In the ledger it is an empty calendar with the property <c>source</c> that takes nothing which a device can put. Every release can hold that.</remarks>
internal static class KeptAddress
{
    public static readonly PropertyName Subscribed = PropertyName.CalendarServer("subscribed");
    public static readonly PropertyName Source = PropertyName.CalendarServer("source");

    /// <summary>What such a calendar is made to take.</summary>
    public static IReadOnlyList<string> Components { get; } = ["VFREEBUSY"];

    /// <summary>Whether a collection is one. Whatever holds an item is not: no device would show it.</summary>
    public static bool Is(CollectionInfo? collection) =>
        collection is { ItemCount: 0, Components: ["VFREEBUSY"] } && collection.Properties.ContainsKey(Source.Expanded);

    /// <summary>The address in the stored value of <see cref="Source"/>; empty if there is none.</summary>
    public static string In(string? source) => source is ['<', ..]
        ? XmlRequestReader.Read(Encoding.UTF8.GetBytes(source)).Find(PropertyName.Dav("href"))?.Text.Trim() ?? string.Empty
        : string.Empty;
}
