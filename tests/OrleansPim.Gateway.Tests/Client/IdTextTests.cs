using System.Text.Json;
using OrleansPim.Client.Administration;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Push;
using OrleansPim.Contracts.Sharing;
using OrleansPim.Contracts.Sync;

namespace OrleansPim.Tests.Client;

/// <summary>Goal: ids parse and are plain strings in JSON, and JSON from earlier versions stays readable. Method: literal texts in both forms.</summary>
public sealed class IdTextTests
{
    private const string Hex = "0123456789abcdef0123456789abcdef";
    private const string Dashed = "01234567-89ab-cdef-0123-456789abcdef";

    [Fact]
    public void Ids_are_written_as_strings_and_read_from_both_forms()
    {
        Check(SubscriberId.Parse("ann"), "ann", """{"Value":"ann"}""");
        Check(DeviceId.Parse("phone"), "phone", """{"value":"phone"}""");
        Check(ItemName.Parse("bob.vcf"), "bob.vcf", """{"value":"bob.vcf"}""");
        Check(ETag.Parse($"\"{Hex}\""), Hex, $$"""{"value":"{{Hex}}"}""");
        Check(RequestId.Parse(Dashed), Hex, $$"""{"value":"{{Dashed}}"}""");
        Check(ShareId.Read(Hex)!.Value, Hex, $$"""{"value":"{{Dashed}}"}""");
        Check(PushId.Read(Hex)!.Value, Hex, $$"""{"value":"{{Dashed}}"}""");
        Check(CollectionId.Contacts, "addressBook/contacts", """{"kind":"AddressBook","name":"contacts"}""");
        Check(CollectionId.Photos, "photos", """{"Kind":3,"Name":"","IsValid":true}""");
        Check(CollectionId.Parse("photos/2026/july"), "photos/2026/july", """{"kind":3,"name":"2026/july"}""");
    }

    [Fact]
    public void Sync_request_that_an_earlier_version_stored_is_read()
    {
        const string Stored = $$$"""
            {"Collection":{"Kind":1,"Name":"contacts","IsValid":true},"Since":7,"Limit":1000,"Epoch":"{{{Dashed}}}","AtLeast":9,"Device":{"Value":"phone"}}
            """;
        var request = new SyncRequest { Collection = CollectionId.Contacts, Since = 7, Epoch = Guid.Parse(Hex), AtLeast = 9, Device = new("phone") };

        Assert.Equal(request, JsonSerializer.Deserialize<SyncRequest>(Stored));
        Assert.Equal(request with { Device = null }, JsonSerializer.Deserialize<SyncRequest>(JsonSerializer.Serialize(request with { Device = null })));
    }

    [Theory, InlineData("7"), InlineData("[]"), InlineData("{}"), InlineData("\"No Id\""), InlineData("""{"value":7,"kind":"none"}""")]
    public void Malformed_JSON_is_a_JsonException(string json) => Assert.All(
        [typeof(SubscriberId), typeof(RequestId), typeof(CollectionId)], type => Assert.Throws<JsonException>(() => JsonSerializer.Deserialize(json, type)));

    [Theory, InlineData(""), InlineData("\""), InlineData("calendar/a/b"), InlineData($"W/\"{Hex}\"")]
    public void Malformed_text_is_refused_with_its_reason(string text)
    {
        Assert.Equal(InvalidReason.Argument, Assert.Throws<InvalidException>(() => ETag.Parse(text)).Reason);
        Assert.Equal(InvalidReason.DeviceId, Assert.Throws<InvalidException>(() => DeviceId.Parse(text)).Reason);
        Assert.Equal(InvalidReason.RequestId, Assert.Throws<InvalidException>(() => RequestId.Parse(text)).Reason);
        Assert.Equal(InvalidReason.CollectionId, Assert.Throws<InvalidException>(() => CollectionId.Parse(text)).Reason);
        Assert.Equal(InvalidReason.ItemName, Assert.Throws<InvalidException>(() => ItemName.Parse($"{text}/")).Reason);
    }

    [Fact]
    public void No_message_of_the_admin_API_contains_a_type_whose_JSON_form_changed()
    {
        var client = typeof(AdministrationClient);
        var waiting = new Stack<Type>(client.Assembly.GetExportedTypes().Where(type => type.Namespace == client.Namespace));
        var seen = new HashSet<Type>();
        while (waiting.TryPop(out var type))
        {
            if (!seen.Add(type))
                continue;
            var members = type.Namespace?.StartsWith("OrleansPim", StringComparison.Ordinal) is true ? type.GetProperties() : [];
            foreach (var part in members.Select(member => member.PropertyType).Concat(type.GenericTypeArguments).Append(type.GetElementType() ?? type))
                waiting.Push(part);
        }

        Assert.Contains(typeof(DateTimeOffset), seen);
        Assert.DoesNotContain(seen, new IdJsonConverter().CanConvert);
    }

    private static void Check<T>(T id, string text, string former)
        where T : struct
    {
        Assert.Equal($"\"{text}\"", JsonSerializer.Serialize(id));
        Assert.Equal(id, JsonSerializer.Deserialize<T>($"\"{text}\""));
        Assert.Equal(id, JsonSerializer.Deserialize<T>(former));
        Assert.Equal(default, JsonSerializer.Deserialize<T>(JsonSerializer.Serialize(default(T))));
        Assert.Equal($$"""{"{{text}}":1}""", JsonSerializer.Serialize(new Dictionary<T, int> { [id] = 1 }));
        Assert.Equal(1, JsonSerializer.Deserialize<Dictionary<T, int>>($$"""{"{{text}}":1}""")![id]);
    }
}
