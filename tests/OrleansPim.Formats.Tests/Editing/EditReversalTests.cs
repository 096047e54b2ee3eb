using System.Text;
using OrleansPim.Formats.Editing;

namespace OrleansPim.Tests.Formats.Editing;

/// <summary>Goal: reversing an edit resets its fields and keeps every later edit. Method: three versions of a body, with lines separated by blanks.</summary>
public sealed class EditReversalTests
{
    [Theory]
    [InlineData("TEL:1 NOTE:a REV:1", "TEL:2 NOTE:a REV:2", "TEL:2 NOTE:b REV:3", "TEL:1 NOTE:b REV:3")]
    [InlineData("TEL:1 TEL:5", "TEL:2 TEL:5", "TEL:2 TEL:6", "TEL:1 TEL:6")]
    [InlineData("TEL:1", "TEL:2", "TEL:3", "TEL:3")]
    [InlineData("TEL:1 NOTE:a", "TEL:2 NOTE:b", "TEL:2 NOTE:c", "TEL:1 NOTE:c")]
    [InlineData("NOTE:a ORG:x", "ORG:x", "NOTE:b ORG:x", "NOTE:b ORG:x")]
    [InlineData("ORG:x TEL:1", "ORG:x TITLE:t", "ORG:y TITLE:t", "ORG:y TEL:1")]
    [InlineData("N:a FN:a", "N:b FN:b", "N:b FN:c", "N:b FN:c")]
    [InlineData("ORG:x a.TEL:1 a.X-ABLabel:boat", "ORG:x", "ORG:y a.URL:u", "ORG:y a.URL:u")]
    public void Fields_of_a_contact_go_back_unless_they_were_changed_again(string before, string after, string now, string expected) =>
        Assert.Equal(Card(expected), Reverse(Card(before), Card(after), Card(now)));

    [Theory]
    [InlineData("DTSTART:1 DTEND:2 SUMMARY:a", "DTSTART:3 DTEND:4 SUMMARY:a", "DTSTART:3 DTEND:4 SUMMARY:b", "DTSTART:1 DTEND:2 SUMMARY:b")]
    [InlineData("DTSTART:5 DTEND:6", "DTSTART:1 DTEND:6", "DTSTART:1 DTEND:2", "DTSTART:1 DTEND:2")]
    [InlineData("SUMMARY:a", "SUMMARY:a CLASS:PRIVATE", "SUMMARY:secret CLASS:PRIVATE", "SUMMARY:secret CLASS:PRIVATE")]
    [InlineData("SUMMARY:a BEGIN:VALARM TRIGGER:1 END:VALARM", "SUMMARY:a BEGIN:VALARM TRIGGER:2 END:VALARM", "SUMMARY:b BEGIN:VALARM TRIGGER:2 END:VALARM",
        "SUMMARY:b BEGIN:VALARM TRIGGER:1 END:VALARM")]
    [InlineData("DTSTART:1", "DTSTART:2", "DTSTART:2 END:VEVENT BEGIN:VEVENT RECURRENCE-ID:2", "DTSTART:2 END:VEVENT BEGIN:VEVENT RECURRENCE-ID:2")]
    public void Times_of_an_event_go_back_together_and_a_private_event_stays_private(string before, string after, string now, string expected) =>
        Assert.Equal(Event(expected), Reverse(Event(before), Event(after), Event(now)));

    [Theory]
    [InlineData("ADR:;;a LABEL:a", "ADR:;;b", "ADR:;;c", "ADR:;;c")]
    [InlineData("x.ADR:;;a LABEL:a", "x.ADR:;;b", "x.ADR:;;c", "x.ADR:;;c")]
    [InlineData("ADR:;;a", "ADR:;;b", "ADR:;;b LABEL:b", "ADR:;;a")]
    [InlineData("ADR:;;a LABEL:a", "ADR:;;b", "ADR:;;b NOTE:n", "ADR:;;a NOTE:n LABEL:a")]
    public void Label_stays_only_with_the_address_that_it_formats(string before, string after, string now, string expected) =>
        Assert.Equal(Card(expected), Reverse(Card(before), Card(after), Card(now)));

    [Theory, InlineData("LOCATION", "X-APPLE-STRUCTURED-LOCATION"), InlineData("DESCRIPTION", "X-ALT-DESC")]
    public void Clients_copy_of_a_text_goes_back_only_with_that_text(string name, string copy)
    {
        var (before, after) = (Event($"{name}:a {copy}:a"), Event($"{name}:b"));

        Assert.Equal(Event($"{name}:c"), Reverse(before, after, Event($"{name}:c")));
        Assert.Equal(Event($"{name}:a {copy}:a SUMMARY:s"), Reverse(before, after, Event($"{name}:b SUMMARY:s")));
    }

    private static string Card(string lines) => $"BEGIN:VCARD VERSION:3.0 {lines} END:VCARD ".Replace(" ", "\r\n", StringComparison.Ordinal);

    private static string Event(string lines) =>
        $"BEGIN:VCALENDAR BEGIN:VEVENT {lines} END:VEVENT END:VCALENDAR ".Replace(" ", "\r\n", StringComparison.Ordinal);

    private static string Reverse(string before, string after, string now) =>
        Encoding.UTF8.GetString(EditReversal.Apply(Encoding.UTF8.GetBytes(before), Encoding.UTF8.GetBytes(after), Encoding.UTF8.GetBytes(now)));
}
