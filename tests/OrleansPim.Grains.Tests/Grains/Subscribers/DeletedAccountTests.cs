using System.Reflection;
using Orleans.Concurrency;
using OrleansPim.Contracts.Access;
using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Content;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Feeds;
using OrleansPim.Contracts.History;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Items;
using OrleansPim.Contracts.Push;
using OrleansPim.Contracts.Scheduling;
using OrleansPim.Contracts.Sharing;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Contracts.Sync;
using OrleansPim.Grains.Accounts;
using OrleansPim.Grains.Ledger;
using OrleansPim.TestKit;
using OrleansPim.Tests.Grains.Access;
using OrleansPim.Tests.Grains.Scheduling;
using OrleansPim.Tests.Grains.State;

namespace OrleansPim.Tests.Grains.Subscribers;

/// <summary>Goal: a deleted account is refused, and never looks empty (rule L7). Method: every method of the grain is listed here, and called.</summary>
/// <remarks>Garbage collection, verification and backups read the ledger without the grain. <see cref="AccountRemovalTests"/> runs the first two.</remarks>
public sealed class DeletedAccountTests
{
    private const int Contacts = 30;

    private static readonly string Secret = new('a', OneTimeLink.SecretLength), Hash = new('a', 64);
    private static readonly SubscriberId Bob = SubscriberId.Parse("bob");
    private static readonly DeviceId Phone = SchedulingWorld.Phone;

    private readonly SchedulingWorld _world = new();
    private string _password = string.Empty;
    private CallerCredential _credential = null!;
    private SharePass _pass = null!;
    private GuestToken _token = null!;
    private ChunkId _chunk;
    private SyncRequest _poll = null!;

    /// <summary>What the activation knows when the call arrives.</summary>
    public enum Situation
    {
        InMemory,

        /// <summary>Only the summary in the head.</summary>
        NotInMemory,

        /// <summary>The deletion has not removed the items yet, or a return has restored them.</summary>
        Unfinished,
    }

    public static MatrixTheoryData<string, Situation> ThrowingCalls => new(new DeletedAccountTests().Throwing.Keys, Enum.GetValues<Situation>());

    public static MatrixTheoryData<string, Situation> RefusingCalls => new(new DeletedAccountTests().Refusing.Keys, Enum.GetValues<Situation>());

    public static MatrixTheoryData<string, Situation> WorkingCalls => new(new DeletedAccountTests().Working.Keys, Enum.GetValues<Situation>());

    private static CancellationToken Stop => CancellationToken.None;

    private ISubscriberGrain Ann => _world["ann"];

    private RequestId Id => _world.NewId();

    private UndoRequest Undo => new() { Order = Id, Spans = [new ChangeSpan(2, long.MaxValue, null)] };

