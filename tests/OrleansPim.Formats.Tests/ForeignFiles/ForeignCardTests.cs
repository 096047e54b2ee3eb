using System.Text;
using OrleansPim.Formats;
using OrleansPim.Formats.ForeignFiles;

namespace OrleansPim.Tests.Formats.ForeignFiles;

public sealed class ForeignCardTests
{
    /// <summary>Goal: nothing that a phone exports in version 2.1 is lost on the way to 3.0, known or not. Method: what Android writes.</summary>
    [Theory]
    [InlineData("N;CHARSET=UTF-8;ENCODING=QUOTED-PRINTABLE:=4D=C3=BC=6C=6C=65=72;=4A=C3=B6=72=67;;;", "N:Müller;Jörg;;;")]
    [InlineData("FN;ENCODING=QUOTED-PRINTABLE;CHARSET=UTF-8:=4A=C3=B6=72=67=20=\r\n=4D=C3=BC", "FN:Jörg Mü")]
    [InlineData("TEL;CELL:+49151", "TEL;TYPE=CELL:+49151")]
    [InlineData("TEL;HOME;FAX:+4930", "TEL;TYPE=HOME,FAX:+4930")]
    [InlineData("TEL;X-Mobil privat:0151", "TEL;TYPE=X-Mobil privat:0151")]
    [InlineData("TEL;X-CUSTOM(CHARSET=UTF-8,ENCODING=QUOTED-PRINTABLE,=42=C3=BC=72=6F):0151", "TEL;TYPE=X-Büro:0151")]
    [InlineData("EMAIL;PREF;X-CUSTOM(CHARSET=UTF-8,ENCODING=QUOTED-PRINTABLE,=42=C3=BC=\r\n=72=6F=3A=20=31):a@example.com", "EMAIL;TYPE=PREF,\"X-Büro: 1\":a@example.com")]
    [InlineData("ADR;HOME:;;Main St. 1, left;Ulm;;89073;", "ADR;TYPE=HOME:;;Main St. 1\\, left;Ulm;;89073;")]
    [InlineData("ORG:Acme\\; Sons;Sales", "ORG:Acme\\; Sons;Sales")]
    [InlineData("ORG;ENCODING=QUOTED-PRINTABLE:M=C3=BCller=3B S=C3=B6hne;=56erkauf", "ORG:Müller\\; Söhne;Verkauf")]
    [InlineData("ORG;ENCODING=QUOTED-PRINTABLE:M=C3=BCller\\; Co;Sales", "ORG:Müller\\; Co;Sales")]
    [InlineData("NOTE;ENCODING=QUOTED-PRINTABLE:one=0D=0Atwo; three, four", "NOTE:one\\ntwo\\; three\\, four")]
    [InlineData("NOTE:one\r\n two", "NOTE:one two")]
    [InlineData("NOTE;ENCODING=BASE64:b25lCnR3byDDvA==", "NOTE:one\\ntwo ü")]
    [InlineData("NOTE;CHARSET=ISO-8859-1;ENCODING=QUOTED-PRINTABLE:gr=FC=DFe", "NOTE:grüße")]
    [InlineData("NOTE;CHARSET=UTF-7:a", "NOTE:a")]
    [InlineData("X-ANDROID-CUSTOM:vnd.android.cursor.item/nickname;Joe;1;;", "X-ANDROID-CUSTOM:vnd.android.cursor.item/nickname;Joe;1;;")]
    [InlineData("PHOTO;ENCODING=BASE64;JPEG:/9j/4AAQ\r\n SkZJRgAB\r\n\r\n", "PHOTO;TYPE=JPEG;ENCODING=b:/9j/4AAQSkZJRgAB")]
    [InlineData("PHOTO;ENCODING=BASE64;JPEG:/9j/4AAQ\r\nSkZJRgAB\r\nAA==\r\n\r\n", "PHOTO;TYPE=JPEG;ENCODING=b:/9j/4AAQSkZJRgABAA==")]
    [InlineData("PHOTO;ENCODING=BASE64;JPEG:\r\n/9j/4AAQ", "PHOTO;TYPE=JPEG;ENCODING=b:/9j/4AAQ")]
    [InlineData("URL;VALUE=URL:http://a.example/?a=b", "URL;VALUE=uri:http://a.example/?a=b")]
    [InlineData("item1.EMAIL;INTERNET:a@example.com", "item1.EMAIL;TYPE=INTERNET:a@example.com")]
    public void A_property_of_version_2_1_is_kept(string old, string expected)
    {
        var card = Mend($"BEGIN:VCARD\r\nVERSION:2.1\r\n{old}\r\nEND:VCARD\r\n");

        Assert.Equal("3.0", VCard.Read(card).Version);
        Assert.Contains($"\r\n{expected}\r\n", Encoding.UTF8.GetString(card), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("3.0", "BDAY:--02-29", "BDAY;X-APPLE-OMIT-YEAR=1604;VALUE=date:1604-02-29")]
    [InlineData("2.1", "BDAY:--0229", "BDAY;X-APPLE-OMIT-YEAR=1604;VALUE=date:1604-02-29")]
    [InlineData("3.0", "BDAY:1990-04-15T00:00:00Z", "BDAY;VALUE=date:1990-04-15")]
    [InlineData("3.0", "BDAY:1990-04-15", "BDAY:1990-04-15")]
    [InlineData("4.0", "BDAY:--02-29", "BDAY:--0229")]
    [InlineData("2.1", "X-ANDROID-CUSTOM:vnd.android.cursor.item/contact_event;--02-29;1;;;", "event1.X-ABDATE;X-APPLE-OMIT-YEAR=1604;VALUE=date:1604-02-29\r\nevent1.X-ABLabel:_$!<Anniversary>!$_")]
    public void Day_is_written_so_that_every_phone_reads_it(string version, string old, string expected) => Assert.Contains(
        $"\r\n{expected}\r\n", Encoding.UTF8.GetString(Mend($"BEGIN:VCARD\r\nVERSION:{version}\r\nUID:1\r\nFN:Ann\r\nN:;Ann;;;\r\n{old}\r\nEND:VCARD\r\n")), StringComparison.Ordinal);

    [Theory]
    [InlineData("N:Müller;Jörg;;;", "Jörg Müller")]
    [InlineData("N:Mül\\;ler;;;;", "Mül\\;ler")]
    [InlineData("N:;;;;\r\nORG:Acme;", "Acme;")]
    [InlineData("N:;;;;\r\nTEL:110", "110")]
    [InlineData("NOTE:no name at all", "")]
    public void A_card_without_a_name_is_named_after_what_it_has(string lines, string name)
    {
        var card = VCard.Read(Mend($"BEGIN:VCARD\r\nVERSION:3.0\r\n{lines}\r\nEND:VCARD\r\n"));

        Assert.Equal(name, card.Lines.Single(line => line.Name == "FN").Value);
    }

    /// <summary>Goal: a contact of 10 MB does not keep a server busy for a minute, nor take gigabytes. Method: a name of nothing but empty parts.</summary>
    [Fact]
    public void A_name_of_very_many_parts_costs_no_more_than_another()
    {
        const int Parts = 200_000;
        var card = Encoding.UTF8.GetBytes($"BEGIN:VCARD\r\nVERSION:3.0\r\nN:{new string(';', Parts)}\r\nEND:VCARD\r\n");
        ForeignCard.Mend(card);

        var before = GC.GetAllocatedBytesForCurrentThread();
        ForeignCard.Mend(card);

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 20 * Parts);
    }

