using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using OrleansPim.Formats.Fields;
using OrleansPim.Formats.Rfc5545ICalendar;

namespace OrleansPim.Formats.Scheduling;

/// <summary>One <c>VEVENT</c> of an event: the master or an override. Not thread-safe.</summary>
internal sealed class EventPart
{
    /// <summary>The properties with a link that guests need, the most telling first.</summary>
    public static readonly string[] LinkNames = ["URL", "CONFERENCE", "X-GOOGLE-CONFERENCE", "X-MICROSOFT-SKYPETEAMSMEETINGURL", "ATTACH"];

    private const int DigestLength = 2 * SHA256.HashSizeInBytes;

    private readonly Dictionary<string, Guest> _guests = new(StringComparer.Ordinal);
    private readonly ClockSet _clocks;
    private ComponentTiming? _timing;
    private InstanceMeaning? _meaning;

    public EventPart(Component component, DateTime? key, ClockSet clocks, CalendarUser? own, string? alias)
    {
        (Component, Key, _clocks) = (component, key, clocks);
        Guests = [.. component.Lines.Where(line => line.Name == "ATTENDEE").Select(line => Guest.Of(line, own, alias))];
        Organizers = [.. component.Lines.Where(line => line.Name == "ORGANIZER").Select(line => Guest.Of(line, own, alias))];
        foreach (var guest in Guests)
            _guests.TryAdd(guest.Key, guest);
        Status = LineText.Of(component.Find("STATUS")).ToUpperInvariant() is { Length: > 0 } status ? status : "CONFIRMED";
        WrittenSequence = int.TryParse(component.Find("SEQUENCE")?.Value, NumberStyles.Integer, CultureInfo.InvariantCulture, out var sequence)
            ? Math.Max(sequence, 0)
            : null;
    }

    public Component Component { get; }

    /// <summary>The instant of its <c>RECURRENCE-ID</c>; <see langword="null"/> for the master.</summary>
    public DateTime? Key { get; }

    /// <summary>All <c>ATTENDEE</c> lines. One address may have several.</summary>
    public IReadOnlyList<Guest> Guests { get; }

    public IReadOnlyList<Guest> Organizers { get; }

    public string Status { get; }

    public bool IsCancelled => Status == "CANCELLED";

    public int? WrittenSequence { get; }

    public int Sequence => WrittenSequence ?? 0;

    public DateTime? Stamp => ComponentTiming.Date(Component, "DTSTAMP")?.Local;

    public ComponentTiming Timing => _timing ??= new ComponentTiming(Component, _clocks);

    public InstanceMeaning Meaning => _meaning ??= new(InstanceTime.Of(Timing.At(Timing.Start?.Local ?? default)), DigestOfTexts());

    public Guest? Find(string? address) => address is null ? null : _guests.GetValueOrDefault(address);

    public IEnumerable<Guest> LinesOf(string? address) => Guests.Where(guest => guest.Key == address);

    // A digest, because a text may have megabytes and is compared once for every guest.
    private static string DigestOf(string text) => text.Length < DigestLength ? text : Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(text)));

    private InstanceTexts DigestOfTexts()
    {
        var description = ComparedText.OfDescription(LineText.Of(Component.Find("DESCRIPTION")));
        var links = Component.Lines.Where(line => LinkNames.Contains(line.Name)).Select(line => ComparedText.OfLink(line.Value)).Where(link => link.Length > 0);
        return new(
            DigestOf($"{Status} {Component.Find("RECURRENCE-ID")?.Parameter("RANGE")?.ToUpperInvariant()}"), DigestOf(LineText.Of(Component.Find("SUMMARY"))),
            DigestOf(LineText.Of(Component.Find("LOCATION"))), DigestOf(description),
            DigestOf(string.Join('\n', links.Distinct().Order(StringComparer.Ordinal))));
    }
}

/// <summary>The time and the texts of an instance. Guests are notified when these change.</summary>
internal readonly record struct InstanceMeaning(InstanceTime Time, InstanceTexts Texts)
{
    public ChangedFacts Compare(InstanceMeaning other) => (Time == other.Time ? 0 : ChangedFacts.Time)
        | (Texts.Status == other.Texts.Status ? 0 : ChangedFacts.Status) | (Texts.Title == other.Texts.Title ? 0 : ChangedFacts.Title)
        | (Texts.Place == other.Texts.Place ? 0 : ChangedFacts.Place) | (Texts.Description == other.Texts.Description ? 0 : ChangedFacts.Description)
        | (Texts.Links == other.Texts.Links ? 0 : ChangedFacts.Link);
}

/// <summary>The digests of the texts that an instance shares with its guests.</summary>
internal readonly record struct InstanceTexts(string Status, string Title, string Place, string Description, string Links);

/// <summary>When an instance is, in whichever zone or form that is written. Days and floating times are read as UTC.</summary>
internal readonly record struct InstanceTime(DateTime? Start, DateTime? End, bool IsDate, bool IsFloating)
{
    public static InstanceTime Of(Occurrence instance) =>
        new(instance.StartUtc, instance.EndUtc, instance.Start is { IsDate: true }, instance.Start is { IsFloating: true });
}
