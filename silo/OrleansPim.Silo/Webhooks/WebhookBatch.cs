using System.Buffers;
using System.Text.Encodings.Web;
using System.Text.Json;
using OrleansPim.Grains.Push;

namespace OrleansPim.Silo.Webhooks;

/// <summary>One message to the receiver. Every attempt has the same id and body.</summary>
internal sealed class WebhookBatch(Guid id, IReadOnlyList<ChangeNotice> notices)
{
    /// <summary>The most notices in a message. The body then stays below 100 KB, the default limit of common web frameworks.</summary>
    public const int MaximumNotices = 250;

    // The default encoder would write the plus sign of a phone number as six characters.
    private static readonly JsonWriterOptions Plain = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    private static readonly (ChangeKinds Kind, string Name)[] KindNames =
        [(ChangeKinds.AddressBook, "addressBook"), (ChangeKinds.Calendar, "calendar"), (ChangeKinds.Photos, "photos"), (ChangeKinds.Account, "account")];

    public string Id { get; } = $"msg_{id:N}";

    public int Count => notices.Count;

    /// <summary>The time of the oldest change.</summary>
    public DateTimeOffset Since { get; } = notices.Min(notice => notice.Since);

    public byte[] ToJson()
    {
        var body = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(body, Plain))
        {
            json.WriteStartObject();
            json.WriteString("type", "subscribers.changed");
            json.WriteString("timestamp", Since.UtcDateTime);
            json.WriteStartObject("data");
            json.WriteStartArray("changes");
            foreach (var notice in notices)
                Write(json, notice);
            json.WriteEndArray();
            json.WriteEndObject();
            json.WriteEndObject();
        }

        return body.WrittenSpan.ToArray();
    }

    private static void Write(Utf8JsonWriter json, ChangeNotice notice)
    {
        json.WriteStartObject();
        json.WriteString("subscriber", notice.Subscriber.Value);
        json.WriteStartArray("kinds");
        foreach (var (_, name) in KindNames.Where(one => notice.Kinds.HasFlag(one.Kind)))
            json.WriteStringValue(name);
        json.WriteEndArray();
        if (notice.Position is { } position)
            json.WriteNumber("position", position);
        if (notice.Device is { } device)
            json.WriteString("device", device.Value);
        json.WriteEndObject();
    }
}
