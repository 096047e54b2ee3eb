using System.Text;
using OrleansPim.Cli;
using OrleansPim.Cli.Adding;
using OrleansPim.Client.Administration;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Formats.Charsets;
using OrleansPim.Tests.Silo;

namespace OrleansPim.Tests.Cli.Adding;

/// <summary>Goal: a provider's export is read as it is meant, or refused with its line. Method: the same people, saved in many ways.</summary>
public sealed class ListTableTests
{
    private static readonly NewSubscriber Nora = new("k1", new SubscriberProfile { Name = "Nora Müller", Email = "nora@example.org", Phone = "+49 171 1234567", Language = "de" });

    [Theory]
    [InlineData("utf-8", "id,name,email,phone,language\nk1,Nora Müller,nora@example.org,+49 171 1234567,de")]
    [InlineData("utf-8", "\uFEFFsep=;\r\nKunden, Stand Dezember\r\n\r\nKundennummer;Vorname;Name;E-Mail;Fax;Telefon;Sprache\r\n;;;;;;\r\nK1;Nora;Müller;nora@example.org;030 1;'+49 171 1234567;Deutsch\r\n")]
    [InlineData("windows-1252", "Usuario|Nombre|Apellidos|Correo electrónico|Teléfono|Móvil|Idioma\rk1|Nora|Müller|nora@example.org|91 123 45 67|+49 171 1234567|DE\r")]
    [InlineData("utf-16", "\uFEFFName\tLogin\tE-mail\tE-mail verified\tMSISDN\tLocale\tNotes\r\n\"Nora\r\nMüller\"\tk1\tnora@example.org\tyes\t+49 171 1234567\tde\t\"a \"\"b\"\"\"\r\n")]
    public void Table_is_read_however_it_is_saved(string encoding, string text)
    {
        using var folder = new TemporaryFolder();
        File.WriteAllBytes(Path.Combine(folder.Path, "list.csv"), StrictText.Find(encoding)!.GetBytes(text));

        var environment = new CliEnvironment(TextWriter.Null, TextWriter.Null, _ => null, folder.Path);
        var named = encoding == "windows-1252" ? encoding : null;
        if (named is not null)
        {
            var refusal = Assert.Throws<CliException>(() => ListText.Read("list.csv", charset: null, environment));
            Assert.StartsWith("list.csv is not UTF-8. Choose its encoding with --encoding", refusal.Message, StringComparison.Ordinal);
        }

        var list = Check(ListText.Read("list.csv", named, environment).Text);

        Assert.Empty(list.Mistakes);
        Assert.Equal([Nora], list.Subscribers);
    }

    [Theory, InlineData("ann\n\nuser\n# and\nbob@mail.example\nann\n"), InlineData("Our customers\r\nID\r\nAnn\r\nuser\r\nID\r\n bob@mail.example ")]
    [InlineData("ann;;\n\"user\";;\nbob@mail.example;;\n")]
    public void Ids_alone_are_a_list(string text)
    {
        var list = Check(text);

        Assert.Equal((0, 3), (list.Wrong, list.Count));
        Assert.Equal(["ann", "user", "bob@mail.example"], list.Subscribers.Select(one => one.Id));
    }

    [Theory]
    [InlineData("no id!,Bob,\n", "Line 5: \"no id!\": A subscriber id has")]
    [InlineData(",Bob,\n", "Line 5: \"\": A subscriber id has")]
    [InlineData("bob,Bob,call me\n", "Line 5: \"call me\": A phone number has")]
    [InlineData("4.91711E+11,Bob,\n", "Line 5: \"4.91711E+11\" is missing digits")]
    [InlineData("bob,Lee, Bob,0171 123\n", "Line 5: The line has more cells")]
    [InlineData("bob,Bo", "Line 5: The line ends before the last column")]
    public void Wrong_line_is_named_and_the_others_stay(string last, string expected)
    {
        var list = Check($"id,name,phone\n\nann,\"Ann\nLee\",\n{last}");

        Assert.StartsWith(expected, Assert.Single(list.Mistakes), StringComparison.Ordinal);
        Assert.Equal("ann", Assert.Single(list.Subscribers).Id);
    }

    [Theory, InlineData("10001", true), InlineData("447700900101", false), InlineData("c10001", false)]
    public void Id_of_only_digits_with_another_phone_is_reported(string id, bool isReported)
    {
        var list = new CheckedList(ListTable.Find($"id;phone\n{id};+44 7700 900101\n", "id"));

        Assert.Equal(isReported, list.Notes().Any(note => note.StartsWith("Ids of only digits with another phone: 1.", StringComparison.Ordinal)));
    }

    [Fact]
    public void Id_of_two_people_is_given_to_neither()
    {
        var list = Check("id,name\nann,Ann Lee\nbob,Bob\nANN,Ann Smith\nbob,Bob\n");

        Assert.Equal("Line 4: ann is also on line 2, with a different name, address or number.", Assert.Single(list.Mistakes));
        Assert.Equal((1, "bob"), (list.Count, Assert.Single(list.Subscribers).Id));
    }

    [Theory]
    [InlineData("id,notes\nann,\"open\nbob,\neve,\n", "Line 2 has an opening quote")]
    [InlineData("id,notes\nann,\"open\nbob,\neve,\"shut\"\n", "Line 2 has an opening quote")]
    [InlineData("id,login,name\n1,ann,Ann\n", "--id-column. Columns: id, login.")]
    [InlineData("name,email\nAnn,ann@example.org\n", "--id-column. Columns: name, email.")]
    public void What_cannot_be_told_is_not_guessed(string text, string expected) =>
        Assert.Contains(expected, Assert.Throws<CliException>(() => Check(text)).Message, StringComparison.Ordinal);

