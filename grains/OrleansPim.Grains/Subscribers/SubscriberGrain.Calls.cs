using Orleans.Concurrency;
using OrleansPim.Contracts.Feeds;
using OrleansPim.Contracts.History;
using OrleansPim.Contracts.Push;
using OrleansPim.Grains.Accounts;
using OrleansPim.Grains.Feeds;
using OrleansPim.Grains.History;
using OrleansPim.Grains.Items;
using OrleansPim.Grains.Ledger;
using OrleansPim.Grains.Scheduling;
using OrleansPim.Grains.Sharing;
using OrleansPim.Grains.Sync;

namespace OrleansPim.Grains.Subscribers;

// The grain calls, in this order: items, account, holds, devices, access, history, shares, feeds, push, uploads, photo backups, notices, scheduling.
// Each declares who may call it. A feature gets that caller as a value; one that is only for operators works as Caller.Service.
internal sealed partial class SubscriberGrain
{
    [Allows(Callers.Account | Callers.PhotoApps)]
    public Task<ChangeResult> ChangeAsync(ChangeRequest request, CancellationToken cancellationToken) =>
        ServeAsync(caller => _items.RunAsync(caller, request, null, cancellationToken), CallSubject.Of(request));

    [Allows(Callers.Account | Callers.PhotoApps | Callers.WritingRecipients)]
    public Task<ChunkId> WriteChunkAsync(Immutable<byte[]> chunk, CancellationToken cancellationToken) =>
        ServeAsync(caller => _items.WriteChunkAsync(caller, chunk, cancellationToken), CallSubject.Photos);

    [Allows(Callers.Account | Callers.PhotoApps)]
    public Task<SyncPage?> SyncAsync(SyncRequest request, CancellationToken cancellationToken) =>
        ServeAsync(caller => _syncs.AnswerAsync(caller, request, _wait, cancellationToken), CallSubject.Of(request.Collection));

    [Allows(Callers.Operators)]
    public Task<long> ResyncAsync(ResyncTags tags, CancellationToken cancellationToken) =>
        ServeAsync(_ => RunAndDeactivateAsync(() => ResyncDecider.RunAsync(_ledger, _changes, tags, cancellationToken)));

    [Allows(Callers.Account | Callers.PhotoApps)]
    public Task<IReadOnlyList<CollectionInfo>> GetCollectionsAsync(CancellationToken cancellationToken) =>
        ServeAsync(caller => _reads.GetCollectionsAsync(caller, cancellationToken), CallSubject.Photos);

    [Allows(Callers.Account | Callers.PhotoApps)]
    public Task<ItemPage?> ListAsync(ListRequest request, CancellationToken cancellationToken) =>
        ServeAsync(caller => _reads.ListAsync(caller, request, cancellationToken), CallSubject.Of(request.Collection));

    [Allows(Callers.Account | Callers.PhotoApps)]
    public Task<IReadOnlyList<Item?>> GetItemsAsync(CollectionId collection, IReadOnlyList<ItemName> names, CancellationToken cancellationToken) =>
        ServeAsync(caller => _reads.GetAsync(caller, collection, names, cancellationToken), CallSubject.Of(collection));

    [Allows(Callers.Account | Callers.PhotoApps | Callers.Recipients)]
    public Task<Immutable<byte[]>?> ReadChunkAsync(ChunkId chunk, CancellationToken cancellationToken) =>
        ServeAsync(caller => _reads.ReadChunkAsync(caller, chunk, cancellationToken), CallSubject.Photos);

    [Allows(Callers.Operators)]
    public Task<ProvisionResult> ProvisionAsync(ProvisionRequest request, CancellationToken cancellationToken) => ServeAsync(_ =>
    {
        ChangeRules.CheckNew(request.RequestId, request.Device);
        request.Profile?.Check();
        if (request.Run is null)
            return _provisioning.RunAsync(request, cancellationToken);
        return RunAndDeactivateAsync(() => _provisioning.RunAsync(request, cancellationToken));
    });

