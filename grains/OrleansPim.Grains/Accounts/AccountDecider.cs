using Google.Protobuf;
using OrleansPim.Grains.Access;
using OrleansPim.Grains.Items;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;

namespace OrleansPim.Grains.Accounts;

/// <summary>Decides the deletion of an account, and the steps of its return (undeletion). Pure.</summary>
/// <remarks>It uses only mutations that older versions know. They preserve the unknown fields, and find no device that could sign in.</remarks>
internal static class AccountDecider
{
    /// <summary>The state of an empty account, which has only the default collections.</summary>
    public static SubscriberState Bare { get; } = CollectionDecider.CreateDefaults()
        .Aggregate(SubscriberState.Empty, (state, mutation) => state.With(new CollectionState(mutation.CollectionCreated.Collection, ItemIndex.Empty)));

    /// <summary>Deletes the account as before the upgrade is finalized.</summary>
    public static Decision<DateTimeOffset> DecideDeletion(SubscriberState state, DateTimeOffset time) => DecideDeletion(state, time, isFinalized: false);

    /// <summary>Deletes the account: revokes all devices, removes the profile, shares, links, feeds and invitations, and records the time.</summary>
    /// <remarks>
    /// The recipients of open shares can still copy them, since those may have their own events. Once the upgrade is finalized, the secret for guests' tokens
    /// is kept, so that their mail is not treated as forged. With <paramref name="isSearchable"/>, the deletion keeps what staff search for.
    /// </remarks>
    public static Decision<DateTimeOffset> DecideDeletion(SubscriberState state, DateTimeOffset time, bool isFinalized, bool isSearchable = false)
    {
        if (state.Stored.Deletion is { } done)
            return Decision<DateTimeOffset>.Nothing(StateViews.ToTime(done.AtUnixMs)).EvenIfDeleted();
        var subscriber = AccountRecord.Copy(state);
        subscriber.Profile = null;
        subscriber.Grants.Clear();
        subscriber.ShareLinks.Clear();
        subscriber.PushEndpoints.Clear();
        subscriber.CalendarLinks.Clear();
        subscriber.Feeds.Clear();
        subscriber.Access?.Links.Clear();
        subscriber.Deletion = new StoredAccountDeletion { AtUnixMs = time.ToUnixTimeMilliseconds(), BeforeSequence = state.Sequence };
        if (isSearchable && state.Stored.Profile is { } profile)
            subscriber.Deletion.Profile = new StoredProfile { Name = profile.Name, Email = profile.Email, Phone = profile.Phone };
        subscriber.Deletion.Shares.AddRange(StoredShares.InUse(state).Select(grant => grant.Id));
        subscriber.Deletion.SharesToCopy.AddRange(
            StoredShares.InUse(state).Where(grant => StoredShares.Judge(state, grant) == ShareStanding.Open).Select(grant => grant.Id));
        var content = AccountRecord.ToEntry(subscriber);
        content.Mutations.AddRange(state.Devices.Keys.Select(id => new Mutation { DeviceRevoked = new DeviceRevoked { Id = id } }));
        if (state.SchedulingSummary is not null)
            content.Mutations.Add(new SchedulingChanged { Clears = true, Options = isFinalized ? RetireTokens(state.Scheduling.Options) : null }.ToMutation());
        if (state.HasNotices)
            content.Mutations.Add(NoticeState.Clear(state));
        return Decision<DateTimeOffset>.Commit(content, _ => time) with { NeedsOwner = true };
    }

    /// <summary>The first step of a return: reinstates the account's devices. None can sign in before <see cref="DecideReturn"/>.</summary>
    /// <remarks>This is a separate entry, because an account record of maximum size leaves no space for the devices.</remarks>
    public static Decision<bool> DecideDeviceReturn(SubscriberState state, SubscriberState past)
    {
        var content = new EntryContent();
        content.Mutations.AddRange(past.Devices.Values.Where(device => !state.Devices.ContainsKey(device.Id)).Select(DeviceDecider.Return));
        return (!state.IsDeleted || content.Mutations.Count == 0 ? Decision<bool>.Nothing(true) : Decision<bool>.Commit(content, _ => true)).EvenIfDeleted();
    }

