using System.Text;

namespace OrleansPim.Formats.Charsets;

/// <summary>Guesses the legacy character set of a text, by how well the decoded letters and their positions fit a language.</summary>
internal static class CodePages
{
    /// <summary>The score of a symbol, relative to a letter of the language.</summary>
    public const double SignValue = 0.9;

    /// <summary>The margin by which a character set must beat the most common one.</summary>
    private const double Doubt = 0.06;

    /// <summary>The lead over other character sets (score difference times non-ASCII bytes) from which a guess is certain.</summary>
    private const double Evidence = 1;

    private static readonly (string[] Names, string[] Alphabets)[] Families =
    [
        (["windows-1252", "macintosh", "ibm850"], ["éèàêçôîûâùëïœæÿ", "üäöß", "íóáéñúü", "ãçáéíóêâúàô|õ", "òàèìùé", "åäöøæé", "íáóúéö|æðýþ", "ëéïöüè"]),
        (["windows-1250", "iso-8859-2", "ibm852"], ["íáéěýščřžůúňóťď", "áéíýšžčôúľťňóäďĺŕ", "łęąóżśćńź", "áéöőóüíúű", "čćšžđ", "ăâîşţ"]),
        (["windows-1254"], ["ıüşöğçâîûİ"]),
        (["windows-1257"], ["āīēšņļķģūčž", "ėšžąįųūčę", "äõüöšž"]),
        (["windows-1253"], ["αοιετνσηυρπκμλςάίγδόέωήύχθφβώξζψϊϋ"]),
        (["windows-1251", "koi8-r", "ibm866", "x-mac-cyrillic"],
            ["оеаинтсрвлкмдпуяызьбгчйхжшюцщэфъё", "оанивіетрслкудмпязьбгйчхцїжєюшщфґ", "аоиенрсјтукдвмплзгбчњшцжћхђљфџ"]),
        (["windows-1255"], ["יוהלארתבשמנםעדקחפכגטסצןזךףץ"]),
        (["windows-1256"], ["اليمنرتوبدةعهسفحقكجشصطخأزىضئءذغثإؤآظپچژگ"]),
        (["windows-874"], ["านรอกเงมยลวดท่สต้ะปบคัหแจพชขใไโผิีืุูึำธศษซถณญฟฝภ์็ฉฐฎฏฆฌฮฤๆ๊๋"]),
    ];

    /// <summary>The default guess: Windows-1252, used by old Western desktop programs.</summary>
    public static Encoding Usual { get; } = Find("windows-1252")!;

    /// <summary>The encoding with a name; <see langword="null"/> if it is unknown or unsupported.</summary>
    public static Encoding? Find(string name)
    {
        try
        {
            return CodePagesEncodingProvider.Instance.GetEncoding(name) ?? Encoding.GetEncoding(name);
        }
        catch (Exception unknown) when (unknown is ArgumentException or NotSupportedException)
        {
            return null;
        }
    }

    /// <summary>Returns the most likely character set.</summary>
    public static Encoding Guess(CodePageCensus census) => Guess(census, out _);

    /// <summary>Returns the most likely character set, and a nearly as likely one that decodes the text differently.</summary>
    /// <param name="census">The file's words that are not valid UTF-8.</param>
    /// <param name="rival">The second character set; <see langword="null"/> if the guess is certain.</param>
    public static Encoding Guess(CodePageCensus census, out Encoding? rival)
    {
        rival = null;
        if (census.Words.Count == 0)
            return Usual;
        var fits = Families.SelectMany(family => family.Names.Select(Find).OfType<Encoding>().Select(encoding => (Encoding: encoding, Fit: AlphabetFit.Of(census.Words, encoding, family.Alphabets))))
            .Concat(DoubleBytePages.Fit(census.Words)).Select(one => (one.Encoding, Fit: one.Encoding == Usual ? one.Fit + Doubt : one.Fit))
            .OrderByDescending(one => one.Fit).ToList();
        var (best, most) = fits[0];

        // If both character sets give the same letters, the usual one is returned.
        if (IsSame(census, best, Usual))
            best = Usual;
        var letters = census.Words.Sum(word => word.Count(unit => unit >= 0x80));
        rival = fits.Where(one => (most - one.Fit) * letters < Evidence && !IsSame(census, best, one.Encoding)).Select(one => one.Encoding).FirstOrDefault();
        return best;
    }

