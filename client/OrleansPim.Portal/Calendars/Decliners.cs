using OrleansPim.Portal.Frame;

namespace OrleansPim.Portal.Calendars;

/// <summary>The guests who have declined an event or one instance, as its digest keeps them. A digest does not know its reader's address.</summary>
internal sealed class Decliners
{
    private const int Overhead = 48;

    // The hashes of their addresses.
    private readonly int[] _guests;

    private Decliners(int[] guests) => _guests = guests;

    public static Decliners None { get; } = new([]);

    public int Size => _guests.Length == 0 ? 0 : Overhead + (sizeof(int) * _guests.Length);

    public static bool IsOne(ContentLine line) =>
        line.Name == "ATTENDEE" && "DECLINED".Equals(line.Parameter("PARTSTAT")?.Trim(), StringComparison.OrdinalIgnoreCase);

    public static Decliners Of(Component part) =>
        part.Lines.Exists(IsOne) ? new([.. part.Lines.Where(IsOne).Select(line => HashOf(Formats.Scheduling.Guest.Of(line, own: null).Key))]) : None;

    /// <summary>Whether the reader is among them. The address need not be confirmed, since it only changes how the event looks.</summary>
    public bool Include(Visit visit) => _guests.Length > 0 && AddressesOf(visit).Any(address => address is not null && _guests.Contains(HashOf(address)));

    private static IEnumerable<string?> AddressesOf(Visit visit) =>
        [visit.Info.Profile?.Email, visit.Subscriber.Id.Value, .. visit.Info.Scheduling?.OtherAddresses?.Select(other => other.Address) ?? []];

    private static int HashOf(string address) => address.GetHashCode(StringComparison.OrdinalIgnoreCase);
}