    [Allows(Callers.Account | Callers.PhotoApps)]
    public Task<SubscriberInfo> GetInfoAsync(ReadConsistency consistency, CancellationToken cancellationToken) =>
        ServeAsync(
            caller => AccountOverview.ReadAsync(
                caller, _ledger, _logins, _restores, LinkReaders, _scheduler.Context, consistency, _items.Uploads, cancellationToken),
            CallSubject.Photos);

    [Allows(Callers.Account)]
    public Task SetProfileAsync(RequestId requestId, DeviceId device, SubscriberProfile profile, CancellationToken cancellationToken) =>
        ServeAsync(caller => _profile.SetAsync(caller, requestId, device, profile, cancellationToken));

    [Allows(Callers.Account)]
    public Task<SubscriberProfile> PublishProfileAsync(CancellationToken cancellationToken) =>
        ServeAsync(caller => RunAndDeactivateAsync(() => _profile.PublishAsync(caller, cancellationToken)));

    [Allows(Callers.Account)]
    public Task<AccountDeletion> DeleteAccountAsync(CancellationToken cancellationToken) =>
        ServeAsync(caller => _removal.DeleteAsync(caller, cancellationToken));

    [Allows(Callers.Operators)]
    public Task ReturnAccountAsync(CancellationToken cancellationToken) =>
        ServeAsync(_ => _removal.ReturnAsync(cancellationToken));

    [Allows(Callers.Operators)]
    public Task<int> ChangeAccountAsync(RequestId requestId, AccountChange change, CancellationToken cancellationToken) =>
        ServeAsync(_ => new TermsChanges(_ledger, _changes, _scheduler).RunAsync(requestId, change, cancellationToken));

    [Allows(Callers.Account)]
    public Task<SubscriberStanding> GetStandingAsync(CancellationToken cancellationToken) =>
        ServeAsync(caller => RunAndDeactivateAsync(() => _ledger.ExamineAsync(caller, cancellationToken)));

    [Allows(Callers.Account)]
    public Task<SubscriberHold> PreviewLossAsync(CancellationToken cancellationToken) =>
        ServeAsync(caller => _acceptance.PreviewAsync(caller, cancellationToken));

    [Allows(Callers.Operators)]
    public Task<SubscriberHold> AcceptLossAsync(CancellationToken cancellationToken) =>
        ServeAsync(_ => _acceptance.RunAsync(salvages: true, cancellationToken));

    [Allows(Callers.Operators)]
    public Task<SubscriberHold> AcceptLossAsync(string history, CancellationToken cancellationToken) =>
        ServeAsync(_ => _acceptance.RunAsync(salvages: true, history, cancellationToken));

    [Allows(Callers.Operators)]
    public Task<SubscriberHold> ReleaseAsync(CancellationToken cancellationToken) =>
        ServeAsync(_ => ReleaseAndDeactivateAsync(_acceptance, cancellationToken));

    [Allows(Callers.Operators)]
    public Task<SubscriberHold> ReleaseAndPauseAsync(CancellationToken cancellationToken) =>
        ServeAsync(_ => ReleaseAndDeactivateAsync(_acceptance, cancellationToken));

    [Allows(Callers.Account)]
    public Task<bool> ResumeListingsAsync(DateTimeOffset since, DeviceId by, CancellationToken cancellationToken) =>
        ServeAsync(caller => _access.ResumeListingsAsync(caller, since, by, cancellationToken));

    [Allows(Callers.SecretHolders)]
    public Task<AuthenticationResult> AuthenticateAsync(string password, CancellationToken cancellationToken) =>
        ServeAsync(caller => _devices.AuthenticateAsync(caller, password, cancellationToken));

    [Allows(Callers.Account)]
    public Task<AddDeviceResult> AddDeviceAsync(RequestId requestId, DeviceId device, CancellationToken cancellationToken) =>
        ServeAsync(caller => _devices.AddAsync(caller, requestId, device, cancellationToken));

