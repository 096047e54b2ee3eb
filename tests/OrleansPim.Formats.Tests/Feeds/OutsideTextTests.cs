using System.Text;
using OrleansPim.Formats;
using OrleansPim.Formats.Charsets;
using OrleansPim.Formats.Feeds;

namespace OrleansPim.Tests.Formats.Feeds;

/// <summary>Goal: a site's calendar is read however the site encodes and wraps it. Method: one event in many bodies.</summary>
public sealed class OutsideTextTests
{
    [Theory]
    [InlineData("gb2312", "GB2312", "高等数学"), InlineData("gbk", "\"cp936\";", "课程表"), InlineData("gb18030", "gb18030", "数学😀")]
    [InlineData("shift_jis", "Shift_JIS", "予定表"), InlineData("shift_jis", "cp932", "予定表"), InlineData("euc-jp", "EUC-JP", "予定表")]
    [InlineData("iso-2022-jp", "ISO-2022-JP", "予定表"), InlineData("big5", "Big5", "功課表"), InlineData("ks_c_5601-1987", "EUC-KR", "똠방 시간표")]
    [InlineData("koi8-r", "KOI8-R", "Расписание"), InlineData("windows-1251", "win-1251", "Расписание"), InlineData("windows-1252", "ISO-8859-1", "5 € – Müll")]
    [InlineData("utf-8", "gb2312", "Расписание"), InlineData("utf-8", "iso-8859-1", "Müllabfuhr"), InlineData("windows-1252", "utf-8", "Müllabfuhr")]
    [InlineData("windows-1252", "us-ascii", "Müllabfuhr"), InlineData("windows-1252", "nonsense", "Müllabfuhr")]
    [InlineData("windows-1251", "", "Расписание занятий")]
    public void Named_charset_counts_where_the_file_is_not_utf8(string actual, string named, string title) =>
        Assert.Equal(title, TitleOf(CodePages.Find(actual)!.GetBytes(Calendar(title)), $"text/calendar; charset={named}"));

    [Theory]
    [InlineData(" "), InlineData("\r\n\t \r\n "), InlineData("\uFEFF  "), InlineData("\n\uFEFF\uFEFF\u00A0"), InlineData("<!-- cached -->\n")]
    [InlineData("<br />\n<b>Warning</b>: Undefined variable in <b>feed.php</b> on line <b>3</b><br />\n")]
    public void Text_before_the_calendar_is_skipped(string before) => Assert.Equal("Choir", TitleOf(Encoding.UTF8.GetBytes(before + Calendar("Choir")), null));

    [Fact]
    public void Line_that_is_valid_utf8_by_chance_is_read_like_the_others() =>
        Assert.Equal("A模式", TitleOf(CodePages.Find("gbk")!.GetBytes(Calendar("A模式\r\nLOCATION:高等数学")), "text/calendar; charset=gbk"));

    [Fact]
    public void Byte_order_mark_before_an_old_charset_is_skipped() =>
        Assert.Equal("予定表", TitleOf([.. "\uFEFF\n "u8, .. CodePages.Find("shift_jis")!.GetBytes(Calendar("予定表"))], "text/plain;charset=shift_jis"));

    [Theory, InlineData("<!DOCTYPE html><html><body>An example:\n"), InlineData("SUMMARY:Lost\r\nEND:VEVENT\r\nEND:VCALENDAR\r\n")]
    public void Web_page_or_the_rest_of_another_calendar_is_not_skipped(string before) =>
        Assert.Throws<ContentFormatException>(() => TitleOf(Encoding.UTF8.GetBytes(before + Calendar("Choir")), null));

    private static string Calendar(string title) =>
        $"BEGIN:VCALENDAR\r\nVERSION:2.0\r\nBEGIN:VEVENT\r\nUID:e1\r\nDTSTART:20310312T090000Z\r\nSUMMARY:{title}\r\nEND:VEVENT\r\nEND:VCALENDAR\r\n";

    private static string TitleOf(byte[] body, string? type) =>
        CalendarObject.Read(Assert.Single(OutsideFile.Read(OutsideText.Read(body, type), keepsReminders: false)!.Events).Body)
            .Instances.Single().Find("SUMMARY")!.Text;
}
