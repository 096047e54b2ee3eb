namespace OrleansPim.Pages;

/// <summary>A language in which all pages are written.</summary>
/// <param name="Code">The language code, as in the HTML attribute <c>lang</c> and the names of resource files.</param>
/// <param name="Name">The language's native name.</param>
public sealed record Language(string Code, string Name)
{
    /// <summary>The default language.</summary>
    public static Language English { get; } = new("en", "English");

    /// <summary>All supported languages.</summary>
    public static IReadOnlyList<Language> All { get; } = [English, new("de", "Deutsch"), new("es", "Español")];

    /// <summary>The language of a tag such as <c>es-MX</c>; <see langword="null"/> if the pages are not written in it.</summary>
    public static Language? Find(string? tag) => All.FirstOrDefault(language => language.Code.Equals(tag?.Split('-', '_')[0], StringComparison.OrdinalIgnoreCase));

    /// <summary>The supported language that the browser prefers, or else English.</summary>
    public static Language Of(HttpRequest request) => AcceptedTags(request).Select(Find).FirstOrDefault(language => language is not null) ?? English;

    /// <summary>The browser's language tags, the preferred one first.</summary>
    internal static IEnumerable<string> AcceptedTags(HttpRequest request) => request.GetTypedHeaders().AcceptLanguage
        .Where(wish => wish.Quality is not 0).OrderByDescending(wish => wish.Quality ?? 1).Select(wish => wish.Value.ToString());
}