    // A new method belongs here, unless it has a reason to be in one of the other two lists.
    private Dictionary<string, Func<Task>> Throwing => new()
    {
        ["GetCollections"] = () => Ann.GetCollectionsAsync(Stop),
        ["List"] = () => Ann.ListAsync(new ListRequest { Collection = CollectionId.Contacts }, Stop),
        ["GetItems"] = () => Ann.GetItemsAsync(CollectionId.Contacts, [new ItemName("0")], Stop),
        ["Sync"] = () => Ann.SyncAsync(_poll, Stop),
        ["WaitForChange"] = () => Ann.WaitForChangeAsync(Phone, -1, 0, Stop),
        ["ReadChunk"] = () => Ann.ReadChunkAsync(_chunk, Stop),
        ["GetUploads"] = () => Ann.GetUploadsAsync(Phone, null, Stop),
        ["ChangeUpload"] = () => Ann.ChangeUploadAsync(new BeginUpload { Upload = new UploadId(Phone, "a") }, Stop),
        ["WriteChunk"] = () => Ann.WriteChunkAsync(new Immutable<byte[]>([2]), Stop),
        ["Change"] = () => Ann.ChangeAsync(Put("late"), Stop),
        ["GetHistory"] = () => Ann.GetHistoryAsync(new HistoryRequest(), Stop),
        ["GetAccessChanges"] = () => Ann.GetAccessChangesAsync(Stop),
        ["GetDetails"] = () => Ann.GetDetailsAsync(new DetailsRequest(new ChangeSpan(2, long.MaxValue, null), default, OnlyRemovals: false), Stop),
        ["FindSequence"] = () => Ann.FindSequenceAsync(_world.Cluster.Time.GetUtcNow(), Stop),
        ["Restore"] = () => Ann.RestoreAsync(new RestoreRequest { Sequence = _poll.Since }, Stop),
        ["PreviewRestore"] = () => Ann.PreviewRestoreAsync(new RestoreRequest { Sequence = _poll.Since }, Stop),
        ["Undo"] = () => Ann.UndoAsync(Undo, Stop),
        ["PreviewUndo"] = () => Ann.PreviewUndoAsync(Undo, Stop),
        ["RevertRelease"] = () => Ann.RevertReleaseAsync(new RevertRequest { Release = "0.9" }, Stop),
        ["Resync"] = () => Ann.ResyncAsync(ResyncTags.Renew, Stop),
        ["ChangeAccount"] = () => Ann.ChangeAccountAsync(Id, new SetPlan(new AccountPlan { Name = "S" }), Stop),
        ["AddPhone"] = () => Ann.AddPhoneAsync(Id, Phone, "Tablet", Stop),
        ["ResumeListings"] = () => Ann.ResumeListingsAsync(default, Phone, Stop),
        ["SettleDeletions"] = () => Ann.SettleDeletionsAsync(Id, Phone, [1], isOnPurpose: true, Stop),
        ["ClaimDeletions"] = () => Ann.ClaimDeletionsAsync(Id, [1], Stop),
        ["ClaimRollback"] = () => Ann.ClaimRollbackAsync(Id, Stop),
        ["RaiseNotice"] = () => Ann.RaiseNoticeAsync(Id, new AccountNotice(NoticeKind.GuestWrote, default), Stop),
        ["GetNotices"] = () => Ann.GetNoticesAsync(Stop),
        ["GetPhotoBackups"] = () => Ann.GetPhotoBackupsAsync(Stop),
        ["FindPhotoByNumber"] = () => Ann.FindPhotoByNumberAsync(1, Stop),
        ["ReportStoppedBackups"] = () => Ann.ReportStoppedBackupsAsync(Stop),
        ["DismissPhotoBackup"] = () => Ann.DismissPhotoBackupAsync(Phone, Phone, Stop),
        ["NoteRefusedUpload"] = () => Ann.NoteRefusedUploadAsync(new(Phone, CollectionId.Photos, new("a"), 1, RefusedFileReason.NoRoom), Stop),
        ["DismissRollback"] = () => Ann.DismissRollbackAsync(Id.Value, Phone, Stop),
        ["DismissWelcome"] = () => Ann.DismissWelcomeAsync(isDismissed: true, Phone, Stop),
        ["WithdrawLinks"] = () => Ann.WithdrawLinksAsync(withRecoveryCodes: true, Stop),
        ["WithdrawStaffLinks"] = () => Ann.WithdrawStaffLinksAsync("max", until: null, Stop),
        ["MakeRecoveryCodes"] = () => Ann.MakeRecoveryCodesAsync(Phone, Id, Stop),
        ["SignOut"] = () => Ann.SignOutAsync(Id, Phone, Phone, Stop),
        ["LetIn"] = () => Ann.LetInAsync(Id, Phone, Phone, Stop),
        ["RememberBrowser"] = () => Ann.RememberBrowserAsync(Id, Phone, _credential.Stamp, "Firefox", Stop),
        ["ForgetBrowser"] = () => Ann.ForgetBrowserAsync(Id, Phone, Stop),
        ["EndSessions"] = () => Ann.EndSessionsAsync(Phone, _credential.Stamp, DateTimeOffset.MaxValue, Stop),
        ["GetQuestions"] = () => Ann.GetQuestionsAsync(Stop),
        ["ConfirmEmail"] = () => Ann.ConfirmEmailAsync(Secret, Phone, Stop),
        ["RegisterPush"] = () => Ann.RegisterPushAsync(ChangingCallsTests.NewRegistration(), Stop),
        ["UnregisterPush"] = () => Ann.UnregisterPushAsync(new PushId(Id.Value), Phone, Stop),
        ["GetInbox"] = () => Ann.GetInboxAsync(Stop),
    };

