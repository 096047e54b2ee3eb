using System.Text.Json.Serialization;
using OrleansPim.Contracts.Errors;

namespace OrleansPim.Silo.Security.Roles;

/// <summary>All people who may use the administration, beside whoever has the node's own token.</summary>
/// <param name="Entries">In the order in which they were named.</param>
internal sealed record OperatorList(IReadOnlyList<OperatorEntry> Entries)
{
    /// <summary>The most entries, revoked ones included.</summary>
    public const int MaximumCount = 1_000;

    /// <summary>Nobody.</summary>
    public static OperatorList Empty { get; } = new([]);

    /// <summary>How long an owner still counts whose token was revoked: nobody gets around a second person by revoking the others.</summary>
    public static readonly TimeSpan Afterglow = TimeSpan.FromDays(1);

    /// <summary>How long an owner counts who came by the company's sign-in.</summary>
    public static readonly TimeSpan SignInCounts = TimeSpan.FromDays(30);

    /// <summary>Owners who have no token here, but came by the company's sign-in.</summary>
    public IReadOnlyList<SignedInOwner> SignedIn { get; init; } = [];

    /// <summary>Owners whose token was revoked and whose name has another token since.</summary>
    public IReadOnlyList<DepartedOwner> Departed { get; init; } = [];

    /// <summary>Whether there are two owners, so that some orders need both.</summary>
    public bool AsksForTwo(DateTimeOffset now) => OwnersAt(now) is [var first, .. var others] && others.Exists(one => !OperatorName.IsSamePerson(one, first));

    /// <summary>Whether an owner could approve an order of this person. Nobody knows who has the node's own token, so that one needs two.</summary>
    public bool HasApprover(string by, DateTimeOffset now) =>
        by == OperatorName.OfNodeToken ? AsksForTwo(now) : OwnersAt(now).Exists(one => !OperatorName.IsSamePerson(one, by));

    /// <summary>Whether anybody is an owner by name.</summary>
    public bool HasOwner(DateTimeOffset now) => OwnersAt(now).Count > 0;

    /// <summary>Since when somebody is kept out who comes by the company's sign-in; <see langword="null"/> if they are not.</summary>
    public DateTimeOffset? FindBar(string name) => SignedIn.FirstOrDefault(one => one.Name == name)?.RevokedAt;

    /// <summary>Remembers an owner who came by the company's sign-in.</summary>
    /// <returns>The list; this one if it knows that already, and will for some time.</returns>
    public OperatorList Remember(string name, DateTimeOffset now) =>
        FindBar(name) is not null || SignedIn.Any(one => one.Name == name && now < one.CountsUntil - (SignInCounts / 2))
            ? this
            : this with
            {
                SignedIn =
                [
                    .. SignedIn.Where(one => one.Name != name && (now < one.CountsUntil || one.RevokedAt is not null)).TakeLast(MaximumCount - 1),
                    new SignedInOwner(name, now + SignInCounts),
                ],
            };

    /// <summary>Notes that a spare token was taken out of its envelope.</summary>
    /// <returns>The list; this one if it knows that.</returns>
    public OperatorList Open(string name, DateTimeOffset now) => Entries.Any(one => one is { IsSpare: true, OpenedAt: null } && one.Name == name)
        ? this with { Entries = [.. Entries.Select(one => one.Name == name ? one with { OpenedAt = now } : one)] }
        : this;

    /// <summary>Names somebody; a name whose token is worthless may be taken again.</summary>
    /// <returns>The list with the entry; this one if it has it already; <see langword="null"/> if the name is taken.</returns>
    /// <exception cref="InvalidException">There are too many.</exception>
    public OperatorList? Add(OperatorEntry entry, DateTimeOffset now)
    {
        var former = Entries.FirstOrDefault(one => one.Name == entry.Name);
        if (former?.TokenHash == entry.TokenHash)
            return this;
        if (former?.IsValid(now) == true)
            return null;
        return former is null && Entries.Count >= MaximumCount
            ? throw new InvalidException(InvalidReason.Limit,
                $"The limit of {MaximumCount} operators has been reached. Reuse the name of an operator whose token is no longer valid.")
            : this with
            {
                Entries = [.. Entries.Where(one => one != former), entry],
                Departed = [.. Departed.Where(one => now < one.CountsUntil), .. DepartureOf(former, now)],

                // Only what needs two people lets an owner in again.
                SignedIn = entry is { Role: OperatorRole.Owner, IsSpare: false } ? [.. SignedIn.Where(one => one.Name != entry.Name || one.RevokedAt is null)] : SignedIn,
            };
    }

