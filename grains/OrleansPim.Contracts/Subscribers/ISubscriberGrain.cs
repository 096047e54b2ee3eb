using Orleans.Concurrency;
using OrleansPim.Contracts.Feeds;
using OrleansPim.Contracts.History;
using OrleansPim.Contracts.Push;

namespace OrleansPim.Contracts.Subscribers;

/// <summary>Provides one subscriber's contacts, calendars, tasks and photos. The grain key is the text of the <see cref="SubscriberId"/>.</summary>
/// <remarks>
/// Every change that is reported as committed is durable on a quorum of regions. Calls interleave, and changes commit in the order in which they were decided.
/// Every method may throw <see cref="UnavailableException"/> (nothing changed; also thrown while the subscriber is on hold) and <see cref="CorruptException"/>.
/// If the subscriber was never provisioned, every method except <see cref="ProvisionAsync"/>, <see cref="AuthenticateAsync"/>, <see cref="FindLinkAsync"/>,
/// <see cref="RedeemAsync"/> and <see cref="GetStandingAsync"/> throws <see cref="InvalidException"/> with <see cref="InvalidReason.UnknownSubscriber"/>.
/// Methods that write may also throw <see cref="UnknownOutcomeException"/> (retry with the same request id) and <see cref="ConflictException"/> (nothing
/// changed, because another activation took over). With a <see cref="CallerCredential"/>, any call may throw <see cref="InvalidException"/> with
/// <see cref="InvalidReason.CredentialRevoked"/> or <see cref="InvalidReason.NotAuthorized"/>. Reads and changes of a deleted account throw
/// <see cref="InvalidReason.AccountDeleted"/>, or return their own refusal. .NET gateways use the client library, which adds request ids and retries.
/// </remarks>
[Alias("pim.ISubscriberGrain")]
[System.ComponentModel.EditorBrowsable(System.ComponentModel.EditorBrowsableState.Never)]
public partial interface ISubscriberGrain : IGrainWithStringKey, ISchedulingGrain, IProviderSignInGrain, IUploadGrain, IPhotoBackupGrain, INoticeGrain,
    IListingPauseGrain, IAccountSecurityGrain
{
    /// <summary>Creates the subscriber with the four default collections and a first device.</summary>
    /// <returns>A result that indicates whether the subscriber was created. An existing subscriber is left unchanged.</returns>
    [Alias("Provision")]
    Task<ProvisionResult> ProvisionAsync(ProvisionRequest request, CancellationToken cancellationToken);

    /// <summary>Checks a device's app password in constant time.</summary>
    [Alias("Authenticate"), ReadOnly]
    Task<AuthenticationResult> AuthenticateAsync(string password, CancellationToken cancellationToken);

    /// <summary>Returns metadata and statistics. A caller without a credential also gets them for a deleted account, whose collections look empty.</summary>
    [Alias("GetInfo"), ReadOnly]
    Task<SubscriberInfo> GetInfoAsync(ReadConsistency consistency, CancellationToken cancellationToken);

    /// <summary>Replaces the whole profile, or the fields of a <see cref="ProfileEdit"/>.</summary>
    /// <param name="requestId">The idempotency key. A retry must use the same id.</param>
    /// <param name="device">The requester: a device, or <see cref="DeviceId.Administration"/>.</param>
    /// <param name="profile">The new profile.</param>
    /// <param name="cancellationToken">A token that cancels the wait.</param>
    /// <exception cref="InvalidException">The profile is invalid or the account is deleted (<see cref="InvalidReason.Profile"/>).</exception>
    [Alias("SetProfile")]
    Task SetProfileAsync(RequestId requestId, DeviceId device, SubscriberProfile profile, CancellationToken cancellationToken);

    /// <summary>Returns the profile, and publishes a copy that searches can read without opening the ledger.</summary>
    /// <remarks>
    /// Use it for subscribers without such a copy: those from older versions, and those restored from a backup. The call does not keep the subscriber in
    /// memory.
    /// </remarks>
    [Alias("PublishProfile")]
    Task<SubscriberProfile> PublishProfileAsync(CancellationToken cancellationToken);

    /// <summary>Returns whether the subscriber can be served. A subscriber that is on hold or was never provisioned causes no exception.</summary>
    /// <remarks>Reads the ledger if it is not in memory, and does not keep it there.</remarks>
    [Alias("GetStanding"), ReadOnly]
    Task<SubscriberStanding> GetStandingAsync(CancellationToken cancellationToken);

    /// <summary>Accepts the permanent loss of the subscriber's newest changes and lifts the hold. The subscriber continues from the remaining data.</summary>
    /// <returns>The hold that was lifted.</returns>
    /// <remarks>
    /// Devices that sync with a token keep the lost items and receive new changes. Devices that compare full listings delete the lost items, so save them from
    /// those devices first.
    /// </remarks>
    /// <exception cref="InvalidException">There is no loss to accept, or no data remains (<see cref="InvalidReason.NotHeld"/>).</exception>
    [Alias("AcceptLoss")]
    Task<SubscriberHold> AcceptLossAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Accepts a loss and continues from a history that an operator chose. Use it if the head is lost in every region and the true history cannot be
    /// determined.
    /// </summary>
    /// <param name="history">The name of the history, as given in the refusal of <see cref="AcceptLossAsync(CancellationToken)"/>.</param>
    /// <param name="cancellationToken">A token that cancels the wait.</param>
    /// <inheritdoc cref="AcceptLossAsync(CancellationToken)"/>
    [Alias("AcceptLossFrom")]
    Task<SubscriberHold> AcceptLossAsync(string history, CancellationToken cancellationToken);

    /// <summary>Returns the hold that <see cref="AcceptLossAsync(CancellationToken)"/> would lift, or refuses as it would. Changes nothing.</summary>
    /// <inheritdoc cref="AcceptLossAsync(CancellationToken)"/>
    [Alias("PreviewLoss")]
    Task<SubscriberHold> PreviewLossAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Lifts the hold like <see cref="AcceptLossAsync(CancellationToken)"/>, unless the ledger itself is damaged or lost. This prevents a bulk operation from
    /// giving up data that may still be recoverable.
    /// </summary>
    /// <inheritdoc cref="AcceptLossAsync(CancellationToken)"/>
    [Alias("Release")]
    Task<SubscriberHold> ReleaseAsync(CancellationToken cancellationToken);

    /// <summary>Creates an app password for an additional device.</summary>
    [Alias("AddDevice")]
    Task<AddDeviceResult> AddDeviceAsync(RequestId requestId, DeviceId device, CancellationToken cancellationToken);

    /// <summary>Revokes a device's app password, and the <see cref="RevokedAccess"/> that was derived from it.</summary>
    /// <returns>
    /// <see langword="false"/> if there is no such device. During a hold, an operator's revocation is stored for any label, because the lost data may contain
    /// the device. The result is then <see langword="false"/> only if the data that can be read lacks it.
    /// </returns>
    [Alias("RevokeDevice")]
    Task<bool> RevokeDeviceAsync(RequestId requestId, DeviceId device, CancellationToken cancellationToken);

    /// <summary>Reinstates a revoked device with its existing password.</summary>
    /// <returns>
    /// <see langword="null"/> if the device is reinstated; <see cref="RefusalReason.ItemMissing"/> if the retained history has no revoked device with that
    /// label; <see cref="RefusalReason.PreconditionFailed"/> if a device with that label exists; <see cref="RefusalReason.LimitReached"/>; or
    /// <see cref="RefusalReason.NotAllowed"/> if the account is deleted, or the device was the account password and has been replaced.
    /// </returns>
    [Alias("ReturnDevice")]
    Task<RefusalReason?> ReturnDeviceAsync(RequestId requestId, DeviceId device, CancellationToken cancellationToken);

    /// <summary>Returns the devices, links and recovery codes that give access to the account, and its failed sign-ins.</summary>
    [Alias("GetAccess"), ReadOnly]
    Task<AccessInfo> GetAccessAsync(CancellationToken cancellationToken);

    /// <summary>Creates a one-time link. A repeated call creates another link.</summary>
    /// <exception cref="InvalidException">The name or lifetime is outside its limits.</exception>
    [Alias("MakeLink")]
    Task<LinkResult> MakeLinkAsync(LinkRequest request, CancellationToken cancellationToken);

    /// <summary>Creates another one-time link for the account password, for an account that was created with a link and has never had a device.</summary>
    /// <returns>The link, or <see cref="RefusalReason.NotAllowed"/> for any other account.</returns>
    /// <exception cref="InvalidException">The lifetime is outside the limits.</exception>
    [Alias("ReissueLink")]
    Task<LinkResult> ReissueLinkAsync(TimeSpan lifetime, CancellationToken cancellationToken);

    /// <summary>Looks up a one-time link without redeeming it.</summary>
    /// <returns>The link, or <see langword="null"/> if it is invalid for any reason.</returns>
    [Alias("FindLink"), ReadOnly]
    Task<LinkInfo?> FindLinkAsync(string secret, CancellationToken cancellationToken);

    /// <summary>Redeems a one-time link or a recovery code for a password.</summary>
    /// <param name="secret">The secret of the link, or the recovery code as typed.</param>
    /// <param name="attempt">
    /// A random id that must be kept as secret as the password. For ten minutes, the same id gets the same password again; no other id gets one. It is not
    /// stored.
    /// </param>
    /// <param name="cancellationToken">A token that cancels the wait.</param>
    /// <returns>
    /// The credential; <see cref="RefusalReason.ItemMissing"/> if the secret is invalid for any reason; or <see cref="RefusalReason.LimitReached"/>.
    /// </returns>
    [Alias("Redeem")]
    Task<AddDeviceResult> RedeemAsync(string secret, RequestId attempt, CancellationToken cancellationToken);

    /// <summary>Revokes all unused one-time links and, optionally, the recovery codes.</summary>
    [Alias("WithdrawLinks")]
    Task WithdrawLinksAsync(bool withRecoveryCodes, CancellationToken cancellationToken);

    /// <summary>Creates recovery codes, which replace all earlier ones.</summary>
    /// <param name="by">The requesting device.</param>
    /// <param name="attempt">A random id that must be kept as secret as the codes. The same id gets the same codes again. It is not stored.</param>
    /// <param name="cancellationToken">A token that cancels the wait.</param>
    /// <returns>The codes, formatted for printing. The list is empty unless <see cref="DeviceInfo.OwnsAccount"/> is set for the device.</returns>
    /// <exception cref="InvalidException">The codes of this attempt have been replaced or revoked (<see cref="InvalidReason.RequestId"/>).</exception>
    [Alias("MakeRecoveryCodes")]
    Task<IReadOnlyList<string>> MakeRecoveryCodesAsync(DeviceId by, RequestId attempt, CancellationToken cancellationToken);

    /// <summary>Revokes a device's app password at the request of another device.</summary>
    /// <returns>
    /// <see langword="null"/> if the device is signed out; <see cref="RefusalReason.ItemMissing"/> if it does not exist; or
    /// <see cref="RefusalReason.NotAllowed"/> if it is the account password, if it owns the account and the requester does not, or if the requester is not a
    /// device.
    /// </returns>
    [Alias("SignOut")]
    Task<RefusalReason?> SignOutAsync(RequestId requestId, DeviceId device, DeviceId by, CancellationToken cancellationToken);

    /// <summary>Reinstates a device in <see cref="AccessInfo.SignedOut"/> at the request of another device.</summary>
    /// <returns>
    /// The same results as <see cref="ReturnDeviceAsync"/>, or <see cref="RefusalReason.NotAllowed"/> if <see cref="SignedOutDevice.MayBeLetInBy"/> does not
    /// allow it.
    /// </returns>
    [Alias("LetIn")]
    Task<RefusalReason?> LetInAsync(RequestId requestId, DeviceId device, DeviceId by, CancellationToken cancellationToken);

    /// <summary>Claims the task of notifying the subscriber of mass deletions, each identified by its <see cref="MassDeletion.Before"/>.</summary>
    /// <returns>The deletions of the last day that no other request has claimed.</returns>
    [Alias("ClaimDeletions")]
    Task<IReadOnlyList<long>> ClaimDeletionsAsync(RequestId requestId, IReadOnlyList<long> deletions, CancellationToken cancellationToken);

    /// <summary>Claims the task of notifying the subscriber of <see cref="SubscriberInfo.Rollback"/> and <see cref="SubscriberInfo.ListingPause"/>.</summary>
    /// <returns>Whether this request is the one that sends the message.</returns>
    [Alias("ClaimRollback")]
    Task<bool> ClaimRollbackAsync(RequestId requestId, CancellationToken cancellationToken);

    /// <summary>Removes the notice of the rollback that began <paramref name="epoch"/>. A later rollback keeps its notice.</summary>
    /// <returns><see langword="false"/> unless <see cref="DeviceInfo.OwnsAccount"/> is set for the device.</returns>
    [Alias("DismissRollback")]
    Task<bool> DismissRollbackAsync(Guid epoch, DeviceId by, CancellationToken cancellationToken);

    /// <summary>Remembers a browser for a device. Returns <see langword="false"/> if the device no longer has this <see cref="DeviceInfo.Stamp"/>.</summary>
    [Alias("RememberBrowser")]
    Task<bool> RememberBrowserAsync(RequestId browser, DeviceId device, long stamp, string name, CancellationToken cancellationToken);

    /// <summary>Revokes a remembered browser. Returns <see langword="false"/> if it was not remembered.</summary>
    [Alias("ForgetBrowser")]
    Task<bool> ForgetBrowserAsync(RequestId browser, DeviceId by, CancellationToken cancellationToken);

    /// <summary>Uses a sign-in link. Returns <see langword="null"/> if it is invalid. The same attempt can be repeated for ten minutes.</summary>
    [Alias("SignInByLink")]
    Task<LinkSignIn?> SignInByLinkAsync(string secret, RequestId attempt, CancellationToken cancellationToken);

    /// <summary>Uses a confirmation link, if the device owns the account. Returns whether the e-mail address is confirmed afterwards.</summary>
    [Alias("ConfirmEmail")]
    Task<bool> ConfirmEmailAsync(string secret, DeviceId by, CancellationToken cancellationToken);

    /// <summary>Sets <see cref="SignInInfo.IsWelcomeDismissed"/>. Returns whether it changed.</summary>
    [Alias("DismissWelcome")]
    Task<bool> DismissWelcomeAsync(bool isDismissed, DeviceId by, CancellationToken cancellationToken);

    /// <summary>Deletes the account: all devices lose access, and all data is removed.</summary>
    /// <returns>
    /// The time until which the account can be restored. After that, garbage collection deletes the data permanently. The id cannot be reused.
    /// </returns>
    /// <remarks>If the deletion is interrupted, call the method again to complete it.</remarks>
    [Alias("DeleteAccount"), ResponseTimeout("00:02:00")]
    Task<AccountDeletion> DeleteAccountAsync(CancellationToken cancellationToken);

    /// <summary>Restores a deleted account, with all its data and the passwords of its devices.</summary>
    /// <exception cref="InvalidException">
    /// The account is not deleted (<see cref="InvalidReason.NotDeleted"/>), or can no longer be restored (<see cref="InvalidReason.HistoryLost"/>).
    /// </exception>
    [Alias("ReturnAccount"), ResponseTimeout("00:02:00")]
    Task ReturnAccountAsync(CancellationToken cancellationToken);

    /// <summary>Commits changes atomically.</summary>
    /// <exception cref="InvalidException">A name, size or count is outside its limit.</exception>
    [Alias("Change")]
    Task<ChangeResult> ChangeAsync(ChangeRequest request, CancellationToken cancellationToken);

    /// <summary>Restores the subscriber's data as of an earlier entry, by writing new entries.</summary>
    /// <remarks>
    /// A large restore writes many entries. If it is interrupted, repeat it to complete it. To undo it, restore to <see cref="RestoreResult.Before"/>.
    /// </remarks>
    /// <exception cref="InvalidException">The entry does not exist.</exception>
    [Alias("Restore")]
    Task<RestoreResult> RestoreAsync(RestoreRequest request, CancellationToken cancellationToken);

    /// <summary>Returns what <see cref="RestoreAsync"/> would do, without changing anything.</summary>
    /// <inheritdoc cref="RestoreAsync"/>
    [Alias("PreviewRestore")]
    Task<RestoreResult> PreviewRestoreAsync(RestoreRequest request, CancellationToken cancellationToken);

    /// <summary>Returns a page of the history of items and collections, newest first.</summary>
    [Alias("GetHistory"), ReadOnly]
    Task<HistoryPage> GetHistoryAsync(HistoryRequest request, CancellationToken cancellationToken);

    /// <summary>Returns a page of the individual changes of a span of entries, each with the item before and after.</summary>
    [Alias("GetDetails"), ReadOnly]
    Task<DetailsPage> GetDetailsAsync(DetailsRequest request, CancellationToken cancellationToken);

    /// <summary>Undoes selected changes by writing new entries.</summary>
    /// <remarks>
    /// A large undo writes many entries. If it is interrupted, resend the same request to complete it. To reverse it, undo <see cref="UndoResult.Span"/>.
    /// </remarks>
    [Alias("Undo")]
    Task<UndoResult> UndoAsync(UndoRequest request, CancellationToken cancellationToken);

    /// <summary>Returns what <see cref="UndoAsync"/> would do, without changing anything.</summary>
    [Alias("PreviewUndo"), ReadOnly]
    Task<UndoResult> PreviewUndoAsync(UndoRequest request, CancellationToken cancellationToken);

    /// <summary>Records whether mass deletions were intentional; see <see cref="MassDeletion.IsSettled"/>.</summary>
    /// <param name="requestId">The idempotency key.</param>
    /// <param name="device">The requesting device.</param>
    /// <param name="deletions">The deletions, each identified by its <see cref="MassDeletion.Before"/>.</param>
    /// <param name="isOnPurpose"><see langword="true"/> to mark the deletions as intentional; <see langword="false"/> to remove the mark.</param>
    /// <param name="cancellationToken">A token that cancels the wait.</param>
    /// <returns>Whether anything changed.</returns>
    [Alias("SettleDeletions")]
    Task<bool> SettleDeletionsAsync(RequestId requestId, DeviceId device, IReadOnlyList<long> deletions, bool isOnPurpose, CancellationToken cancellationToken);

    /// <summary>Returns the sequence number of the newest entry that was written at or before a time, or 0 if there is none.</summary>
    /// <remarks>Reads the whole history. Each entry's time comes from the clock of its writer.</remarks>
    [Alias("FindSequence")]
    Task<long> FindSequenceAsync(DateTimeOffset time, CancellationToken cancellationToken);

    /// <summary>Returns the software versions that wrote to the subscriber's ledger, in the order of their first entries.</summary>
    /// <param name="since">The time from which entries count, by the clocks of their writers, or <see langword="null"/> to read the whole history.</param>
    /// <param name="cancellationToken">A token that cancels the wait.</param>
    /// <remarks>The call does not keep the subscriber in memory.</remarks>
    [Alias("GetReleases"), ReadOnly]
    Task<IReadOnlyList<ReleaseActivity>> GetReleasesAsync(DateTimeOffset? since, CancellationToken cancellationToken);

    /// <summary>Restores the data that a software version overwrote or deleted, by writing new entries.</summary>
    /// <param name="request">The version and the time range of its entries.</param>
    /// <param name="cancellationToken">A token that cancels the wait.</param>
    /// <returns>The result. A revert never removes items. To undo it, restore to <see cref="RestoreResult.Before"/>.</returns>
    /// <remarks>
    /// Items that the version added are kept, as are later changes, deletions and restores by operators. A subscriber's own edits through that version are
    /// reverted along with its damage, because entries do not distinguish them. If the revert is interrupted, repeat it to complete it.
    /// </remarks>
    /// <exception cref="InvalidException">
    /// The responding silo runs that same version, so the restored data would be attributed to it (<see cref="InvalidReason.ReleaseInUse"/>).
    /// </exception>
    [Alias("RevertRelease")]
    Task<RestoreResult> RevertReleaseAsync(RevertRequest request, CancellationToken cancellationToken);

    /// <summary>Changes a grant or a share mount on behalf of a device. A retry must use the same <paramref name="requestId"/>.</summary>
    /// <exception cref="InvalidException">The share is invalid (<see cref="InvalidReason.Share"/>).</exception>
    [Alias("Share")]
    Task<ShareResult> ShareAsync(RequestId requestId, DeviceId device, ShareChange change, CancellationToken cancellationToken);

    /// <summary>Reads one of this subscriber's collections for a share recipient, if the grant is valid in the state that is read.</summary>
    [Alias("ReadShared"), ReadOnly]
    Task<SharedAnswer> ReadSharedAsync(SharedRead read, CancellationToken cancellationToken);

    /// <summary>Puts and deletes items on behalf of a share recipient, if the grant allows it in the state against which the change is decided.</summary>
    /// <inheritdoc cref="ChangeAsync"/>
    [Alias("ChangeShared")]
    Task<ChangeResult> ChangeSharedAsync(SharePass pass, ChangeRequest request, CancellationToken cancellationToken);

    /// <summary>Undoes a share recipient's own changes in the shared collection, while the grant allows writing. Later changes are always kept.</summary>
    /// <exception cref="InvalidException">The share has ended or is read-only (<see cref="InvalidReason.NotFound"/>).</exception>
    [Alias("UndoShared")]
    Task<UndoResult> UndoSharedAsync(SharePass pass, UndoRequest request, CancellationToken cancellationToken);

    /// <summary>Changes a secret calendar URL or a feed.</summary>
    /// <param name="requestId">The idempotency key. A retry must use the same id.</param>
    /// <param name="device">The requesting device.</param>
    /// <param name="change">The change to make.</param>
    /// <param name="cancellationToken">A token that cancels the wait.</param>
    /// <returns>The reason for the refusal, or <see langword="null"/> if the change is committed.</returns>
    /// <exception cref="InvalidException">The change is malformed (<see cref="InvalidReason.Feed"/>).</exception>
    [Alias("ChangeFeeds")]
    Task<RefusalReason?> ChangeFeedsAsync(RequestId requestId, DeviceId device, FeedChange change, CancellationToken cancellationToken);

    /// <summary>Finds a secret calendar URL by its <see cref="CalendarLink.Hash"/>, and records its use.</summary>
    /// <returns>The calendar, or <see langword="null"/> if no working URL has that hash or the subscriber does not exist.</returns>
    [Alias("OpenCalendarLink")]
    Task<LinkedCalendar?> OpenCalendarLinkAsync(string hash, CancellationToken cancellationToken);

    /// <summary>Returns all collections, ordered by kind and name.</summary>
    [Alias("GetCollections"), ReadOnly]
    Task<IReadOnlyList<CollectionInfo>> GetCollectionsAsync(CancellationToken cancellationToken);

    /// <summary>Returns a page of a collection.</summary>
    /// <returns>The page, or <see langword="null"/> if the collection does not exist.</returns>
    [Alias("List"), ReadOnly]
    Task<ItemPage?> ListAsync(ListRequest request, CancellationToken cancellationToken);

    /// <summary>Returns several items by name, including their bodies.</summary>
    /// <param name="collection">The collection.</param>
    /// <param name="names">At most <see cref="ListRequest.MaximumLimit"/> names.</param>
    /// <param name="cancellationToken">A token that cancels the wait.</param>
    /// <returns>
    /// One element per name, in order, with <see langword="null"/> for a missing item. If the bodies would exceed <see cref="ListRequest.MaximumPageBytes"/>,
    /// the list is shorter than the list of names: request the rest again.
    /// </returns>
    [Alias("GetItems"), ReadOnly]
    Task<IReadOnlyList<Item?>> GetItemsAsync(CollectionId collection, IReadOnlyList<ItemName> names, CancellationToken cancellationToken);

    /// <summary>Returns the changes to a collection since a sequence number.</summary>
    /// <returns>The page, or <see langword="null"/> if the collection does not exist.</returns>
    [Alias("Sync"), ReadOnly]
    Task<SyncPage?> SyncAsync(SyncRequest request, CancellationToken cancellationToken);

    /// <summary>Creates or renews a device's push registration for a collection. It is valid for <see cref="PushRegistration.Lifetime"/>.</summary>
    [Alias("RegisterPush")]
    Task<PushResult> RegisterPushAsync(PushRegistration registration, CancellationToken cancellationToken);

    /// <summary>Removes a push registration.</summary>
    /// <returns>Whether the registration existed.</returns>
    [Alias("UnregisterPush")]
    Task<bool> UnregisterPushAsync(PushId id, DeviceId by, CancellationToken cancellationToken);

    /// <summary>Notifies the subscriber's devices and event streams that a collection shared with the subscriber has changed. Nothing is stored.</summary>
    /// <returns>Whether the subscriber has accepted that share.</returns>
    [Alias("Hint")]
    Task<bool> HintAsync(LinkHint hint, CancellationToken cancellationToken);

    /// <summary>
    /// Waits until the change marks differ from those that the caller knows, or for <see cref="SyncRequest.MaximumWait"/>, and returns the current marks.
    /// </summary>
    /// <param name="device">The requesting device.</param>
    /// <param name="sequence">The last known <see cref="ChangeMarks.Sequence"/>, or a negative value to return immediately.</param>
    /// <param name="hints">The last known <see cref="ChangeMarks.Hints"/>.</param>
    /// <param name="cancellationToken">A token that cancels the wait.</param>
    [Alias("WaitForChange"), ReadOnly]
    Task<ChangeMarks> WaitForChangeAsync(DeviceId device, long sequence, long hints, CancellationToken cancellationToken);

    /// <summary>Stores one chunk of content on a quorum of regions.</summary>
    /// <param name="chunk">The chunk: 1 to <see cref="ContentReference.ChunkLength"/> bytes.</param>
    /// <param name="cancellationToken">A token that cancels the wait.</param>
    /// <remarks>Idempotent. A chunk that no item refers to within 24 hours may be garbage-collected.</remarks>
    [Alias("WriteChunk")]
    Task<ChunkId> WriteChunkAsync(Immutable<byte[]> chunk, CancellationToken cancellationToken);

    /// <summary>Reads one chunk of content from any region that holds it intact.</summary>
    /// <returns>The chunk, verified against its hash, or <see langword="null"/> if this subscriber never stored it.</returns>
    [Alias("ReadChunk"), ReadOnly]
    Task<Immutable<byte[]>?> ReadChunkAsync(ChunkId chunk, CancellationToken cancellationToken);
}