    // Each has a refusal of its own, which callers of every version understand. Strangers can cause most of them, and must not learn of the deletion.
    private Dictionary<string, Func<Task>> Refusing => new()
    {
        ["Provision"] = async () => Assert.False((await Ann.ProvisionAsync(new ProvisionRequest { RequestId = Id, Device = Phone }, Stop)).Created),
        ["Authenticate"] = async () => Assert.Null((await Ann.AuthenticateAsync(_password, Stop)).Device),
        ["FindLink"] = async () => Assert.Null(await Ann.FindLinkAsync(Secret, Stop)),
        ["Redeem"] = async () => Assert.Equal(RefusalReason.ItemMissing, (await Ann.RedeemAsync(Secret, Id, Stop)).Refusal),
        ["SignInByLink"] = async () => Assert.Null(await Ann.SignInByLinkAsync(Secret, Id, Stop)),
        ["SignInByProvider"] = async () => Assert.Equal(
            ProviderRefusal.NoAccount, (await Ann.SignInByProviderAsync(new ProviderSignIn("https://login.example", "ann", default, default), Stop)).Refusal),
        ["OpenCalendarLink"] = async () => Assert.Null(await Ann.OpenCalendarLinkAsync(Hash, Stop)),
        ["OpenInvitation"] = async () =>
            Assert.Equal(new GuestInvitation(null, null, null) { IsDetached = true }, await Ann.OpenInvitationAsync(_token, Stop)),
        ["Respond"] = async () => Assert.Equal(GuestResponseOutcome.EventGone, await Ann.RespondAsync(Id, _token, new() { Answer = "ACCEPTED" }, Stop)),
        ["Receive"] = async () => Assert.Equal(DeliveryStatus.UnknownRecipient, await _world.InviteAsync("bob", "ann", "later")),
        ["Adopt"] = async () => Assert.Empty(await Ann.AdoptAsync(SubscriberId.Parse("bob"), [new DeletedEvent(1, 2, 3, [])], Stop)),
        ["ReceiveForwarded"] = async () => Assert.Equal(
            ForwardingOutcome.UnknownToken,
            await Ann.ReceiveForwardedAsync(ForwardingToken.Create(SubscriberId.Parse("ann"), new byte[12]), new ForwardedMail { Id = Id.Value }, Stop)),
        ["Hint"] = async () => Assert.False(await Ann.HintAsync(new LinkHint(CollectionId.Calendar, 1, null), Stop)),
        ["Share"] = async () => Assert.Equal(RefusalReason.CollectionMissing, (await ShareAsync()).Refusal),
        ["ReadShared"] = async () => Assert.Equal(
            new SharedAnswer { Standing = ShareStanding.Gone }, await Ann.ReadSharedAsync(new SharedRead { Pass = _pass, Sync = _poll }, Stop)),
        ["ChangeShared"] = async () => Assert.Equal(RefusalReason.CollectionMissing, (await Ann.ChangeSharedAsync(_pass, Put("late"), Stop)).Refusal?.Reason),
        ["UndoShared"] = () => ThrowsAsync(InvalidReason.NotFound, () => Ann.UndoSharedAsync(_pass, Undo, Stop)),
        ["SetProfile"] = () => ThrowsAsync(InvalidReason.Profile, () => Ann.SetProfileAsync(Id, Phone, new SubscriberProfile { Name = "Ann" }, Stop)),
        ["AddDevice"] = async () => Assert.Equal(RefusalReason.NotAllowed, (await Ann.AddDeviceAsync(Id, new DeviceId("new"), Stop)).Refusal),
        ["ReturnDevice"] = async () => Assert.Equal(RefusalReason.NotAllowed, await Ann.ReturnDeviceAsync(Id, Phone, Stop)),
        ["ReissueLink"] = async () => Assert.Equal(RefusalReason.NotAllowed, (await Ann.ReissueLinkAsync(TimeSpan.FromDays(1), Stop)).Refusal),
        ["MakeLink"] = async () => Assert.Equal(
            RefusalReason.NotAllowed, (await Ann.MakeLinkAsync(new LinkRequest(LinkPurpose.Phone, DeviceId.Administration), Stop)).Refusal),
        ["ChangeFeeds"] = async () => Assert.Equal(RefusalReason.NotAllowed, await Ann.ChangeFeedsAsync(Id, Phone, new EndCalendarLink(Hash), Stop)),
        ["ChangeScheduling"] = async () => Assert.Equal(
            RefusalReason.NotAllowed, await Ann.ChangeSchedulingAsync(Id, Phone, new SetSchedulingOptions(SendsNothing: true, null), Stop)),
    };

