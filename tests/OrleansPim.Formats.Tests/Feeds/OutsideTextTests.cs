using System.Text;
using OrleansPim.Formats;
using OrleansPim.Formats.Charsets;
using OrleansPim.Formats.Feeds;

namespace OrleansPim.Tests.Formats.Feeds;

/// <summary>Goal: a site's calendar is read however the site encodes and wraps it. Method: one event in many bodies.</summary>
public sealed class OutsideTextTests
{
    [Theory]
    [InlineData("gb2312", "GB2312", "高等数学"), InlineData("gbk", "\"gbk\"", "A模式"), InlineData("gb18030", "gb18030", "数学😀")]
    [InlineData("shift_jis", "Shift_JIS", "予定表"), InlineData("iso-2022-jp", "ISO-2022-JP", "予定表"), InlineData("koi8-r", "KOI8-R", "Расписание")]
    [InlineData("iso-8859-1", "ISO-8859-1", "Müll"), InlineData("utf-8", "ISO-8859-1", "Choir"), InlineData("windows-1252", "windows-1252", "5 €")]
    [InlineData("utf-16", "utf-16", "Müll"), InlineData("utf-8", null, "Müll"), InlineData("utf-8", "nonsense", "Müll")]
    public async Task Named_charset_counts(string actual, string? named, string title) =>
        Assert.Equal(title, await TitleOfAsync(StrictText.Find(actual)!.GetBytes(Calendar(title)), named));

    [Theory, InlineData("utf-8"), InlineData("us-ascii"), InlineData("nonsense"), InlineData(null)]
    public Task Another_encoding_is_refused(string? named) =>
        Assert.ThrowsAsync<DecoderFallbackException>(() => TitleOfAsync(Encoding.Latin1.GetBytes(Calendar("Müll")), named));

    /// <summary>Each character of a title stands for one byte: "Müll" in UTF-8, whole and folded, and "5 €" in Windows-1252.</summary>
    [Theory]
    [InlineData("ISO-8859-1", "M\u00C3\u00BCll"), InlineData("windows-1252", "M\u00C3\r\n \u00BCll"), InlineData("ISO-8859-1", "5 \u0080")]
    public Task Header_that_would_garble_the_text_is_refused(string named, string title) =>
        Assert.ThrowsAsync<DecoderFallbackException>(() => TitleOfAsync(Encoding.Latin1.GetBytes(Calendar(title)), named));

    [Theory]
    [InlineData(" "), InlineData("\r\n\t \r\n "), InlineData("\uFEFF  "), InlineData("\n\uFEFF\uFEFF\u00A0"), InlineData("<!-- cached -->\n")]
    [InlineData("<br />\n<b>Warning</b>: Undefined variable in <b>feed.php</b> on line <b>3</b><br />\n")]
    public async Task Text_before_the_calendar_is_skipped(string before) =>
        Assert.Equal("Choir", await TitleOfAsync(Encoding.UTF8.GetBytes(before + Calendar("Choir")), null));

    [Fact]
    public async Task Byte_order_mark_overrules_the_header() =>
        Assert.Equal("Müll", await TitleOfAsync(Encoding.UTF8.GetBytes("\uFEFF" + Calendar("Müll")), "iso-8859-1"));

    [Theory, InlineData("<!DOCTYPE html><html><body>An example:\n"), InlineData("SUMMARY:Lost\r\nEND:VEVENT\r\nEND:VCALENDAR\r\n")]
    public Task Web_page_or_the_rest_of_another_calendar_is_not_skipped(string before) =>
        Assert.ThrowsAsync<ContentFormatException>(() => TitleOfAsync(Encoding.UTF8.GetBytes(before + Calendar("Choir")), null));

    private static string Calendar(string title) =>
        $"BEGIN:VCALENDAR\r\nVERSION:2.0\r\nBEGIN:VEVENT\r\nUID:e1\r\nDTSTART:20310312T090000Z\r\nSUMMARY:{title}\r\nEND:VEVENT\r\nEND:VCALENDAR\r\n";

    private static async Task<string> TitleOfAsync(byte[] body, string? charset)
    {
        using var stream = new MemoryStream(body);
        var file = OutsideFile.Read(await OutsideText.ReadAsync(stream, charset, CancellationToken.None), keepsReminders: false)!;
        return CalendarObject.Read(Assert.Single(file.Events).Body).Instances.Single().Find("SUMMARY")!.Text;
    }
}
