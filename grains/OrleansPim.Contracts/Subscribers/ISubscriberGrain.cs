using Orleans.Concurrency;
using OrleansPim.Contracts.Feeds;
using OrleansPim.Contracts.History;
using OrleansPim.Contracts.Push;

namespace OrleansPim.Contracts.Subscribers;

/// <summary>One subscriber: contacts, calendars, tasks and photos. The grain's key is the <see cref="SubscriberId"/>'s text.</summary>
/// <remarks>
/// Every change that is answered as committed is durable on a quorum of regions. Calls interleave; changes are committed in the
/// order in which they were decided. Every method may throw <see cref="UnavailableException"/> (nothing was done; also while the
/// subscriber is held) and <see cref="CorruptException"/>; every method but <see cref="ProvisionAsync"/>,
/// <see cref="AuthenticateAsync"/>, <see cref="FindLinkAsync"/>, <see cref="RedeemAsync"/> and <see cref="GetStandingAsync"/>
/// throws <see cref="InvalidException"/> with <see cref="InvalidReason.UnknownSubscriber"/>
/// for one that was never provisioned. Methods that change something may also throw <see cref="UnknownOutcomeException"/>
/// (retry with the same request id) and <see cref="ConflictException"/> (nothing was done: another activation took over).
/// .NET gateways use the client library, which adds request ids and retries.
/// </remarks>
[Alias("pim.ISubscriberGrain")]
public interface ISubscriberGrain : IGrainWithStringKey
{
    /// <summary>Makes the subscriber with the four default collections and a first device.</summary>
    /// <returns>Whether it was made now; an existing subscriber is left as it is.</returns>
    [Alias("Provision")]
    Task<ProvisionResult> ProvisionAsync(ProvisionRequest request, CancellationToken cancellationToken);

    /// <summary>Checks a device's app password in constant time.</summary>
    [Alias("Authenticate"), ReadOnly]
    Task<AuthenticationResult> AuthenticateAsync(string password, CancellationToken cancellationToken);

    /// <summary>Figures about the subscriber.</summary>
    [Alias("GetInfo"), ReadOnly]
    Task<SubscriberInfo> GetInfoAsync(ReadConsistency consistency, CancellationToken cancellationToken);

    /// <summary>Replaces the whole profile.</summary>
    /// <param name="requestId">Names the intention; a retry carries the same.</param>
    /// <param name="device">Who asks: a device, or <see cref="DeviceId.Administration"/>.</param>
    /// <param name="profile">The new one.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <exception cref="InvalidException"><see cref="InvalidReason.Profile"/>.</exception>
    [Alias("SetProfile")]
    Task SetProfileAsync(RequestId requestId, DeviceId device, SubscriberProfile profile, CancellationToken cancellationToken) =>
        throw new NotSupportedException("This substitute has no profile.");

    /// <summary>Reads the profile, and leaves a copy where a search finds it from then on without opening the ledger.</summary>
    /// <remarks>For subscribers who have none: those of older releases, and who came back from a vault. Leaves the subscriber in memory for nobody.</remarks>
    [Alias("PublishProfile")]
    Task<SubscriberProfile> PublishProfileAsync(CancellationToken cancellationToken) => throw new NotSupportedException("This substitute has no profile.");

    /// <summary>Whether the subscriber can be served: being held, or never provisioned, is an answer and no exception.</summary>
    /// <remarks>Reads the ledger if nobody has it in memory, and leaves it there for nobody.</remarks>
    [Alias("GetStanding"), ReadOnly]
    Task<SubscriberStanding> GetStandingAsync(CancellationToken cancellationToken);

    /// <summary>Ends the hold of a subscriber whose newest changes are lost for good: it goes on from what is left.</summary>
    /// <returns>The hold that has ended.</returns>
    /// <remarks>
    /// Devices that sync with a token keep what they got since, and are told what is new. Those that compare whole listings remove it, so whoever
    /// wants to save it has to do that before.
    /// </remarks>
    /// <exception cref="InvalidException"><see cref="InvalidReason.NotHeld"/>: there is nothing to accept, or nothing is left.</exception>
    [Alias("AcceptLoss")]
    Task<SubscriberHold> AcceptLossAsync(CancellationToken cancellationToken);

    /// <summary>The same from a history that a person has chosen, where the head is lost in every region and nobody can tell which is the true one.</summary>
    /// <param name="history">Its name, as the refusal of <see cref="AcceptLossAsync(CancellationToken)"/> tells it.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <inheritdoc cref="AcceptLossAsync(CancellationToken)"/>
    [Alias("AcceptLossFrom")]
    Task<SubscriberHold> AcceptLossAsync(string history, CancellationToken cancellationToken);

