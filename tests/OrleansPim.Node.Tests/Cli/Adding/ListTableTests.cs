using System.Text;
using OrleansPim.Cli;
using OrleansPim.Cli.Adding;
using OrleansPim.Client.Administration;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Formats.ForeignFiles;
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
        File.WriteAllBytes(Path.Combine(folder.Path, "list.csv"), CodePages.Find(encoding)!.GetBytes(text));

        var list = Check(ListText.Read("list.csv", charset: null, new CliEnvironment(TextWriter.Null, TextWriter.Null, _ => null, folder.Path)).Text);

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

    private static CheckedList Check(string text) => new(ListTable.Find(text, idName: null));
}