    private Dictionary<string, Func<Task>> Working => new()
    {
        // The status that operators, the desk and the sign-in page show.
        ["GetInfo"] = async () => Assert.NotNull((await Ann.GetInfoAsync(ReadConsistency.Bounded, Stop)).DeletedAt),
        ["GetAccess"] = async () => Assert.Empty((await Ann.GetAccessAsync(Stop)).Devices),

        // Garbage collection finds an unfinished deletion, and completes it.
        ["GetStanding"] = async () => Assert.True((await Ann.GetStandingAsync(Stop)).Exists),
        ["DeleteAccount"] = async () =>
        {
            await Ann.DeleteAccountAsync(Stop);
            Assert.False((await Ann.GetStandingAsync(Stop)).IsLeaving);
        },

        // The deletion can be undone.
        ["ReturnAccount"] = async () => Assert.Equal(Contacts, (await ReturnAsync()).Count),

        // A hold must end before the account can be returned or erased. This account has none.
        ["PreviewLoss"] = () => ThrowsAsync(InvalidReason.NotHeld, () => Ann.PreviewLossAsync(Stop)),
        ["AcceptLoss"] = () => ThrowsAsync(InvalidReason.NotHeld, () => Ann.AcceptLossAsync(Stop)),
        ["AcceptLossFrom"] = () => ThrowsAsync(InvalidReason.NotHeld, () => Ann.AcceptLossAsync("history", Stop)),
        ["Release"] = () => ThrowsAsync(InvalidReason.NotHeld, () => Ann.ReleaseAsync(Stop)),
        ["ReleaseAndPause"] = () => ThrowsAsync(InvalidReason.NotHeld, () => Ann.ReleaseAndPauseAsync(Stop)),

        // It only removes access. A revocation that was accepted during a hold must commit, or no later call could succeed.
        ["RevokeDevice"] = async () => Assert.False(await Ann.RevokeDeviceAsync(Id, Phone, Stop)),
        ["Secure"] = async () => Assert.Null(await Ann.SecureAsync(Id, DeviceId.Administration, Stop)),

        // Surveys of all subscribers: the search index, and the versions that wrote.
        ["PublishProfile"] = async () => Assert.Equal(SubscriberProfile.Empty, await Ann.PublishProfileAsync(Stop)),
        ["GetReleases"] = async () => Assert.Single(await Ann.GetReleasesAsync(since: null, Stop)),

        // A sender asks whether an address is still this account's.
        ["GetScheduling"] = async () => Assert.Null((await Ann.GetSchedulingAsync(Stop)).Address),

        // It reads only other accounts.
        ["FindByAddress"] = async () => Assert.Equal(Bob, await Ann.FindByAddressAsync("bob@pim.example", Stop)),

        // It sends nothing, and ends the round so that the account leaves the index of pending outboxes.
        ["Deliver"] = async () =>
        {
            var round = (await _world.StateAsync("ann")).Scheduling.Round;
            await Ann.DeliverAsync(round, Stop);
            await _world["ann"].Deliveries;
            Assert.Null(await Ann.DeliverAsync(round, Stop));
        },
    };

    [Fact]
    public void Every_method_of_the_grain_is_in_one_list() => Assert.Equal(
        typeof(ISubscriberGrain).GetInterfaces().Append(typeof(ISubscriberGrain)).SelectMany(type => type.GetMethods())
            .Select(method => method.GetCustomAttribute<AliasAttribute>()!.Alias).Order(),
        Throwing.Keys.Concat(Refusing.Keys).Concat(Working.Keys).Order());

    /// <summary>A gateway of version 0.5.0 sends a credential, and answers <see cref="InvalidReason.CredentialRevoked"/> with 401.</summary>
    [Theory, MemberData(nameof(ThrowingCalls))]
    public Task Call_throws_and_commits_nothing(string method, Situation situation) => GrainScheduler.RunAsync(async () =>
    {
        var sequence = await DeleteAsync(situation);

        await ThrowsAsync(InvalidReason.AccountDeleted, Throwing[method]);
        var refusal = await CredentialWorld.RefusalAsync(_credential, Throwing[method]);

        var isForOperators = method is "Resync" or "ChangeAccount" or "RaiseNotice" or "RevertRelease" or "ReportStoppedBackups" or "WithdrawStaffLinks";
        Assert.Equal(isForOperators ? InvalidReason.NotAuthorized : InvalidReason.CredentialRevoked, refusal);
        Assert.Equal(sequence, await SequenceAsync());
    });

