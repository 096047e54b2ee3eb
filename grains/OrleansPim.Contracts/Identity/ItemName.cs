using System.Diagnostics.CodeAnalysis;
using System.Text;
using System.Text.Json.Serialization;

namespace OrleansPim.Contracts.Identity;

/// <summary>Identifies an item within its collection. It is the decoded last segment of the item's URL.</summary>
/// <param name="Value">1 to <see cref="MaximumLength"/> bytes of UTF-8 without <c>/</c> and control characters; not <c>.</c> or <c>..</c>.</param>
[GenerateSerializer, Immutable, Alias("pim.ItemName")]
[JsonConverter(typeof(IdJsonConverter))]
public readonly record struct ItemName([property: Id(0)] string Value) : IComparable<ItemName>
{
    /// <summary>The maximum length of a name, in bytes of UTF-8.</summary>
    public const int MaximumLength = 255;

    /// <summary>Determines whether <paramref name="name"/> is a valid item name.</summary>
    public static bool IsValid(string? name)
    {
        if (string.IsNullOrEmpty(name) || name is "." or ".." || Encoding.UTF8.GetByteCount(name) > MaximumLength)
            return false;
        foreach (var rune in name.EnumerateRunes())
        {
            if (rune.Value == '/' || rune == Rune.ReplacementChar || Rune.IsControl(rune))
                return false;
        }
        return true;
    }

    /// <summary>
    /// Determines whether a name is valid for a new item or collection. U+FFFE and U+FFFF, which XML cannot represent, are allowed only in existing names.
    /// </summary>
    public static bool IsValidForNew(string? name) => IsValid(name) && name.AsSpan().IndexOfAny('\uFFFE', '\uFFFF') < 0;

    /// <summary>Parses an item name.</summary>
    /// <exception cref="InvalidException">The text is malformed.</exception>
    public static ItemName Parse(string text) => TryParse(text, out var name)
        ? name
        : throw new InvalidException(InvalidReason.ItemName, $"An item name must have 1 to {MaximumLength} bytes, without slashes or control characters.");

    /// <summary>Tries to parse an item name.</summary>
    public static bool TryParse([NotNullWhen(true)] string? text, out ItemName name)
    {
        name = IsValid(text) ? new ItemName(text!) : default;
        return name != default;
    }

    /// <inheritdoc/>
    public int CompareTo(ItemName other) => string.CompareOrdinal(Value, other.Value);

    /// <inheritdoc/>
    public override string ToString() => Value;
}
