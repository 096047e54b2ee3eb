using Orleans.Concurrency;
using OrleansPim.Contracts.Feeds;
using OrleansPim.Contracts.History;
using OrleansPim.Contracts.Push;
using OrleansPim.Contracts.Scheduling;
using OrleansPim.Grains.Ledger;
using OrleansPim.Grains.Subscribers;
using OrleansPim.Replication.Errors;

namespace OrleansPim.Client.Testing;

/// <summary>Hosts one subscriber's grain without Orleans. Calls run one turn at a time, and fail when a test injects a failure.</summary>
/// <param name="grain">The grain.</param>
/// <param name="failures">The injected failures.</param>
internal sealed partial class MemorySubscriber(SubscriberGrain grain, InjectedFailures failures) : ISubscriberGrain, IAsyncDisposable
{
    // Continuations also run on this scheduler, one at a time, as on a grain's own scheduler.
    private readonly TaskFactory _turns = new(new ConcurrentExclusiveSchedulerPair().ExclusiveScheduler);

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => grain.DisposeAsync();

    public Task<ProvisionResult> ProvisionAsync(ProvisionRequest request, CancellationToken cancellationToken) => CommitAsync(grain => grain.ProvisionAsync(request, cancellationToken));

    public Task<AuthenticationResult> AuthenticateAsync(string password, CancellationToken cancellationToken) => RunAsync(grain => grain.AuthenticateAsync(password, cancellationToken));

    public Task<SubscriberInfo> GetInfoAsync(ReadConsistency consistency, CancellationToken cancellationToken) => RunAsync(grain => grain.GetInfoAsync(consistency, cancellationToken));

    public Task SetProfileAsync(RequestId requestId, DeviceId device, SubscriberProfile profile, CancellationToken cancellationToken) => CommitAsync(async grain =>
        {
            await grain.SetProfileAsync(requestId, device, profile, cancellationToken);
            return true;
        });

    public Task<SubscriberProfile> PublishProfileAsync(CancellationToken cancellationToken) => RunAsync(grain => grain.PublishProfileAsync(cancellationToken));

    public Task<SubscriberStanding> GetStandingAsync(CancellationToken cancellationToken) => RunAsync(grain => grain.GetStandingAsync(cancellationToken));

    public Task<SubscriberHold> AcceptLossAsync(CancellationToken cancellationToken) => CommitAsync(grain => grain.AcceptLossAsync(cancellationToken));

    public Task<SubscriberHold> AcceptLossAsync(string history, CancellationToken cancellationToken) => CommitAsync(grain => grain.AcceptLossAsync(history, cancellationToken));

    public Task<SubscriberHold> PreviewLossAsync(CancellationToken cancellationToken) => RunAsync(grain => grain.PreviewLossAsync(cancellationToken));

    public Task<SubscriberHold> ReleaseAsync(CancellationToken cancellationToken) => CommitAsync(grain => grain.ReleaseAsync(cancellationToken));

    public Task<AddDeviceResult> AddDeviceAsync(RequestId requestId, DeviceId device, CancellationToken cancellationToken) => CommitAsync(grain => grain.AddDeviceAsync(requestId, device, cancellationToken));

    public Task<bool> RevokeDeviceAsync(RequestId requestId, DeviceId device, CancellationToken cancellationToken) => CommitAsync(grain => grain.RevokeDeviceAsync(requestId, device, cancellationToken));

    public Task<RefusalReason?> ReturnDeviceAsync(RequestId requestId, DeviceId device, CancellationToken cancellationToken) => CommitAsync(grain => grain.ReturnDeviceAsync(requestId, device, cancellationToken));

    public Task<AccessInfo> GetAccessAsync(CancellationToken cancellationToken) => RunAsync(grain => grain.GetAccessAsync(cancellationToken));

    public Task<LinkResult> MakeLinkAsync(LinkRequest request, CancellationToken cancellationToken) => CommitAsync(grain => grain.MakeLinkAsync(request, cancellationToken));

    public Task<LinkInfo?> FindLinkAsync(string secret, CancellationToken cancellationToken) => RunAsync(grain => grain.FindLinkAsync(secret, cancellationToken));