    [Theory, MemberData(nameof(RefusingCalls))]
    public Task Call_gives_its_own_refusal_and_commits_nothing(string method, Situation situation) => GrainScheduler.RunAsync(async () =>
    {
        var sequence = await DeleteAsync(situation);

        await Refusing[method]();

        Assert.Equal(sequence, await SequenceAsync());
    });

    [Theory, MemberData(nameof(WorkingCalls))]
    public Task Call_of_the_service_works(string method, Situation situation) => GrainScheduler.RunAsync(async () =>
    {
        await DeleteAsync(situation);

        await Working[method]();
    });

    /// <summary>Rule L9. A new method is called here too, unless it is named as one that no device of the account calls.</summary>
    [Theory, InlineData(Situation.InMemory), InlineData(Situation.NotInMemory)]
    public Task Suspended_account_refuses_every_call_of_its_devices(Situation situation) => GrainScheduler.RunAsync(async () =>
    {
        string[] ofOthers =
        [
            "UndoShared", "FindByAddress", "GetStanding", "GetReleases", "PreviewLoss", "AcceptLoss", "AcceptLossFrom", "Release", "PublishProfile",
            "FindLink", "OpenCalendarLink", "OpenInvitation", "ReleaseAndPause",
        ];
        await FillAsync();
        await Ann.ChangeAccountAsync(Id, new SuspendAccount(new AccountSuspension(DateTimeOffset.UnixEpoch, "olga", IsByProgram: false)), Stop);
        var (sequence, served) = (await SequenceAsync(), new List<string>());
        var calls = Throwing.Concat(Refusing).Concat(Working).ExceptBy(ofOthers, call => call.Key).ToDictionary();
        calls["SetProfile"] = () => Ann.SetProfileAsync(Id, Phone, new SubscriberProfile { Name = "Ann" }, Stop);

        foreach (var (method, call) in calls)
        {
            if (situation == Situation.NotInMemory)
                _world.Activate("ann");
            var failure = await CredentialWorld.CallAsync(_credential, () => Record.ExceptionAsync(call).AsTask());
            if (failure is not InvalidException { Reason: InvalidReason.AccountSuspended or InvalidReason.NotAuthorized })
                served.Add($"{method}: {failure?.Message}");
        }

        Assert.True(served.Count == 0, string.Join('\n', served));
        Assert.Equal(sequence, await SequenceAsync());
    });

    /// <summary>A gateway lists a phone's collections from the status.</summary>
    [Theory, InlineData("GetInfo"), InlineData("GetAccess"), InlineData("GetScheduling")]
    public Task Status_is_refused_to_the_devices_of_the_account(string method) => GrainScheduler.RunAsync(async () =>
    {
        await DeleteAsync(Situation.NotInMemory);

        Assert.Equal(InvalidReason.CredentialRevoked, await CredentialWorld.RefusalAsync(_credential, Working[method]));
    });

    /// <summary>A recipient must not be told that "the account", which a program takes for its own, is deleted.</summary>
    [Fact]
    public Task Trial_of_a_recipients_upload_finds_the_collection_missing() => GrainScheduler.RunAsync(async () =>
    {
        await DeleteAsync(Situation.Unfinished);

        var answer = await Ann.ReadSharedAsync(new SharedRead { Pass = _pass, Consistency = ReadConsistency.Linearizable, Trial = Put("late") }, Stop);

        Assert.Equal(RefusalReason.CollectionMissing, answer.TrialRefusal?.Reason);
    });

    [Fact]
    public Task Long_poll_that_began_before_the_deletion_gets_no_removals() => GrainScheduler.RunAsync(async () =>
    {
        await FillAsync();
        var poll = Ann.SyncAsync(_poll with { Wait = SyncRequest.MaximumWait }, Stop);

        await Ann.DeleteAccountAsync(Stop);

        await ThrowsAsync(InvalidReason.AccountDeleted, () => _world.Cluster.DriveAsync(poll));
    });

    [Fact]
    public Task Write_that_is_batched_behind_the_deletion_is_refused_and_one_before_it_returns_with_the_account() => GrainScheduler.RunAsync(async () =>
    {
        await FillAsync();
        await _world["ann"].PauseAsync(TimeSpan.FromSeconds(1), Stop);

        var (early, deletion, late) = (Ann.ChangeAsync(Put("early"), Stop), Ann.DeleteAccountAsync(Stop), Ann.ChangeAsync(Put("late"), Stop));
        Assert.False(early.IsCompleted);
        await _world.Cluster.DriveAsync(deletion);

        Assert.True((await early).IsCommitted);
        await ThrowsAsync(InvalidReason.AccountDeleted, () => _world.Cluster.DriveAsync(late));
        Assert.Equal(["early"], (await ReturnAsync()).Where(name => name is "early" or "late"));
    });

