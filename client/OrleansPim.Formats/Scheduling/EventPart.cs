using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using OrleansPim.Formats.Fields;
using OrleansPim.Formats.Rfc5545ICalendar;

namespace OrleansPim.Formats.Scheduling;

/// <summary>One <c>VEVENT</c> of an event: the master or an override. Not thread-safe.</summary>
internal sealed class EventPart
{
    private readonly Dictionary<string, Guest> _guests = new(StringComparer.Ordinal);
    private readonly ClockSet _clocks;
    private ComponentTiming? _timing;
    private InstanceMeaning? _meaning;

    public EventPart(Component component, DateTime? key, ClockSet clocks, CalendarUser? own)
    {
        (Component, Key, _clocks) = (component, key, clocks);
        Guests = [.. component.Lines.Where(line => line.Name == "ATTENDEE").Select(line => Guest.Of(line, own))];
        Organizers = [.. component.Lines.Where(line => line.Name == "ORGANIZER").Select(line => Guest.Of(line, own))];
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
    private string DigestOfTexts()
    {
        var (summary, range) = (LineText.Of(Component.Find("SUMMARY")), Component.Find("RECURRENCE-ID")?.Parameter("RANGE"));
        var texts = string.Join('\0', Status, summary, LineText.Of(Component.Find("LOCATION")), range?.ToUpperInvariant());
        return Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(texts)));
    }
}

/// <summary>What guests are told about when it changes: the time, and a digest of status, summary and location.</summary>
internal readonly record struct InstanceMeaning(InstanceTime Time, string Texts);

/// <summary>When an instance is, in whichever zone or form that is written. Days and floating times are read as UTC.</summary>
internal readonly record struct InstanceTime(DateTime? Start, DateTime? End, bool IsDate, bool IsFloating)
{
    public static InstanceTime Of(Occurrence instance) =>
        new(instance.StartUtc, instance.EndUtc, instance.Start is { IsDate: true }, instance.Start is { IsFloating: true });
}