    public Task<AddDeviceResult> RedeemAsync(string secret, RequestId attempt, CancellationToken cancellationToken) =>
        CommitAsync(grain => grain.RedeemAsync(secret, attempt, cancellationToken));

    public Task WithdrawLinksAsync(bool withRecoveryCodes, CancellationToken cancellationToken) => CommitAsync(async grain =>
        {
            await grain.WithdrawLinksAsync(withRecoveryCodes, cancellationToken);
            return true;
        });

    public Task<IReadOnlyList<string>> MakeRecoveryCodesAsync(DeviceId by, RequestId attempt, CancellationToken cancellationToken) =>
        CommitAsync(grain => grain.MakeRecoveryCodesAsync(by, attempt, cancellationToken));

    public Task<RefusalReason?> SignOutAsync(RequestId requestId, DeviceId device, DeviceId by, CancellationToken cancellationToken) =>
        CommitAsync(grain => grain.SignOutAsync(requestId, device, by, cancellationToken));

    public Task<RefusalReason?> SecureAsync(RequestId requestId, DeviceId by, CancellationToken cancellationToken) =>
        CommitAsync(grain => grain.SecureAsync(requestId, by, cancellationToken));

    public Task<IReadOnlyList<AccessChange>> GetAccessChangesAsync(CancellationToken cancellationToken) =>
        RunAsync(grain => grain.GetAccessChangesAsync(cancellationToken));

    public Task<AddDeviceResult> AddPhoneAsync(RequestId attempt, DeviceId by, string name, CancellationToken cancellationToken) =>
        CommitAsync(grain => grain.AddPhoneAsync(attempt, by, name, cancellationToken));

    public Task<RefusalReason?> LetInAsync(RequestId requestId, DeviceId device, DeviceId by, CancellationToken cancellationToken) =>
        CommitAsync(grain => grain.LetInAsync(requestId, device, by, cancellationToken));

    public Task<IReadOnlyList<long>> ClaimDeletionsAsync(RequestId requestId, IReadOnlyList<long> deletions, CancellationToken cancellationToken) =>
        CommitAsync(grain => grain.ClaimDeletionsAsync(requestId, deletions, cancellationToken));

    public Task<long> ResyncAsync(ResyncTags tags, CancellationToken cancellationToken) => CommitAsync(grain => grain.ResyncAsync(tags, cancellationToken));

    public Task<int> ChangeAccountAsync(RequestId requestId, AccountChange change, CancellationToken cancellationToken) =>
        CommitAsync(grain => grain.ChangeAccountAsync(requestId, change, cancellationToken));

    public Task<LinkResult> ReissueLinkAsync(TimeSpan lifetime, CancellationToken cancellationToken) =>
        CommitAsync(grain => grain.ReissueLinkAsync(lifetime, cancellationToken));

    public Task<bool> ClaimRollbackAsync(RequestId requestId, CancellationToken cancellationToken) =>
        CommitAsync(grain => grain.ClaimRollbackAsync(requestId, cancellationToken));

    public Task<IReadOnlyList<AccountNotice>> GetNoticesAsync(CancellationToken cancellationToken) =>
        RunAsync(grain => grain.GetNoticesAsync(cancellationToken));

    public Task<bool> RaiseNoticeAsync(RequestId requestId, AccountNotice notice, CancellationToken cancellationToken) =>
        CommitAsync(grain => grain.RaiseNoticeAsync(requestId, notice, cancellationToken));

    public Task<IReadOnlyList<PhotoBackup>> GetPhotoBackupsAsync(CancellationToken cancellationToken) =>
        RunAsync(grain => grain.GetPhotoBackupsAsync(cancellationToken));

    public Task<bool> NoteRefusedUploadAsync(RefusedUpload upload, CancellationToken cancellationToken) =>
        CommitAsync(grain => grain.NoteRefusedUploadAsync(upload, cancellationToken));

    public Task<bool> ReportStoppedBackupsAsync(CancellationToken cancellationToken) =>
        CommitAsync(grain => grain.ReportStoppedBackupsAsync(cancellationToken));

    public Task<Item?> FindPhotoByNumberAsync(long number, CancellationToken cancellationToken) =>
        RunAsync(grain => grain.FindPhotoByNumberAsync(number, cancellationToken));

