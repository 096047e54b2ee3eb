namespace OrleansPim.Replication.Regions;

/// <summary>Identifies a region: a failure domain that stores one replica of all data.</summary>
/// <param name="Value">1 to 32 characters from <c>a-z 0-9 -</c>.</param>
public readonly record struct RegionName(string Value)
{
    /// <summary>The maximum length of a name, in characters.</summary>
    public const int MaximumLength = 32;

    /// <summary>Determines whether <paramref name="text"/> is a valid region name.</summary>
    public static bool IsValid(string? text) => text is { Length: > 0 and <= MaximumLength }
        && text.All(c => char.IsAsciiLetterLower(c) || char.IsAsciiDigit(c) || c is '-');

    /// <inheritdoc/>
    public override string ToString() => Value;
}