    private static bool IsSame(CodePageCensus census, Encoding one, Encoding other) => census.Words.All(word => one.GetString(word) == other.GetString(word));
}

/// <summary>Scores how well words fit the alphabets of some languages in one character set.</summary>
/// <remarks>
/// An alphabet lists a language's non-ASCII letters, the most frequent first; those after a '|' are far more frequent in other languages.
/// A letter's position counts too: text in the wrong character set has capitals, quotes and foreign letters in the middle of its words.
/// </remarks>
internal static class AlphabetFit
{
    /// <summary>How much less the rarest letter is worth than the most frequent one.</summary>
    private const double Slope = 0.1;

    /// <summary>The slope for a non-Latin ("whole") alphabet, which shares no letter with ASCII.</summary>
    private const double WholeSlope = 0.25;

    /// <summary>The score of a letter after the bar.</summary>
    private const double RareValue = 0.75;

    /// <summary>The score of a capital in a usual position.</summary>
    private const double CapitalValue = 0.95;

    /// <summary>The score of a letter whose case is unusual for its position.</summary>
    private const double MisplacedValue = 0.2;

    /// <summary>The score of a word that starts in lower case, unlike names and sentences.</summary>
    private const double SmallBeginValue = 0.9;

    private const string Signs = "\u00A0“”„‘’‚–—…€«»°§·©®ªº´¿¡";

    /// <summary>A score from 0 to 1. Address books mix languages, so it averages the best fit per word and that of the best single language.</summary>
    public static double Of(IReadOnlyList<byte[]> words, Encoding encoding, IReadOnlyList<string> alphabets)
    {
        var (letters, best) = (0, 0.0);
        var each = new double[alphabets.Count];
        foreach (var word in words)
        {
            var text = encoding.GetString(word);
            letters += text.Count(letter => !char.IsAscii(letter));
            var most = 0.0;
            for (var index = 0; index < each.Length; index++)
            {
                var fit = Of(text, alphabets[index]);
                each[index] += fit;
                most = Math.Max(most, fit);
            }

            best += most;
        }

        return letters == 0 ? 0 : (best + each.Max()) / 2 / letters;
    }

    private static double Of(string word, string alphabet)
    {
        var fit = 0.0;
        for (var index = 0; index < word.Length; index++)
        {
            if (!char.IsAscii(word[index]))
                fit += ValueOf(index == 0 ? ' ' : word[index - 1], word[index], index + 1 < word.Length ? word[index + 1] : ' ', alphabet);
        }

        return fit;
    }

    private static double ValueOf(char before, char letter, char after, string alphabet)
    {
        var small = char.ToLowerInvariant(letter);
        var place = small == '|' ? -1 : alphabet.IndexOf(small, StringComparison.Ordinal);
        if (place < 0)
            return Signs.Contains(letter, StringComparison.Ordinal) && (letter == '’' || !char.IsLetter(before) || !char.IsLetter(after)) ? CodePages.SignValue : 0;
        var isWhole = alphabet[0] > '\u024F';
        if (isWhole && (char.IsAsciiLetter(before) || char.IsAsciiLetter(after)))
            return 0;
        var isCapital = small != letter;
        var value = isWhole ? 1 - (WholeSlope * place / alphabet.Length)
            : alphabet.IndexOf('|', StringComparison.Ordinal) is >= 0 and var bar && place > bar ? RareValue
            : 1 - (Slope * place / alphabet.Length);
        if (isCapital ? char.IsLower(before) : char.IsUpper(before) && char.IsUpper(after))
            return value * MisplacedValue;
        return value * (isCapital ? CapitalValue : isWhole && before == ' ' && char.ToUpperInvariant(letter) != letter ? SmallBeginValue : 1);
    }
}
