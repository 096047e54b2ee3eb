using OrleansPim.Grains.Access;
using OrleansPim.Grains.History;
using OrleansPim.Grains.Ledger;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;
using OrleansPim.Replication.Ledger;

namespace OrleansPim.Grains.Accounts;

/// <summary>Reverses a revocation, a securing or a change of the profile by staff, and the end of the address's confirmation that it caused.</summary>
/// <remarks>
/// Each step compares the state with the one before the staff's entry, so it can be repeated. What the subscriber has decided since stays.
/// Not thread-safe: all calls on the grain's scheduler.
/// </remarks>
internal sealed class AccessReversal(SubscriberLedger subscriber, SubscriberChanges changes)
{
    /// <summary>How far the clocks of the audit log and of the ledger may differ, plus the time that a change takes.</summary>
    private static readonly TimeSpan Tolerance = TimeSpan.FromMinutes(1);

    /// <returns>The number of steps that were needed.</returns>
    /// <exception cref="InvalidException">It cannot be reversed.</exception>
    public async Task<int> RunAsync(RevertAccess change, CancellationToken cancellationToken)
    {
        var ledger = await subscriber.OpenFreshAsync(Caller.Service, ReadConsistency.Linearizable, cancellationToken);
        using var replay = await subscriber.StartReplayAsync(ledger, isRecipient: false, cancellationToken);
        if (await HistoryGap.ExplainAsync(ledger, () => FindPastAsync(ledger, change, cancellationToken), cancellationToken) is not { } past)
        {
            return change.Device is { } missing && !ledger.Committed.Devices.ContainsKey(missing.Value)
                ? throw Refusal("The history has no revocation by staff at that time. See: pim device return")
                : 0;
        }

        var steps = await StepAsync((state, time) => DecideFirstStep(state, past, change, time));
        if (change.IsSecuring)
            steps += await StepAsync((state, _) => SecuringReversal.DecideRecord(state, past.State, past.At));
        steps += await StepAsync((state, _) => DecideConfirmation(state, past.State));
        if (!change.IsDryRun)
            await new ProfileChanges(subscriber, changes).FollowAsync(cancellationToken);
        return steps;

        async Task<int> StepAsync(Func<SubscriberState, DateTimeOffset, Decision<int>> decide) => change.IsDryRun
            ? decide(ledger.Committed, subscriber.Settings.Time.GetUtcNow()).Answer(0)
            : await changes.RunAsync(Caller.Service, new RequestId(subscriber.Settings.Ids.NextId()), DeviceId.Administration, decide, cancellationToken);
    }

    private static async Task<Past?> FindPastAsync(Ledger<SubscriberState> ledger, RevertAccess change, CancellationToken cancellationToken)
    {
        var (nearest, distance, lastOwn) = (0L, Tolerance, 0L);
        var lastAccountPassword = (Sequence: 0L, Device: (StoredDevice?)null);
        await ledger.AggregateAsync(0, change.At - Tolerance, 0, Follow, cancellationToken);
        if (nearest == 0)
            return null;
        var state = await ledger.ReplayAsync(nearest - 1, cancellationToken);
        return new Past(state, change.At, lastOwn > nearest, lastAccountPassword.Sequence > nearest ? lastAccountPassword.Device : null);

        int Follow(int unused, Entry entry)
        {
            var content = EntryContent.Parser.ParseFrom(entry.Content);
            var (isByStaff, isOwn) = Classify(entry, content, change);
            if (isByStaff && (entry.Time - change.At).Duration() < distance)
                (nearest, distance) = (entry.Sequence, (entry.Time - change.At).Duration());
            if (isOwn)
                lastOwn = entry.Sequence;
            if (content.Mutations.Select(one => one.DeviceAdded?.Device).FirstOrDefault(added => added?.Kind == (int)DeviceKind.Account) is { } password)
                lastAccountPassword = (entry.Sequence, password);
            return unused;
        }
    }

    // Whether an entry may be the one to reverse, and whether it overrules an earlier one.
    private static (bool IsByStaff, bool IsOwn) Classify(Entry entry, EntryContent content, RevertAccess change)
    {
        var kind = content.Result?.Kind;
        var isOfAdministration = entry.Device == DeviceId.Administration.Value;

        // The service also commits the redemption of the subscriber's own link, which adds a password.
        var isSecuringByStaff = content.Result is { IsSecuring: true } && isOfAdministration && content.Mutations.All(one => one.DeviceAdded is null);
        if (change.IsSecuring)
            return (isSecuringByStaff, !isSecuringByStaff && SecuringReversal.IsOverruledBy(content, isOfAdministration));
        if (content.Result is { IsSecuring: true })
            return (false, change.Device is not null);
        if (change.Device is not { } device)
            return kind == RequestKind.Profile ? (isOfAdministration, !isOfAdministration) : default;
        var revokesIt = content.Mutations.Any(mutation => mutation.DeviceRevoked?.Id == device.Value);
        return revokesIt ? (kind == RequestKind.RevokeDevice, kind == RequestKind.Access) : default;
    }