    public Task<bool> DismissPhotoBackupAsync(DeviceId device, DeviceId by, CancellationToken cancellationToken) =>
        CommitAsync(grain => grain.DismissPhotoBackupAsync(device, by, cancellationToken));

    public Task<bool> DismissRollbackAsync(Guid epoch, DeviceId by, CancellationToken cancellationToken) =>
        CommitAsync(grain => grain.DismissRollbackAsync(epoch, by, cancellationToken));

    public Task<SubscriberHold> ReleaseAndPauseAsync(CancellationToken cancellationToken) =>
        CommitAsync(grain => grain.ReleaseAndPauseAsync(cancellationToken));

    public Task<bool> ResumeListingsAsync(DateTimeOffset since, DeviceId by, CancellationToken cancellationToken) =>
        CommitAsync(grain => grain.ResumeListingsAsync(since, by, cancellationToken));

    public Task<bool> RememberBrowserAsync(RequestId browser, DeviceId device, long stamp, string name, CancellationToken cancellationToken) =>
        CommitAsync(grain => grain.RememberBrowserAsync(browser, device, stamp, name, cancellationToken));

    public Task<bool> ForgetBrowserAsync(RequestId browser, DeviceId by, CancellationToken cancellationToken) =>
        CommitAsync(grain => grain.ForgetBrowserAsync(browser, by, cancellationToken));

    public Task<bool> EndSessionsAsync(DeviceId device, long stamp, DateTimeOffset before, CancellationToken cancellationToken) =>
        CommitAsync(grain => grain.EndSessionsAsync(device, stamp, before, cancellationToken));

    public Task<int> WithdrawStaffLinksAsync(string? seenBy, DateTimeOffset? until, CancellationToken cancellationToken) =>
        CommitAsync(grain => grain.WithdrawStaffLinksAsync(seenBy, until, cancellationToken));

    public Task<LinkSignIn?> SignInByLinkAsync(string secret, RequestId attempt, CancellationToken cancellationToken) =>
        CommitAsync(grain => grain.SignInByLinkAsync(secret, attempt, cancellationToken));

    public Task<ProviderSignInResult> SignInByProviderAsync(ProviderSignIn request, CancellationToken cancellationToken) =>
        CommitAsync(grain => grain.SignInByProviderAsync(request, cancellationToken));

    public Task<bool> ConfirmEmailAsync(string secret, DeviceId by, CancellationToken cancellationToken) =>
        CommitAsync(grain => grain.ConfirmEmailAsync(secret, by, cancellationToken));

    public Task<bool> DismissWelcomeAsync(bool isDismissed, DeviceId by, CancellationToken cancellationToken) =>
        CommitAsync(grain => grain.DismissWelcomeAsync(isDismissed, by, cancellationToken));

    public Task<AccountDeletion> DeleteAccountAsync(CancellationToken cancellationToken) => CommitAsync(grain => grain.DeleteAccountAsync(cancellationToken));

    public Task ReturnAccountAsync(CancellationToken cancellationToken) => CommitAsync(async grain =>
        {
            await grain.ReturnAccountAsync(cancellationToken);
            return true;
        });

    public Task<ChangeResult> ChangeAsync(ChangeRequest request, CancellationToken cancellationToken) => CommitAsync(grain => grain.ChangeAsync(request, cancellationToken));

    public Task<RestoreResult> RestoreAsync(RestoreRequest request, CancellationToken cancellationToken) => CommitAsync(grain => grain.RestoreAsync(request, cancellationToken));

    public Task<RestoreResult> PreviewRestoreAsync(RestoreRequest request, CancellationToken cancellationToken) => RunAsync(grain => grain.PreviewRestoreAsync(request, cancellationToken));

    public Task<HistoryPage> GetHistoryAsync(HistoryRequest request, CancellationToken cancellationToken) => RunAsync(grain => grain.GetHistoryAsync(request, cancellationToken));

    public Task<DetailsPage> GetDetailsAsync(DetailsRequest request, CancellationToken cancellationToken) => RunAsync(grain => grain.GetDetailsAsync(request, cancellationToken));

    public Task<UndoResult> UndoAsync(UndoRequest request, CancellationToken cancellationToken) => CommitAsync(grain => grain.UndoAsync(request, cancellationToken));

