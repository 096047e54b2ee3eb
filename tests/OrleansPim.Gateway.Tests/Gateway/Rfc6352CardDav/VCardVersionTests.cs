using System.Text;
using OrleansPim.Gateway.Dav.Rfc3253Reports;
using OrleansPim.Gateway.Dav.Rfc6352CardDav;

namespace OrleansPim.Tests.Gateway.Rfc6352CardDav;

/// <summary>Goal: a contact says the same in either version. Method: each property that the versions write in different ways, there and back.</summary>
public sealed class VCardVersionTests
{
    private const string Start = "UID:1\r\nFN:Ann Example\r\n";

    [Theory]
    [InlineData("N:Example;Ann;;;\r\nSORT-STRING:Xample\r\n", "N;SORT-AS=Xample:Example;Ann;;;\r\n")]
    [InlineData("BDAY;VALUE=date:1980-02-03\r\n", "BDAY:19800203\r\n")]
    [InlineData("BDAY;X-APPLE-OMIT-YEAR=1604;VALUE=date:1604-02-29\r\n", "BDAY:--0229\r\n")]
    [InlineData("label1.X-ABDATE;VALUE=date:2010-06-07\r\nlabel1.X-ABLabel:_$!<Anniversary>!$_\r\n", "ANNIVERSARY:20100607\r\n")]
    [InlineData("TEL;TYPE=CELL,pref:+49 151\r\n", "TEL;TYPE=CELL;PREF=1:+49 151\r\n")]
    [InlineData("item1.EMAIL;TYPE=work:a@example.org\r\nitem1.X-ABLabel:Boat\r\n", "item1.EMAIL;TYPE=work:a@example.org\r\nitem1.X-ABLabel:Boat\r\n")]
    [InlineData("PHOTO;ENCODING=b;TYPE=JPEG:AAAA\r\n", "PHOTO:data:image/jpeg;base64,AAAA\r\n")]
    [InlineData("PHOTO;VALUE=uri:https://example.org/a.jpg\r\n", "PHOTO:https://example.org/a.jpg\r\n")]
    [InlineData("ADR;TYPE=HOME:;;Road 1;Town;;1;\r\nLABEL;TYPE=HOME:Road 1\\nTown\\, 1\r\n", "ADR;TYPE=HOME;LABEL=\"Road 1^nTown, 1\":;;Road 1;Town;;1;\r\n")]
    [InlineData("GEO:46.9;7.4\r\n", "GEO:geo:46.9,7.4\r\n")]
    [InlineData(
        "N:Ann Example\r\nX-ADDRESSBOOKSERVER-KIND:group\r\nX-ADDRESSBOOKSERVER-MEMBER:urn:uuid:2\r\n", "N:Ann Example\r\nKIND:group\r\nMEMBER:urn:uuid:2\r\n")]
    [InlineData("a.X-ABDATE;TYPE=pref;X-APPLE-OMIT-YEAR=1604;VALUE=date:1604-05-02\r\n", "a.X-ABDATE;PREF=1:--0502\r\n")]
    [InlineData("X-ALTBDAY;CALSCALE=chinese:0078-0012-03-04\r\n", "X-ALTBDAY;CALSCALE=chinese:0078-0012-03-04\r\n")]
    [InlineData("X-BDAY:1980\r\nX-ANNIVERSARY:long ago\r\n", "BDAY:1980\r\nANNIVERSARY;VALUE=text:long ago\r\n")]
    [InlineData("X-GENDER:F\r\n", "GENDER:F\r\n")]
    [InlineData("CLASS:PRIVATE\r\nMAILER:x\r\n", "X-CLASS:PRIVATE\r\nX-MAILER:x\r\n")]
    [InlineData("NOTE:a\\, b\\nc\r\nX-ABShowAs:COMPANY\r\nIMPP;X-SERVICE-TYPE=Skype:skype:ann\r\n", "NOTE:a\\, b\\nc\r\nX-ABShowAs:COMPANY\r\nIMPP;X-SERVICE-TYPE=Skype:skype:ann\r\n")]
    public void Property_is_said_in_the_other_version_and_comes_back(string older, string newer)
    {
        // Version 3.0 has to have the name in parts.
        var name = older.StartsWith("N:", StringComparison.Ordinal) ? string.Empty : "N:Example;Ann;;;\r\n";

        Assert.Equal(Card("4.0", name + newer), Apply(NewerVCard.Instance, Card("3.0", name + older)));
        Assert.Equal(Card("3.0", name + older), Apply(OlderVCard.Instance, Card("4.0", name + newer)));
    }

