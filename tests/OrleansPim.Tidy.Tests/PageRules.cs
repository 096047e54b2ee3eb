using System.Text.RegularExpressions;
using OrleansPim.Pages;

namespace OrleansPim.Tests.Tidy;

/// <summary>Goal: no page lacks a text in any language. Method: read sources and resource files.</summary>
public sealed partial class PageRules
{
    private static readonly IReadOnlyList<string> EnglishFiles = Repository.Files(".en.restext");

    [Fact]
    public void Every_language_has_every_text_with_the_same_places()
    {
        Assert.NotEmpty(EnglishFiles);
        Assert.Empty(
            from english in EnglishFiles
            from language in Language.All
            let other = english.Replace(".en.", $".{language.Code}.", StringComparison.Ordinal)
            from difference in Differences(Repository.Read(english), Repository.Read(other))
            select $"{other}: {difference}");
    }

    [Theory, InlineData("a=Hallo"), InlineData("a=Hallo *{0}"), InlineData("b=Hallo {0}")]
    public void A_text_that_differs_in_more_than_its_words_is_found(string german) => Assert.NotEmpty(Differences("a=Hello {0}", german));

    [Fact]
    public void Every_text_that_is_asked_for_by_name_is_there()
    {
        var keys = EnglishFiles.SelectMany(path => Vocabulary.Parse(Repository.Read(path))).Select(text => text.Key).ToHashSet();
        var asked = Repository.Files(".razor").Concat(Repository.Files(".cs")).Where(path => !path.StartsWith("tests/", StringComparison.Ordinal))
            .SelectMany(path => Asked().Matches(Repository.Read(path))).Select(match => match.Groups[1].Value).ToList();

        Assert.NotEmpty(asked);
        Assert.DoesNotContain(asked, key => !keys.Contains(key) && !(keys.Contains($"{key}.one") && keys.Contains($"{key}.other")));
    }

    [Fact]
    public void Only_drawings_of_our_own_are_written_as_markup() => Assert.Equal(
        ["Field.razor", "Icon.razor"],
        Repository.Files(".razor").Where(path => Repository.Read(path).Contains("MarkupString", StringComparison.Ordinal)).Select(Path.GetFileName).Where(name => name != "QrCode.razor"));

    private static IEnumerable<string> Differences(string english, string other)
    {
        var (ours, theirs) = (Shapes(english), Shapes(other));
        return ours.Except(theirs).Concat(theirs.Except(ours));

        // One of something may be a word instead of the number.
        static List<string> Shapes(string file) => [.. Vocabulary.Parse(file).Select(text =>
            $"{text.Key} {string.Concat(Place().Matches(text.Value).Select(place => place.Value).Where(place => place != "{0}" || !text.Key.EndsWith(".one", StringComparison.Ordinal)).Distinct().Order())} {text.Value.Count('*') % 2}")];
    }

    [GeneratedRegex(@"\{[0-9]\}")]
    private static partial Regex Place();

    [GeneratedRegex("""[wW]ords(?:\[|\.(?:Rich|Count|RichCount)\()"([^"]+)" ?[,\])]""")]
    private static partial Regex Asked();
}
