using System.Text;
using NodaTime;
using OrleansPim.Pages;
using OrleansPim.Portal.History;
using OrleansPim.Tests.Portal.Items;

namespace OrleansPim.Tests.Portal.History;

/// <summary>Goal: a history row costs a small multiple of its bodies. Method: count the bytes allocated for a long note and many new exceptions.</summary>
public sealed class SeriesChangeTests
{
    [Fact]
    public void Long_note_in_HTML_is_not_read_for_each_of_many_exceptions()
    {
        var words = new Vocabulary(typeof(SeriesChange).Assembly).For(Language.English, DateTimeZone.Utc, DateTimeOffset.UnixEpoch);
        string[] series = ["DTSTART:20000324T100000Z", "RRULE:FREQ=YEARLY", $"DESCRIPTION:{string.Concat(Enumerable.Repeat("<p>x", 25_000))}"];
        var deleted = $"EXDATE:{string.Join(',', Enumerable.Range(2001, 40).Select(year => $"{year}0324T100000Z"))}";
        var (before, after) = (BodyOf(series), BodyOf([.. series, deleted]));
        var allocated = GC.GetAllocatedBytesForCurrentThread();

        var change = SeriesChange.OfOccurrences(words, before, after);

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - allocated, 0, 20_000_000);
        Assert.Contains(change!.Fields, field => field.Label.Contains("24 March 2040", StringComparison.Ordinal));
        Assert.Null(change.Action);
    }

    private static byte[] BodyOf(string[] lines) => Encoding.UTF8.GetBytes(Owner.Calendar("VEVENT", "a", lines));
}
