using NodaTime;
using OrleansPim.Pages;

namespace OrleansPim.Tests.Pages;

/// <summary>Goal: numbers and dates read as each language writes them, in the reader's zone. Method: the shipped resource files.</summary>
public sealed class WordsTests
{
    private static readonly DateTimeOffset Now = new(2026, 12, 22, 23, 30, 0, TimeSpan.Zero);

    [Theory]
    [InlineData("en", "12,345", "1.5\u00a0MB", "Sunday, 20 December", "Monday, 4 March 2024", "yesterday at 08:52", "Ann, Ben and 1,200 more")]
    [InlineData("de", "12.345", "1,5\u00a0MB", "Sonntag, 20. Dezember", "Montag, 4. März 2024", "gestern um 08:52", "Ann, Ben und 1.200 weitere")]
    [InlineData("es", "12.345", "1,5\u00a0MB", "Domingo, 20 de diciembre", "Lunes, 4 de marzo de 2024", "ayer, 08:52", "Ann, Ben y 1.200 más")]
    public void Numbers_and_days_are_told_in_the_readers_way_and_zone(string language, string number, string size, string day, string old, string moment, string list)
    {
        var words = new Vocabulary().For(Language.Find(language)!, DateTimeZoneProviders.Tzdb["Europe/Berlin"], Now);

        Assert.Equal((number, size), (words.Number(12_345), words.Bytes(3 << 19)));
        Assert.Equal((day, old), (words.Day(new LocalDate(2026, 12, 20)), words.Day(new LocalDate(2024, 3, 4))));
        Assert.Equal(moment, words.Moment(new DateTimeOffset(2026, 12, 22, 7, 52, 0, TimeSpan.Zero)));
        Assert.Equal(list, words.List(["Ann", "Ben"], 1_200));
    }

    [Fact]
    public void What_is_put_into_a_place_is_no_pattern_itself() =>
        Assert.Equal("*{1}* and {0}", new Vocabulary().For(Language.English, DateTimeZone.Utc, Now).List(["*{1}*", "{0}"]));

    [Fact]
    public void Envelope_opens_only_what_it_closed_for_the_same_purpose()
    {
        var envelope = new Envelope(new byte[32]);
        var closed = envelope.Close("notice ann", "Erik is saved");

        Assert.Equal("Erik is saved", envelope.Open<string>("notice ann", closed));
        Assert.Null(envelope.Open<string>("notice ben", closed));
        Assert.Null(new Envelope([.. new byte[31], 1]).Open<string>("notice ann", closed));
        Assert.All((string?[])[null, string.Empty, "not base64!", closed[..^4], "AAAA" + closed], text => Assert.Null(envelope.Open<string>("notice ann", text)));
    }

    [Theory, InlineData("//other.example"), InlineData("/\\other.example"), InlineData("https://other.example"), InlineData("/\t/other.example"), InlineData(""), InlineData("/ä")]
    public void Address_that_came_with_a_request_leads_to_no_other_site(string address) => Assert.Equal("/here", SeeOther.Local(address, "/here"));
}
