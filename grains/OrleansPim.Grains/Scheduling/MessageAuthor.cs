using OrleansPim.Formats.Scheduling;
using OrleansPim.Grains.State;

namespace OrleansPim.Grains.Scheduling;

/// <summary>The person in whose name a message leaves: the outbox's subscriber, or the member of a shared calendar.</summary>
/// <param name="Id">The subscriber.</param>
/// <param name="Profile">The name, the language and the time zone for a mail.</param>
/// <param name="Info">The addresses and options. It has a proved address.</param>
internal sealed record MessageAuthor(SubscriberId Id, SubscriberProfile Profile, SchedulingInfo Info)
{
    public CalendarUser User { get; } = OwnAddress.ToUser(Info.Address!, Profile.Name, Id, Info.OtherAddresses);

    /// <summary>Whether the person is a member whose account is suspended. The owner's suspension stops the whole pass instead.</summary>
    public bool IsSuspendedMember { get; private init; }

    /// <summary>The other addresses that a recipient may believe; <see langword="null"/> if there are none.</summary>
    public OtherAddress[]? ProvedAddresses =>
        Info.OtherAddresses?.Where(other => other.IsConfirmed || other.ProvedUntil is not null).ToArray() is [_, ..] proved ? proved : null;

    /// <returns><see langword="null"/> without a proved address.</returns>
    public static MessageAuthor? Of(SchedulingContext context, SubscriberState state) =>
        AddressLookup.Describe(context, state) is { Address: not null } info ? new(context.Subscriber.Id, StoredProfiles.Of(state), info) : null;

    /// <returns><see langword="null"/> if the account is deleted, or has no proved address.</returns>
    public static MessageAuthor? Of(SubscriberInfo member) => member is { Status: not AccountStatus.Deleted, Scheduling: { Address: not null } info }
        ? new(member.Id, member.Profile ?? SubscriberProfile.Empty, info) { IsSuspendedMember = member.Status == AccountStatus.Suspended }
        : null;
}
