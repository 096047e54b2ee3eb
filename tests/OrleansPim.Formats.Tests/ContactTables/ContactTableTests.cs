using System.Text;
using OrleansPim.Formats.ContactTables;
using OrleansPim.Formats.ForeignFiles;

namespace OrleansPim.Tests.Formats.ContactTables;

/// <summary>Goal: a table of contacts is understood however a program lays it out. Method: one contact in the tables of several programs.</summary>
public sealed class ContactTableTests
{
    private const string Google =
        "First Name,Last Name,Name Prefix,Organization Name,Organization Title,Birthday,Notes,Labels,E-mail 1 - Label,E-mail 1 - Value,Phone 1 - Label,Phone 1 - Value,"
        + "Phone 2 - Label,Phone 2 - Value,Address 1 - Label,Address 1 - Formatted,Address 1 - Street,Address 1 - City,Address 1 - Region,Address 1 - Postal Code,Address 1 - Country\r\n"
        + "John,Smith,Dr.,\"Smith, Ltd\",Dentist,1984-02-29,\"second floor\nring twice\",* myContacts ::: Family,* Home,john@example.com,Mobile,+1 555 010 2000,Boat,+1 555 010 3000,"
        + "Work,\"12 High Street\nSpringfield\",12 High Street,Springfield,IL,62701,USA\r\n";

    [Fact]
    public void Table_of_a_service_says_all_that_a_contact_has()
    {
        var card = Assert.Single(Read(Google));

        string[] expected =
        [
            "N:Smith;John;;Dr.;", "FN:Dr. John Smith", "ORG:Smith\\, Ltd", "TITLE:Dentist", "BDAY;VALUE=date:1984-02-29", "NOTE:second floor\\nring twice", "CATEGORIES:Family",
            "EMAIL;TYPE=HOME:john@example.com", "TEL;TYPE=CELL:+1 555 010 2000", "item1.TEL:+1 555 010 3000", "item1.X-ABLabel:Boat",
            "ADR;TYPE=WORK:;;12 High Street;Springfield;IL;62701;USA",
        ];
        Assert.Equal(expected, card.Split("\r\n").Where(line => !line.StartsWith("BEGIN", StringComparison.Ordinal) && !line.StartsWith("END", StringComparison.Ordinal)
            && !line.StartsWith("VERSION", StringComparison.Ordinal) && !line.StartsWith("UID", StringComparison.Ordinal) && line.Length > 0));
    }

