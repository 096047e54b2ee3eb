using Orleans.Concurrency;
using OrleansPim.Contracts.Feeds;
using OrleansPim.Contracts.History;
using OrleansPim.Contracts.Push;
using OrleansPim.Grains.Accounts;
using OrleansPim.Grains.Feeds;
using OrleansPim.Grains.History;
using OrleansPim.Grains.Items;
using OrleansPim.Grains.Loss;
using OrleansPim.Grains.Scheduling;
using OrleansPim.Grains.Sync;

namespace OrleansPim.Grains.Subscribers;

// The grain calls, in this order: items, account, holds, devices, access, history, shares, feeds, push, uploads, photo backups, notices, scheduling.
internal sealed partial class SubscriberGrain
{
    public Task<ChangeResult> ChangeAsync(ChangeRequest request, CancellationToken cancellationToken) => _items.RunAsync(request, null, cancellationToken);

    public Task<ChunkId> WriteChunkAsync(Immutable<byte[]> chunk, CancellationToken cancellationToken) => _items.WriteChunkAsync(chunk, cancellationToken);

    public Task<SyncPage?> SyncAsync(SyncRequest request, CancellationToken cancellationToken)
    {
        SyncAnswers.Check(request);
        return request.Wait == TimeSpan.Zero ? _syncs.AnswerAsync(request, cancellationToken) : _wait.RunAsync(request, _syncs.AnswerAsync, cancellationToken);
    }

    public Task<long> ResyncAsync(ResyncTags tags, CancellationToken cancellationToken) =>
        RunAndDeactivateAsync(() => ResyncDecider.RunAsync(_ledger, _changes, tags, cancellationToken));

    public Task<IReadOnlyList<CollectionInfo>> GetCollectionsAsync(CancellationToken cancellationToken) => _reads.GetCollectionsAsync(cancellationToken);

    public Task<ItemPage?> ListAsync(ListRequest request, CancellationToken cancellationToken) => _reads.ListAsync(request, cancellationToken);

    public Task<IReadOnlyList<Item?>> GetItemsAsync(CollectionId collection, IReadOnlyList<ItemName> names, CancellationToken cancellationToken) =>
        _reads.GetAsync(collection, names, cancellationToken);

    public Task<Immutable<byte[]>?> ReadChunkAsync(ChunkId chunk, CancellationToken cancellationToken) => _reads.ReadChunkAsync(chunk, cancellationToken);

    public Task<ProvisionResult> ProvisionAsync(ProvisionRequest request, CancellationToken cancellationToken)
    {
        ChangeRules.CheckNew(request.RequestId, request.Device);
        request.Profile?.Check();
        return request.Run is null
            ? _provisioning.RunAsync(request, cancellationToken)
            : RunAndDeactivateAsync(() => _provisioning.RunAsync(request, cancellationToken));
    }

    public Task<SubscriberInfo> GetInfoAsync(ReadConsistency consistency, CancellationToken cancellationToken) =>
        AccountOverview.ReadAsync(_ledger, _logins, _restores, LinkReaders, _scheduler.Context, consistency, _items.Uploads, cancellationToken);

    public Task SetProfileAsync(RequestId requestId, DeviceId device, SubscriberProfile profile, CancellationToken cancellationToken)
    {
        ChangeRules.Check(requestId, device);
        return _profile.SetAsync(requestId, device, profile, cancellationToken);
    }

    public Task<SubscriberProfile> PublishProfileAsync(CancellationToken cancellationToken) =>
        RunAndDeactivateAsync(() => _profile.PublishAsync(cancellationToken));

    public Task<AccountDeletion> DeleteAccountAsync(CancellationToken cancellationToken) => _removal.DeleteAsync(cancellationToken);

    public Task ReturnAccountAsync(CancellationToken cancellationToken) => _removal.ReturnAsync(cancellationToken);

    public Task<int> ChangeAccountAsync(RequestId requestId, AccountChange change, CancellationToken cancellationToken) =>
        new TermsChanges(_ledger, _changes, _scheduler).RunAsync(requestId, change, cancellationToken);

    public Task<SubscriberStanding> GetStandingAsync(CancellationToken cancellationToken) =>
        RunAndDeactivateAsync(() => _ledger.ExamineAsync(cancellationToken));

    public Task<SubscriberHold> PreviewLossAsync(CancellationToken cancellationToken) => _acceptance.PreviewAsync(cancellationToken);

    public Task<SubscriberHold> AcceptLossAsync(CancellationToken cancellationToken) => _acceptance.RunAsync(salvages: true, cancellationToken);

