using System.Text.Json;
using System.Text.Json.Serialization;
using OrleansPim.Replication.Blobs;

namespace OrleansPim.Vault.Files;

/// <summary>The JSON settings and format versions of vault files.</summary>
internal static class VaultJson
{
    /// <summary>The newest format that this release reads and writes: since 2, pieces may be encrypted.</summary>
    public const int Format = 2;

    /// <summary>The format without encryption, which older versions read too.</summary>
    public const int PlainFormat = 1;

    /// <summary>Uses camelCase names, and omits null values.</summary>
    public static JsonSerializerOptions Options { get; } = new(JsonSerializerDefaults.Web)
    {
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
        Converters = { new HashConverter(), new JsonStringEnumConverter(JsonNamingPolicy.CamelCase, allowIntegerValues: false) },
    };

    /// <summary>
    /// Reads one of several redundant files. An attacker who can add to the vault can plant an invalid one, which must not block the others.
    /// </summary>
    /// <returns><see langword="null"/> if the JSON does not match the type, for example because a newer version wrote it.</returns>
    public static T? TryRead<T>(byte[] bytes)
        where T : class
    {
        try
        {
            return JsonSerializer.Deserialize<T>(bytes, Options);
        }
        catch (JsonException)
        {
            return null;
        }
    }
}

/// <summary>Writes a hash as 64 lower-case hexadecimal digits.</summary>
internal sealed class HashConverter : JsonConverter<BlobHash>
{
    public override BlobHash Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        BlobHash.TryParse(reader.GetString(), out var hash) ? hash : throw new JsonException("A hash must have 64 lower-case hexadecimal digits.");

    public override void Write(Utf8JsonWriter writer, BlobHash value, JsonSerializerOptions options) => writer.WriteStringValue(value.ToString());
}
