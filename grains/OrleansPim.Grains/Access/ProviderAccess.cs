using System.Buffers.Binary;
using Google.Protobuf;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;

namespace OrleansPim.Grains.Access;

/// <summary>Keeps out a thief who can authenticate at the identity provider, as after a SIM swap. Pure.</summary>
/// <remarks>
/// <para>An established link is the customer's. Securing keeps it, because it refuses every other identity.</para>
/// <para>
/// A recent link may be the thief's. Securing ends it and refuses that identity, so that the customer's next sign-in links the account. Only a person can
/// tell whether that guess was right, so staff can refuse an established identity, and admit a refused one.
/// </para>
/// <para>A thief who still has the number can present a new identity, or even the customer's. Staff block the provider until the number is back.</para>
/// </remarks>
internal static class ProviderAccess
{
    /// <summary>The most refused identities. A further one replaces the oldest.</summary>
    public const int MaximumRefused = 4;

    /// <summary>The time of a link of version 0.7.0 whose age nothing shows. It counts as established, and later devices do not make it recent.</summary>
    private const long UnknownTime = 1;

    private static readonly TimeSpan EstablishedAge = TimeSpan.FromDays(MailedLinks.EstablishedDays);

    public static bool IsRefused(StoredProviderLink link, ByteString subject) => Find(link, KeyOf(subject)) is not null;

    /// <summary>Stores the time of a link of version 0.7.0 in a copy of it, unless its devices show that time.</summary>
    public static void KeepUnknownTime(SubscriberState state, StoredProviderLink link)
    {
        if (FindLinkTime(state) == UnknownTime)
            link.LinkedUnixMs = UnknownTime;
    }

    public static ProviderAccessInfo Describe(SubscriberState state)
    {
        var link = state.Access().Provider ?? new StoredProviderLink();
        var refused = link.Refused.Select(one => new RefusedIdentity(one.Key, ToTime(one.LinkedUnixMs))).ToArray();
        return new ProviderAccessInfo(!link.Subject.IsEmpty, ToTime(FindLinkTime(state)), link.IsBlocked, refused);
    }

    /// <summary>Ends the link unless it was established at a time, in a copy of the state's link.</summary>
    public static void EndIfRecent(SubscriberState state, StoredProviderLink link, DateTimeOffset time)
    {
        link.LinkedUnixMs = FindLinkTime(state);
        var isEstablished = StateViews.ToTime(link.LinkedUnixMs) <= time - EstablishedAge;
        if (!isEstablished)
            End(link);
    }

    /// <summary>Reverses <see cref="EndIfRecent"/> in a copy of the link, unless somebody else has linked the account since.</summary>
    public static void Revert(StoredProviderLink? link, StoredProviderLink? past)
    {
        if (link is not { Subject.IsEmpty: true } || past is not { Subject.IsEmpty: false })
            return;
        if (Find(link, KeyOf(past.Subject)) is not { } refused)
            return;
        link.Refused.Remove(refused);
        link.Subject = past.Subject;
        link.LinkedUnixMs = refused.LinkedUnixMs;
    }

    /// <summary>Decides a <see cref="BlockProvider"/>, <see cref="RefuseIdentity"/> or <see cref="AdmitIdentity"/>.</summary>
    public static Decision<int> Decide(SubscriberState state, RequestId requestId, AccountChange change, DateTimeOffset time)
    {
        if (state.Requests.Find(requestId) is { } done && RequestKinds.Expect(done.Result, RequestKind.Access) is not null)
            return Decision<int>.Nothing(0);
        var decision = AccessEntry.Commit(state, 0, Change);
        return state.Stored.Deletion is { IsErased: true } ? decision : decision.EvenIfDeleted();

        void Change(StoredAccess access)
        {
            var link = access.Provider ??= new StoredProviderLink();
            link.LinkedUnixMs = FindLinkTime(state);
            switch (change)
            {
                case BlockProvider block:
                    link.IsBlocked = block.IsBlocked;
                    break;
                case RefuseIdentity:
                    End(link);
                    break;
                case AdmitIdentity admission when Find(link, admission.Key) is { } refused:
                    link.Refused.Remove(refused);
                    break;
            }

            // A token that the thief got while he was refused must not open the account later.
            ProviderDecider.EndAuthentications(access, time);
        }
    }

    private static void End(StoredProviderLink link)
    {
        if (link.Subject.IsEmpty)
            return;
        if (Find(link, KeyOf(link.Subject)) is { } earlier)
            link.Refused.Remove(earlier);
        if (link.Refused.Count >= MaximumRefused)
            link.Refused.RemoveAt(0);
        link.Refused.Add(new StoredRefusedIdentity { Key = KeyOf(link.Subject), LinkedUnixMs = link.LinkedUnixMs });
        link.Subject = ByteString.Empty;
        link.LinkedUnixMs = 0;
    }

    // A link of version 0.7.0 has no time, but is at least as old as the devices that came through it.
    private static long FindLinkTime(SubscriberState state)
    {
        if (state.Access().Provider is not { Subject.IsEmpty: false } link)
            return 0;
        if (link.LinkedUnixMs != 0)
            return link.LinkedUnixMs;
        var known = state.Devices.Values.Concat(state.Access().SignedOut.Select(former => former.Device));
        var devices = known.Where(device => device.Id == DeviceId.Provider.Value || device.AddedBy == DeviceId.Provider.Value);
        return devices.Select(device => device.CreatedUnixMs).DefaultIfEmpty(UnknownTime).Min();
    }

    private static StoredRefusedIdentity? Find(StoredProviderLink link, long key) => link.Refused.FirstOrDefault(one => one.Key == key);

    private static long KeyOf(ByteString subject) => BinaryPrimitives.ReadInt64LittleEndian(subject.Span);

    private static DateTimeOffset? ToTime(long unixMilliseconds) => unixMilliseconds <= UnknownTime ? null : StateViews.ToTime(unixMilliseconds);
}
