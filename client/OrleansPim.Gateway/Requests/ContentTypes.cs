namespace OrleansPim.Gateway.Requests;

/// <summary>The media types that are sent to clients.</summary>
internal static class ContentTypes
{
    /// <summary>Server-sent events.</summary>
    public const string EventStream = "text/event-stream";

    /// <summary>An item's media type. For a calendar object it names the component, which some clients check before they fetch the item.</summary>
    public static string Of(ItemInfo item) => item.Collection.Kind != CollectionKind.Calendar ? item.ContentType : item.Component switch
    {
        "VEVENT" => "text/calendar; charset=utf-8; component=vevent",
        "VTODO" => "text/calendar; charset=utf-8; component=vtodo",
        "VJOURNAL" => "text/calendar; charset=utf-8; component=vjournal",
        _ => item.ContentType,
    };
}
