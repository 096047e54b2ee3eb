namespace OrleansPim.Tests.Browser;

/// <summary>The device that the browser emulates.</summary>
/// <param name="Width">In CSS pixels.</param>
/// <param name="Height">In CSS pixels.</param>
/// <param name="HasTouch">Whether the user taps instead of clicking.</param>
/// <param name="IsMobile">Whether the layout depends on the page's viewport tag, as on a phone.</param>
internal sealed record Screen(int Width, int Height, bool HasTouch, bool IsMobile)
{
    public static Screen Desktop { get; } = new(1280, 900, HasTouch: false, IsMobile: false);

    public static Screen Phone { get; } = new(390, 844, HasTouch: true, IsMobile: true);

    /// <summary>For tests that shrink the window to the size of a phone: a page without a viewport tag then fails as it would there.</summary>
    public static Screen Resizable { get; } = Desktop with { IsMobile = true };

    /// <summary>Finds the screen that a theory names.</summary>
    public static Screen Of(int width) => Array.Find([Desktop, Phone], screen => screen.Width == width) ?? throw new ArgumentOutOfRangeException(nameof(width));
}
