using System.Reflection;
using Orleans.Concurrency;
using OrleansPim.Contracts.Access;
using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Content;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Feeds;
using OrleansPim.Contracts.History;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Push;
using OrleansPim.Contracts.Scheduling;
using OrleansPim.Contracts.Sharing;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Contracts.Sync;
using OrleansPim.TestKit;
using OrleansPim.Tests.Grains.State;
using static OrleansPim.Tests.Grains.Access.CredentialWorld;

namespace OrleansPim.Tests.Grains.Access;

/// <summary>Goal: no method of the grain commits for a revoked credential (rule L6). Method: every method is listed here, and called.</summary>
public sealed class ChangingCallsTests
{
    private const long BeforeDeletion = 2;

    private static readonly string Secret = new('a', OneTimeLink.SecretLength);
    private static readonly SubscriberId Bob = SubscriberId.Parse("bob");

    // Not marked as read-only, but they commit no entry for their caller.
    private static readonly string[] WithoutEntry =
        ["PublishProfile", "PreviewLoss", "PreviewRestore", "FindSequence", "OpenCalendarLink", "Hint", "WriteChunk"];

    // They need a grant before they decide an entry, so CallerCredentialTests checks them.
    private static readonly string[] OfRecipients = ["UndoShared"];

    // They need a valid token before they decide an entry, so GuestResponseTests checks them.
    private static readonly string[] OfGuests = ["Respond"];

    private static readonly Dictionary<string, Func<ISubscriberGrain, RequestId, Task>> OfOperators = new()
    {
        ["Provision"] = (grain, id) => grain.ProvisionAsync(new ProvisionRequest { RequestId = id, Device = First }, Stop),
        ["SignInByProvider"] = (grain, _) => grain.SignInByProviderAsync(new ProviderSignIn("https://login.example", "eve", default, default), Stop),
        ["AcceptLoss"] = (grain, _) => grain.AcceptLossAsync(Stop),
        ["AcceptLossFrom"] = (grain, _) => grain.AcceptLossAsync("history", Stop),
        ["Release"] = (grain, _) => grain.ReleaseAsync(Stop),
        ["ReleaseAndPause"] = (grain, _) => grain.ReleaseAndPauseAsync(Stop),
        ["ReturnAccount"] = (grain, _) => grain.ReturnAccountAsync(Stop),
        ["RevertRelease"] = (grain, _) => grain.RevertReleaseAsync(new RevertRequest { Release = "0.9" }, Stop),
        ["Resync"] = (grain, _) => grain.ResyncAsync(ResyncTags.Renew, Stop),
        ["ChangeAccount"] = (grain, id) => grain.ChangeAccountAsync(id, new ResumeAccount(IsByProgram: false), Stop),
        ["ReceiveForwarded"] = (grain, id) => grain.ReceiveForwardedAsync(ForwardingToken.Create(Bob, new byte[12]), new ForwardedMail { Id = id.Value }, Stop),
        ["RaiseNotice"] = (grain, id) => grain.RaiseNoticeAsync(id, new AccountNotice(NoticeKind.GuestWrote, default), Stop),
        ["ReportStoppedBackups"] = (grain, _) => grain.ReportStoppedBackupsAsync(Stop),
        ["WithdrawStaffLinks"] = (grain, _) => grain.WithdrawStaffLinksAsync("max", until: null, Stop),
        ["Adopt"] = (grain, _) => grain.AdoptAsync(Bob, [], Stop),
        ["Deliver"] = (grain, _) => grain.DeliverAsync(0, Stop),
        ["Receive"] = (grain, id) => grain.ReceiveAsync(new IncomingMessage { Id = id.Value, From = Bob, Sender = "b@x", Recipient = "a@x", Body = [1] }, Stop),
    };

    private static readonly Dictionary<string, Func<ISubscriberGrain, RequestId, Task>> OfOwners = new()
    {
        ["SetProfile"] = (grain, id) => grain.SetProfileAsync(id, First, new SubscriberProfile { Email = "eve@example.org" }, Stop),
        ["DeleteAccount"] = (grain, _) => grain.DeleteAccountAsync(Stop),
        ["AddDevice"] = (grain, id) => grain.AddDeviceAsync(id, new DeviceId("new"), Stop),
        ["RevokeDevice"] = (grain, id) => grain.RevokeDeviceAsync(id, First, Stop),
        ["ReturnDevice"] = (grain, id) => grain.ReturnDeviceAsync(id, First, Stop),
        ["ReissueLink"] = (grain, _) => grain.ReissueLinkAsync(TimeSpan.FromDays(1), Stop),
        ["WithdrawLinks"] = (grain, _) => grain.WithdrawLinksAsync(withRecoveryCodes: true, Stop),
        ["Redeem"] = (grain, id) => grain.RedeemAsync(Secret, id, Stop),
        ["SignInByLink"] = (grain, id) => grain.SignInByLinkAsync(Secret, id, Stop),
        ["ClaimDeletions"] = (grain, id) => grain.ClaimDeletionsAsync(id, [1], Stop),
        ["ClaimRollback"] = (grain, id) => grain.ClaimRollbackAsync(id, Stop),
        ["Secure"] = (grain, id) => grain.SecureAsync(id, DeviceId.Administration, Stop),
    };