    /// <summary>What <see cref="AcceptLossAsync(CancellationToken)"/> would end, or refuse; changes nothing.</summary>
    /// <inheritdoc cref="AcceptLossAsync(CancellationToken)"/>
    [Alias("PreviewLoss")]
    Task<SubscriberHold> PreviewLossAsync(CancellationToken cancellationToken);

    /// <summary>As <see cref="AcceptLossAsync(CancellationToken)"/>, but leaves whose ledger itself is damaged or lost: what may still be brought back is not given up for many at once.</summary>
    /// <inheritdoc cref="AcceptLossAsync(CancellationToken)"/>
    [Alias("Release")]
    Task<SubscriberHold> ReleaseAsync(CancellationToken cancellationToken);

    /// <summary>Makes an app password for a further device.</summary>
    [Alias("AddDevice")]
    Task<AddDeviceResult> AddDeviceAsync(RequestId requestId, DeviceId device, CancellationToken cancellationToken);

    /// <summary>Revokes a device's app password, and the <see cref="RevokedAccess"/> that was derived from it.</summary>
    /// <returns><see langword="false"/> if there is no such device.</returns>
    [Alias("RevokeDevice")]
    Task<bool> RevokeDeviceAsync(RequestId requestId, DeviceId device, CancellationToken cancellationToken);

    /// <summary>Lets a device that was revoked in again, with the password that it has.</summary>
    /// <returns>
    /// <see langword="null"/> if it is let in; <see cref="RefusalReason.ItemMissing"/> if none of that label was revoked, as far as the history reaches;
    /// <see cref="RefusalReason.PreconditionFailed"/> if there is one of that label; <see cref="RefusalReason.LimitReached"/>;
    /// <see cref="RefusalReason.NotAllowed"/> if the account is deleted, or this was its own password and has been replaced.
    /// </returns>
    [Alias("ReturnDevice")]
    Task<RefusalReason?> ReturnDeviceAsync(RequestId requestId, DeviceId device, CancellationToken cancellationToken);

    /// <summary>Who can get into the account, and who tried.</summary>
    [Alias("GetAccess"), ReadOnly]
    Task<AccessInfo> GetAccessAsync(CancellationToken cancellationToken);

    /// <summary>Makes a link that works once. A repetition makes a further one.</summary>
    /// <exception cref="InvalidException">Its name or lifetime is outside the limits.</exception>
    [Alias("MakeLink")]
    Task<LinkResult> MakeLinkAsync(LinkRequest request, CancellationToken cancellationToken);

    /// <summary>Makes a further link to the account's own password, for an account that was created with a link and has never had a device.</summary>
    /// <returns>The link; or <see cref="RefusalReason.NotAllowed"/> for any other account.</returns>
    /// <exception cref="InvalidException">The lifetime is outside the limits.</exception>
    [Alias("ReissueLink")]
    Task<LinkResult> ReissueLinkAsync(TimeSpan lifetime, CancellationToken cancellationToken);

    /// <summary>Looks at a link without using it up.</summary>
    /// <returns>The link; <see langword="null"/> if it does not work, for whatever reason.</returns>
    [Alias("FindLink"), ReadOnly]
    Task<LinkInfo?> FindLinkAsync(string secret, CancellationToken cancellationToken);

    /// <summary>Uses a link or a recovery code up, for a password.</summary>
    /// <param name="secret">That of the link, or the code as somebody typed it.</param>
    /// <param name="attempt">Random, and as secret as the password: for ten minutes the same attempt gets the same password again, and no other gets any. It is not stored.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <returns>The credential; or <see cref="RefusalReason.ItemMissing"/> if it does not work, for whatever reason, or <see cref="RefusalReason.LimitReached"/>.</returns>
    [Alias("Redeem")]
    Task<AddDeviceResult> RedeemAsync(string secret, RequestId attempt, CancellationToken cancellationToken);

    /// <summary>Ends all links that have not been used, and the recovery codes if that is asked for.</summary>
    [Alias("WithdrawLinks")]
    Task WithdrawLinksAsync(bool withRecoveryCodes, CancellationToken cancellationToken);

    /// <summary>Makes recovery codes, in place of all earlier ones.</summary>
    /// <param name="by">Who asks.</param>
    /// <param name="attempt">Random, and as secret as the codes: the same attempt gets the same codes again. It is not stored.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <returns>The codes, as they are printed; none unless the device <see cref="DeviceInfo.OwnsAccount"/>.</returns>
    /// <exception cref="InvalidException"><see cref="InvalidReason.RequestId"/>: the codes of this attempt have been replaced or revoked.</exception>
    [Alias("MakeRecoveryCodes")]
    Task<IReadOnlyList<string>> MakeRecoveryCodesAsync(DeviceId by, RequestId attempt, CancellationToken cancellationToken);