    public Task<SubscriberHold> AcceptLossAsync(string history, CancellationToken cancellationToken) =>
        _acceptance.RunAsync(salvages: true, history, cancellationToken);

    public Task<SubscriberHold> ReleaseAsync(CancellationToken cancellationToken) => ReleaseAndDeactivateAsync(_acceptance, cancellationToken);

    public Task<SubscriberHold> ReleaseAndPauseAsync(CancellationToken cancellationToken) =>
        ReleaseAndDeactivateAsync(new LossAcceptance(_ledger, _changes) { PausesItems = true }, cancellationToken);

    public Task<bool> ResumeListingsAsync(DateTimeOffset since, DeviceId by, CancellationToken cancellationToken) =>
        _access.ResumeListingsAsync(since, by, cancellationToken);

    public Task<AuthenticationResult> AuthenticateAsync(string password, CancellationToken cancellationToken) =>
        _devices.AuthenticateAsync(password, cancellationToken);

    public Task<AddDeviceResult> AddDeviceAsync(RequestId requestId, DeviceId device, CancellationToken cancellationToken) =>
        _devices.AddAsync(requestId, device, cancellationToken);

    public Task<bool> RevokeDeviceAsync(RequestId requestId, DeviceId device, CancellationToken cancellationToken) =>
        RunRevocationAsync(() => _devices.RevokeAsync(requestId, device, cancellationToken));

    public Task<RefusalReason?> ReturnDeviceAsync(RequestId requestId, DeviceId device, CancellationToken cancellationToken) =>
        _devices.ReturnAsync(requestId, device, cancellationToken);

    public Task<AccessInfo> GetAccessAsync(CancellationToken cancellationToken) => _access.GetAsync(cancellationToken);

    public Task<LinkResult> MakeLinkAsync(LinkRequest request, CancellationToken cancellationToken) => _access.MakeLinkAsync(request, cancellationToken);

    public Task<LinkInfo?> FindLinkAsync(string secret, CancellationToken cancellationToken) => _access.FindLinkAsync(secret, cancellationToken);

    public Task<AddDeviceResult> RedeemAsync(string secret, RequestId attempt, CancellationToken cancellationToken) =>
        _access.RedeemAsync(secret, attempt, cancellationToken);

    public Task WithdrawLinksAsync(bool withRecoveryCodes, CancellationToken cancellationToken) => _access.WithdrawAsync(withRecoveryCodes, cancellationToken);

    public Task<IReadOnlyList<string>> MakeRecoveryCodesAsync(DeviceId by, RequestId attempt, CancellationToken cancellationToken) =>
        _access.MakeRecoveryCodesAsync(by, attempt, cancellationToken);

    public Task<RefusalReason?> SignOutAsync(RequestId requestId, DeviceId device, DeviceId by, CancellationToken cancellationToken) =>
        RunRevocationAsync(() => _access.SignOutAsync(requestId, device, by, cancellationToken));

    public Task<RefusalReason?> LetInAsync(RequestId requestId, DeviceId device, DeviceId by, CancellationToken cancellationToken) =>
        _access.LetInAsync(requestId, device, by, cancellationToken);

    public Task<IReadOnlyList<long>> ClaimDeletionsAsync(RequestId requestId, IReadOnlyList<long> deletions, CancellationToken cancellationToken) =>
        _access.ClaimAsync(requestId, deletions, cancellationToken);

    public Task<LinkResult> ReissueLinkAsync(TimeSpan lifetime, CancellationToken cancellationToken) =>
        RunAndDeactivateAsync(() => _access.ReissueLinkAsync(lifetime, cancellationToken));

    public Task<bool> ClaimRollbackAsync(RequestId requestId, CancellationToken cancellationToken) => _access.ClaimRollbackAsync(requestId, cancellationToken);

    public Task<bool> DismissRollbackAsync(Guid epoch, DeviceId by, CancellationToken cancellationToken) =>
        _access.DismissRollbackAsync(epoch, by, cancellationToken);

    public Task<bool> RememberBrowserAsync(RequestId browser, DeviceId device, long stamp, string name, CancellationToken cancellationToken) =>
        _access.RememberBrowserAsync(browser, device, stamp, name, cancellationToken);

    public Task<bool> ForgetBrowserAsync(RequestId browser, DeviceId by, CancellationToken cancellationToken) =>
        RunRevocationAsync(() => _access.ForgetBrowserAsync(browser, by, cancellationToken));

