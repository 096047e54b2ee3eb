using Google.Protobuf;
using OrleansPim.Contracts.Push;
using OrleansPim.Grains.State.Format;

namespace OrleansPim.Grains.State;

/// <summary>Owns the account record, <see cref="StoredSubscriber"/>: how it is replaced, and the size budget of each part. Pure.</summary>
/// <remarks>
/// <para>
/// The record is always replaced as a whole, so it must fit into one entry of 47 KiB, together with the revocation of all devices. The budgets
/// below add up to 38.5 KiB. The rest is for the parts that have no byte budget: the profile (3 KiB), the list of intended mass deletions, the
/// newest resync, the terms, a listing pause, and 26 bytes for each former epoch. AccountRecordTests fills all parts at once. With 16 former epochs, about
/// 100 bytes remain: a new list needs a mutation and a snapshot record of its own.
/// </para>
/// <para>The head's summary copies the record. If that makes the summary too long, the head has none, and a poll opens the ledger instead.</para>
/// </remarks>
internal static class AccountRecord
{
    /// <summary>The budget for one-time links, remembered browsers, recovery codes, claims, sign-outs and failed sign-ins.</summary>
    public const int MaximumAccessBytes = 6 * 1024;

    /// <summary>The budget for grants. Later answers and changes may add up to 8 bytes to each.</summary>
    public const int MaximumGrantBytes = 10 * 1024;

    /// <summary>The budget for the mounts of other subscribers' shares.</summary>
    public const int MaximumShareLinkBytes = 12 * 1024;

    /// <summary>The budget for secret calendar URLs and feeds. Times of use and readings may add a few hundred bytes later.</summary>
    public const int MaximumFeedBytes = 5_600;

    /// <summary>The budget for push registrations.</summary>
    public const int MaximumPushBytes = 5 * 1024;

    /// <summary>A copy to edit and pass to <see cref="Replace"/>. It keeps the creation time, which the replacing entry would otherwise overwrite.</summary>
    public static StoredSubscriber Copy(SubscriberState state) => new(state.Stored) { BornUnixMs = state.BornUnixMs };

    /// <summary>Whether an edited copy equals the current record.</summary>
    public static bool IsUnchanged(SubscriberState state, StoredSubscriber record) => record.Equals(Copy(state));

    /// <summary>The mutation that replaces the record.</summary>
    public static Mutation Replace(StoredSubscriber record) => new() { AccountRecordReplaced = new AccountRecordReplaced { Subscriber = record } };

    /// <summary>An entry that only replaces the record.</summary>
    /// <param name="record">The new record.</param>
    /// <param name="kind">The kind of request, by which a retry is recognized; <see langword="null"/> if the request is not remembered.</param>
    public static EntryContent ToEntry(StoredSubscriber record, RequestKind? kind = null) =>
        new() { Result = kind is { } known ? new RequestResult { Kind = known } : null, Mutations = { Replace(record) } };

    public static bool GrantsFit(StoredSubscriber record) => record.Grants.Count <= SharingInfo.MaximumGrants && SizeOf(record.Grants) <= MaximumGrantBytes;

    public static bool ShareLinksFit(StoredSubscriber record) =>
        record.ShareLinks.Count <= SharingInfo.MaximumLinks && SizeOf(record.ShareLinks) <= MaximumShareLinkBytes;

    /// <summary>Whether calendar URLs and feeds are within their budget, or at least no larger than before the edit.</summary>
    public static bool FeedsFit(StoredSubscriber record, StoredSubscriber before) => FeedBytes(record) <= Math.Max(MaximumFeedBytes, FeedBytes(before));

    public static bool PushEndpointsFit(StoredSubscriber record) =>
        record.PushEndpoints.Sum(endpoint => endpoint.Interests.Count) <= PushRegistration.Maximum && SizeOf(record.PushEndpoints) <= MaximumPushBytes;

    /// <summary>
    /// Drops the oldest failed sign-ins, then signed-out devices, then remembered browsers and mailed links: a revocation must never fail for lack of space.
    /// As a last resort it merges the oldest sign-outs of browsers into one for all devices, since dropping one would revive its sessions.
    /// </summary>
    public static void TrimAccess(StoredAccess access)
    {
        while (access.Failures.Count > 1 && access.CalculateSize() > MaximumAccessBytes)
            access.Failures.RemoveAt(access.Failures.Count - 1);
        while (access.SignedOut.Count > 1 && access.CalculateSize() > MaximumAccessBytes)
            access.SignedOut.RemoveAt(access.SignedOut.Count - 1);
        while (access.CalculateSize() > MaximumAccessBytes && access.Links.FirstOrDefault(link => link.IsOfPortal()) is { } oldest)
            access.Links.Remove(oldest);
        while (access.SessionEnds.Count > 1 && access.CalculateSize() > MaximumAccessBytes)
        {
            var later = Math.Max(access.SessionEnds[0].BeforeUnixMs, access.SessionEnds[1].BeforeUnixMs);
            access.SessionEnds.RemoveAt(0);
            access.SessionEnds[0] = new StoredSessionEnd { DeviceStamp = AccessViews.AllDevices, BeforeUnixMs = later };
        }
    }

    private static int FeedBytes(StoredSubscriber record) => SizeOf(record.CalendarLinks) + SizeOf(record.Feeds);

    private static int SizeOf(IEnumerable<IMessage> messages) => messages.Sum(message => message.CalculateSize());
}
