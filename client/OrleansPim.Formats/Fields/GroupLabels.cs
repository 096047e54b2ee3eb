namespace OrleansPim.Formats.Fields;

/// <summary>The labels of a card's line groups (<c>item1.X-ABLabel</c>). Each is decoded once and shortened, however many lines share it.</summary>
/// <remarks>Not thread-safe.</remarks>
internal sealed class GroupLabels(Component card)
{
    /// <summary>The most characters of a label that are read.</summary>
    public const int MaximumLength = 500;

    private Dictionary<string, string>? _labels;

    /// <returns>The first label in the line's group; empty if there is none.</returns>
    public string Of(ContentLine line)
    {
        _labels ??= card.Lines.Where(other => other.Name == "X-ABLABEL").DistinctBy(label => label.Group)
            .ToDictionary(label => label.Group, label => ItemTitle.Cut(LineText.Of(label), MaximumLength));
        return _labels.GetValueOrDefault(line.Group, string.Empty);
    }
}
