namespace OrleansPim.Formats.Scheduling;

/// <summary>The person in whose calendar an event is, or in whose name a message is sent.</summary>
/// <param name="Address">The mail address under which messages leave.</param>
/// <param name="Name">The display name; may be empty.</param>
/// <param name="Subscriber">The user name, which is also the id in <c>/dav/principals/{id}/</c>. Clients write either in place of the address.</param>
internal sealed record CalendarUser(string Address, string Name, string? Subscriber)
{
    private const int MaximumUrlLength = 2_000;

    /// <summary>The person's other confirmed addresses, normalized. A reply leaves under the one that was invited.</summary>
    public IReadOnlyList<string> Further { get; init; } = [];

    /// <summary>Normalized addresses that may be somebody else's by now. They only tell which line of an event is the person's.</summary>
    public IReadOnlyList<string> Former { get; init; } = [];

    /// <summary>Stands for the organizer of an event in an edit that sends nothing; <see langword="null"/> if the line names nobody.</summary>
    public static CalendarUser? OfOrganizer(Guest? organizer) => organizer switch
    {
        null => null,
        { IsValid: true } => new(organizer.Key, string.Empty, null),
        _ => CalendarAddress.WithoutScheme(organizer.Key) is { } userName ? new("organizer@invalid", string.Empty, userName) : null,
    };

    /// <summary>The same person with these other addresses.</summary>
    public CalendarUser With(IEnumerable<(string Address, bool IsConfirmed)> others)
    {
        var byProof = others.ToLookup(other => other.IsConfirmed, other => other.Address);
        return this with { Further = [.. byProof[true]], Former = [.. byProof[false]] };
    }

    /// <summary>Whether a normalized address is proved to be this person's now.</summary>
    public bool Receives(string? address) => address == Address || Further.Contains(address);

    /// <summary>Whether a path or a URL names this person's principal.</summary>
    public bool HasPrincipal(string url) => Subscriber is not null && url.Length <= MaximumUrlLength
        && url.TrimEnd('/').Split('/') is [.., "dav", "principals", var id] && Uri.UnescapeDataString(id) == Subscriber;

    /// <summary>Whether a value is the user name, with or without <c>mailto:</c>.</summary>
    public bool HasUserName(string value) => Subscriber is not null && value.Length <= MaximumUrlLength
        && Subscriber.Equals(CalendarAddress.WithoutScheme(value) ?? value, StringComparison.OrdinalIgnoreCase);

    /// <summary>The other address under which the person takes part in an event; <see langword="null"/> if it names the main one, or none.</summary>
    /// <remarks>
    /// At most one address in an event counts as the person's, and a current one is preferred. So the person can invite another mailbox of their own, or
    /// exchange invitations with the new holder of a former address. A user name that looks like an address is unconfirmed, and counts as a former one.
    /// </remarks>
    public string? FindAlias(IEnumerable<Component> parts)
    {
        if (Further.Count + Former.Count == 0 && (Subscriber == Address || Subscriber?.Contains('@', StringComparison.Ordinal) != true))
            return null;
        var named = parts.SelectMany(part => part.Lines).Where(line => line.Name is "ORGANIZER" or "ATTENDEE").OrderBy(line => line.Name == "ATTENDEE")
            .Select(line => CalendarAddress.Of(line, this)).OfType<string>().ToList();
        return named.Contains(Address) ? null : named.Find(Receives) ?? named.Find(address => Former.Contains(address) || address == Subscriber);
    }

    public bool Equals(CalendarUser? other) => other is not null && (Address, Name, Subscriber) == (other.Address, other.Name, other.Subscriber)
        && Further.SequenceEqual(other.Further) && Former.SequenceEqual(other.Former);

    public override int GetHashCode() => HashCode.Combine(Address, Name, Subscriber);
}