    [Allows(Callers.Account)]
    public Task<bool> RevokeDeviceAsync(RequestId requestId, DeviceId device, CancellationToken cancellationToken) =>
        ServeAsync(caller => RunRevocationAsync(() => _devices.RevokeAsync(caller, requestId, device, cancellationToken)));

    [Allows(Callers.Account)]
    public Task<RefusalReason?> ReturnDeviceAsync(RequestId requestId, DeviceId device, CancellationToken cancellationToken) =>
        ServeAsync(caller => _devices.ReturnAsync(caller, requestId, device, cancellationToken));

    [Allows(Callers.Account)]
    public Task<AccessInfo> GetAccessAsync(CancellationToken cancellationToken) =>
        ServeAsync(caller => _access.GetAsync(caller, cancellationToken));

    [Allows(Callers.Account)]
    public Task<LinkResult> MakeLinkAsync(LinkRequest request, CancellationToken cancellationToken) =>
        ServeAsync(caller => _access.MakeLinkAsync(caller, request, cancellationToken));

    [Allows(Callers.SecretHolders)]
    public Task<LinkInfo?> FindLinkAsync(string secret, CancellationToken cancellationToken) =>
        ServeAsync(caller => _access.FindLinkAsync(caller, secret, cancellationToken));

    [Allows(Callers.Account)]
    public Task<AddDeviceResult> RedeemAsync(string secret, RequestId attempt, CancellationToken cancellationToken) =>
        ServeAsync(caller => _access.RedeemAsync(caller, secret, attempt, cancellationToken));

    [Allows(Callers.Account)]
    public Task WithdrawLinksAsync(bool withRecoveryCodes, CancellationToken cancellationToken) =>
        ServeAsync(caller => _access.WithdrawAsync(caller, withRecoveryCodes, cancellationToken));

    [Allows(Callers.Operators)]
    public Task<int> WithdrawStaffLinksAsync(string? seenBy, DateTimeOffset? until, CancellationToken cancellationToken) =>
        ServeAsync(caller => RunRevocationAsync(() => _access.WithdrawStaffLinksAsync(caller, seenBy, until, cancellationToken)));

    [Allows(Callers.Account)]
    public Task<IReadOnlyList<string>> MakeRecoveryCodesAsync(DeviceId by, RequestId attempt, CancellationToken cancellationToken) =>
        ServeAsync(caller => _access.MakeRecoveryCodesAsync(caller, by, attempt, cancellationToken));

    [Allows(Callers.Account | Callers.PhotoApps)]
    public Task<RefusalReason?> SignOutAsync(RequestId requestId, DeviceId device, DeviceId by, CancellationToken cancellationToken) =>
        ServeAsync(
            caller => RunRevocationAsync(() => _access.SignOutAsync(caller, requestId, device, by, cancellationToken)),
            device == by ? CallSubject.Of(device) : default);

    [Allows(Callers.Account)]
    public Task<RefusalReason?> SecureAsync(RequestId requestId, DeviceId by, CancellationToken cancellationToken) =>
        ServeAsync(caller => RunRevocationAsync(() => _access.SecureAsync(caller, requestId, by, cancellationToken)));

    [Allows(Callers.Account)]
    public Task<IReadOnlyList<AccessChange>> GetAccessChangesAsync(CancellationToken cancellationToken) =>
        ServeAsync(caller => AccessHistory.ReadAsync(caller, _ledger, cancellationToken));

    [Allows(Callers.Account)]
    public Task<AddDeviceResult> AddPhoneAsync(RequestId attempt, DeviceId by, string name, CancellationToken cancellationToken) =>
        ServeAsync(caller => _access.AddPhoneAsync(caller, attempt, by, name, cancellationToken));