    [Fact]
    public Task Deletion_of_an_item_is_not_told_that_the_item_is_missing() => GrainScheduler.RunAsync(async () =>
    {
        await DeleteAsync(Situation.InMemory);
        var request = Put("0") with { Changes = [new DeleteItem { Collection = CollectionId.Contacts, Name = new ItemName("0") }] };

        await ThrowsAsync(InvalidReason.AccountDeleted, () => Ann.ChangeAsync(request, Stop));
    });

    [Fact]
    public Task Retry_of_a_write_from_before_the_deletion_gets_its_first_result() => GrainScheduler.RunAsync(async () =>
    {
        await FillAsync();
        var request = Put("early");
        var first = await Ann.ChangeAsync(request, Stop);

        await Ann.DeleteAccountAsync(Stop);

        Assert.Equal(first.Sequence, (await Ann.ChangeAsync(request, Stop)).Sequence);
    });

    [Fact]
    public Task Stale_activation_commits_nothing_after_the_deletion_and_serves_again_after_the_return() => GrainScheduler.RunAsync(async () =>
    {
        await FillAsync();
        var stale = Ann;
        await _world.Activate("ann").DeleteAccountAsync(Stop);

        await ThrowsAsync(InvalidReason.AccountDeleted, () => stale.ChangeAsync(Put("late"), Stop));
        await ReturnAsync();
        _world.Cluster.Time.Advance(SubscriberLedger.MaximumStaleness);

        Assert.NotNull(await stale.ReadChunkAsync(_chunk, Stop));
    });

    private static async Task ThrowsAsync(InvalidReason reason, Func<Task> call) =>
        Assert.Equal(reason, (await Assert.ThrowsAsync<InvalidException>(call)).Reason);

    private ChangeRequest Put(string name) => new() { RequestId = Id, Device = Phone, Changes = [StateWorld.NewContact(name)] };

    private Task<ShareResult> ShareAsync() => Ann.ShareAsync(Id, Phone, new GiveShare(CollectionId.Contacts, Bob, ShareAccess.ReadWrite), Stop);

    private async Task<long> SequenceAsync() => (await Ann.GetInfoAsync(ReadConsistency.Linearizable, Stop)).Sequence;

    private async Task FillAsync()
    {
        await _world.ProvisionAsync("ann");
        await _world.ProvisionAsync("bob");
        _password = (await Ann.AddDeviceAsync(Id, new DeviceId("tablet"), Stop)).Credential!.Password;
        _credential = await CredentialWorld.CredentialAsync(_world["ann"], Phone);
        _pass = (await ShareAsync()).Offer!.PassOf(Bob);
        _chunk = await Ann.WriteChunkAsync(new Immutable<byte[]>([1]), Stop);
        await _world.PutAsync("ann", SchedulingWorld.Event("ann", ["gus@mail.example"]));
        _token = _world.Mails.Single().Token!;
        await Ann.ChangeAsync(Put("0") with { Changes = [.. Enumerable.Range(0, Contacts).Select(number => StateWorld.NewContact($"{number}"))] }, Stop);
        var first = new SyncRequest { Collection = CollectionId.Contacts, Since = 0 };
        _poll = first.After((await Ann.SyncAsync(first, Stop))!);
    }

    private async Task<long> DeleteAsync(Situation situation)
    {
        await FillAsync();
        if (situation == Situation.Unfinished)
        {
            await new SubscriberWorld(_world.Cluster).Changes.RunAsync(
                Caller.Service, Id, DeviceId.Administration, (state, time) => AccountDecider.DecideDeletion(state, time, isFinalized: true),
                Stop);
        }
        else
        {
            await Ann.DeleteAccountAsync(Stop);
        }

        var sequence = await SequenceAsync();
        if (situation == Situation.NotInMemory)
            _world.Activate("ann");
        return sequence;
    }

    private async Task<List<string>> ReturnAsync()
    {
        await Ann.ReturnAccountAsync(Stop);
        return [.. (await Ann.ListAsync(new ListRequest { Collection = CollectionId.Contacts }, Stop))!.Items.Select(item => item.Info.Name.Value)];
    }
}
