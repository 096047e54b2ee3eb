namespace OrleansPim.Formats.Fields;

/// <summary>A day that a contact celebrates every year.</summary>
/// <param name="Kind">What is celebrated.</param>
/// <param name="Label">The owner's own name for a day of kind <see cref="ContactDayKind.Other"/>; may be empty.</param>
/// <param name="Day">The date, possibly without a year.</param>
internal sealed record ContactDay(ContactDayKind Kind, string Label, Birthday Day)
{
    private const string AnniversaryLabel = "_$!<Anniversary>!$_", OtherLabel = "_$!<Other>!$_";

    /// <summary>All days of a card, each once, in whichever properties its program keeps them.</summary>
    public static IEnumerable<ContactDay> AllOf(Component card)
    {
        var portable = PortableOf(card).ToList();
        return portable.Concat(AndroidOf(card, portable));
    }

    /// <summary>The days that a card has only in the property of Android's export, which no other phone reads.</summary>
    public static IEnumerable<ContactDay> OnlyAndroidOf(Component card) =>
        card.Find("X-ANDROID-CUSTOM") is null ? [] : AndroidOf(card, [.. PortableOf(card)]);

    /// <summary>The label as an <c>X-ABLabel</c> value, with escapes.</summary>
    public string WriteLabel() => Kind == ContactDayKind.Anniversary ? AnniversaryLabel : Label.Length > 0 ? LineText.Escape(Label) : OtherLabel;

    /// <summary>Creates a day from its label, which may be one of Apple's built-in labels.</summary>
    public static ContactDay Labelled(string label, Birthday day) =>
        label == AnniversaryLabel || label.Equals("Anniversary", StringComparison.OrdinalIgnoreCase) ? new(ContactDayKind.Anniversary, string.Empty, day)
        : new(ContactDayKind.Other, label.StartsWith("_$!<", StringComparison.Ordinal) ? string.Empty : label, day);

    private static IEnumerable<ContactDay> PortableOf(Component card)
    {
        var labels = new GroupLabels(card);
        return Distinct(card.Lines.Select(line => Find(line, labels)));
    }

    // An import copies Android's days to properties that other phones read. Such a copy takes precedence, since it may have been corrected.
    private static IEnumerable<ContactDay> AndroidOf(Component card, List<ContactDay> portable) =>
        Distinct(card.Lines.Where(line => line.Name == "X-ANDROID-CUSTOM").Select(FindAndroid))
            .Where(day => !portable.Exists(known => known.Kind == day.Kind && known.Label == day.Label));

    private static IEnumerable<ContactDay> Distinct(IEnumerable<ContactDay?> days) => days.OfType<ContactDay>()
        .DistinctBy(one => (one.Kind, one.Label, one.Kind == ContactDayKind.Birthday ? 0 : one.Day.In(Birthday.NoYear).DayNumber))
        .Take(ContactFields.MaximumValues);

    // Outlook, Windows, Evolution, KDE and Nokia each have their own prefix for ANNIVERSARY.
    private static ContactDay? Find(ContentLine line, GroupLabels labels) => line.Name switch
    {
        "BDAY" => Birthday.Find(line) is { } day ? new(ContactDayKind.Birthday, string.Empty, day) : null,
        "DEATHDATE" or "X-DEATHDATE" => Birthday.Find(line) is { } day ? new(ContactDayKind.Other, "†", day) : null,
        "X-ABDATE" => Birthday.Find(line) is { } day ? Labelled(labels.Of(line), day) : null,
        _ => line.Name.EndsWith("ANNIVERSARY", StringComparison.Ordinal) && Birthday.Find(line) is { } day ? Labelled(AnniversaryLabel, day) : null,
    };

    // The columns of Android's table of events: day, type (0 own label, 1 anniversary, 2 other, 3 birthday) and label.
    private static ContactDay? FindAndroid(ContentLine line)
    {
        const int MaximumLength = 4_096;
        var parts = line.Bytes.Length > MaximumLength ? [] : LineText.PartsOf(line);
        if (LineText.At(parts, 0) != "vnd.android.cursor.item/contact_event" || Birthday.Read(LineText.At(parts, 1)) is not { } day)
            return null;
        return LineText.At(parts, 2) switch
        {
            "1" => Labelled(AnniversaryLabel, day),
            "3" => new(ContactDayKind.Birthday, string.Empty, day),
            _ => Labelled(ItemTitle.Shorten(string.Concat(LineText.At(parts, 3).Where(letter => !char.IsControl(letter)))), day),
        };
    }
}

/// <summary>What a contact celebrates.</summary>
internal enum ContactDayKind
{
    Birthday,
    Anniversary,
    Other,
}
