using System.Text;
using OrleansPim.Formats;
using OrleansPim.Formats.ContactTables;
using OrleansPim.Formats.Feeds;
using OrleansPim.Formats.ForeignFiles;

namespace OrleansPim.Tests.Formats.Feeds;

/// <summary>Goal: every day of a contact is in the birthday calendar once. Method: cards and tables of many programs, as synced and as imported.</summary>
public sealed class BirthdayEventsTests
{
    private const string Android = "X-ANDROID-CUSTOM:vnd.android.cursor.item/contact_event;";

    [Theory]
    [InlineData($"{Android}2009-06-20;1;;;\r\n{Android}2015-09-03;0;Name day;;\r\nBDAY:1981-02-11",
        "0211 🎂 Ann (*1981)|0620 💍 Ann (2009)|0903 📅 Ann: Name day (2015)")]
    [InlineData($"{Android}--09-03;2;;;\r\n{Android}1981-02-11T08:00:00.000Z;3;;;", "0211 🎂 Ann (*1981)|0903 📅 Ann")]
    [InlineData($"{Android}2009-06-20;1;;;\r\nitem1.X-ABDATE:2009-06-21\r\nitem1.X-ABLabel:_$!<Anniversary>!$_", "0621 💍 Ann (2009)")]
    [InlineData($"{Android}--09-03;0;Name day\r\nevent1.X-ABDATE:--06-21\r\nevent1.X-ABLabel:Met", "0621 📅 Ann: Met|0903 📅 Ann: Name day")]
    [InlineData("X-MS-ANNIVERSARY:20090620\r\nX-KADDRESSBOOK-X-Anniversary:2009-06-20", "0620 💍 Ann (2009)")]
    [InlineData("ANNIVERSARY:--0620\r\nitem1.X-ABDATE:2010-07-01\r\nitem1.X-ABLabel:Anniversary", "0620 💍 Ann|0701 💍 Ann (2010)")]
    [InlineData("BDAY:11.2.1931\r\nDEATHDATE:20200304", "0211 🎂 Ann (*1931)|0304 📅 Ann: † (2020)")]
    [InlineData("BDAY:1981/02/11\r\nX-WAB-WEDDING-ANNIVERSARY:2009-06-20 00:00:00", "0211 🎂 Ann (*1981)|0620 💍 Ann (2009)")]
    public void Every_day_of_a_card_is_there_once_whether_it_was_synced_or_imported(string lines, string expected)
    {
        foreach (var version in (string[])["3.0", "4.0"])
        {
            var card = Encoding.UTF8.GetBytes($"BEGIN:VCARD\r\nVERSION:{version}\r\nUID:a\r\nFN:Ann\r\n{lines}\r\nEND:VCARD\r\n");
            var imported = ForeignCard.Mend(card);

            Assert.Equal((expected, expected), (DaysOf(card), DaysOf(imported)));
            Assert.Equal(imported, ForeignCard.Mend(imported));
        }
    }

    [Fact]
    public void Android_day_with_a_quoted_label_is_imported_for_other_phones()
    {
        var card = ForeignCard.Mend(Encoding.UTF8.GetBytes("BEGIN:VCARD\r\nVERSION:2.1\r\nFN:Ann\r\nX-ANDROID-CUSTOM;CHARSET=UTF-8;ENCODING=QUOTED-PRINTABLE:"
            + "vnd.android.cursor.item/contact_event;2015-09-03;=30;=46=C3=AA=74=65;;;\r\nEND:VCARD\r\n"));

        Assert.Contains("\r\nevent1.X-ABDATE;VALUE=date:2015-09-03\r\nevent1.X-ABLabel:Fête\r\n", Encoding.UTF8.GetString(card), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Name,Anniversary,Birthday\nAnn,6/20/2009,2/11/1981", "0211 🎂 Ann (*1981)|0620 💍 Ann (2009)")]
    [InlineData("Name,Anniversary,Phone\nAnn,0/0/00,1", "")]
    [InlineData("Nombre,Aniversario,Cumpleaños\nAnn,20/06/2009,11/02/1981", "0211 🎂 Ann (*1981)|0620 💍 Ann (2009)")]
    [InlineData("Name,Event 1 - Label,Event 1 - Value,Event 2 - Type,Event 2 - Value\nAnn,Anniversary,2009-06-20,Met,--09-03",
        "0620 💍 Ann (2009)|0903 📅 Ann: Met")]
    public void Every_day_of_a_table_is_there(string table, string expected) => Assert.Equal(expected, DaysOf(Assert.Single(ContactTable.Find(table)!.Read())));

    private static string DaysOf(byte[] card) => string.Join('|', BirthdayEvents.Of(card, "a", null).DistinctBy(made => made.Uid)
        .Select(made => CalendarObject.Read(made.Body).Instances.Single())
        .Select(day => $"{day.Find("DTSTART")!.Value[4..]} {day.Find("SUMMARY")!.Text}").Order(StringComparer.Ordinal));
}