    [Theory]
    [InlineData("EMAIL;TYPE=INTERNET;TYPE=PREF:a@example.org\r\n", "EMAIL;PREF=1:a@example.org\r\n")]
    [InlineData("BDAY:--02-29\r\n", "BDAY:--0229\r\n")]
    [InlineData("BDAY:around 1800\r\n", "BDAY;VALUE=text:around 1800\r\n")]
    [InlineData("REV:2020-01-02T03:04:05.678Z\r\n", "REV:20200102T030405Z\r\n")]
    [InlineData("TZ:-05:00\r\n", "TZ;VALUE=utc-offset:-0500\r\n")]
    [InlineData("LABEL;TYPE=WORK:nowhere\r\n", "X-LABEL;TYPE=WORK:nowhere\r\n")]
    public void What_version_3_writes_in_several_ways_has_one_in_version_4(string older, string newer) =>
        Assert.Equal(Card("4.0", newer), Apply(NewerVCard.Instance, Card("3.0", older)));

    [Theory]
    [InlineData("N;JSCOMPS=\";0;1\":林;海;;;;;", "N:林;海;;;")]
    [InlineData("N;LANGUAGE=es:Ruiz;Ana;;;Jr.;Gil;Jr.", "N;LANGUAGE=es:Ruiz Gil;Ana;;;Jr.")]
    [InlineData("ADR;CC=US;PROP-ID=a;X-A=b:;;1 Oak St;Reno;NV;89501;;;;;1;Oak St;;;;;;", "ADR;X-A=b:;;1 Oak St;Reno;NV;89501;")]
    [InlineData("ADR:;;;Reno;;;;;Apt 2;;1;Oak St;Tower;;;;;", "ADR:;Apt 2\\, Tower;1 Oak St;Reno;;;")]
    [InlineData("ADR:;;12 Oak St;Reno;;;;2;2;;12;Oak St", "ADR:;2\\, 2;12 Oak St;Reno;;;")]
    [InlineData("N:Martínez;Ana;;;;Martín;", "N:Martínez Martín;Ana;;;")]
    [InlineData("PHOTO:data:image/png;base64\\,AAAA", "PHOTO;ENCODING=b;TYPE=PNG:AAAA")]
    [InlineData("PHOTO;VALUE=uri:DATA:image/png\\;name=a.png\\;base64\\,AAAA", "PHOTO;ENCODING=b;TYPE=PNG:AAAA")]
    [InlineData("PHOTO:data:;base64,AAAA", "PHOTO;ENCODING=b:AAAA")]
    public void Version_3_has_no_syntax_that_only_version_4_has(string newer, string older) =>
        Assert.Contains($"\r\n{older}\r\n", Apply(OlderVCard.Instance, Card("4.0", $"{newer}\r\n")), StringComparison.Ordinal);

    [Theory]
    [InlineData("PHOTO;VALUE=uri:data:image/png;base64,AAAA", "PHOTO;ENCODING=b;TYPE=PNG:AAAA")]
    [InlineData("PHOTO;ENCODING=b;TYPE=PNG:Da\r\n ta\\:image/png\\;base64\\,AAAA", "PHOTO;TYPE=PNG;ENCODING=b:AAAA")]
    [InlineData("NOTE:data:image/png;base64,AAAA", "NOTE:data:image/png;base64,AAAA")]
    public void Picture_that_version_3_has_as_a_data_URI_is_served_as_a_picture(string stored, string served) =>
        Assert.Equal(Card("3.0", $"{served}\r\n"), Apply(OlderVCard.Instance, Card("3.0", $"{stored}\r\n")));

    [Fact]
    public void Contact_that_is_of_the_wanted_version_or_of_none_stays_byte_for_byte()
    {
        foreach (var body in (string[])[Card("4.0", "X-A;B=3.0:c\r\n"), "no card 3.0", string.Empty])
            Assert.Equal(body, Apply(NewerVCard.Instance, body));
    }

    private static string Card(string version, string more) => $"BEGIN:VCARD\r\nVERSION:{version}\r\n{Start}{more}END:VCARD\r\n";

    private static string Apply(IBodySelection form, string body) => Encoding.UTF8.GetString(form.Apply(Encoding.UTF8.GetBytes(body))!.Value.Span);
}
