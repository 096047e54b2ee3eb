namespace OrleansPim.Pages;

/// <summary>The base class of pages and their parts. A component only renders; the endpoint loads its data beforehand.</summary>
public abstract class PageComponent : ComponentBase
{
    /// <summary>The localized texts and formats for the user.</summary>
    [CascadingParameter]
    protected Words Words { get; set; } = null!;
}