    [Fact]
    public void A_card_without_a_UID_gets_the_same_one_every_time_and_keeps_all_else()
    {
        const string Card = "BEGIN:VCARD\nVERSION:3.0\nFN:Ann\nNOTE:a long\n  line\nEND:VCARD";

        var mended = Mend(Card);

        Assert.Equal(mended, Mend(Card));
        Assert.NotEqual(VCard.Read(mended).Uid, VCard.Read(Mend(Card.Replace("Ann", "Ben", StringComparison.Ordinal))).Uid);
        Assert.StartsWith("BEGIN:VCARD\nVERSION:3.0\nFN:Ann\nNOTE:a long\n  line\nUID:", Encoding.UTF8.GetString(mended), StringComparison.Ordinal);
    }

    /// <summary>Goal: names are names, and no rows of quotes. Method: version 3.0 with what only 2.1 knows, as backup programs for phones write it.</summary>
    [Fact]
    public void Quotes_of_version_2_1_are_undone_in_a_card_of_a_later_one()
    {
        var card = VCard.Read(Mend(
            "BEGIN:VCARD\r\nVERSION:3.0\r\nUID:u\r\nFN;CHARSET=UTF-8;ENCODING=QUOTED-PRINTABLE:=4A=C3=B6=\r\n =72=67\r\n"
            + "N;CHARSET=UTF-8;ENCODING=QUOTED-PRINTABLE:=4D=C3=BC=6C=6C=65=72;=4A=C3=\r\n =B6=72=67;;;\r\nNOTE:1=C3\r\nEND:VCARD\r\n"));

        Assert.Equal(["FN:Jörg", "N:Müller;Jörg;;;", "NOTE:1=C3"], card.Lines.Skip(2).Select(line => $"{line.Name}:{line.Value}"));
        Assert.DoesNotContain(card.Lines, line => line.Parameters.Count > 0);
    }

