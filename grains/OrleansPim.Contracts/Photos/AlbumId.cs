using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Serialization;

namespace OrleansPim.Contracts.Photos;

/// <summary>Identifies an album of a subscriber. It stays the same when the album is renamed.</summary>
/// <param name="Value"><see cref="Length"/> lower-case hexadecimal digits.</param>
[GenerateSerializer, Immutable, Alias("pim.AlbumId")]
[JsonConverter(typeof(IdJsonConverter))]
public readonly record struct AlbumId([property: Id(0)] string Value)
{
    /// <summary>The length of <see cref="Value"/>, in characters. It is short because each photo of the album stores it.</summary>
    public const int Length = 12;

    /// <summary>Derives an id from any text. Equal texts give equal ids, so a second import finds the albums of the first.</summary>
    public static AlbumId Derive(string key) => new(Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(key)), 0, Length / 2));

    /// <summary>Parses an album id.</summary>
    /// <exception cref="InvalidException">The text is malformed.</exception>
    public static AlbumId Parse(string text) => TryParse(text, out var id)
        ? id
        : throw new InvalidException(InvalidReason.Argument, $"An album id must be {Length} lower-case hexadecimal digits.");

    /// <summary>Tries to parse an album id.</summary>
    public static bool TryParse([NotNullWhen(true)] string? text, out AlbumId id)
    {
        id = text is { Length: Length } && text.All(char.IsAsciiHexDigitLower) ? new AlbumId(text) : default;
        return id != default;
    }

    /// <summary>Returns the id that follows a prefix in a property's name, or <see langword="null"/> if the name is of another kind.</summary>
    public static AlbumId? After(string prefix, string name) =>
        name.StartsWith(prefix, StringComparison.Ordinal) && TryParse(name[prefix.Length..], out var id) ? id : null;

    /// <inheritdoc/>
    public override string ToString() => Value;
}