    [Theory]
    [InlineData("First Name,Last Name,Mobile Phone,E-mail Address\nEva,Novák,+420 603,eva@example.com\n")]
    [InlineData("Vorname;Nachname;Mobiltelefon;E-Mail-Adresse\r\nEva;Novák;+420 603;eva@example.com\r\n")]
    [InlineData("Prénom\tNom\tTéléphone mobile\tAdresse de messagerie\nEva\tNovák\t+420 603\teva@example.com")]
    [InlineData("Jméno;Příjmení;Mobil;E-mail\nEva;Novák;+420 603;eva@example.com\n")]
    [InlineData("```\nGiven name,Surname,Mobile,E-mail\n-----,-----,-----,-----\nEva,Novák,+420 603,eva@example.com\n```\n")]
    [InlineData("My contacts;;;\n\nsaved on Monday;;;\ne-mail;mobile;SURNAME;Given name;\neva@example.com;+420 603;Novák;Eva;\n;;;;\n")]
    public void Columns_are_known_by_their_names_in_any_order_language_and_separator(string table)
    {
        var card = Assert.Single(Read(table));

        Assert.Contains("\r\nN:Novák;Eva;;;\r\nFN:Eva Novák\r\n", card, StringComparison.Ordinal);
        Assert.Contains("\r\nTEL;TYPE=CELL:+420 603\r\n", card, StringComparison.Ordinal);
        Assert.Contains("\r\nEMAIL:eva@example.com\r\n", card, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("2/1/1984", "2/29/1984", "BDAY;VALUE=date:1984-02-01")]
    [InlineData("2/1/1984", "29/2/1984", "BDAY;VALUE=date:1984-01-02")]
    [InlineData("2 Jan 1984", "", "BDAY;VALUE=date:1984-01-02")]
    [InlineData("2.1.1984", "", "BDAY;VALUE=date:1984-01-02")]
    [InlineData("2/29/84", "", "BDAY;VALUE=date:1984-02-29")]
    [InlineData("2/29/04", "", "NOTE:Birthday: 2/29/04")]
    [InlineData("30741", "", "BDAY;VALUE=date:1984-02-29")]
    [InlineData("3. März 1990", "", "BDAY;VALUE=date:1990-03-03")]
    [InlineData("3 de marzo de 1990", "", "BDAY;VALUE=date:1990-03-03")]
    [InlineData("3 March 1990", "", "BDAY;VALUE=date:1990-03-03")]
    [InlineData(" --02-29", "", "BDAY;X-APPLE-OMIT-YEAR=1604;VALUE=date:1604-02-29")]
    [InlineData("--0229", "", "BDAY;X-APPLE-OMIT-YEAR=1604;VALUE=date:1604-02-29")]
    [InlineData("--02-30", "", "NOTE:Birthday: --02-30")]
    [InlineData("2/1/1984", "3/4/1985", "NOTE:Birthday: 2/1/1984")]
    [InlineData("some day in May", "", "NOTE:Birthday: some day in May")]
    public void Birthday_that_may_mean_two_days_is_kept_as_it_was_written(string birthday, string other, string expected) =>
        Assert.Contains($"\r\n{expected}\r\n", Read($"Name,Birthday\nAnn,{birthday}\nBen,{other}\n")[0], StringComparison.Ordinal);

    [Theory]
    [InlineData("Name,Address,City,State,Zip\nAnn,12 High Street,Springfield,IL,62701\n", ";;12 High Street;Springfield;IL;62701;")]
    [InlineData("Name;Adresse;PLZ;Ort\nAnn;Hauptstraße 5;10115;Berlin\n", ";;Hauptstraße 5;Berlin;;10115;")]
    [InlineData("Name,Address 1,Address 2,City\nAnn,12 High Street,Suite 4,Springfield\n", ";;12 High Street\\nSuite 4;Springfield;;;")]
    [InlineData("Name,Street,Street 2,Street 3,City,Postal Code\nAnn,12 High Street,Suite 4,,Springfield,62701.0\n", ";;12 High Street\\nSuite 4;Springfield;;62701;")]
    [InlineData("Name,Address 1 - Formatted,Address 1 - Street,Address 1 - City\nAnn,Springfield,,Springfield\n", ";;;Springfield;;;")]
    public void Street_stands_in_the_address_where_the_town_has_a_column_of_its_own(string table, string expected) =>
        Assert.Contains($"\r\nADR:{expected}\r\n", Assert.Single(Read(table)), StringComparison.Ordinal);

    /// <summary>Goal: what stands in a table is in the contact. Method: two columns that both mean a name, or a company.</summary>
    [Fact]
    public void What_two_columns_call_the_same_is_kept_in_the_note() =>
        Assert.Contains("\r\nNOTE:Contact: Jane Roe\\nEmployer: Other\r\n", Assert.Single(Read("Name,Contact,Company,Employer,Phone\nAcme,Jane Roe,Acme,Other,1\n")), StringComparison.Ordinal);

    [Fact]
    public void Numbers_that_a_spreadsheet_has_spoilt_are_mended_or_told_of()
    {
        const string Table = "Name,Phone\nAnn,603111222.0\nBen,4.20603E+11\n";

        Assert.Contains("\r\nTEL:603111222\r\n", Read(Table)[0], StringComparison.Ordinal);
        Assert.Equal("4.20603E+11", ContactTable.Find(Table)!.FindShortened());
    }

    [Fact]
    public void Company_without_a_person_is_called_by_its_name() =>
        Assert.Contains("\r\nFN:Taxi Central\r\n", Assert.Single(Read("Name,Company,Main Phone\n,Taxi Central,555 0199\n")), StringComparison.Ordinal);

    /// <summary>Yahoo names its columns of numbers by the place alone.</summary>
    [Fact]
    public void Numbers_are_known_in_columns_that_name_nothing_but_a_place()
    {
        var card = Assert.Single(Read("First,Last,Home,Work,Pager,Mobile,Other,Primary\nOmar,Reyes,1,2,3,4,5,Other\n"));

        foreach (var line in (string[])["TEL;TYPE=HOME:1", "TEL;TYPE=WORK:2", "TEL;TYPE=PAGER:3", "TEL;TYPE=CELL:4", "TEL:5"])
            Assert.Contains($"\r\n{line}\r\n", card, StringComparison.Ordinal);
        Assert.Equal(["Primary"], ContactTable.Find("First,Last,Mobile,Primary\nOmar,Reyes,4,Other\n")!.FindUnknown());
    }

    [Theory]
    [InlineData("Birth Year,Birth Month,Birth Day", "1979,04,30", "BDAY;VALUE=date:1979-04-30")]
    [InlineData("Geburtsjahr,Geburtsmonat,Geburtstag", "1979,4,3", "BDAY;VALUE=date:1979-04-03")]
    [InlineData("Année de naissance,Mois de naissance,Jour de naissance", ",02,29", "BDAY;X-APPLE-OMIT-YEAR=1604;VALUE=date:1604-02-29")]
    public void Birthday_in_three_columns_is_one_day(string names, string day, string expected) =>
        Assert.Contains($"\r\n{expected}\r\n", Read($"Name,Mobile,{names}\nAnn,1,{day}\nBen,2,,,\n")[0], StringComparison.Ordinal);

    [Theory]
    [InlineData("Name,Custom Field 1 - Label,Custom Field 1 - Value\nAnn,Locker,17\n", "NOTE:Locker: 17")]
    [InlineData("Name,Phone,Custom 1\nAnn,1,17\n", "NOTE:Custom 1: 17")]
    public void What_somebody_has_invented_a_column_for_is_kept_in_the_note(string table, string expected) =>
        Assert.Contains($"\r\n{expected}\r\n", Assert.Single(Read(table)), StringComparison.Ordinal);

    [Fact]
    public void Column_of_an_unknown_name_is_told_of()
    {
        Assert.Equal(["Shoe size"], ContactTable.Find("Name,Shoe size,Hat\nAnn,38,\n")!.FindUnknown());
        Assert.Null(ContactTable.Find("Amount,Day\n12,3\n"));
        Assert.Null(ContactTable.Find("Dear Ann,\nhow are you?\n"));
    }

    [Theory]
    [InlineData("Ann,1\nBen,\"two\nlines", 1)]
    [InlineData("Ann,1\nBen,\"two \"\"", 1)]
    [InlineData("Ann,1\r\n\"", 1)]
    [InlineData("Ann,1\nBen,\"two \"\"\"", 2)]
    [InlineData("Ann,\"\"\nBen,5\" pipe", 2)]
    [InlineData("Ann,1\n\"Ben\" the \"second,2", 2)]
    public void Row_that_ends_within_quotes_is_no_contact(string rows, int count)
    {
        var table = ContactTable.Find($"Name,Note\n{rows}")!;

        Assert.Equal((count, count == 1), (table.Read().Count(), table.FindCutOff() is not null));
    }

    /// <summary>Goal: half a contact is not taken for a whole one in silence. Method: tables that end where a program would not end them, and others that a person wrote.</summary>
    [Theory]
    [InlineData("Ann,1,a@example.com\nBen,2", "\"Ben\"")]
    [InlineData("Ben", "\"Ben\"")]
    [InlineData("Ann,1,a@example.com\nBen,2\n", null)]
    [InlineData("Ann,1,a@example.com\nBen,2,b@exam", null)]
    [InlineData("Ann,1\nBen,2", null)]
    [InlineData("", null)]
    public void Row_that_ends_before_all_others_is_told_of(string rows, string? expected) =>
        Assert.Equal(expected, ContactTable.Find($"Name,Phone,E-mail\n{rows}")!.FindShort() is { } last ? ForeignName.Of(last) : null);

    [Theory]
    [InlineData("Name;Vorname\nPetersen;Peter", "N:Petersen;Peter;;;\r\nFN:Peter Petersen")]
    [InlineData("Name;Vorname\nPeter Petersen;Peter", "FN:Peter Petersen")]
    [InlineData("Name,Surname\nAnna,Ann", "N:Ann;Anna;;;\r\nFN:Anna Ann")]
    [InlineData("Display name,First name\nMum,Anna", "FN:Mum")]
    public void Column_called_name_beside_one_part_of_the_name_is_the_other_part(string table, string expected) =>
        Assert.Contains($"\r\n{expected}\r\n", Assert.Single(Read(table)), StringComparison.Ordinal);

    [Theory]
    [InlineData("Name;Phone\nAnn;447700900101,0", "TEL:447700900101"), InlineData("Name;Phone\nAnn;447700900101.00", "TEL:447700900101")]
    [InlineData("Name;Phone\nAnn;555.0000", "TEL:555.0000"), InlineData("Name;Phone\nAnn;\u202A+44\u00A07700\u202C", "TEL:+44 7700")]
    [InlineData("Name;E-mail\nAnn;\u2066a@example.org\u200D\u200B", "EMAIL:a@example.org"), InlineData("Name;Phone\n\u200FAnn\u200C;1", "FN:Ann")]
    [InlineData("Name;Phone\nعلی\u200Cرضا\u200F;1", "FN:علی\u200Cرضا"), InlineData("Name;Note\nAnn;a\u200Fb", "NOTE:a\u200Fb")]
    public void Cell_is_stored_without_a_fraction_of_zeros_and_invisible_marks(string table, string expected) =>
        Assert.Contains($"\r\n{expected}\r\n", Assert.Single(Read(table)), StringComparison.Ordinal);

    [Theory]
    [InlineData("Total;;30", "Total"), InlineData("Summe:;2;30,50 €", "Summe:"), InlineData("Итого;;30", "Итого")]
    [InlineData("Total;+33 1 47 44 45 46;30", null), InlineData("Suma;;", null)]
    public void Row_of_totals_is_no_contact_and_is_reported(string row, string? skipped)
    {
        var table = ContactTable.Find($"Name;Phone;Fee\nAnn;1;30\n{row}\n")!;

        Assert.Equal((skipped is null ? 2 : 1, skipped), (table.Read().Count(), table.SkippedTotal));
    }

    private static List<string> Read(string table) => [.. ContactTable.Find(table)!.Read().Select(Encoding.UTF8.GetString)];
}