    // Their deciders may require more of the device that the call names.
    private static readonly Dictionary<string, Func<ISubscriberGrain, RequestId, Task>> OfDevices = new()
    {
        ["Change"] = (grain, id) => grain.ChangeAsync(Put(id), Stop),
        ["ChangeUpload"] = (grain, _) => grain.ChangeUploadAsync(new BeginUpload { Upload = new UploadId(First, "a") }, Stop),
        ["ChangeShared"] = (grain, id) => grain.ChangeSharedAsync(new SharePass(new ShareId(id.Value), Bob, id.Value, 1), Put(id), Stop),
        ["Restore"] = (grain, _) => grain.RestoreAsync(new RestoreRequest { Sequence = BeforeDeletion }, Stop),
        ["Undo"] = (grain, id) => grain.UndoAsync(new UndoRequest { Order = id, Spans = [new(BeforeDeletion + 1, BeforeDeletion + 1, null)] }, Stop),
        ["SettleDeletions"] = (grain, id) => grain.SettleDeletionsAsync(id, First, [1], isOnPurpose: true, Stop),
        ["Share"] = (grain, id) => grain.ShareAsync(id, First, new GiveShare(CollectionId.Calendar, Bob, ShareAccess.ReadWrite), Stop),
        ["ChangeFeeds"] = (grain, id) => grain.ChangeFeedsAsync(id, First, new EndCalendarLink(new string('a', 64)), Stop),
        ["ChangeScheduling"] = (grain, id) => grain.ChangeSchedulingAsync(id, First, new SetSchedulingOptions(SendsNothing: true, null), Stop),
        ["RegisterPush"] = (grain, _) => grain.RegisterPushAsync(NewRegistration(), Stop),
        ["UnregisterPush"] = (grain, id) => grain.UnregisterPushAsync(new PushId(id.Value), First, Stop),
        ["MakeLink"] = (grain, _) => grain.MakeLinkAsync(new LinkRequest(LinkPurpose.Phone, First), Stop),
        ["MakeRecoveryCodes"] = (grain, id) => grain.MakeRecoveryCodesAsync(First, id, Stop),
        ["SignOut"] = (grain, id) => grain.SignOutAsync(id, First, First, Stop),
        ["LetIn"] = (grain, id) => grain.LetInAsync(id, First, First, Stop),
        ["AddPhone"] = (grain, id) => grain.AddPhoneAsync(id, First, "Tablet", Stop),
        ["DismissRollback"] = (grain, id) => grain.DismissRollbackAsync(id.Value, First, Stop),
        ["ResumeListings"] = (grain, _) => grain.ResumeListingsAsync(default, First, Stop),
        ["DismissPhotoBackup"] = (grain, _) => grain.DismissPhotoBackupAsync(First, First, Stop),
        ["NoteRefusedUpload"] = (grain, _) => grain.NoteRefusedUploadAsync(new(First, CollectionId.Photos, new("a"), 1, RefusedFileReason.NoRoom), Stop),
        ["RememberBrowser"] = (grain, id) => grain.RememberBrowserAsync(id, First, 1, "Firefox", Stop),
        ["ForgetBrowser"] = (grain, id) => grain.ForgetBrowserAsync(id, First, Stop),
        ["EndSessions"] = (grain, _) => grain.EndSessionsAsync(First, 1, DateTimeOffset.MaxValue, Stop),
        ["ConfirmEmail"] = (grain, _) => grain.ConfirmEmailAsync(Secret, First, Stop),
        ["DismissWelcome"] = (grain, _) => grain.DismissWelcomeAsync(isDismissed: true, First, Stop),
    };

    private readonly CredentialWorld _world = new();

    public static TheoryData<string> OperatorCalls => [.. OfOperators.Keys];

    public static TheoryData<string> OwnerCalls => [.. OfOwners.Keys];

    public static TheoryData<string> SubscriberCalls => [.. OfOwners.Keys, .. OfDevices.Keys];

    /// <summary>The methods that commit for their caller. <see cref="ReadingCallsTests"/> has the others.</summary>
    internal static IEnumerable<string> Committing => [.. OfRecipients, .. OfGuests, .. OfOperators.Keys, .. OfOwners.Keys, .. OfDevices.Keys];

    private static CancellationToken Stop => CancellationToken.None;

    [Fact]
    public void Every_method_of_the_grain_is_read_only_or_listed() => Assert.Equal(
        typeof(ISubscriberGrain).GetInterfaces().Append(typeof(ISubscriberGrain)).SelectMany(type => type.GetMethods())
            .Where(method => !method.IsDefined(typeof(ReadOnlyAttribute))).Select(method => method.GetCustomAttribute<AliasAttribute>()!.Alias).Order(),
        WithoutEntry.Concat(Committing).Order());

