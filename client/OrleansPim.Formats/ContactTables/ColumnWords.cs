using OrleansPim.Formats.Unicode;

namespace OrleansPim.Formats.ContactTables;

/// <summary>Maps the column headings of contact tables, in the common languages, to contact fields.</summary>
internal static class ColumnWords
{
    private static readonly Dictionary<string, TableField> Whole = Read(
        (TableField.GivenName, "FIRST NAME;FIRST;GIVEN;FIRSTNAME;GIVEN NAME;GIVENNAME;FORENAME;VORNAME;PRENOM;NOMBRE;NOME;PRIMEIRO NOME;JMENO;KRESTNI JMENO;MENO;IMIE;VOORNAAM;FORNAMN;FORNAVN;ETUNIMI;KERESZTNEV;IME"),
        (TableField.FamilyName, "LAST NAME;LAST;FAMILY;LASTNAME;FAMILY NAME;FAMILYNAME;SURNAME;NACHNAME;FAMILIENNAME;ZUNAME;NOM;NOM DE FAMILLE;APELLIDO;APELLIDOS;COGNOME;APELIDO;SOBRENOME;PRIJMENI;PRIEZVISKO;NAZWISKO;ACHTERNAAM;EFTERNAMN;ETTERNAVN;EFTERNAVN;SUKUNIMI;VEZETEKNEV;PREZIME"),
        (TableField.MiddleName, "MIDDLE NAME;MIDDLE;ADDITIONAL NAME;SECOND NAME;ZWEITER VORNAME;WEITERE VORNAMEN;DEUXIEME PRENOM;SEGUNDO NOMBRE;SECONDO NOME;SEGUNDO NOME;DRUHE JMENO;DRUGIE IMIE;TWEEDE NAAM"),
        (TableField.Prefix, "NAME PREFIX;PREFIX;TITLE;ANREDE;TITEL;TITRE;TITULO;TITOLO;TITUL;TYTUL;NAMENSPRAFIX"),
        (TableField.Suffix, "NAME SUFFIX;SUFFIX;SUFFIXE;SUFIJO;SUFFISSO;SUFIXO;NAMENSSUFFIX"),
        (TableField.Nickname, "NICKNAME;SPITZNAME;SURNOM;APODO;SOPRANNOME;APELIDO CARINHOSO;PREZDIVKA;PSEUDONIM;BIJNAAM;ALIAS"),
        (TableField.FullName, "NAME;FULL NAME;DISPLAY NAME;FORMATTED NAME;CONTACT;CONTACT NAME;FN;ANZEIGENAME;VOLLSTANDIGER NAME;KONTAKT;NOM COMPLET;NOM AFFICHE;NOMBRE COMPLETO;NOME COMPLETO;NOME VISUALIZZATO;CELE JMENO;ZOBRAZOVANE JMENO;IMIE I NAZWISKO;VOLLEDIGE NAAM;NAAM;NAMN;NAVN"),
        (TableField.Organization, "COMPANY;ORGANIZATION;ORGANISATION;ORGANIZATION NAME;ORGANIZATION 1 NAME;EMPLOYER;FIRMA;UNTERNEHMEN;SOCIETE;ENTREPRISE;EMPRESA;AZIENDA;SOCIETA;SPOLECNOST;BEDRIJF;FORETAG;CEG"),
        (TableField.Department, "DEPARTMENT;ORGANIZATION DEPARTMENT;ORGANIZATION 1 DEPARTMENT;ABTEILUNG;SERVICE;DEPARTEMENT;DEPARTAMENTO;REPARTO;ODDELENI;DZIAL;AFDELING"),
        (TableField.JobTitle, "JOB TITLE;ORGANIZATION TITLE;ORGANIZATION 1 TITLE;JOB;POSITION;BERUF;FUNKTION;FONCTION;PUESTO;CARGO;QUALIFICA;FUNKCE;PRACOVNI POZICE;STANOWISKO;FUNCTIE"),
        (TableField.Birthday, "BIRTHDAY;DATE OF BIRTH;BIRTH DATE;BIRTHDATE;BORN;DOB;GEBURTSTAG;GEBURTSDATUM;ANNIVERSAIRE;DATE DE NAISSANCE;CUMPLEANOS;FECHA DE NACIMIENTO;COMPLEANNO;DATA DI NASCITA;ANIVERSARIO;DATA DE NASCIMENTO;NAROZENINY;DATUM NAROZENI;URODZINY;DATA URODZENIA;GEBOORTEDATUM;VERJAARDAG;FODELSEDAG"),
        (TableField.Note, "NOTES;NOTE;COMMENT;COMMENTS;REMARKS;DESCRIPTION;NOTIZ;NOTIZEN;BEMERKUNG;BEMERKUNGEN;ANMERKUNGEN;REMARQUES;COMMENTAIRES;NOTAS;COMENTARIOS;OBSERVACOES;POZNAMKA;POZNAMKY;NOTATKI;UWAGI;OPMERKINGEN;NOTITIES;ANTECKNINGAR"),
        (TableField.Categories, "CATEGORIES;CATEGORY;LABELS;GROUPS;GROUP MEMBERSHIP;TAGS;KATEGORIEN;KATEGORIE;GRUPPEN;GROUPES;CATEGORIAS;GRUPOS;CATEGORIE;GRUPPI;SKUPINY;KATEGORIEEN"),
        (TableField.Web, "WEB PAGE;WEBPAGE;WEB PAGE 1;WEB PAGE 2;PERSONAL WEB PAGE;BUSINESS WEB PAGE;PERSONAL WEBSITE;BUSINESS WEBSITE;WEBSITE;WEBSITE 1 VALUE;URL;HOMEPAGE;WWW;WEBSEITE;SITE WEB;PAGE WEB;PAGINA WEB;SITIO WEB;SITO WEB;WEBOVA STRANKA;STRONA WWW"),
        (TableField.Ignored, "FILE AS;PHONETIC FIRST NAME;PHONETIC MIDDLE NAME;PHONETIC LAST NAME;GIVEN YOMI;SURNAME YOMI;COMPANY YOMI;INITIALS;PRIORITY;PRIVATE;SENSITIVITY"));