    public Task<LinkSignIn?> SignInByLinkAsync(string secret, RequestId attempt, CancellationToken cancellationToken) =>
        _access.SignInByLinkAsync(secret, attempt, cancellationToken);

    public Task<ProviderSignInResult> SignInByProviderAsync(ProviderSignIn request, CancellationToken cancellationToken) =>
        _access.Provider.RunAsync(request, cancellationToken);

    public Task<bool> ConfirmEmailAsync(string secret, DeviceId by, CancellationToken cancellationToken) =>
        _profile.FollowConfirmationAsync(_access.ConfirmEmailAsync(secret, by, cancellationToken), cancellationToken);

    public Task<bool> DismissWelcomeAsync(bool isDismissed, DeviceId by, CancellationToken cancellationToken) =>
        _access.DismissWelcomeAsync(isDismissed, by, cancellationToken);

    public Task<RestoreResult> RestoreAsync(RestoreRequest request, CancellationToken cancellationToken) =>
        _restores.RunAsync(RestoreIdentity.Of(request), request.Patience, stop => _historyRestore.RunAsync(request, stop), cancellationToken);

    public Task<RestoreResult> PreviewRestoreAsync(RestoreRequest request, CancellationToken cancellationToken) =>
        _historyRestore.PreviewAsync(request, cancellationToken);

    public Task<HistoryPage> GetHistoryAsync(HistoryRequest request, CancellationToken cancellationToken) => _history.ReadAsync(request, cancellationToken);

    public Task<DetailsPage> GetDetailsAsync(DetailsRequest request, CancellationToken cancellationToken) => _history.ReadAsync(request, cancellationToken);

    public Task<UndoResult> UndoAsync(UndoRequest request, CancellationToken cancellationToken) => _undoing.RunAsync(request, cancellationToken);

    public Task<UndoResult> PreviewUndoAsync(UndoRequest request, CancellationToken cancellationToken) => _undoing.PreviewAsync(request, cancellationToken);

    public Task<bool> SettleDeletionsAsync(
        RequestId requestId, DeviceId device, IReadOnlyList<long> deletions, bool isOnPurpose, CancellationToken cancellationToken) =>
        _undoing.SettleAsync(requestId, device, deletions, isOnPurpose, cancellationToken);

    public Task<long> FindSequenceAsync(DateTimeOffset time, CancellationToken cancellationToken) => _historyRestore.FindAsync(time, cancellationToken);

    public Task<IReadOnlyList<ReleaseActivity>> GetReleasesAsync(DateTimeOffset? since, CancellationToken cancellationToken) =>
        RunAndDeactivateAsync(async () =>
        {
            // During an upgrade, a silo of the other version may have just written. The operator must see those entries too.
            var ledger = await _ledger.OpenFreshEvenIfDeletedAsync(ReadConsistency.Linearizable, cancellationToken);
            return await ReleaseHistory.ListAsync(ledger, since ?? DateTimeOffset.MinValue, cancellationToken);
        });

    public Task<RestoreResult> RevertReleaseAsync(RevertRequest request, CancellationToken cancellationToken) =>
        _restores.RunAsync(RestoreIdentity.Of(request), request.Patience, stop => _historyRestore.RevertAsync(request, stop), cancellationToken);

    public Task<ShareResult> ShareAsync(RequestId requestId, DeviceId device, ShareChange change, CancellationToken cancellationToken) =>
        ShareRequests.ShareAsync(requestId, device, change, cancellationToken);

    public Task<SharedAnswer> ReadSharedAsync(SharedRead read, CancellationToken cancellationToken) => ShareRequests.ReadAsync(read, cancellationToken);

    public Task<ChangeResult> ChangeSharedAsync(SharePass pass, ChangeRequest request, CancellationToken cancellationToken) =>
        ShareRequests.ChangeAsync(pass, request, cancellationToken);

    public Task<UndoResult> UndoSharedAsync(SharePass pass, UndoRequest request, CancellationToken cancellationToken) =>
        ShareRequests.UndoAsync(pass, request, cancellationToken);

    public Task<RefusalReason?> ChangeFeedsAsync(RequestId requestId, DeviceId device, FeedChange change, CancellationToken cancellationToken)
    {
        ChangeRules.Check(requestId, device);
        FeedDecider.Check(change);
        return _changes.RunAsync(requestId, device, (state, time) => FeedDecider.Decide(state, requestId, device, change, time), cancellationToken);
    }

