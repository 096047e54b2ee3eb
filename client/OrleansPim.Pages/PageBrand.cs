namespace OrleansPim.Pages;

/// <summary>The name and look of a program's pages. <c>Document</c> gets it as a cascading parameter.</summary>
/// <param name="Name">The product's name, as plain text.</param>
public sealed record PageBrand(string Name)
{
    /// <summary>The URL of the logo, if there is one.</summary>
    public string? Logo { get; init; }

    /// <summary>The URL of the tab's icon; without one, the built-in icon is used.</summary>
    public string? Icon { get; init; }

    /// <summary>The background of the built-in icon, as <c>#rrggbb</c>, if it is not the default.</summary>
    public string? IconColour { get; init; }

    /// <summary>The URL of a stylesheet that overrides the colours, if there is one.</summary>
    public string? Style { get; init; }

    /// <summary>The links at the end of every page: the key of each text, and its URL.</summary>
    public IReadOnlyList<(string Key, string Url)> Links { get; init; } = [];
}
