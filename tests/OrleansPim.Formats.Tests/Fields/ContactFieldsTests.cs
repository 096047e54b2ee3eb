using System.Text;
using OrleansPim.Formats.Fields;

namespace OrleansPim.Tests.Formats.Fields;

public sealed class ContactFieldsTests
{
    [Fact]
    public void A_card_is_read_as_people_see_it()
    {
        var contact = Read(
            "FN:Dr. Ann Berg", "N:Berg;Ann;;Dr.;", "ORG:Berg\\, Dahl;Sales", "TEL;HOME;VOICE:08-1", "TEL;VALUE=uri;TYPE=\"voice,cell\":tel:+46-70", "item1.TEL:3", "item1.X-ABLabel:Cabin",
            "ADR;TYPE=work:;;Almvägen 14\\nBack door;Stockholm;;123 45;", "NOTE;ENCODING=QUOTED-PRINTABLE;CHARSET=UTF-8:N=C3=B6tter", "X-RINGTONE:Bells");

        Assert.Equal(("Dr. Ann Berg", "Ann", "Berg", "Berg, Dahl", "Nötter"), (contact.Name, contact.Given, contact.Family, contact.Company, contact.Note));
        Assert.Equal([new(ContactValueKind.Home, "08-1"), new(ContactValueKind.Mobile, "+46-70"), new(ContactValueKind.Other, "3") { Label = "Cabin" }], contact.Phones);
        Assert.Equal([new(ContactValueKind.Work, "Almvägen 14\nBack door", "Stockholm", "", "123 45", "")], contact.Addresses);
        Assert.Equal([new ContactDetail("X-RINGTONE", "Bells")], contact.Others);
    }

    [Theory]
    [InlineData(";CHARSET=Windows-1252", "N=F6tter", "Nötter"), InlineData("", "N=F6tter =80", "Nötter €"), InlineData("", "N=C3=B6tter", "Nötter")]
    [InlineData(";CHARSET=UTF-8", "N=C3=B6tter =FF", "Nötter \uFFFD")]
    public void Stored_value_in_an_old_encoding_is_shown_without_escapes(string charset, string value, string shown) =>
        Assert.Equal(shown, Read("FN:Ann", $"NOTE;ENCODING=QUOTED-PRINTABLE{charset}:{value}").Note);

    [Theory]
    [InlineData("BDAY:1985-12-27", 1985)]
    [InlineData("BDAY;VALUE=date:19851227T000000Z", 1985)]
    [InlineData("BDAY:--1227", null)]
    [InlineData("BDAY;X-APPLE-OMIT-YEAR=1604:1604-12-27", null)]
    public void A_birthday_is_read_with_or_without_its_year(string line, int? year) => Assert.Equal(new Birthday(year, 12, 27), Read("FN:Ann", line).Birthday);

    [Fact]
    public void A_birthday_that_is_no_day_is_among_the_other_lines()
    {
        var contact = Read("FN:Ann", "BDAY:1985-02-30");

        Assert.Null(contact.Birthday);
        Assert.Equal([new ContactDetail("BDAY", "1985-02-30")], contact.Others);
    }

    [Theory]
    [InlineData("BEGIN:VCARD\r\nFN:\r\nTEL:112\r\nEND:VCARD\r\n", "112")]
    [InlineData("BEGIN:VCALENDAR\r\nBEGIN:VEVENT\r\nRECURRENCE-ID:20260101\r\nSUMMARY:One\r\nEND:VEVENT\r\nBEGIN:VEVENT\r\nSUMMARY:All\\nof it\r\nEND:VEVENT\r\nEND:VCALENDAR\r\n", "All of it")]
    [InlineData("no item", "")]
    public void An_item_has_the_title_that_its_owner_knows_it_by(string body, string title) => Assert.Equal(title, ItemTitle.Of(Encoding.UTF8.GetBytes(body)));

    [Theory]
    [InlineData("FN:Åsa Berg|TEL:+46 70 174 06 58", "FN:berg\\, asa|TEL:070-174 06 58", true)]
    [InlineData("FN:Samira Haddad|TEL:0701740658", "FN:Sami H.|TEL:0701740658", true)]
    [InlineData("FN:Samira Haddad|TEL:0701740658", "FN:0701740658|TEL:0701740658", true)]
    [InlineData("FN:Ann Berg|TEL:1", "FN:Ann Berg|EMAIL:ann@example.org", true)]
    [InlineData("FN:Ann Berg|TEL:1|BDAY:--1227", "FN:Ann Berg|TEL:2|BDAY:1985-12-27", true)]
    [InlineData("FN:Ann Berg|TEL:1", "FN:Ann Berg|TEL:2", false)]
    [InlineData("FN:Ann Berg|TEL:1", "FN:Bo Berg|TEL:1", false)]
    [InlineData("FN:Bo Berg|TEL:1|BDAY:1950-12-27", "FN:Bo Berg|TEL:1|BDAY:1985-12-27", false)]
    [InlineData("FN:Choir|KIND:group", "FN:Choir|KIND:group", false)]
    [InlineData("FN:John Smith|TEL:1", "FN:John Smith Jr.|TEL:1", false)]
    public void Doubles_are_told_from_people_who_share_a_name_or_a_number(string one, string other, bool areOne)
    {
        var pairs = Duplicates.FindSimilar([Key(one), Key("FN:Somebody Else"), Key(other)]);

        Assert.Equal(areOne ? [(0, 2)] : [], pairs);
    }