    /// <summary>Goal: a careless program costs nobody a contact. Method: a note and a portrait in lines that do not say that they go on, a word processor's line break, no version.</summary>
    [Theory]
    [InlineData("NOTE:ring twice\nand wait: long\n\nthen go", "NOTE:ring twice\\nand wait: long\\n\\nthen go")]
    [InlineData("PHOTO;ENCODING=b;TYPE=JPEG:/9j/\n4AAQ", "PHOTO:/9j/4AAQ")]
    [InlineData("NOTE:old\vnote", "NOTE:old\\nnote")]
    [InlineData("NOTE:a\0b", "NOTE:ab")]
    public void Text_that_was_broken_is_read_as_it_is_meant(string written, string meant)
    {
        var card = VCard.Read(Mend($"BEGIN:VCARD\nFN:Ann\nUID:u\n{written}\nEND:VCARD\n"));

        Assert.Contains(meant, card.Lines.Select(line => $"{line.Name}:{line.Value}"));
        Assert.Equal("3.0", card.Version);
    }

    [Fact]
    public void A_card_that_lacks_nothing_stays_as_it_is()
    {
        var card = "BEGIN:VCARD\nVERSION:4.0\nUID:u\nFN:Ann\nEND:VCARD\n"u8.ToArray();

        Assert.Same(card, ForeignCard.Mend(card));
    }

    /// <summary>Found by reading: the card was taken for one of version 2.1, whose folds are others, and got spaces within its words.</summary>
    [Theory]
    [InlineData("NOTE:my phone wrote VERSION:2.1 al\n ways")]
    [InlineData("NOTE:always\n VERSION:2.1")]
    public void A_note_about_version_2_1_makes_no_card_of_that_version(string note)
    {
        var card = Encoding.UTF8.GetBytes($"BEGIN:VCARD\nVERSION:3.0\nUID:u\nFN:Ann\n{note}\nEND:VCARD\n");

        Assert.Same(card, ForeignCard.Mend(card));
    }

    [Theory]
    [InlineData("BEGIN:VCARD\nVERSION:3.0\nFN:cut off")]
    [InlineData("BEGIN:VCARD\nVERSION:2.1\nno value\nEND:VCARD")]
    [InlineData("BEGIN:VCARD\nVERSION:2.1\nFN:cut off")]
    public void What_is_no_card_is_refused(string text) => Assert.Throws<ContentFormatException>(() => Mend(text));

    private static byte[] Mend(string card) => ForeignCard.Mend(Encoding.UTF8.GetBytes(card));
}