    [Allows(Callers.Account)]
    public Task<RefusalReason?> LetInAsync(RequestId requestId, DeviceId device, DeviceId by, CancellationToken cancellationToken) =>
        ServeAsync(caller => _access.LetInAsync(caller, requestId, device, by, cancellationToken));

    [Allows(Callers.Account)]
    public Task<IReadOnlyList<long>> ClaimDeletionsAsync(RequestId requestId, IReadOnlyList<long> deletions, CancellationToken cancellationToken) =>
        ServeAsync(caller => _access.ClaimAsync(caller, requestId, deletions, cancellationToken));

    [Allows(Callers.Account)]
    public Task<LinkResult> ReissueLinkAsync(TimeSpan lifetime, CancellationToken cancellationToken) =>
        ServeAsync(caller => RunAndDeactivateAsync(() => _access.ReissueLinkAsync(caller, lifetime, cancellationToken)));

    [Allows(Callers.Account)]
    public Task<bool> ClaimRollbackAsync(RequestId requestId, CancellationToken cancellationToken) =>
        ServeAsync(caller => _access.ClaimRollbackAsync(caller, requestId, cancellationToken));

    [Allows(Callers.Account)]
    public Task<bool> DismissRollbackAsync(Guid epoch, DeviceId by, CancellationToken cancellationToken) =>
        ServeAsync(caller => _access.DismissRollbackAsync(caller, epoch, by, cancellationToken));

    [Allows(Callers.Account)]
    public Task<bool> RememberBrowserAsync(RequestId browser, DeviceId device, long stamp, string name, CancellationToken cancellationToken) =>
        ServeAsync(caller => _access.RememberBrowserAsync(caller, browser, device, stamp, name, cancellationToken));

    [Allows(Callers.Account)]
    public Task<bool> ForgetBrowserAsync(RequestId browser, DeviceId by, CancellationToken cancellationToken) =>
        ServeAsync(caller => RunRevocationAsync(() => _access.ForgetBrowserAsync(caller, browser, by, cancellationToken)));

    [Allows(Callers.Account)]
    public Task<bool> EndSessionsAsync(DeviceId device, long stamp, DateTimeOffset before, CancellationToken cancellationToken) =>
        ServeAsync(caller => RunRevocationAsync(() => _access.EndSessionsAsync(caller, device, stamp, before, cancellationToken)));

    [Allows(Callers.Account)]
    public Task<LinkSignIn?> SignInByLinkAsync(string secret, RequestId attempt, CancellationToken cancellationToken) =>
        ServeAsync(caller => _access.SignInByLinkAsync(caller, secret, attempt, cancellationToken));

    [Allows(Callers.Operators)]
    public Task<ProviderSignInResult> SignInByProviderAsync(ProviderSignIn request, CancellationToken cancellationToken) =>
        ServeAsync(_ => _access.Provider.RunAsync(request, cancellationToken));

    [Allows(Callers.Account)]
    public Task<bool> ConfirmEmailAsync(string secret, DeviceId by, CancellationToken cancellationToken) =>
        ServeAsync(caller => _profile.FollowConfirmationAsync(_access.ConfirmEmailAsync(caller, secret, by, cancellationToken), cancellationToken));

    [Allows(Callers.Account)]
    public Task<bool> DismissWelcomeAsync(bool isDismissed, DeviceId by, CancellationToken cancellationToken) =>
        ServeAsync(caller => _access.DismissWelcomeAsync(caller, isDismissed, by, cancellationToken));

    [Allows(Callers.Account)]
    public Task<RestoreResult> RestoreAsync(RestoreRequest request, CancellationToken cancellationToken) =>
        ServeAsync(caller =>
        {
            var restore = _restores.RunAsync(
                caller, RestoreIdentity.Of(request), request.Patience, (restorer, stop) => _historyRestore.RunAsync(restorer, request, stop),
                cancellationToken);
            return Alerts.EndAfterAsync(restore, request, cancellationToken);
        });