    private static Decision<int> DecideFirstStep(SubscriberState state, Past past, RevertAccess change, DateTimeOffset time)
    {
        if (change.IsSecuring)
            return past.IsOverruled ? Refuse(SecuringReversal.Overruled) : SecuringReversal.DecideDevices(state, past.State);
        return change.Device is { } device ? DecideDevice(state, past, device, time) : DecideProfile(state, past);
    }

    private static Decision<int> DecideDevice(SubscriberState state, Past past, DeviceId device, DateTimeOffset time)
    {
        var (revoked, present) = (past.State.Devices[device.Value], state.Devices.GetValueOrDefault(device.Value));

        // Nothing to do if the password is back already, or for the identity provider's device, which the next sign-in adds again.
        if (present?.Salt == revoked.Salt || revoked.Kind == (int)DeviceKind.Provider)
            return Decision<int>.Nothing(0);
        var hasSuccessor = revoked.Kind == (int)DeviceKind.Account
            && ((past.LaterAccountPassword is { } later && later.Salt != revoked.Salt) || state.Devices.Values.Any(one => one.Kind == revoked.Kind));
        if (past.IsOverruled || hasSuccessor || present is { IsByStaff: false })
            return Refuse("The subscriber has signed the device out or given it a new password since.");

        // The clocks cannot tell whether this is the password that was revoked, or its replacement.
        if (revoked.IsByStaff && StateViews.ToTime(revoked.CreatedUnixMs) > past.At - Tolerance)
            return Refuse("Staff had only just created that password.");
        if (present is null && state.Devices.Count >= SubscriberLimits.Devices)
            return Refuse($"The account has {SubscriberLimits.Devices} devices. Revoke one first.");
        var ended = present is null ? [] : new Revocation(state, present, DeviceId.Administration, time).Renew(_ => { });
        return AccessEntry.Commit(1, [.. ended, DeviceDecider.Return(revoked)]);
    }

    private static Decision<int> DecideProfile(SubscriberState state, Past past)
    {
        var (now, then) = (StoredProfiles.Of(state), StoredProfiles.Of(past.State));
        if (now == then)
            return Decision<int>.Nothing(0);
        if (past.IsOverruled || state.Stored.Terms is { IsRecycled: true })
            return Refuse("The subscriber has changed the profile since, or the number has passed to another account.");
        return AccessEntry.Commit(1, [AccessEntry.Replace(state, record =>
        {
            record.Profile = past.State.Stored.Profile;
            if (now.Email != then.Email)
                AccessTable.End(record.Access, AccessEvents.AddressChange);
        })]);
    }

    // A confirmation is bound to the address and to an owner's password, so it returns only if both are as they were.
    private static Decision<int> DecideConfirmation(SubscriberState state, SubscriberState past)
    {
        var confirmation = past.Access().EmailConfirmation;
        return state.Access().EmailConfirmation.IsEmpty && MailedLinks.FindConfirmer(past) is { } confirmer
            && state.Devices.GetValueOrDefault(confirmer.Id) is { } device && state.Describe(device).Owns()
            && MailedLinks.ConfirmationBy(state, device) == confirmation
                ? AccessEntry.Commit(state, 1, access => access.EmailConfirmation = confirmation)
                : Decision<int>.Nothing(0);
    }

    private static InvalidException Refusal(string reason) => new(InvalidReason.Argument, reason);

    private static Decision<int> Refuse(string reason) => new(null, _ => throw Refusal(reason));

    /// <summary>What the history says about the admin action that is reversed.</summary>
    /// <param name="State">The state before its entry.</param>
    /// <param name="At">The time of the action.</param>
    /// <param name="IsOverruled">Whether the subscriber has signed that device out or changed the profile since, or a securing stands.</param>
    /// <param name="LaterAccountPassword">The newest account password that was added since.</param>
    private sealed record Past(SubscriberState State, DateTimeOffset At, bool IsOverruled, StoredDevice? LaterAccountPassword);
}