    public Task<UndoResult> PreviewUndoAsync(UndoRequest request, CancellationToken cancellationToken) => RunAsync(grain => grain.PreviewUndoAsync(request, cancellationToken));

    public Task<bool> SettleDeletionsAsync(RequestId requestId, DeviceId device, IReadOnlyList<long> deletions, bool isOnPurpose, CancellationToken cancellationToken) =>
        CommitAsync(grain => grain.SettleDeletionsAsync(requestId, device, deletions, isOnPurpose, cancellationToken));

    public Task<long> FindSequenceAsync(DateTimeOffset time, CancellationToken cancellationToken) => RunAsync(grain => grain.FindSequenceAsync(time, cancellationToken));

    public Task<IReadOnlyList<ReleaseActivity>> GetReleasesAsync(DateTimeOffset? since, CancellationToken cancellationToken) => RunAsync(grain => grain.GetReleasesAsync(since, cancellationToken));

    public Task<RestoreResult> RevertReleaseAsync(RevertRequest request, CancellationToken cancellationToken) => CommitAsync(grain => grain.RevertReleaseAsync(request, cancellationToken));

    public Task<ShareResult> ShareAsync(RequestId requestId, DeviceId device, ShareChange change, CancellationToken cancellationToken) =>
        CommitAsync(grain => grain.ShareAsync(requestId, device, change, cancellationToken));

    public Task<SharedAnswer> ReadSharedAsync(SharedRead read, CancellationToken cancellationToken) =>
        RunAsync(async grain =>
        {
            if (read.Sync is not { } sync)
                return await grain.ReadSharedAsync(read, cancellationToken);
            var answer = await grain.ReadSharedAsync(read with { Sync = WithoutWaitIfExpired(sync) }, cancellationToken);
            return answer with { Sync = ApplyExpiry(sync, answer.Sync) };
        });

    public Task<ChangeResult> ChangeSharedAsync(SharePass pass, ChangeRequest request, CancellationToken cancellationToken) =>
        CommitAsync(grain => grain.ChangeSharedAsync(pass, request, cancellationToken));

    public Task<UndoResult> UndoSharedAsync(SharePass pass, UndoRequest request, CancellationToken cancellationToken) =>
        CommitAsync(grain => grain.UndoSharedAsync(pass, request, cancellationToken));

    public Task<RefusalReason?> ChangeFeedsAsync(RequestId requestId, DeviceId device, FeedChange change, CancellationToken cancellationToken) =>
        CommitAsync(grain => grain.ChangeFeedsAsync(requestId, device, change, cancellationToken));

    public Task<LinkedCalendar?> OpenCalendarLinkAsync(string hash, CancellationToken cancellationToken) =>
        RunAsync(grain => grain.OpenCalendarLinkAsync(hash, cancellationToken));

    public Task<IReadOnlyList<CollectionInfo>> GetCollectionsAsync(CancellationToken cancellationToken) => RunAsync(grain => grain.GetCollectionsAsync(cancellationToken));

    public Task<ItemPage?> ListAsync(ListRequest request, CancellationToken cancellationToken) => RunAsync(grain => grain.ListAsync(request, cancellationToken));

    public Task<IReadOnlyList<Item?>> GetItemsAsync(CollectionId collection, IReadOnlyList<ItemName> names, CancellationToken cancellationToken) => RunAsync(grain => grain.GetItemsAsync(collection, names, cancellationToken));

    public Task<SyncPage?> SyncAsync(SyncRequest request, CancellationToken cancellationToken) =>
        RunAsync(async grain => ApplyExpiry(request, await grain.SyncAsync(WithoutWaitIfExpired(request), cancellationToken)));

    public Task<PushResult> RegisterPushAsync(PushRegistration registration, CancellationToken cancellationToken) =>
        CommitAsync(grain => grain.RegisterPushAsync(registration, cancellationToken));

    public Task<bool> UnregisterPushAsync(PushId id, DeviceId by, CancellationToken cancellationToken) =>
        CommitAsync(grain => grain.UnregisterPushAsync(id, by, cancellationToken));