    /// <summary>Makes a token worthless, and keeps an owner out who comes by the company's sign-in.</summary>
    /// <returns>The list; this one if that is so already; <see langword="null"/> if there is nobody of that name.</returns>
    public OperatorList? Revoke(string name, DateTimeOffset now)
    {
        var (entry, owner) = (Entries.FirstOrDefault(one => one.Name == name), SignedIn.FirstOrDefault(one => one.Name == name));
        if (entry is null && owner is null)
            return null;
        return entry is not { RevokedAt: null } && owner is not { RevokedAt: null }
            ? this
            : this with
            {
                Entries = [.. Entries.Select(one => one == entry ? one with { RevokedAt = one.RevokedAt ?? now } : one)],
                SignedIn = [.. SignedIn.Select(one => one == owner && one.RevokedAt is null ? Bar(one, now) : one)],
            };
    }

    private List<string> OwnersAt(DateTimeOffset now) =>
    [
        .. Entries.Where(one => now < OwnerUntil(one)).Select(one => one.Name),
        .. SignedIn.Where(one => now < one.CountsUntil).Select(one => one.Name),
        .. Departed.Where(one => now < one.CountsUntil).Select(one => one.Name),
    ];

    private static SignedInOwner Bar(SignedInOwner owner, DateTimeOffset now) =>
        owner with { RevokedAt = now, CountsUntil = now + Afterglow < owner.CountsUntil ? now + Afterglow : owner.CountsUntil };

    private static DateTimeOffset? OwnerUntil(OperatorEntry entry)
    {
        if (entry.Role != OperatorRole.Owner || entry.IsSpare)
            return null;
        return entry.RevokedAt + Afterglow is { } end && end < entry.EndsAt ? end : entry.EndsAt;
    }

    private static IEnumerable<DepartedOwner> DepartureOf(OperatorEntry? former, DateTimeOffset now) =>
        former is not null && OwnerUntil(former) is { } end && now < end ? [new DepartedOwner(former.Name, end)] : [];
}

/// <summary>One person who may use the administration, as the deployment remembers it.</summary>
/// <param name="Name">Unique among all.</param>
/// <param name="Role">What the person may do.</param>
/// <param name="TokenHash">SHA-256 of the token, in hexadecimal digits: the token is random, so nobody finds it from its hash.</param>
/// <param name="NamedAt">When.</param>
/// <param name="NamedBy">Who did it.</param>
/// <param name="EndsAt">From when on the token is worthless.</param>
internal sealed record OperatorEntry(string Name, OperatorRole Role, string TokenHash, DateTimeOffset NamedAt, string NamedBy, DateTimeOffset EndsAt)
{
    /// <summary>Since when the token is worthless, if somebody revoked it.</summary>
    public DateTimeOffset? RevokedAt { get; init; }

    /// <summary>Whether it is a spare token: kept sealed on paper, belongs to nobody, and only approves what others order.</summary>
    public bool IsSpare { get; init; }

    /// <summary>When a spare token was used first, and so was taken out of its envelope; <see langword="null"/> as long as it was not.</summary>
    public DateTimeOffset? OpenedAt { get; init; }

    /// <summary>
    /// What the token opens. A spare one approves as an owner, and its entry says <see cref="OperatorRole.Viewer"/>: releases that do not know <see cref="IsSpare"/> read the role
    /// alone, and would take orders from it.
    /// </summary>
    [JsonIgnore]
    public OperatorRole MayActAs => IsSpare ? OperatorRole.Owner : Role;

    /// <summary>Since when the token is worthless, or will be, for people.</summary>
    [JsonIgnore]
    public string End => RevokedAt is { } at ? $"was revoked at {at.UtcDateTime:u}" : $"expired at {EndsAt.UtcDateTime:u}";

    /// <summary>Whether the token opens anything at this time.</summary>
    public bool IsValid(DateTimeOffset now) => RevokedAt is null && now < EndsAt;
}

/// <summary>An owner whom the company's sign-in named.</summary>
/// <param name="Name">The person's name.</param>
/// <param name="CountsUntil">Until when the person counts as one of the owners, unless they come again.</param>
internal sealed record SignedInOwner(string Name, DateTimeOffset CountsUntil)
{
    /// <summary>When the person was noted down last, as far as that is known from here.</summary>
    [JsonIgnore]
    public DateTimeOffset RememberedAt => CountsUntil - OperatorList.SignInCounts;

    /// <summary>Since when the person is kept out, although the company lets them in; <see langword="null"/> if they are not.</summary>
    public DateTimeOffset? RevokedAt { get; init; }
}

/// <summary>An owner whose token was revoked, and whose name has another token since.</summary>
/// <param name="Name">The name.</param>
/// <param name="CountsUntil">Until when the person counts as an owner all the same.</param>
internal sealed record DepartedOwner(string Name, DateTimeOffset CountsUntil);