    /// <summary>Revokes a device's app password because another device asks for it.</summary>
    /// <returns>
    /// <see langword="null"/> if it is signed out; <see cref="RefusalReason.ItemMissing"/> if there is none; <see cref="RefusalReason.NotAllowed"/> for the account's own
    /// password, or if who asks is no device.
    /// </returns>
    [Alias("SignOut")]
    Task<RefusalReason?> SignOutAsync(RequestId requestId, DeviceId device, DeviceId by, CancellationToken cancellationToken);

    /// <summary>Lets one of <see cref="AccessInfo.SignedOut"/> in again because another device asks for it.</summary>
    /// <returns>As <see cref="ReturnDeviceAsync"/>; <see cref="RefusalReason.NotAllowed"/> unless <see cref="SignedOutDevice.MayBeLetInBy"/>.</returns>
    [Alias("LetIn")]
    Task<RefusalReason?> LetInAsync(RequestId requestId, DeviceId device, DeviceId by, CancellationToken cancellationToken);

    /// <summary>Undertakes to tell the subscriber of mass deletions, each named by its <see cref="MassDeletion.Before"/>.</summary>
    /// <returns>Those of the last day for which no other request has done so.</returns>
    [Alias("ClaimDeletions")]
    Task<IReadOnlyList<long>> ClaimDeletionsAsync(RequestId requestId, IReadOnlyList<long> deletions, CancellationToken cancellationToken);

    /// <summary>Undertakes to notify the subscriber of <see cref="SubscriberInfo.Rollback"/>.</summary>
    /// <returns>Whether this request is the one that sends the message.</returns>
    [Alias("ClaimRollback")]
    Task<bool> ClaimRollbackAsync(RequestId requestId, CancellationToken cancellationToken);

    /// <summary>Removes the notice of the rollback that began <paramref name="epoch"/>. A later rollback keeps its notice.</summary>
    /// <returns><see langword="false"/> unless the device <see cref="DeviceInfo.OwnsAccount"/>.</returns>
    [Alias("DismissRollback")]
    Task<bool> DismissRollbackAsync(Guid epoch, DeviceId by, CancellationToken cancellationToken);

    /// <summary>Deletes the account: no device is let in any more, and what is there is removed.</summary>
    /// <returns>Until when it can be brought back. After that a collection of garbage deletes everything for good; the id stays taken.</returns>
    /// <remarks>Repeatable: one that broke off is completed by another.</remarks>
    [Alias("DeleteAccount"), ResponseTimeout("00:02:00")]
    Task<AccountDeletion> DeleteAccountAsync(CancellationToken cancellationToken);

    /// <summary>Brings a deleted account back, with everything that it had and the passwords of its devices.</summary>
    /// <exception cref="InvalidException"><see cref="InvalidReason.NotDeleted"/>, or <see cref="InvalidReason.HistoryLost"/>: it is gone.</exception>
    [Alias("ReturnAccount"), ResponseTimeout("00:02:00")]
    Task ReturnAccountAsync(CancellationToken cancellationToken);

    /// <summary>Commits changes together, or none of them.</summary>
    /// <exception cref="InvalidException">A name, size or count is outside its limit.</exception>
    [Alias("Change")]
    Task<ChangeResult> ChangeAsync(ChangeRequest request, CancellationToken cancellationToken);

    /// <summary>Brings back what the subscriber had after an earlier entry, as new entries.</summary>
    /// <remarks>Many entries for much data: one that broke off is completed by another. Undone by a restore to <see cref="RestoreResult.Before"/>.</remarks>
    /// <exception cref="InvalidException">There is no such entry.</exception>
    [Alias("Restore")]
    Task<RestoreResult> RestoreAsync(RestoreRequest request, CancellationToken cancellationToken);

    /// <summary>What <see cref="RestoreAsync"/> would do; changes nothing.</summary>
    /// <inheritdoc cref="RestoreAsync"/>
    [Alias("PreviewRestore")]
    Task<RestoreResult> PreviewRestoreAsync(RestoreRequest request, CancellationToken cancellationToken);

    /// <summary>One page of what happened to items and collections, newest first.</summary>
    [Alias("GetHistory"), ReadOnly]
    Task<HistoryPage> GetHistoryAsync(HistoryRequest request, CancellationToken cancellationToken);