    [Theory, MemberData(nameof(SubscriberCalls))]
    public Task Revoked_credential_changes_nothing(string method) => GrainScheduler.RunAsync(async () =>
    {
        await PrepareAsync();
        var phone = await _world.AddAsync(LinkPurpose.Phone);
        await _world.Ann.RevokeDeviceAsync(_world.NewId(), phone.Device, Stop);

        await AssertRefusedAsync(phone, OfOwners.GetValueOrDefault(method) ?? OfDevices[method], InvalidReason.CredentialRevoked);
    });

    [Theory, MemberData(nameof(SubscriberCalls))]
    public Task Another_subscriber_changes_nothing(string method) => GrainScheduler.RunAsync(async () =>
    {
        await PrepareAsync();

        await AssertRefusedAsync(await AddStrangerAsync(), OfOwners.GetValueOrDefault(method) ?? OfDevices[method], InvalidReason.NotAuthorized);
    });

    [Fact]
    public Task Another_subscriber_without_a_pass_cannot_write_in_the_own_name_either() => GrainScheduler.RunAsync(async () =>
    {
        await PrepareAsync();
        var eve = await AddStrangerAsync();

        await AssertRefusedAsync(
            eve, (grain, id) => grain.ChangeAsync(Put(id) with { Device = DeviceId.OfPerson(eve.Subscriber) }, Stop), InvalidReason.NotAuthorized);
    });

    [Theory, InlineData("MakeLink"), InlineData("MakeRecoveryCodes"), InlineData("SignOut"), InlineData("RememberBrowser"), InlineData("DismissRollback")]
    [InlineData("AddPhone"), InlineData("EndSessions")]
    public Task Phone_gains_no_rights_by_naming_an_owner(string method) => GrainScheduler.RunAsync(async () =>
    {
        await PrepareAsync();

        await AssertRefusedAsync(await _world.AddAsync(LinkPurpose.Phone), OfDevices[method], InvalidReason.NotAuthorized);
    });

    [Theory, MemberData(nameof(SubscriberCalls))]
    public Task Password_for_photos_changes_nothing_else(string method) => GrainScheduler.RunAsync(async () =>
    {
        await PrepareAsync();
        var (app, call) = (await _world.AddAsync(LinkPurpose.Phone, DeviceScope.EditPhotos), OfOwners.GetValueOrDefault(method) ?? OfDevices[method]);
        var before = await _world.SequenceAsync();

        // The message shows that the scope is the reason, and not the device that the call names.
        var refusal = await CallAsync(app, () => Assert.ThrowsAsync<InvalidException>(() => call(_world.Ann, _world.NewId())));

        Assert.Equal((InvalidReason.NotAuthorized, before), (refusal.Reason, await _world.SequenceAsync()));
        Assert.True(OfOwners.ContainsKey(method) || refusal.Message.Contains("photo", StringComparison.Ordinal), refusal.Message);
    });

    [Theory, MemberData(nameof(OwnerCalls))]
    public Task Phone_cannot_make_the_change_of_an_owner(string method) => GrainScheduler.RunAsync(async () =>
    {
        await PrepareAsync();

        await AssertRefusedAsync(await _world.AddAsync(LinkPurpose.Phone), OfOwners[method], InvalidReason.NotAuthorized);
    });

    [Theory, MemberData(nameof(OperatorCalls))]
    public Task Owner_cannot_make_the_change_of_an_operator(string method) =>
        GrainScheduler.RunAsync(async () => await AssertRefusedAsync(await PrepareAsync(), OfOperators[method], InvalidReason.NotAuthorized));

    private static ChangeRequest Put(RequestId id) => new() { RequestId = id, Device = First, Changes = [StateWorld.NewContact("eve")] };

    internal static PushRegistration NewRegistration() => new()
    {
        Device = First,
        Collection = CollectionId.Calendar,
        Address = "https://push.example.org/1",
        PublicKey = new byte[PushRegistration.PublicKeyLength],
        AuthSecret = new byte[PushRegistration.AuthSecretLength],
        SenderSecret = new byte[PushRegistration.SenderSecretLength],
    };

    // Leaves a deletion for the restores to reverse.
    private async Task<CallerCredential> PrepareAsync()
    {
        var owner = await _world.ProvisionAsync(_world.Ann);
        await _world.Ann.ChangeAsync(_world.NewRequest(StateWorld.NewContact("bob")), Stop);
        await _world.Ann.ChangeAsync(_world.NewRequest(new DeleteItem { Collection = CollectionId.Contacts, Name = new ItemName("bob") }), Stop);
        return owner;
    }

    private Task<CallerCredential> AddStrangerAsync()
    {
        var eve = _world.NewGrain(SubscriberId.Parse("eve"));
        _world.FindSubscriber = _ => eve;
        return _world.ProvisionAsync(eve);
    }

    private async Task AssertRefusedAsync(CallerCredential credential, Func<ISubscriberGrain, RequestId, Task> call, InvalidReason reason)
    {
        var before = await _world.SequenceAsync();

        Assert.Equal(reason, await RefusalAsync(credential, () => call(_world.Ann, _world.NewId())));

        Assert.Equal(before, await _world.SequenceAsync());
    }
}