    // The first match wins, so "e-mail address" is not read as a postal address, nor "home phone country code" as a country.
    private static readonly (TableField Field, HashSet<string> Words)[] Single =
    [
        (TableField.Email, ["EMAIL", "MAIL", "COURRIEL", "MESSAGERIE", "CORREO"]),
        (TableField.Phone, ["PHONE", "TELEPHONE", "TELEFON", "TELEFONE", "TELEFONO", "TELEFOON", "TEL", "MOBILE", "MOBIL", "MOVIL", "CELL", "CELLULAR", "CELLULARE", "CELULAR", "HANDY", "HANDYNUMMER", "MOBILTELEFON", "MOBIEL", "PORTABLE", "KOMORKA", "FAX", "TELEFAX", "PAGER", "CALLBACK"]),
        (TableField.PostBox, ["BOX", "POSTFACH"]),
        (TableField.Extension, ["EXTENDED", "ADRESSZUSATZ"]),
        (TableField.Street, ["STREET", "STRASSE", "RUE", "CALLE", "VIA", "RUA", "ULICE", "ULICA", "STRAAT", "GATA"]),
        (TableField.PostalCode, ["POSTAL", "ZIP", "POSTCODE", "PLZ", "POSTLEITZAHL", "CP", "CAP", "CEP", "PSC", "POCZTOWY"]),
        (TableField.City, ["CITY", "TOWN", "ORT", "STADT", "VILLE", "CIUDAD", "CITTA", "CIDADE", "MESTO", "MIASTO", "PLAATS"]),
        (TableField.Country, ["COUNTRY", "LAND", "PAYS", "PAIS", "PAESE", "ZEME"]),
        (TableField.Region, ["STATE", "REGION", "PROVINCE", "COUNTY", "BUNDESLAND", "PROVINCIA", "ESTADO", "KRAJ"]),
        (TableField.Address, ["ADDRESS", "ADRESSE", "ADRES", "ADRESA", "DIRECCION", "INDIRIZZO", "ENDERECO"]),
    ];

    private static readonly HashSet<string> Labels = ["LABEL", "TYPE", "TYP", "ETIQUETA", "ETICHETTA"];
    private static readonly HashSet<string> Nothing = ["DISPLAY", "YOMI", "PHONETIC"];
    private static readonly HashSet<string> Own = ["CUSTOM", "BENUTZERDEFINIERT", "PERSONNALISE", "PERSONALIZADO", "PERSONALIZZATO", "VLASTNI", "AANGEPAST"];

    // Headings that can mean a phone number although they lack a word such as "phone".
    private static readonly HashSet<string> Places = ["HOME", "WORK", "OTHER", "OFFICE", "BUSINESS", "MAIN", "PRIVATE"];

    private static readonly HashSet<string> Anniversaries =
    [
        "ANNIVERSARY", "WEDDING ANNIVERSARY", "JAHRESTAG", "HOCHZEITSTAG", "ANNIVERSAIRE DE MARIAGE", "ANNIVERSAIRE DE MARIAGE OU FETE", "ANNIVERSARIO",
        "VYROCI", "ROCZNICA", "TROUWDAG",
    ];

    /// <summary>A column of wedding days.</summary>
    public static TableColumn Anniversary { get; } = new(TableField.Day, string.Empty, string.Empty, "Anniversary");

