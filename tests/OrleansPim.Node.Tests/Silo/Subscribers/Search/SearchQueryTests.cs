using OrleansPim.Contracts.Subscribers;
using OrleansPim.Silo.Subscribers.Search;

namespace OrleansPim.Tests.Silo.Subscribers.Search;

public sealed class SearchQueryTests
{
    [Theory]
    [InlineData("Jürgen Müller-Weiß", "muller")]
    [InlineData("Jürgen Müller-Weiß", "WEISS, Juergen")]
    [InlineData("Ju\u0308rgen Mu\u0308ller", "jürgen müller")]
    [InlineData("Juergen Mueller", "Müller")]
    [InlineData("José Núñez", "nunez jose")]
    [InlineData("Siobhán O’Brien", "o'brien")]
    [InlineData("Łukasz Sørensen", "lukasz sorensen")]
    [InlineData("İpek Işık", "ipek isik")]
    [InlineData("Οδυσσέας", "ΟΔΥΣΣΕΑΣ")]
    [InlineData("Ann", "Ann.Lee-Smith@Example.org")]
    public void Name_and_address_are_found_however_they_are_typed(string name, string typed) =>
        Assert.Equal(SearchFit.Whole, Judge(new SubscriberProfile { Name = name, Email = "ann.lee-smith@example.org" }, typed));

    [Theory]
    [InlineData("+49 171 1234567", "0171/123 45 67")]
    [InlineData("0171 1234567", "+49 (0)171 123-4567")]
    [InlineData("+49 (0)171 1234567", "00491711234567")]
    [InlineData("(415) 555-0199", "+1 415.555.0199")]
    [InlineData("+39 06 6982 1234", "06 69821234")]
    public void Number_is_found_however_it_is_written(string phone, string typed) => Assert.Equal(SearchFit.Whole, Judge(new SubscriberProfile { Phone = phone }, typed));

    [Theory, InlineData("rgen", true), InlineData("12345", true), InlineData("+49 0171 1234567", true), InlineData("k-10", true)]
    [InlineData("jürgen meier", false), InlineData("0171 1234568", false), InlineData("0", true), InlineData("x", false)]
    public void Part_is_found_and_somebody_else_is_not(string typed, bool isFound) =>
        Assert.Equal(isFound ? SearchFit.Part : SearchFit.None, Judge(new SubscriberProfile { Name = "Jürgen Müller", Phone = "+49 171 1234567" }, typed));

    [Theory]
    [InlineData("+49 171 1234567", true), InlineData("0171/123 45 67", true), InlineData("0049 (0)171 1234567", true), InlineData("K-1001", true)]
    [InlineData("A.Lee@example.org", true), InlineData("mueller", true)]
    [InlineData("+49 151 1234567", false), InlineData("+43 171 1234567", false), InlineData("+1 711 234567", false), InlineData("1234567", false)]
    [InlineData("711234567", false), InlineData("lee@example.org", false), InlineData("example", false), InlineData("1001", false), InlineData("mül", false)]
    public void Only_a_whole_id_address_number_or_word_of_the_name_identifies(string typed, bool identifies)
    {
        var profile = new SubscriberProfile { Name = "Ann Müller", Email = "a.lee@example.org", Phone = "+49 171 1234567" };

        Assert.Equal(identifies, new SearchQuery(typed).Identifies("k-1001", profile));
    }

    [Fact]
    public void Whole_words_come_before_parts()
    {
        IndexEntry[] entries = [Named("a", "Hannah"), Named("b", "Joanna"), IndexEntry.Of("ann-broke-off", profile: null), Named("c", "Ann")];

        Assert.Equal(["c", "a"], new IndexView([entries], WholeAt: null).Find(new SearchQuery("ann"), limit: 2));
    }

    private static IndexEntry Named(string id, string name) => IndexEntry.Of(id, new SubscriberProfile { Name = name });

    private static SearchFit Judge(SubscriberProfile profile, string typed) => new SearchQuery(typed).Judge(IndexEntry.Of("k-1001", profile));
}