    [Allows(Callers.Account)]
    public Task<RestoreResult> PreviewRestoreAsync(RestoreRequest request, CancellationToken cancellationToken) =>
        ServeAsync(caller => _historyRestore.PreviewAsync(caller, request, cancellationToken));

    [Allows(Callers.Account)]
    public Task<HistoryPage> GetHistoryAsync(HistoryRequest request, CancellationToken cancellationToken) =>
        ServeAsync(caller => _history.ReadAsync(caller, request, cancellationToken));

    [Allows(Callers.Account)]
    public Task<DetailsPage> GetDetailsAsync(DetailsRequest request, CancellationToken cancellationToken) =>
        ServeAsync(caller => _history.ReadAsync(caller, request, cancellationToken));

    [Allows(Callers.Account)]
    public Task<UndoResult> UndoAsync(UndoRequest request, CancellationToken cancellationToken) =>
        ServeAsync(caller => Alerts.EndAfterAsync(_undoing.RunAsync(caller, request, cancellationToken), request, cancellationToken));

    [Allows(Callers.Account)]
    public Task<UndoResult> PreviewUndoAsync(UndoRequest request, CancellationToken cancellationToken) =>
        ServeAsync(caller => _undoing.PreviewAsync(caller, request, cancellationToken));

    [Allows(Callers.Account)]
    public Task<bool> SettleDeletionsAsync(
        RequestId requestId, DeviceId device, IReadOnlyList<long> deletions, bool isOnPurpose, CancellationToken cancellationToken) =>
        ServeAsync(caller => Alerts.EndAfterAsync(
            _undoing.SettleAsync(caller, requestId, device, deletions, isOnPurpose, cancellationToken), cancellationToken));

    [Allows(Callers.Account)]
    public Task<long> FindSequenceAsync(DateTimeOffset time, CancellationToken cancellationToken) =>
        ServeAsync(caller => _historyRestore.FindAsync(caller, time, cancellationToken));

    [Allows(Callers.Account)]
    public Task<IReadOnlyList<ReleaseActivity>> GetReleasesAsync(DateTimeOffset? since, CancellationToken cancellationToken) =>
        ServeAsync(caller => RunAndDeactivateAsync(() => ReleaseHistory.ListAsync(caller, _ledger, since, cancellationToken)));

    [Allows(Callers.Operators)]
    public Task<RestoreResult> RevertReleaseAsync(RevertRequest request, CancellationToken cancellationToken) =>
        ServeAsync(caller => _restores.RunAsync(
            caller, RestoreIdentity.Of(request), request.Patience, (restorer, stop) => _historyRestore.RevertAsync(restorer, request, stop),
            cancellationToken));

    [Allows(Callers.Account | Callers.PassHolders)]
    public Task<ShareResult> ShareAsync(RequestId requestId, DeviceId device, ShareChange change, CancellationToken cancellationToken) =>
        ServeAsync(
            caller => ShareRequests.ShareAsync(caller, requestId, device, change, cancellationToken),
            new CallSubject(PassHolder: ShareDecider.SenderOf(change)));

    [Allows(Callers.Account | Callers.PassHolders)]
    public Task<SharedAnswer> ReadSharedAsync(SharedRead read, CancellationToken cancellationToken) =>
        ServeAsync(caller => ShareRequests.ReadAsync(caller, read, cancellationToken), CallSubject.Of(read.Pass));

    [Allows(Callers.Account | Callers.PassHolders)]
    public Task<ChangeResult> ChangeSharedAsync(SharePass pass, ChangeRequest request, CancellationToken cancellationToken) =>
        ServeAsync(caller => ShareRequests.ChangeAsync(caller, pass, request, cancellationToken), CallSubject.Of(pass));

    [Allows(Callers.Account | Callers.PassHolders)]
    public Task<UndoResult> UndoSharedAsync(SharePass pass, UndoRequest request, CancellationToken cancellationToken) =>
        ServeAsync(caller => ShareRequests.UndoAsync(caller, pass, request, cancellationToken), CallSubject.Of(pass));

