using Google.Protobuf.Reflection;
using OrleansPim.Contracts.Access;
using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Content;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Feeds;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Sharing;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Grains.Access;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;
using OrleansPim.Grains.Subscribers;
using OrleansPim.Replication.Regions;
using OrleansPim.TestKit;
using OrleansPim.Tests.Grains.Subscribers;
using static OrleansPim.Tests.Grains.Access.CredentialWorld;

namespace OrleansPim.Tests.Grains.Access;

/// <summary>Goal: after an account is secured, nothing from before gets in. Method: every stored field is listed, and every kind of access is tried.</summary>
public sealed class AccountSecuringTests
{
    private static readonly string SecretUrl = new('a', 64);
    private static readonly SubscriberId Eve = SubscriberId.Parse("eve");

    // A new field must be added to one of the two lists. If it gives access, AccountSecuring must end it.
    private static readonly string[] GivingAccess =
    [
        "access", "grants", "calendar_links", "links", "recovery_codes", "email_confirmation", "provider", "forwarding_secret",

        // Bound to the stamp of a device.
        "push_endpoints", "session_ends",
    ];

    private static readonly string[] Harmless =
    [
        "epoch", "created_unix_ms", "sequence", "former_lives", "recovery", "deletion", "profile", "born_unix_ms", "deletions_on_purpose", "share_links",
        "feeds", "push_secret", "rollback", "resync", "awaits_data", "terms", "has_ended_calendar_share", "listing_pause",
        "recovery_salt", "has_own_password", "signed_out", "failures", "claims", "recovery_maker", "recovery_maker_salt", "is_welcome_dismissed",
        "mail_generation", "recovery_mail_stamp", "typed_email", "email_confirmed_day", "operator_resumed_unix_seconds",

        // A guest's token opens only that guest's invitation.
        "sends_nothing", "shares_busy_time", "secret", "omits_notice_mails", "addresses", "token_members", "former_secret",
    ];

    private readonly CredentialWorld _world = new();

    private SubscriberGrain Ann => _world.Ann;

    private static CancellationToken Stop => CancellationToken.None;

    [Fact]
    public void Every_stored_field_is_known_to_give_access_or_not()
    {
        MessageDescriptor[] messages = [StoredSubscriber.Descriptor, StoredAccess.Descriptor, StoredSchedulingOptions.Descriptor];

        Assert.Empty(messages.SelectMany(message => message.Fields.InDeclarationOrder()).Select(field => field.Name).Except([.. GivingAccess, .. Harmless]));
    }

    [Fact]
    public void Every_kind_of_credential_ends_with_its_device_or_a_withdrawal() =>
        Assert.All(AccessTable.Rules, rule => Assert.NotEqual(AccessEvents.None, rule.EndsWith & (AccessEvents.Revoked | AccessEvents.SourceEnded
            | AccessEvents.Withdrawal)));

    [Theory, InlineData(true), InlineData(false)]
    public Task Nothing_from_before_gets_in(bool isByStaff) => RunAsync(async () =>
    {
        var ways = await OpenAllWaysAsync();
        foreach (var (name, works) in ways)
            Assert.True(await works(), name);
        _world.Cluster.Time.Advance(TimeSpan.FromSeconds(2));

        var password = isByStaff ? null : await SecureByLinkAsync();
        if (isByStaff)
            Assert.Null(await Ann.SecureAsync(_world.NewId(), DeviceId.Administration, Stop));

        foreach (var (name, works) in ways)
            Assert.False(await works(), name);
        var devices = (await Ann.GetAccessAsync(Stop)).Devices;
        Assert.Equal(isByStaff ? [] : [(password!.Device, true)], devices.Select(device => (device.Id, device.OwnsAccount)));
        Assert.Null((await Ann.SignInByProviderAsync(NewSignIn(), Stop)).Refusal);
    });

    [Fact]
    public Task Forwarding_address_ends() => RunAsync(() =>
    {
        var options = new StoredSchedulingOptions { ForwardingSecret = Google.Protobuf.ByteString.CopyFromUtf8("secret"), SendsNothing = true };
        var state = SubscriberState.Empty with { Scheduling = new StoredScheduling { Options = options } };

        var decision = AccountSecuring.Decide(state, _world.NewId(), DeviceId.Administration, _world.Cluster.Time.GetUtcNow());

        Assert.Equal(new StoredSchedulingOptions { SendsNothing = true }, decision.Mutations[^1].SchedulingChanged.Options);
        return Task.CompletedTask;
    });

