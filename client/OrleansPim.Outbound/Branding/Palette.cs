using System.Globalization;

namespace OrleansPim.Outbound.Branding;

/// <summary>The shades of a brand's colour for one colour scheme. Any colour gives a readable palette. Pure.</summary>
/// <param name="Main">For links, buttons and focus rings: the colour itself, darkened or lightened only as far as WCAG 2 level AA requires.</param>
/// <param name="OnMain">For text on <paramref name="Main"/>.</param>
/// <param name="Tint">For highlighted backgrounds.</param>
internal sealed record Palette(Rgb Main, Rgb OnMain, Rgb Tint)
{
    private const double MinimumContrast = 4.5;
    private const int Steps = 100;

    private static readonly Rgb White = new(255, 255, 255), Black = new(0, 0, 0);

    // From pages.css: in each scheme, the background that is closest to the text; and the dark page.
    private static readonly Rgb DarkestLightGround = new(0xfb, 0xe9, 0xe7), LightestDarkGround = new(0x35, 0x2b, 0x12), DarkPage = new(0x13, 0x16, 0x18);

    public static Palette Light(Rgb colour) => Derive(colour, towards: Black, DarkestLightGround, White, tint: colour.Mix(White, 0.88));

    public static Palette Dark(Rgb colour) => Derive(colour, towards: White, LightestDarkGround, DarkPage, tint: colour.Mix(DarkPage, 0.82));

    private static Palette Derive(Rgb colour, Rgb towards, Rgb ground, Rgb onMain, Rgb tint) => new(
        Enumerable.Range(0, Steps + 1).Select(step => colour.Mix(towards, (double)step / Steps))
            .First(shade => shade.ContrastWith(ground) >= MinimumContrast && shade.ContrastWith(tint) >= MinimumContrast),
        onMain,
        tint);
}

/// <summary>A colour in sRGB.</summary>
internal readonly record struct Rgb(byte Red, byte Green, byte Blue)
{
    private double Luminance => (0.2126 * Linear(Red)) + (0.7152 * Linear(Green)) + (0.0722 * Linear(Blue));

    /// <summary>Reads <c>#rrggbb</c> or <c>#rgb</c>, and returns <see langword="null"/> for anything else.</summary>
    public static Rgb? Parse(string? text)
    {
        if (text is not { Length: 4 or 7 } || text[0] != '#' || !text.Skip(1).All(char.IsAsciiHexDigit))
            return null;
        var bytes = Convert.FromHexString(text.Length == 7 ? text[1..] : string.Concat(text.Skip(1).Select(digit => $"{digit}{digit}")));
        return new Rgb(bytes[0], bytes[1], bytes[2]);
    }

    /// <summary>The contrast ratio of WCAG 2, from 1 to 21.</summary>
    public double ContrastWith(Rgb other) => (Math.Max(Luminance, other.Luminance) + 0.05) / (Math.Min(Luminance, other.Luminance) + 0.05);

    /// <summary>Mixes in a share, from 0 to 1, of another colour.</summary>
    public Rgb Mix(Rgb other, double share) => new(Mix(Red, other.Red, share), Mix(Green, other.Green, share), Mix(Blue, other.Blue, share));

    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"#{Red:x2}{Green:x2}{Blue:x2}");

    private static byte Mix(byte own, byte other, double share) => (byte)Math.Round(own + ((other - own) * share));

    private static double Linear(byte channel) => channel <= 10 ? channel / 255.0 / 12.92 : Math.Pow(((channel / 255.0) + 0.055) / 1.055, 2.4);
}
