using Google.Protobuf;
using OrleansPim.Grains.Access;
using OrleansPim.Grains.Items;
using OrleansPim.Grains.Ledger;
using OrleansPim.Grains.State;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Regions;

namespace OrleansPim.Grains.Accounts;

/// <summary>Changes the profile in the ledger, and keeps its copy in the existence record, which a search reads.</summary>
/// <remarks>The ledger is authoritative. A change is acknowledged only after the copy is updated, so a search finds every acknowledged profile.</remarks>
internal sealed class ProfileChanges(SubscriberLedger subscriber, SubscriberChanges changes)
{
    /// <summary>Serializes the copy (note) of a state's profile.</summary>
    public static ByteString NoteOf(SubscriberState state) =>
        StoredProfiles.NoteOf(state, MailedLinks.FindConfirmer(state) is not null ? true : MailedLinks.IsUnverified(state) ? false : null);

    /// <summary>Replaces the profile, or the fields of a <see cref="ProfileEdit"/>.</summary>
    /// <exception cref="ReplicationException">The exception's type shows whether the change may have committed.</exception>
    public async Task SetAsync(Caller caller, RequestId requestId, DeviceId device, SubscriberProfile profile, CancellationToken cancellationToken)
    {
        ChangeRules.Check(requestId, device);
        profile.Check();
        var edit = ProfileEdit.Read(profile);
        await changes.RunAsync(caller, requestId, device, Decide, cancellationToken);
        await FollowAsync(cancellationToken);

        Decision<bool> Decide(SubscriberState state, DateTimeOffset time)
        {
            var (regions, edited) = (subscriber.Settings.Regions, edit(StoredProfiles.Of(state)));
            if (regions.Allows(Features.OnePhoneNumber) && state.Requests.Find(requestId) is null)
                NumberDecider.PhoneOf(state, subscriber.Id).CheckEdit(edited.Trimmed().Phone);
            DateTimeOffset? changedAt = regions.Allows(Features.SchedulingIdentities) ? time : null;
            return ProfileDecider.Decide(state, requestId, device, edited, changedAt, regions.Allows(Features.CompleteSecuring));
        }
    }

    /// <summary>Updates the copy after the e-mail address is confirmed, so that sign-in by address prefers this account.</summary>
    /// <returns>Whether the address is confirmed.</returns>
    public async Task<bool> FollowConfirmationAsync(Task<bool> confirmation, CancellationToken cancellationToken)
    {
        if (!await confirmation)
            return false;
        await FollowAsync(cancellationToken);
        return true;
    }

    /// <summary>Updates the copy after a committed change.</summary>
    /// <exception cref="OutcomeUnknownException">The copy may be stale. The ledger has the change, so this is not reported as a refusal.</exception>
    public async Task FollowAsync(CancellationToken cancellationToken)
    {
        try
        {
            // A new e-mail address may have invalidated the caller's credential.
            await PublishAsync(Caller.Service, cancellationToken);
            await RecordAddressAsync(cancellationToken);
        }
        catch (Exception exception) when (exception is ReplicationException or UnavailableException)
        {
            throw new OutcomeUnknownException($"The profile was changed, but searches may not reflect it yet. Try again. {exception.Message}");
        }
    }

    /// <summary>Updates the copy after a change that no caller waits for. After a failure, the next change of the profile updates it.</summary>
    public void FollowInBackground()
    {
        subscriber.Blobs.Blobs.Background.Add(FollowLaterAsync());

        async Task FollowLaterAsync()
        {
            try
            {
                await FollowAsync(CancellationToken.None);
            }
            catch (Exception exception) when (exception is ReplicationException or PimException)
            {
                // Logged or counted where it was thrown.
            }
        }
    }

    /// <summary>Updates the copy after a suspension starts or ends, without loading the bodies of items.</summary>
    /// <inheritdoc cref="FollowAsync"/>
    public async Task FollowStatusAsync(CancellationToken cancellationToken)
    {
        try
        {
            await subscriber.Existence.NoteAsync(
                async () => NoteOf(
                    await subscriber.ReadEvenIfDeletedAsync(Caller.Service, ReadConsistency.Linearizable, needsProperties: false, cancellationToken)),
                cancellationToken);
        }
        catch (Exception exception) when (exception is ReplicationException or UnavailableException)
        {
            throw new OutcomeUnknownException($"The status was changed, but the list of suspensions may not show it yet. Try again. {exception.Message}");
        }
    }

    /// <summary>Writes the ledger's current profile to the copy.</summary>
    /// <returns>The profile.</returns>
    /// <exception cref="InvalidException">The subscriber was never provisioned.</exception>
    /// <exception cref="ReplicationException">It cannot be done now.</exception>
    public async Task<SubscriberProfile> PublishAsync(Caller caller, CancellationToken cancellationToken)
    {
        // This read fails for a subscriber who is unknown or on hold, so that a search cannot create an existence record for one.
        await ReadAsync(caller, ReadConsistency.Bounded, cancellationToken);
        var note = await subscriber.Existence.NoteAsync(
            async () => NoteOf(await ReadAsync(caller, ReadConsistency.Linearizable, cancellationToken)), cancellationToken);
        return StoredProfiles.Read(note).Profile;
    }

    // A return or an undo can bring back a confirmed address that the account lacked when the records were rebuilt.
    private async Task RecordAddressAsync(CancellationToken cancellationToken)
    {
        var state = await ReadAsync(Caller.Service, ReadConsistency.Bounded, cancellationToken);
        if (NameRecords.FindAddress(state) is { } address)
            await new NameRecords(subscriber.Settings).AddAsync(address, subscriber.Id, cancellationToken);
    }

    private async Task<SubscriberState> ReadAsync(Caller caller, ReadConsistency consistency, CancellationToken cancellationToken) =>
        (await subscriber.OpenFreshEvenIfDeletedAsync(caller, consistency, cancellationToken)).Committed is { Sequence: > 0 } state
            ? state
            : throw new InvalidException(InvalidReason.UnknownSubscriber, "No such subscriber was ever provisioned.");
}
