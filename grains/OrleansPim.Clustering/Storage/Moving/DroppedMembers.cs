using Newtonsoft.Json;
using Newtonsoft.Json.Linq;

namespace OrleansPim.Clustering.Storage.Moving;

/// <summary>Finds stored members that a state's class no longer has. Rewriting the state would lose them.</summary>
internal static class DroppedMembers
{
    /// <summary>Compares a stored state with the result of deserializing and serializing it again.</summary>
    /// <returns>The path of the first member that would be lost; <see langword="null"/> if there is none.</returns>
    public static string? Find(ReadOnlyMemory<byte> stored, ReadOnlyMemory<byte> written)
    {
        if (stored.Span.SequenceEqual(written.Span))
            return null;

        // In a format other than JSON, a removed member cannot be distinguished from an added one, so any difference counts.
        return TryParse(stored) is { } before && TryParse(written) is { } after ? Find(before, after) : "(of an older class)";
    }

    /// <inheritdoc cref="Find(ReadOnlyMemory{byte}, ReadOnlyMemory{byte})"/>
    public static string? Find(JToken stored, JToken written) => (stored, written) switch
    {
        (JObject before, JObject after) => before.Properties().Where(member => member.Name is not ("$id" or "$ref" or "$type"))
            .Select(member => after.TryGetValue(member.Name, StringComparison.OrdinalIgnoreCase, out var same) ? Find(member.Value, same) : IsEmpty(member.Value) ? null : member.Path)
            .FirstOrDefault(path => path is not null),
        (JArray before, JArray after) => before.Zip(after, Find).FirstOrDefault(path => path is not null),
        _ => null,
    };

    /// <summary>Reads JSON.</summary>
    /// <returns><see langword="null"/> if the bytes are not JSON.</returns>
    public static JToken? TryParse(ReadOnlyMemory<byte> body)
    {
        try
        {
            using var reader = new JsonTextReader(new StreamReader(new BinaryData(body).ToStream())) { DateParseHandling = DateParseHandling.None };
            return JToken.Load(reader);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    // Serializers may omit default values, depending on their settings, so their absence is no loss.
    private static bool IsEmpty(JToken value) => value switch
    {
        JContainer container => !container.HasValues,
        JValue { Value: null or false or 0L or 0d or "" } => true,
        _ => false,
    };
}