    /// <summary>One page of the single changes of some entries, each with the item before and after.</summary>
    [Alias("GetDetails"), ReadOnly]
    Task<DetailsPage> GetDetailsAsync(DetailsRequest request, CancellationToken cancellationToken);

    /// <summary>Takes back chosen changes, as new entries.</summary>
    /// <remarks>Many entries for much data: one that broke off is completed by the same order. Undone by undoing <see cref="UndoResult.Span"/>.</remarks>
    [Alias("Undo")]
    Task<UndoResult> UndoAsync(UndoRequest request, CancellationToken cancellationToken);

    /// <summary>What <see cref="UndoAsync"/> would do; changes nothing.</summary>
    [Alias("PreviewUndo"), ReadOnly]
    Task<UndoResult> PreviewUndoAsync(UndoRequest request, CancellationToken cancellationToken);

    /// <summary>Notes whether mass deletions were on purpose: see <see cref="MassDeletion.IsSettled"/>.</summary>
    /// <param name="requestId">Names the intention.</param>
    /// <param name="device">Who says so.</param>
    /// <param name="deletions">Each by its <see cref="MassDeletion.Before"/>.</param>
    /// <param name="isOnPurpose"><see langword="false"/> to take that back.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <returns>Whether that was news.</returns>
    [Alias("SettleDeletions")]
    Task<bool> SettleDeletionsAsync(RequestId requestId, DeviceId device, IReadOnlyList<long> deletions, bool isOnPurpose, CancellationToken cancellationToken);

    /// <summary>The newest entry that was made at or before a time; 0 if there is none.</summary>
    /// <remarks>Reads the whole history. Times are labels that the clock of whoever wrote the entry gave.</remarks>
    [Alias("FindSequence")]
    Task<long> FindSequenceAsync(DateTimeOffset time, CancellationToken cancellationToken);

    /// <summary>Which releases of the service wrote to the subscriber's ledger, in the order of their first entries.</summary>
    /// <param name="since">
    /// Only entries from this time on, by the clocks of their writers; <see langword="null"/> for all of them, which reads the whole history.
    /// </param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <remarks>Leaves the subscriber in memory for nobody.</remarks>
    [Alias("GetReleases"), ReadOnly]
    Task<IReadOnlyList<ReleaseActivity>> GetReleasesAsync(DateTimeOffset? since, CancellationToken cancellationToken);

    /// <summary>Brings back what a release overwrote or deleted, as new entries.</summary>
    /// <param name="request">Which release, and which of its entries.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <returns>What was done; nothing is ever removed. Undone by a restore to <see cref="RestoreResult.Before"/>.</returns>
    /// <remarks>
    /// What the release added stays, and so does what anybody changed or deleted after it, or an operator restored. A person's own edits that went through
    /// the release are taken back like its damage: an entry does not tell them apart. Repeatable: one that broke off is completed by another.
    /// </remarks>
    /// <exception cref="InvalidException">
    /// <see cref="InvalidReason.ReleaseInUse"/>: the silo that answers runs this very release, which would sign what it brings back.
    /// </exception>
    [Alias("RevertRelease")]
    Task<RestoreResult> RevertReleaseAsync(RevertRequest request, CancellationToken cancellationToken);

    /// <summary>Changes one grant or one link.</summary>
    /// <param name="requestId">Names the intention; a retry carries the same.</param>
    /// <param name="device">Who asks.</param>
    /// <param name="change">What is to be changed.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <exception cref="InvalidException"><see cref="InvalidReason.Share"/>.</exception>
    [Alias("Share")]
    Task<ShareResult> ShareAsync(RequestId requestId, DeviceId device, ShareChange change, CancellationToken cancellationToken) =>
        throw new NotSupportedException("This substitute shares nothing.");

    /// <summary>Reads one of this subscriber's collections for somebody else, if their grant holds in the state that is read.</summary>
    [Alias("ReadShared"), ReadOnly]
    Task<SharedAnswer> ReadSharedAsync(SharedRead read, CancellationToken cancellationToken) =>
        throw new NotSupportedException("This substitute shares nothing.");

    /// <summary>Puts and deletes items for somebody else and in their name, if their grant allows it in the state that the change is decided against.</summary>
    /// <inheritdoc cref="ChangeAsync"/>
    [Alias("ChangeShared")]
    Task<ChangeResult> ChangeSharedAsync(SharePass pass, ChangeRequest request, CancellationToken cancellationToken) =>
        throw new NotSupportedException("This substitute shares nothing.");