    public Task<bool> HintAsync(LinkHint hint, CancellationToken cancellationToken) => RunAsync(grain => grain.HintAsync(hint, cancellationToken));

    public Task<ChangeMarks> WaitForChangeAsync(DeviceId device, long sequence, long hints, CancellationToken cancellationToken) =>
        RunAsync(grain => grain.WaitForChangeAsync(device, sequence, hints, cancellationToken));

    public Task<UploadResult> ChangeUploadAsync(UploadChange change, CancellationToken cancellationToken) =>
        CommitAsync(grain => grain.ChangeUploadAsync(change, cancellationToken));

    public Task<IReadOnlyList<UploadInfo>> GetUploadsAsync(DeviceId device, string? key, CancellationToken cancellationToken) =>
        RunAsync(grain => grain.GetUploadsAsync(device, key, cancellationToken));

    public Task<ChunkId> WriteChunkAsync(Immutable<byte[]> chunk, CancellationToken cancellationToken) => RunAsync(grain => grain.WriteChunkAsync(chunk, cancellationToken));

    public Task<Immutable<byte[]>?> ReadChunkAsync(ChunkId chunk, CancellationToken cancellationToken) => RunAsync(grain => grain.ReadChunkAsync(chunk, cancellationToken));

    public Task<SchedulingInfo> GetSchedulingAsync(CancellationToken cancellationToken) => RunAsync(grain => grain.GetSchedulingAsync(cancellationToken));

    public Task<SchedulingInbox> GetInboxAsync(CancellationToken cancellationToken) => RunAsync(grain => grain.GetInboxAsync(cancellationToken));

    public Task<RefusalReason?> ChangeSchedulingAsync(RequestId requestId, DeviceId device, SchedulingChange change, CancellationToken cancellationToken) =>
        CommitAsync(grain => grain.ChangeSchedulingAsync(requestId, device, change, cancellationToken));

    public Task<SubscriberId?> FindByAddressAsync(string address, CancellationToken cancellationToken) =>
        RunAsync(grain => grain.FindByAddressAsync(address, cancellationToken));

    public Task<DeliveryStatus> ReceiveAsync(IncomingMessage message, CancellationToken cancellationToken) =>
        RunAsync(grain => grain.ReceiveAsync(message, cancellationToken));

    public Task<GuestInvitation?> OpenInvitationAsync(GuestToken token, CancellationToken cancellationToken) =>
        RunAsync(grain => grain.OpenInvitationAsync(token, cancellationToken));

    public Task<ForwardingOutcome> ReceiveForwardedAsync(ForwardingToken token, ForwardedMail mail, CancellationToken cancellationToken) =>
        CommitAsync(grain => grain.ReceiveForwardedAsync(token, mail, cancellationToken));

    public Task<GuestResponseOutcome> RespondAsync(RequestId requestId, GuestToken token, GuestResponse response, CancellationToken cancellationToken) =>
        CommitAsync(grain => grain.RespondAsync(requestId, token, response, cancellationToken));

    public Task<TimeSpan?> DeliverAsync(long round, CancellationToken cancellationToken) => RunAsync(grain => grain.DeliverAsync(round, cancellationToken));

    private async Task<T> CommitAsync<T>(Func<SubscriberGrain, Task<T>> call)
    {
        if (failures.Outage is not null || !failures.Answers.TryDequeue(out var answer))
            return await RunAsync(call);
        if (answer == NextAnswer.UnknownButDone)
            await RunAsync(call);
        throw answer switch
        {
            NextAnswer.Unavailable => new UnavailableException("Injected failure: no region responded."),
            NextAnswer.Conflict => new ConflictException("Injected failure: another writer committed first."),
            _ => new UnknownOutcomeException("Injected failure: the response was lost."),
        };
    }

    private Task<T> RunAsync<T>(Func<SubscriberGrain, Task<T>> call) => failures.Outage is { } outage ? Task.FromException<T>(outage()) : TakeTurnAsync(call);

    private async Task<T> TakeTurnAsync<T>(Func<SubscriberGrain, Task<T>> call)
    {
        try
        {
            return await _turns.StartNew(() => call(grain)).Unwrap();
        }
        catch (ReplicationException exception)
        {
            throw ReplicationErrors.ToPim(exception);
        }
    }
}