    [Fact]
    public void Column_of_ids_may_be_named() =>
        Assert.Equal("ann@example.org", Assert.Single(new CheckedList(ListTable.Find("name,email\nAnn,Ann@example.org\n", "EMail")).Subscribers).Id);

    [Fact]
    public void One_wrong_line_among_many_is_found()
    {
        var text = new StringBuilder("id\n").AppendJoin('\n', Enumerable.Range(2, 50_000).Select(line => line == 43_210 ? "k 43210" : $"k{line}"));

        Assert.StartsWith("Line 43210:", Assert.Single(Check($"{text}").Mistakes), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Total,,,30"), InlineData("Grand total:,,2,30"), InlineData("Summe,2 Kunden,,30"), InlineData(",Gesamt,,30"), InlineData("Итого,,,30")]
    [InlineData("合計,,,30"), InlineData("TOTAAL")]
    public void Row_of_totals_is_left_out_and_reported(string row)
    {
        var list = Check($"Customer number,Name,Email,Fee\r\n10001,Anna,anna@example.org,10\r\n{row}\r\n10002,Ben,,20\r\n{row}");

        Assert.Empty(list.Mistakes);
        Assert.Equal(["10001", "10002"], list.Subscribers.Select(one => one.Id));
        Assert.Contains(list.Notes(), note => note.StartsWith("Ignored rows of totals", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("10001\n10002\nTotal\n", "Line 3: \"Total\""), InlineData("Kunden\n10001\n10002\n", "Line 1: \"Kunden\"")]
    [InlineData("id,name,fee\nK-1,Ann,1\nK-2,Ben,2\nJumlah,,3\n", "Line 4: \"Jumlah\"")]
    [InlineData("name,id\nAnn,10001\nBen,10002\nTotal,2\n", "Line 4: \"Total\"")]
    public void Word_above_or_below_customer_numbers_is_named(string text, string expected)
    {
        var list = Check(text);

        Assert.StartsWith(expected, Assert.Single(list.Mistakes), StringComparison.Ordinal);
        Assert.Equal((2, 2), (list.Count, list.Subscribers.Count()));
    }

    [Theory]
    [InlineData("ann\nbob\nsum\n"), InlineData("10001\nann\n10002\n"), InlineData("ann1\nbob2\neve\n")]
    [InlineData("id,name\nann,Ann\nbob,Bob\nsuma,Suma Rao\n")]
    [InlineData("id,name,email\n10001,Ann,\n10002,Bob,\ntotal,Total,office@total.example\n")]
    public void Subscriber_whose_id_is_a_word_stays(string text) => Assert.Equal((0, 3), (Check(text).Wrong, Check(text).Count));

    [Theory]
    [InlineData("Name;Vorname", "Petersen;Peter", "Peter Petersen"), InlineData("Name;Vorname", "Müller-Peter;Peter", "Peter Müller-Peter")]
    [InlineData("Name;Vorname", "Thomas;Thomas", "Thomas Thomas"), InlineData("Name;Vorname", "PETERSEN, PETER;Peter", "PETERSEN, PETER")]
    [InlineData("Name;Surname", "Anna;Ann", "Anna Ann"), InlineData("Full name;First name", "Cher;Cher", "Cher")]
    [InlineData("Name;First name;Last name", "Dr. Ann Lee;Ann;Lee", "Dr. Ann Lee"), InlineData("Name;First name;Last name", "Annan;Ann;Annan", "Ann Annan")]
    public void Parts_of_a_name_are_compared_as_whole_words(string columns, string cells, string expected) =>
        Assert.Equal(expected, Assert.Single(Check($"id;{columns}\n1;{cells}\n").Subscribers).Profile!.Name);

    [Theory, InlineData(".0"), InlineData(",0"), InlineData(".00"), InlineData(",000000")]
    public void Numbers_lose_a_fraction_of_zeros(string fraction) => Assert.Equal(
        [new NewSubscriber("10001", new SubscriberProfile { Phone = "447700900101" })],
        Check($"id;phone\n10001{fraction};447700900101{fraction}\n").Subscribers);

    [Theory]
    [InlineData("\u200B"), InlineData("\u200C"), InlineData("\u200D"), InlineData("\u200E"), InlineData("\u202A"), InlineData("\u202C"), InlineData("\u2066")]
    [InlineData("\u2060"), InlineData("\uFEFF"), InlineData("\u00AD"), InlineData("\u061C"), InlineData("\u00A0")]
    public void Invisible_marks_are_not_stored(string mark) => Assert.Equal(
        [Nora],
        Check("id,name,email,phone,language\n~k1~,~Nora Müller~,nora@example.org~,~+49\u00A0171 1234567~,de~\n"
            .Replace("~", mark, StringComparison.Ordinal)).Subscribers);

    [Theory, InlineData("علی\u200Cرضا"), InlineData("രാമന്\u200D")]
    public void Joiners_stay_within_a_name(string name) => Assert.Equal(name, Assert.Single(Check($"id,name\n1,\u200F{name}\n").Subscribers).Profile!.Name);

    private static CheckedList Check(string text) => new(ListTable.Find(text, idName: null));
}