    [Fact]
    public Task Account_that_was_never_linked_refuses_an_earlier_authentication() => RunAsync(async () =>
    {
        var earlier = NewSignIn();
        _world.Cluster.Time.Advance(TimeSpan.FromSeconds(2));

        await Ann.SecureAsync(_world.NewId(), DeviceId.Administration, Stop);

        Assert.Equal(ProviderRefusal.Outdated, (await Ann.SignInByProviderAsync(earlier, Stop)).Refusal);
    });

    [Fact]
    public Task Repeated_request_signs_nobody_out_who_has_signed_in_since() => RunAsync(async () =>
    {
        var request = _world.NewId();
        await Ann.SecureAsync(request, DeviceId.Administration, Stop);
        await Ann.SignInByProviderAsync(NewSignIn(), Stop);

        await _world.NewGrain(AnnId).SecureAsync(request, DeviceId.Administration, Stop);

        Assert.Single((await _world.NewGrain(AnnId).GetAccessAsync(Stop)).Devices);
    });

    [Fact]
    public Task Password_cannot_lock_its_holder_out_and_a_phone_cannot_take_the_account() => RunAsync(async () =>
    {
        var phone = await _world.AddAsync(LinkPurpose.Phone);
        var request = new LinkRequest(LinkPurpose.Account, phone.Device) { SecuresAccount = true };

        Assert.Equal(RefusalReason.NotAllowed, await Ann.SecureAsync(_world.NewId(), First, Stop));
        Assert.Equal(RefusalReason.NotAllowed, (await Ann.MakeLinkAsync(request, Stop)).Refusal);
        await Assert.ThrowsAsync<InvalidException>(() => Ann.MakeLinkAsync(request with { Purpose = LinkPurpose.Phone }, Stop));
    });

    [Fact]
    public Task Nothing_is_secured_before_the_upgrade_is_finalized() => RunAsync(async () =>
    {
        _world.Cluster.Regions.Format = FormatLevel.Version6;

        var refusal = await Assert.ThrowsAsync<InvalidException>(SecureByLinkAsync);

        Assert.Equal(InvalidReason.UpgradeNotFinalized, refusal.Reason);
    });

    [Theory, InlineData(false), InlineData(true)]
    public Task Undo_reinstates_devices_and_shares_unless_the_owner_has_signed_in_since(bool hasSignedIn) => RunAsync(async () =>
    {
        var ways = await OpenAllWaysAsync();
        var undo = new RevertAccess(_world.Cluster.Time.GetUtcNow(), Device: null) { IsSecuring = true };
        await Ann.SecureAsync(_world.NewId(), DeviceId.Administration, Stop);
        _world.Cluster.Time.Advance(TimeSpan.FromSeconds(2));
        await Ann.SecureAsync(_world.NewId(), DeviceId.Administration, Stop);
        if (hasSignedIn)
        {
            await Ann.SignInByProviderAsync(NewSignIn(), Stop);
            await Assert.ThrowsAsync<InvalidException>(() => Ann.ChangeAccountAsync(_world.NewId(), undo, Stop));
        }
        else
        {
            Assert.Equal(2, await Ann.ChangeAccountAsync(_world.NewId(), undo, Stop));
            Assert.Equal(0, await Ann.ChangeAccountAsync(_world.NewId(), undo, Stop));
        }

        Assert.Equal((!hasSignedIn, !hasSignedIn), (await ways["phone password"](), await ways["share"]()));
        Assert.False(await ways["secret URL"]());
    });

    [Theory, InlineData(1, false), InlineData(30, true)]
    public Task Desk_mails_an_owners_link_only_to_an_address_that_was_confirmed_long_before(int days, bool isTrusted) => RunAsync(async () =>
    {
        const string Address = "ann@example.org";
        await Ann.SetProfileAsync(_world.NewId(), First, new SubscriberProfile { Email = Address }, Stop);
        var confirmation = await Ann.MakeLinkAsync(new LinkRequest(LinkPurpose.ConfirmEmail, First) { Email = Address }, Stop);
        Assert.True(await Ann.ConfirmEmailAsync(confirmation.Link!.Secret, First, Stop));
        _world.Cluster.Time.Advance(TimeSpan.FromDays(days));
        await Ann.SecureAsync(_world.NewId(), DeviceId.Administration, Stop);

        var mailed = await Ann.MakeLinkAsync(new LinkRequest(LinkPurpose.Account, DeviceId.Administration) { Email = Address }, Stop);
        if (mailed.Link is { } link)
            await Ann.RedeemAsync(link.Secret, _world.NewId(), Stop);

        Assert.Equal(isTrusted ? [true] : [], (await Ann.GetAccessAsync(Stop)).Devices.Select(device => device.OwnsAccount));
    });