    public Task<LinkedCalendar?> OpenCalendarLinkAsync(string hash, CancellationToken cancellationToken) => LinkReaders.OpenAsync(hash, cancellationToken);

    public Task<PushResult> RegisterPushAsync(PushRegistration registration, CancellationToken cancellationToken) =>
        PushRequests.RegisterAsync(registration, cancellationToken);

    public Task<bool> UnregisterPushAsync(PushId id, DeviceId by, CancellationToken cancellationToken) =>
        PushRequests.UnregisterAsync(id, by, cancellationToken);

    public Task<bool> HintAsync(LinkHint hint, CancellationToken cancellationToken) => PushRequests.HintAsync(hint, cancellationToken);

    public Task<ChangeMarks> WaitForChangeAsync(DeviceId device, long sequence, long hints, CancellationToken cancellationToken) =>
        PushRequests.WaitForChangeAsync(device, sequence, hints, cancellationToken);

    public Task<UploadResult> ChangeUploadAsync(UploadChange change, CancellationToken cancellationToken) => _items.Uploads.RunAsync(change, cancellationToken);

    public Task<IReadOnlyList<UploadInfo>> GetUploadsAsync(DeviceId device, string? key, CancellationToken cancellationToken) =>
        _items.Uploads.ReadAsync(device, key, cancellationToken);

    public Task<IReadOnlyList<PhotoBackup>> GetPhotoBackupsAsync(CancellationToken cancellationToken) => _items.Backups.ListAsync(cancellationToken);

    public Task<bool> NoteRefusedUploadAsync(RefusedUpload upload, CancellationToken cancellationToken) => _items.Backups.NoteAsync(upload, cancellationToken);

    public Task<bool> DismissPhotoBackupAsync(DeviceId device, DeviceId by, CancellationToken cancellationToken) =>
        _items.Backups.DismissAsync(device, by, cancellationToken);

    public Task<IReadOnlyList<AccountNotice>> GetNoticesAsync(CancellationToken cancellationToken) =>
        new NoticeCalls(_scheduler.Context).ListAsync(cancellationToken);

    public Task<bool> RaiseNoticeAsync(RequestId requestId, AccountNotice notice, CancellationToken cancellationToken) =>
        new NoticeCalls(_scheduler.Context).RaiseAsync(requestId, notice, cancellationToken);

    public Task<SchedulingInfo> GetSchedulingAsync(CancellationToken cancellationToken) => _scheduler.Lookup.DescribeAsync(cancellationToken);

    public Task<SchedulingInbox> GetInboxAsync(CancellationToken cancellationToken) => _scheduler.Inbox.ListAsync(cancellationToken);

    public Task<IReadOnlyList<SendingQuestion>> GetQuestionsAsync(CancellationToken cancellationToken) => _scheduler.Questions.ListAsync(cancellationToken);

    public Task<IReadOnlyList<AdoptedEvent>> AdoptAsync(SubscriberId person, IReadOnlyList<DeletedEvent> events, CancellationToken cancellationToken) =>
        _scheduler.Delivery.Moves.AdoptAsync(person, events, cancellationToken);

    public Task<RefusalReason?> ChangeSchedulingAsync(RequestId requestId, DeviceId device, SchedulingChange change, CancellationToken cancellationToken) =>
        _scheduler.ChangeAsync(requestId, device, change, cancellationToken);

    public Task<SubscriberId?> FindByAddressAsync(string address, CancellationToken cancellationToken) =>
        _scheduler.Lookup.FindAsync(address, cancellationToken);

    public Task<DeliveryStatus> ReceiveAsync(IncomingMessage message, CancellationToken cancellationToken) =>
        _scheduler.Receiver.ReceiveAsync(message, cancellationToken);

    public Task<GuestInvitation?> OpenInvitationAsync(GuestToken token, CancellationToken cancellationToken) =>
        _scheduler.Guests.OpenAsync(token, cancellationToken);

    public Task<GuestResponseOutcome> RespondAsync(RequestId requestId, GuestToken token, GuestResponse response, CancellationToken cancellationToken) =>
        _scheduler.Guests.RespondAsync(requestId, token, response, cancellationToken);

    public Task<ForwardingOutcome> ReceiveForwardedAsync(ForwardingToken token, ForwardedMail mail, CancellationToken cancellationToken) =>
        _scheduler.Forwarded.ReceiveAsync(token, mail, cancellationToken);

    public Task<TimeSpan?> DeliverAsync(long round, CancellationToken cancellationToken) => _scheduler.Delivery.WakeAsync(round, cancellationToken);
}