    /// <summary>The meaning of a column heading; <see langword="null"/> if it is not recognized.</summary>
    public static TableColumn? Find(string name)
    {
        var words = PlainWords.Split(name);
        if (Whole.TryGetValue(string.Join(' ', words), out var field))
            return new TableColumn(field, string.Empty, string.Empty);
        if (Anniversaries.Contains(string.Join(' ', words)))
            return Anniversary;
        if (words is ["EVENT", var place, "LABEL" or "TYPE" or "VALUE"])
            return new TableColumn(words[^1] == "VALUE" ? TableField.Day : TableField.Label, $"EVENT {place}", string.Empty);
        if (words.Any(Nothing.Contains))
            return new TableColumn(TableField.Ignored, string.Empty, string.Empty);
        if (words.Any(Own.Contains))
        {
            // A custom field may have two columns, a label and a value, which the number in their headings links.
            var own = $"CUSTOM {words.FirstOrDefault(word => word.All(char.IsAsciiDigit))}";
            return new TableColumn(words.Any(Labels.Contains) ? TableField.Label : TableField.Custom, own, string.Empty);
        }

        var known = Array.Find(Single, kind => words.Any(kind.Words.Contains));
        if (known.Words is null)
            return null;
        var isAddress = known.Field >= TableField.PostBox;
        var number = words.FirstOrDefault(word => word.All(char.IsAsciiDigit));
        var types = LabelWords.TypesOf(words);

        // The group links related columns, such as "Phone 1 Label" and "Phone 1 Value", by their number. An address's group also has its type.
        var group = isAddress ? AddressOf(number, types) : $"{known.Field} {number}";
        return words.Any(Labels.Contains)
            ? new TableColumn(TableField.Label, group, types)
            : new TableColumn(known.Field, group, types, isAddress || LabelWords.IsPlain([.. words.Except(known.Words)]) ? string.Empty : name.Trim());
    }

    /// <summary>Reads a heading that is only a place, such as "Home", as a phone column; <see langword="null"/> for any other heading.</summary>
    public static TableColumn? FindPlace(string name) => PlainWords.Split(name) is [var place] && Places.Contains(place)
        ? new TableColumn(TableField.Phone, $"{TableField.Phone} ", LabelWords.TypesOf([place]))
        : null;

    /// <summary>The group of the columns that are parts of one address.</summary>
    /// <param name="number">The number in the headings, as in "Address 2"; <see langword="null"/> if they have none.</param>
    /// <param name="types">What kind of address it is.</param>
    public static string AddressOf(string? number, string types) => $"ADR {number} {types}";

    private static Dictionary<string, TableField> Read(params (TableField Field, string Names)[] fields) =>
        fields.SelectMany(field => field.Names.Split(';').Select(name => (name, field.Field))).ToDictionary(pair => pair.name, pair => pair.Field, StringComparer.Ordinal);
}

/// <summary>Maps the words in labels of phone numbers and addresses to vCard TYPE values.</summary>
internal static class LabelWords
{
    /// <summary>Words of up to this many letters, such as "de", are ignored.</summary>
    private const int MaximumParticle = 2;

    private static readonly (string Type, HashSet<string> Words)[] Types =
    [
        ("HOME", ["HOME", "PRIVATE", "PRIVAT", "PERSONAL", "DOMICILE", "PERSO", "CASA", "PARTICULAR", "DOMU", "DOMACI", "DOMOWY", "THUIS", "PRIVE", "HEM"]),
        ("WORK", ["WORK", "BUSINESS", "OFFICE", "GESCHAFTLICH", "DIENSTLICH", "ARBEIT", "BUREAU", "PROFESSIONNEL", "TRABAJO", "TRABALHO", "OFICINA", "LAVORO", "UFFICIO", "PRACE", "PRACOVNI", "SLUZBOWY", "WERK", "COMPANY"]),
        ("CELL", ["MOBILE", "MOBIL", "MOVIL", "CELL", "CELLULAR", "CELLULARE", "CELULAR", "HANDY", "HANDYNUMMER", "MOBILTELEFON", "MOBIEL", "PORTABLE", "KOMORKA"]),
        ("FAX", ["FAX", "TELEFAX"]),
        ("PAGER", ["PAGER"]),
        ("CAR", ["CAR"]),
        ("MAIN", ["MAIN"]),
        ("PREF", ["PRIMARY"]),
    ];

    private static readonly HashSet<string> Empty = ["OTHER", "OBSOLETE", "SMTP", "EX", "NUMBER", "NUMMER", "NUMERO", "VALUE", "ADDRESS", "ADRESSE"];

    /// <summary>The types that some words name, with a comma between; possibly none.</summary>
    public static string TypesOf(string[] words) => string.Join(',', Types.Where(type => words.Any(type.Words.Contains)).Select(type => type.Type));

    /// <summary>Whether a label says nothing more than its types do.</summary>
    public static bool IsPlain(string[] words) => words.All(word => word.Length <= MaximumParticle || word.All(char.IsAsciiDigit) || Empty.Contains(word) || Types.Any(type => type.Words.Contains(word)));
}