    [Fact]
    public Task Repeated_addition_of_a_phone_returns_its_password_until_it_is_signed_out() => RunAsync(async () =>
    {
        var attempt = _world.NewId();
        var first = await Ann.AddPhoneAsync(attempt, First, "Tablet", Stop);
        _world.Cluster.Time.Advance(TimeSpan.FromDays(1));

        Assert.Equal(first.Credential!.Password, (await Ann.AddPhoneAsync(attempt, First, "Tablet", Stop)).Credential!.Password);
        Assert.Equal([true, false], (await Ann.GetAccessAsync(Stop)).Devices.Select(device => device.OwnsAccount));
        await Ann.RevokeDeviceAsync(_world.NewId(), first.Credential.Device, Stop);
        Assert.Equal(RefusalReason.PreconditionFailed, (await Ann.AddPhoneAsync(attempt, First, "Tablet", Stop)).Refusal);
    });

    private ProviderSignIn NewSignIn() => new("https://login.example", "ann", _world.Cluster.Time.GetUtcNow(), _world.Cluster.Time.GetUtcNow());

    private async Task<DeviceCredential> SecureByLinkAsync()
    {
        var link = (await Ann.MakeLinkAsync(new LinkRequest(LinkPurpose.Account, First) { SecuresAccount = true }, Stop)).Link!;
        return (await Ann.RedeemAsync(link.Secret, _world.NewId(), Stop)).Credential!;
    }

    private async Task<Dictionary<string, Func<Task<bool>>>> OpenAllWaysAsync()
    {
        var authentication = NewSignIn();
        await Ann.SignInByProviderAsync(authentication, Stop);
        var phone = (await Ann.AddPhoneAsync(_world.NewId(), First, "Thief", Stop)).Credential!;
        var ownLink = (await Ann.MakeLinkAsync(new LinkRequest(LinkPurpose.Phone, phone.Device), Stop)).Link!;
        var staffLink = (await Ann.MakeLinkAsync(new LinkRequest(LinkPurpose.Account, DeviceId.Administration), Stop)).Link!;
        await Ann.MakeRecoveryCodesAsync(First, _world.NewId(), Stop);
        await Ann.RememberBrowserAsync(_world.NewId(), First, (await CredentialAsync(Ann, First)).Stamp, "Firefox", Stop);
        await Ann.ShareAsync(_world.NewId(), phone.Device, new GiveShare(CollectionId.Contacts, Eve, ShareAccess.Read), Stop);
        await Ann.ChangeFeedsAsync(_world.NewId(), phone.Device, new MakeCalendarLink(SecretUrl, CollectionId.Calendar, "x", ShowsDetails: true), Stop);
        var upload = new BeginUpload { Upload = new UploadId(phone.Device, "a"), Folder = CollectionId.Photos, Name = new ItemName("a.mp4"), Length = 100_000 };
        await Ann.ChangeUploadAsync(upload, Stop);
        return new Dictionary<string, Func<Task<bool>>>
        {
            ["phone password"] = async () => (await Ann.AuthenticateAsync(phone.Password, Stop)).Device is not null,
            ["owner's password"] = async () => (await InfoAsync()).Devices.Any(device => device.Id == First),
            ["link of a device"] = async () => await Ann.FindLinkAsync(ownLink.Secret, Stop) is not null,
            ["link of staff"] = async () => await Ann.FindLinkAsync(staffLink.Secret, Stop) is not null,
            ["recovery codes"] = async () => (await Ann.GetAccessAsync(Stop)).RecoveryCodes > 0,
            ["remembered browser"] = async () => (await InfoAsync()).SignIn!.Browsers.Count > 0,
            ["authentication at the provider"] = async () => (await Ann.SignInByProviderAsync(authentication, Stop)).Refusal is null,
            ["share"] = async () => (await InfoAsync()).Shares!.Grants.Single().Standing == ShareStanding.Open,
            ["secret URL"] = async () => await Ann.OpenCalendarLinkAsync(SecretUrl, Stop) is not null,
            ["upload"] = async () => (await new SubscriberWorld(_world.Cluster).InspectAsync()).Uploads.Count > 0,
        };
    }

    private Task<SubscriberInfo> InfoAsync() => Ann.GetInfoAsync(ReadConsistency.Linearizable, Stop);

    private Task RunAsync(Func<Task> test) => GrainScheduler.RunAsync(async () =>
    {
        await _world.ProvisionAsync(Ann);
        await test();
    });
}