    [Allows(Callers.Account)]
    public Task<RefusalReason?> ChangeFeedsAsync(RequestId requestId, DeviceId device, FeedChange change, CancellationToken cancellationToken) =>
        ServeAsync(caller =>
        {
            ChangeRules.Check(requestId, device);
            FeedDecider.Check(change);
            return _changes.RunAsync(caller, requestId, device, (state, time) => FeedDecider.Decide(state, requestId, device, change, time), cancellationToken);
        });

    [Allows(Callers.SecretHolders)]
    public Task<LinkedCalendar?> OpenCalendarLinkAsync(string hash, CancellationToken cancellationToken) =>
        ServeAsync(caller => LinkReaders.OpenAsync(caller, hash, cancellationToken));

    [Allows(Callers.Account)]
    public Task<PushResult> RegisterPushAsync(PushRegistration registration, CancellationToken cancellationToken) =>
        ServeAsync(caller => PushRequests.RegisterAsync(caller, registration, cancellationToken));

    [Allows(Callers.Account)]
    public Task<bool> UnregisterPushAsync(PushId id, DeviceId by, CancellationToken cancellationToken) =>
        ServeAsync(caller => PushRequests.UnregisterAsync(caller, id, by, cancellationToken));

    [Allows(Callers.Account)]
    public Task<bool> HintAsync(LinkHint hint, CancellationToken cancellationToken) =>
        ServeAsync(caller => PushRequests.HintAsync(caller, hint, cancellationToken));

    [Allows(Callers.Account)]
    public Task<ChangeMarks> WaitForChangeAsync(DeviceId device, long sequence, long hints, CancellationToken cancellationToken) =>
        ServeAsync(caller => PushRequests.WaitForChangeAsync(caller, device, sequence, hints, cancellationToken));

    [Allows(Callers.Account | Callers.PhotoApps)]
    public Task<UploadResult> ChangeUploadAsync(UploadChange change, CancellationToken cancellationToken) =>
        ServeAsync(caller => _items.Uploads.RunAsync(caller, change, cancellationToken), CallSubject.Of(change));

    [Allows(Callers.Account | Callers.PhotoApps)]
    public Task<IReadOnlyList<UploadInfo>> GetUploadsAsync(DeviceId device, string? key, CancellationToken cancellationToken) =>
        ServeAsync(caller => _items.Uploads.ReadAsync(caller, device, key, cancellationToken), CallSubject.Of(device));

    [Allows(Callers.Account)]
    public Task<IReadOnlyList<PhotoBackup>> GetPhotoBackupsAsync(CancellationToken cancellationToken) =>
        ServeAsync(caller => _items.Backups.ListAsync(caller, cancellationToken));

    [Allows(Callers.Account | Callers.PhotoApps)]
    public Task<bool> NoteRefusedUploadAsync(RefusedUpload upload, CancellationToken cancellationToken) =>
        ServeAsync(caller => _items.Backups.NoteAsync(caller, upload, cancellationToken), CallSubject.Of(upload.Device));

    [Allows(Callers.Account)]
    public Task<bool> DismissPhotoBackupAsync(DeviceId device, DeviceId by, CancellationToken cancellationToken) =>
        ServeAsync(caller => _items.Backups.DismissAsync(caller, device, by, cancellationToken));

    [Allows(Callers.Operators)]
    public Task<bool> ReportStoppedBackupsAsync(CancellationToken cancellationToken) =>
        ServeAsync(_ => _items.Backups.ReportStopsAsync(cancellationToken));

    [Allows(Callers.Account | Callers.PhotoApps)]
    public Task<Item?> FindPhotoByNumberAsync(long number, CancellationToken cancellationToken) =>
        ServeAsync(caller => _reads.FindByNumberAsync(caller, number, cancellationToken), CallSubject.Photos);