    [Fact]
    public void Thousands_of_copies_of_one_contact_are_not_each_compared_with_all()
    {
        var pairs = Duplicates.FindSimilar([.. Enumerable.Repeat(Key("FN:Ann|TEL:1"), 5_000)]);

        Assert.Equal(4_999, pairs.Select(pair => pair.Second).Distinct().Count());
        Assert.InRange(pairs.Count, 4_999, 50_000);
    }

    [Theory]
    [InlineData("FN:Åsa Berg|TEL:+46 70 174 06 58", "FN:berg\\, asa|TEL:070-174 06 58", true)]
    [InlineData("FN:Choir|KIND:group", "FN:Choir|KIND:group", true)]
    [InlineData("FN:Choir|KIND:group", "FN:Choir", false)]
    [InlineData("FN:Samira Haddad|TEL:0701740658", "FN:Sami H.|TEL:0701740658", false)]
    [InlineData("FN:Ann Berg|TEL:1", "FN:Ann Berg|EMAIL:ann@example.org", false)]
    [InlineData("FN:Bo Berg|TEL:1|BDAY:1950-12-27", "FN:Bo Berg|TEL:1|BDAY:1985-12-27", false)]
    [InlineData("FN:John Smith|N:Smith;John|TEL:1", "FN:John Smith|N:Smith;John;;;Jr.|TEL:1", false)]
    [InlineData("FN:John Smith|N:Smith;John|TEL:1", "FN:John Smith III|N:Smith;John|TEL:1", false)]
    [InlineData("FN:John Smith Junior|TEL:1", "FN:John Smith|N:Smith;John;;;Jr.|TEL:1", true)]
    [InlineData("FN:John Smith|N:Smith;John|TEL:1", "FN:Dr. John Smith|N:Smith;John;;Dr.;PhD|TEL:1", true)]
    [InlineData("FN:J|N:Smith;John;Adam|TEL:1", "FN:J|N:Smith;John;Brian|TEL:1", false)]
    [InlineData("FN:J|N:Smith;John;Adam|TEL:1", "FN:J|N:Smith;John;A.|TEL:1", true)]
    [InlineData("FN:Mr. Smith|N:Smith;;;Mr.|TEL:1", "FN:Mrs. Smith|N:Smith|TEL:1", false)]
    [InlineData("FN:John Smith|TEL:1|TEL;TYPE=CELL:2", "FN:John Smith|TEL:1|TEL;TYPE=CELL:3", false)]
    [InlineData("FN:John Smith|EMAIL:j@example.org|TEL;TYPE=CELL:2", "FN:John Smith|EMAIL:j@example.org|TEL;TYPE=CELL:3", true)]
    [InlineData("FN:John Smith|ORG:Acme", "FN:John Smith|ORG:Globex", false)]
    public void Strict_rule_needs_the_whole_name_and_a_common_number_or_address(string one, string other, bool areSame) =>
        Assert.Equal(areSame, Duplicates.AreSame(Key(one), Key(other)));

    [Fact]
    public void Neither_rule_matches_two_different_people_whichever_of_them_says_so()
    {
        var (one, other) = (Key("FN:Ann|TEL:1") with { Mark = "a", Others = "c b" }, Key("FN:Ann|TEL:1") with { Mark = "b" });

        Assert.False(Duplicates.AreSame(one, other) || Duplicates.AreSame(other, one));
        Assert.False(Duplicates.AreSimilar(one, other) || Duplicates.AreSimilar(other, one));
    }

    [Theory]
    [InlineData(";;1 Main St;Springfield;IL;62704;U.S.A.", "1 Main St|Springfield, IL 62704|U.S.A.")]
    [InlineData(";Apt 2;1 Main St;Springfield;Illinois;62704-1234;", "Apt 2|1 Main St|Springfield, Illinois 62704-1234")]
    [InlineData(";;1 High St;Leeds;;LS1 4AP;", "1 High St|Leeds|LS1 4AP")]
    [InlineData(";;Weg 1;Bonn;NRW;53111;", "Weg 1|53111 Bonn|NRW")]
    [InlineData(";;Via Roma 1;Milano;MI;20121;Italia", "Via Roma 1|20121 Milano|MI|Italia")]
    public void An_address_is_laid_out_as_in_its_country(string value, string lines) =>
        Assert.Equal(lines.Replace('|', '\n'), AddressLayout.TextOf(Read($"ADR:{value}").Addresses[0]));

    [Theory]
    [InlineData("Dr. Jürgen Müller Jr.", "Jürgen Müller")]
    [InlineData("Prof. Dr.-Ing. Ann Berg Ph.D.", "Ann Berg")]
    [InlineData("Dr.", "Dr.")]
    public void Titles_and_suffixes_are_no_words_of_a_name(string name, string words) => Assert.Equal(words.Split(' '), PersonName.WordsOf(name));

    private static ContactKey Key(string lines) => ContactKey.Of(Read(lines.Split('|')), ("mark", string.Empty));

    private static ContactFields Read(params string[] lines) =>
        ContactFields.Read(Encoding.UTF8.GetBytes($"BEGIN:VCARD\r\nVERSION:3.0\r\nUID:u\r\n{string.Join("\r\n", lines)}\r\nEND:VCARD\r\n"));
}