    /// <summary>A step of a return: restores the invitation settings and the forwarding address, but no messages and no guests' links.</summary>
    /// <returns>Whether an entry is committed. Repeat the step until none is, because the blocked senders may need several.</returns>
    public static Decision<bool> DecideSchedulingReturn(SubscriberState state, SubscriberState past)
    {
        const int SendersPerEntry = 40;
        var (now, then) = (state.Scheduling, past.Scheduling);
        var options = then.Options is null ? null
            : new StoredSchedulingOptions(then.Options) { Secret = ByteString.Empty, FormerSecret = now.Options?.FormerSecret ?? ByteString.Empty };
        var change = new SchedulingChanged
        {
            Options = Equals(options, now.Options) ? null : options,
            KnownSenders = { now.KnownSenders.Count == 0 ? then.KnownSenders : [] },
            BlockedSenders = { then.BlockedSenders.Except(now.BlockedSenders).Take(SendersPerEntry) },
        };
        return state.Stored.Deletion is null || change.CalculateSize() == 0
            ? Decision<bool>.Nothing(false).EvenIfDeleted()
            : Decision<bool>.Commit(new EntryContent { Mutations = { change.ToMutation() } }, _ => true).EvenIfDeleted();
    }

    /// <summary>The last step of a return: reopens the account with its profile, shares and feeds, but without secret or one-time links.</summary>
    public static Decision<bool> DecideReturn(SubscriberState state, SubscriberState past)
    {
        if (state.Stored.Deletion is null)
            return Decision<bool>.Nothing(true);
        var subscriber = AccountRecord.Copy(state);
        subscriber.Profile = state.Stored.Terms is { IsRecycled: true } ? WithoutNumber(past.Stored.Profile) : past.Stored.Profile;

        // A deletion by an older version left these lists in the record, so existing elements are not added again.
        subscriber.Grants.AddRange(past.Stored.Grants.Except(state.Stored.Grants));
        subscriber.ShareLinks.AddRange(past.Stored.ShareLinks.Except(state.Stored.ShareLinks));
        subscriber.Feeds.AddRange(past.Stored.Feeds.Except(state.Stored.Feeds));
        subscriber.CalendarLinks.Clear();
        subscriber.Access?.Links.Clear();
        subscriber.Deletion = null;
        if (state.Stored.Terms is { IsRecycled: true } && subscriber.Profile is { } profile)
            profile.TrustedEmail = null;
        var entry = AccountRecord.ToEntry(subscriber);
        if (state.Stored.Deletion.IsSecured)
        {
            subscriber.Access!.TypedEmail = past.Access().TypedEmail;
            entry.Mutations.AddRange(DataRoutes.ResetDefaultCalendar(state));
        }

        return Decision<bool>.Commit(entry, _ => true).EvenIfDeleted();
    }

    private static StoredSchedulingOptions? RetireTokens(StoredSchedulingOptions? options) =>
        options is null or { Secret.IsEmpty: true, FormerSecret.IsEmpty: true }
            ? null
            : new() { FormerSecret = options.Secret.IsEmpty ? options.FormerSecret : options.Secret, TokenMembers = { options.TokenMembers } };

    // The phone number was reassigned to another person. An e-mail address that the carrier provided with it may have been reassigned too.
    private static StoredProfile? WithoutNumber(StoredProfile? profile) => profile is null ? null
        : profile.IsEmailProvisioned || profile.HasOwnEmail
            ? new StoredProfile { Name = profile.Name, Language = profile.Language, TimeZone = profile.TimeZone }
            : new StoredProfile(profile) { Phone = string.Empty };
}