    [Allows(Callers.Account)]
    public Task<IReadOnlyList<AccountNotice>> GetNoticesAsync(CancellationToken cancellationToken) =>
        ServeAsync(caller => new NoticeCalls(_scheduler.Context).ListAsync(caller, cancellationToken));

    [Allows(Callers.Operators)]
    public Task<bool> RaiseNoticeAsync(RequestId requestId, AccountNotice notice, CancellationToken cancellationToken) =>
        ServeAsync(_ => new NoticeCalls(_scheduler.Context).RaiseAsync(requestId, notice, cancellationToken));

    [Allows(Callers.Account | Callers.Recipients)]
    public Task<SchedulingInfo> GetSchedulingAsync(CancellationToken cancellationToken) =>
        ServeAsync(caller => _scheduler.Lookup.DescribeAsync(caller, cancellationToken));

    [Allows(Callers.Account)]
    public Task<SchedulingInbox> GetInboxAsync(CancellationToken cancellationToken) =>
        ServeAsync(caller => _scheduler.Inbox.ListAsync(caller, cancellationToken));

    [Allows(Callers.Account)]
    public Task<IReadOnlyList<SendingQuestion>> GetQuestionsAsync(CancellationToken cancellationToken) =>
        ServeAsync(caller => _scheduler.Questions.ListAsync(caller, cancellationToken));

    [Allows(Callers.Operators)]
    public Task<IReadOnlyList<AdoptedEvent>> AdoptAsync(SubscriberId person, IReadOnlyList<DeletedEvent> events, CancellationToken cancellationToken) =>
        ServeAsync(_ => _scheduler.Delivery.Moves.AdoptAsync(person, events, cancellationToken));

    [Allows(Callers.Account)]
    public Task<RefusalReason?> ChangeSchedulingAsync(RequestId requestId, DeviceId device, SchedulingChange change, CancellationToken cancellationToken) =>
        ServeAsync(caller => _scheduler.ChangeAsync(caller, requestId, device, change, cancellationToken));

    [Allows(Callers.Account)]
    public Task<SubscriberId?> FindByAddressAsync(string address, CancellationToken cancellationToken) =>
        ServeAsync(caller => _scheduler.Lookup.FindAsync(caller, address, cancellationToken));

    [Allows(Callers.Operators)]
    public Task<DeliveryStatus> ReceiveAsync(IncomingMessage message, CancellationToken cancellationToken) =>
        ServeAsync(_ => _scheduler.Receiver.ReceiveAsync(message, cancellationToken));

    [Allows(Callers.SecretHolders)]
    public Task<GuestInvitation?> OpenInvitationAsync(GuestToken token, CancellationToken cancellationToken) =>
        ServeAsync(caller => _scheduler.Guests.OpenAsync(caller, token, cancellationToken));

    [Allows(Callers.Account)]
    public Task<GuestResponseOutcome> RespondAsync(RequestId requestId, GuestToken token, GuestResponse response, CancellationToken cancellationToken) =>
        ServeAsync(caller => _scheduler.Guests.RespondAsync(caller, requestId, token, response, cancellationToken));

    [Allows(Callers.Operators)]
    public Task<ForwardingOutcome> ReceiveForwardedAsync(ForwardingToken token, ForwardedMail mail, CancellationToken cancellationToken) =>
        ServeAsync(_ => _scheduler.Forwarded.ReceiveAsync(token, mail, cancellationToken));

    [Allows(Callers.Operators)]
    public Task<TimeSpan?> DeliverAsync(long round, CancellationToken cancellationToken) =>
        ServeAsync(_ => _scheduler.Delivery.WakeAsync(round, cancellationToken));

    [Allows(Callers.Operators)]
    public Task PauseAsync(TimeSpan duration, CancellationToken cancellationToken) => ServeAsync(_ =>
    {
        _ledger.Loader.Current?.Pause(duration);
        return Task.CompletedTask;
    });
}
