using System.Globalization;

namespace OrleansPim.Replication.Seals;

/// <summary>Identifies an integrity key without revealing it, as 16 hexadecimal digits derived from the key.</summary>
/// <param name="Value">The first 8 bytes of a hash of the key.</param>
public readonly record struct RecordKeyId(ulong Value)
{
    private const int Digits = 16;

    /// <summary>Tries to parse an id in the format of <see cref="ToString"/>.</summary>
    /// <returns>Whether the text is a valid id.</returns>
    public static bool TryParse(string? text, out RecordKeyId id)
    {
        var isId = ulong.TryParse(text, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var value) && text!.Length == Digits;
        id = new RecordKeyId(value);
        return isId;
    }

    /// <summary>Parses an id in the format of <see cref="ToString"/>.</summary>
    /// <exception cref="FormatException">The text is not a valid id.</exception>
    public static RecordKeyId Parse(string text) => TryParse(text, out var id) ? id : throw new FormatException($"'{text}' is not a valid integrity key id.");

    /// <inheritdoc/>
    public override string ToString() => Value.ToString("x16", CultureInfo.InvariantCulture);
}
