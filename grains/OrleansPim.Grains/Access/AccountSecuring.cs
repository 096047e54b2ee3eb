using Google.Protobuf;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;

namespace OrleansPim.Grains.Access;

/// <summary>Decides the entry that ends every way into an account, after a theft. Pure.</summary>
/// <remarks>
/// It does not ask who made a credential, because a thief can hide that. SecuredFieldsTests says what it does to every stored field.
/// The parameter <c>orderedAt</c> is the time at which the age of an address or a link is judged. It is <see langword="null"/> until the upgrade to 0.8.0
/// is finalized, and the entry is then that of version 0.7.0.
/// </remarks>
internal static class AccountSecuring
{
    /// <summary>Secures the account for an operator, or for a person who can authenticate at the identity provider again.</summary>
    public static Decision<RefusalReason?> Decide(SubscriberState state, RequestId requestId, DeviceId by, DateTimeOffset time, DateTimeOffset? orderedAt)
    {
        if (state.Requests.Find(requestId) is { } done && RequestKinds.Expect(done.Result, RequestKind.Access) is not null)
            return Decision<RefusalReason?>.Nothing(null);

        // Any other device would lock its own holder out.
        if (by != DeviceId.Administration && by != DeviceId.Provider)
            return Decision<RefusalReason?>.Nothing(RefusalReason.NotAllowed);
        return Commit<RefusalReason?>(state, result: null, by, time, newPassword: null, orderedAt) with { NeedsOwner = true };
    }

    /// <summary>Secures the account after the hold during which an operator asked for it.</summary>
    public static Decision<bool> DecideAfterHold(SubscriberState state, RequestId requestId, DateTimeOffset time, DateTimeOffset orderedAt)
    {
        if (state.Requests.Find(requestId) is not null || state.Stored.Deletion is { IsErased: true })
            return Decision<bool>.Nothing(false).EvenIfDeleted();
        return Commit(state, result: true, DeviceId.Administration, time, newPassword: null, orderedAt);
    }

    /// <summary>Commits the entry.</summary>
    /// <param name="state">The state.</param>
    /// <param name="result">The answer.</param>
    /// <param name="by">Who asks.</param>
    /// <param name="time">Now.</param>
    /// <param name="newPassword">The mutation that adds the account password with which the owner continues; <see langword="null"/> for none.</param>
    /// <param name="orderedAt">See the remarks of the class.</param>
    /// <param name="keepsEmail">See <see cref="LinkRequest.KeepsEmail"/>.</param>
    public static Decision<TResult> Commit<TResult>(
        SubscriberState state, TResult result, DeviceId by, DateTimeOffset time, Mutation? newPassword, DateTimeOffset? orderedAt, bool keepsEmail = false)
    {
        var content = new EntryContent { Result = new RequestResult { Kind = RequestKind.Access, IsSecuring = true } };
        var trustsAddress = MailedLinks.IsEstablished(state, orderedAt ?? time);
        var revocation = Revocation.OfAccount(state, by, time);
        content.Mutations.AddRange(revocation.SignOutAndClose(access => EndCredentials(access, newPassword is not null, trustsAddress)));
        if (newPassword is not null)
            content.Mutations.Add(newPassword);
        if (orderedAt is { } at)
        {
            Reset(state, content.Mutations[0].AccountRecordReplaced.Subscriber, by, at, keepsEmail);
            content.Mutations.AddRange(DataRoutes.ResetDefaultCalendar(state));
        }

        var options = Close(state.Scheduling.Options, hidesBusyTime: orderedAt is not null);
        if (!Equals(options, state.Scheduling.Options))
            content.Mutations.Add(new SchedulingChanged { Options = options }.ToMutation());
        var decision = Decision<TResult>.Commit(content, _ => result);
        var securesDeleted = orderedAt is not null && state.Stored.Deletion is { IsErased: false };
        return securesDeleted ? decision.EvenIfDeleted() : decision;
    }

    /// <summary>The state to which a deleted account returns. If the account was secured since, that is the secured form of its last state.</summary>
    /// <param name="state">The present state.</param>
    /// <param name="past">The state before the deletion.</param>
    public static SubscriberState ForReturn(SubscriberState state, SubscriberState past)
    {
        if (state.Stored.Deletion is not { IsSecured: true } deletion)
            return past;
        var record = AccountRecord.Copy(past);
        foreach (var grant in record.Grants)
            grant.Epoch = StoredShares.NoEpoch;
        DataRoutes.Close(record);
        TrustedAddress.Restore(past, record, StateViews.ToTime(deletion.AtUnixMs));
        var scheduling = new StoredScheduling(past.Scheduling) { Options = Close(past.Scheduling.Options, hidesBusyTime: true) };
        return past with { Stored = record, Devices = SubscriberState.Empty.Devices, Scheduling = scheduling };
    }

    private static void Reset(SubscriberState state, StoredSubscriber record, DeviceId by, DateTimeOffset orderedAt, bool keepsEmail)
    {
        // Nobody could notice a thief while the account was deleted, so that period establishes nothing.
        var judgedAt = record.Deletion is null ? orderedAt : StateViews.ToTime(record.Deletion.AtUnixMs);
        DataRoutes.Close(record);

        // A thief can ask for this too, so the trusted address stays stored for the next securing.
        if (!keepsEmail)
            TrustedAddress.Restore(state, record, judgedAt);

        // The linked person who asks must get in again.
        if (by != DeviceId.Provider)
            ProviderAccess.EndIfRecent(state, record.Access.Provider, judgedAt);
        if (record.Deletion is { } deletion)
        {
            deletion.IsSecured = true;
            deletion.SharesToCopy.Clear();

            // It returns without devices, and must not pass for a new account, whose setup link an operator may see.
            record.Access.HasOwnPassword = true;
        }

        AccountRecord.TrimAccess(record.Access);
    }

    private static StoredSchedulingOptions? Close(StoredSchedulingOptions? options, bool hidesBusyTime)
    {
        if (options is null)
            return null;
        return new StoredSchedulingOptions(options) { ForwardingSecret = ByteString.Empty, SharesBusyTime = options.SharesBusyTime && !hidesBusyTime };
    }

    private static void EndCredentials(StoredAccess access, bool hasNewPassword, bool trustsAddress)
    {
        AccessTable.End(access, AccessEvents.Withdrawal, endsConfirmation: true);
        access.Links.Clear();
        access.RecoveryCodes.Clear();
        access.HasOwnPassword |= hasNewPassword;

        // The address then counts like one from the operator, so a link that the support desk mails gives the account back to its owner.
        if (trustsAddress)
            access.TypedEmail = 0;

        // An account that is not linked yet must refuse the earlier authentications too.
        access.Provider ??= new StoredProviderLink();
    }
}