    /// <summary>Changes one secret link or one feed.</summary>
    /// <param name="requestId">Names the intention; a retry carries the same.</param>
    /// <param name="device">Who asks.</param>
    /// <param name="change">What is to be changed.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <returns>Why nothing was done; <see langword="null"/> if it is committed.</returns>
    /// <exception cref="InvalidException"><see cref="InvalidReason.Feed"/>.</exception>
    [Alias("ChangeFeeds")]
    Task<RefusalReason?> ChangeFeedsAsync(RequestId requestId, DeviceId device, FeedChange change, CancellationToken cancellationToken) =>
        throw new NotSupportedException("This substitute has no feeds.");

    /// <summary>Finds the secret link of a <see cref="CalendarLink.Hash"/>, and notes its use.</summary>
    /// <returns><see langword="null"/> if none works, or there is no such subscriber.</returns>
    [Alias("OpenCalendarLink")]
    Task<LinkedCalendar?> OpenCalendarLinkAsync(string hash, CancellationToken cancellationToken) =>
        throw new NotSupportedException("This substitute has no feeds.");

    /// <summary>All collections, in the order of kind and name.</summary>
    [Alias("GetCollections"), ReadOnly]
    Task<IReadOnlyList<CollectionInfo>> GetCollectionsAsync(CancellationToken cancellationToken);

    /// <summary>One page of a collection.</summary>
    /// <returns>The page; <see langword="null"/> if there is no such collection.</returns>
    [Alias("List"), ReadOnly]
    Task<ItemPage?> ListAsync(ListRequest request, CancellationToken cancellationToken);

    /// <summary>Several items by name, bodies included.</summary>
    /// <param name="collection">The collection.</param>
    /// <param name="names">At most <see cref="ListRequest.MaximumLimit"/> names.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <returns>
    /// One element for each name, in order; <see langword="null"/> for a missing item. When the bodies would exceed
    /// <see cref="ListRequest.MaximumPageBytes"/> fewer elements come back than names: ask for the rest again.
    /// </returns>
    [Alias("GetItems"), ReadOnly]
    Task<IReadOnlyList<Item?>> GetItemsAsync(CollectionId collection, IReadOnlyList<ItemName> names, CancellationToken cancellationToken);

    /// <summary>What changed in a collection since a sequence.</summary>
    /// <returns>The page; <see langword="null"/> if there is no such collection.</returns>
    [Alias("Sync"), ReadOnly]
    Task<SyncPage?> SyncAsync(SyncRequest request, CancellationToken cancellationToken);

    /// <summary>Lets a device hear at once when a collection changes, for <see cref="PushRegistration.Lifetime"/>; or renews that.</summary>
    [Alias("RegisterPush")]
    Task<PushResult> RegisterPushAsync(PushRegistration registration, CancellationToken cancellationToken);

    /// <summary>Ends a push registration.</summary>
    /// <returns>Whether there was one.</returns>
    [Alias("UnregisterPush")]
    Task<bool> UnregisterPushAsync(PushId id, DeviceId by, CancellationToken cancellationToken);

    /// <summary>Tells the subscriber's devices and event streams that a collection of somebody else has changed. Nothing is stored.</summary>
    /// <returns>Whether the subscriber has accepted that share.</returns>
    [Alias("Hint")]
    Task<bool> HintAsync(LinkHint hint, CancellationToken cancellationToken);

    /// <summary>How far everything in the subscriber's homes has come, once that is not what the caller knows, or after <see cref="SyncRequest.MaximumWait"/>.</summary>
    /// <param name="device">Who asks.</param>
    /// <param name="sequence">The <see cref="ChangeMarks.Sequence"/> that is known; negative for an answer at once.</param>
    /// <param name="hints">The <see cref="ChangeMarks.Hints"/> that are known.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    [Alias("WaitForChange"), ReadOnly]
    Task<ChangeMarks> WaitForChangeAsync(DeviceId device, long sequence, long hints, CancellationToken cancellationToken);

    /// <summary>Stores one chunk of content on a quorum of regions.</summary>
    /// <param name="chunk">1 byte to <see cref="ContentReference.ChunkLength"/>.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <remarks>Idempotent. A chunk that no item names within 24 hours may be collected.</remarks>
    [Alias("WriteChunk")]
    Task<ChunkId> WriteChunkAsync(Immutable<byte[]> chunk, CancellationToken cancellationToken);

    /// <summary>Reads one chunk of content from any region that holds it intact.</summary>
    /// <returns>The chunk, verified against its name; <see langword="null"/> if this subscriber never stored it.</returns>
    [Alias("ReadChunk"), ReadOnly]
    Task<Immutable<byte[]>?> ReadChunkAsync(ChunkId chunk, CancellationToken cancellationToken);
}
