using OrleansPim.Contracts.Access;
using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Content;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Feeds;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Sharing;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Grains.Access;
using OrleansPim.Grains.Sharing;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;
using OrleansPim.Grains.Subscribers;
using OrleansPim.Replication.Regions;
using OrleansPim.TestKit;
using OrleansPim.Tests.Grains.Subscribers;
using static OrleansPim.Tests.Grains.Access.CredentialWorld;

namespace OrleansPim.Tests.Grains.Access;

/// <summary>Goal: after an account is secured, nothing from before gets in. Method: every kind of access is tried.</summary>
public sealed class AccountSecuringTests
{
    private const string Hers = "ann@example.org", Thiefs = "eve@example.org";

    private static readonly string SecretUrl = new('a', 64);
    private static readonly SubscriberId Eve = SubscriberId.Parse("eve");

    private readonly CredentialWorld _world = new();

    private SubscriberGrain Ann => _world.Ann;

    private static CancellationToken Stop => CancellationToken.None;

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
        Assert.Equal(ProviderRefusal.OtherIdentity, await SignInAsync("ann"));
        Assert.Null(await SignInAsync("customer"));
    });

    [Fact]
    public Task Forwarding_address_and_sharing_of_busy_times_end() => RunAsync(() =>
    {
        var options = new StoredSchedulingOptions { ForwardingSecret = Google.Protobuf.ByteString.CopyFromUtf8("secret"), SendsNothing = true };
        options.SharesBusyTime = true;
        var now = _world.Cluster.Time.GetUtcNow();
        var state = SubscriberState.Empty with { Scheduling = new StoredScheduling { Options = options } };

        var decision = AccountSecuring.Decide(state, _world.NewId(), DeviceId.Administration, now, now);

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
            await SignInAsync("customer");
            await Assert.ThrowsAsync<InvalidException>(() => Ann.ChangeAccountAsync(_world.NewId(), undo, Stop));
        }
        else
        {
            Assert.Equal(2, await Ann.ChangeAccountAsync(_world.NewId(), undo, Stop));
            Assert.Equal(0, await Ann.ChangeAccountAsync(_world.NewId(), undo, Stop));
        }

        foreach (var name in (string[])["phone password", "share", "received share", "default calendar", "address", "link to the provider"])
            Assert.True(await ways[name]() != hasSignedIn, name);
        Assert.False(await ways["secret URL"]());
    });

    [Theory, InlineData(1, false), InlineData(30, true)]
    public Task Desk_mails_an_owners_link_only_to_an_address_that_was_confirmed_long_before(int days, bool isTrusted) => RunAsync(async () =>
    {
        await SetAddressAsync(First, Hers);
        await ConfirmAsync(Hers);
        _world.Cluster.Time.Advance(TimeSpan.FromDays(days));
        await SecureAsync();

        Assert.Equal(isTrusted, await MailedLinkOwnsAsync(Hers));
        Assert.Equal(isTrusted ? 1 : 0, (await Ann.GetAccessAsync(Stop)).Devices.Count);
    });

    [Theory]
    [InlineData("replaces"), InlineData("confirms"), InlineData("removes"), InlineData("retypes"), InlineData("staff retype"), InlineData("deletes")]
    public Task Last_trusted_address_returns_and_its_link_owns_the_account(string move) => GrainScheduler.RunAsync(async () =>
    {
        await Ann.ProvisionAsync(new ProvisionRequest { RequestId = _world.NewId(), Device = First, Profile = new() { Email = Hers } }, Stop);
        await SetAddressAsync(First, Thiefs);
        await (move switch
        {
            "confirms" => ConfirmAsync(Thiefs),
            "removes" => SetAddressAsync(First, null),
            "retypes" => SetAddressAsync(First, Hers),
            "staff retype" => SetAddressAsync(DeviceId.Administration, Hers),
            "deletes" => Ann.DeleteAccountAsync(Stop),
            _ => SetAddressAsync(First, "other@example.org"),
        });

        await SecureAsync();
        if (move == "deletes")
            await Ann.ReturnAccountAsync(Stop);

        Assert.Empty((await InfoAsync()).Devices);
        Assert.True(await MailedLinkOwnsAsync(Hers));
    });

    [Theory, InlineData(89, Hers), InlineData(90, Thiefs)]
    public Task Established_address_returns_until_its_mailbox_may_be_another_persons(int days, string? expected) => RunAsync(async () =>
    {
        await EstablishAsync(Hers);
        await SetAddressAsync(First, Thiefs);
        _world.Cluster.Time.Advance(TimeSpan.FromDays(days));

        await SecureAsync();

        Assert.Equal(expected, (await InfoAsync()).Profile?.Email);
    });

    [Theory]
    [InlineData("password", true), InlineData("password", false), InlineData("revocation", false), InlineData("code", false), InlineData("again", true)]
    public Task Established_address_stays_trusted_when_its_confirmation_ends(string end, bool isReplaced) => RunAsync(async () =>
    {
        await EstablishAsync(Hers);
        await (end switch
        {
            "password" => _world.AddAsync(LinkPurpose.Account),
            "revocation" => Ann.RevokeDeviceAsync(_world.NewId(), First, Stop),
            "code" => Ann.RedeemAsync((await Ann.MakeRecoveryCodesAsync(First, _world.NewId(), Stop))[0], _world.NewId(), Stop),
            _ => ConfirmAsync(Hers),
        });
        if (end != "again")
            _world.Cluster.Time.Advance(TrustedAddress.Retention);
        if (isReplaced)
            await SetAddressAsync((await InfoAsync()).Devices.First(device => device.OwnsAccount).Id, Thiefs);

        await SecureAsync();

        Assert.True(await MailedLinkOwnsAsync(Hers));
    });

    [Theory, InlineData(29, null), InlineData(30, Hers)]
    public Task Address_that_was_never_trusted_is_removed_only_while_it_is_recent(int days, string? expected) => RunAsync(async () =>
    {
        await SetAddressAsync(First, Hers);
        _world.Cluster.Time.Advance(TimeSpan.FromDays(days));

        await SecureAsync();

        Assert.Equal(expected, (await InfoAsync()).Profile?.Email);
        Assert.False(await MailedLinkOwnsAsync(Hers));
    });

    [Fact]
    public Task Owner_keeps_the_present_address_and_a_thief_gains_nothing_by_that() => RunAsync(async () =>
    {
        await EstablishAsync(Hers);
        await SetAddressAsync(First, Thiefs);
        Assert.Equal(Hers, (await Ann.GetAccessAsync(Stop)).ReturningEmail);

        var made = await Ann.MakeLinkAsync(new LinkRequest(LinkPurpose.Account, First) { SecuresAccount = true, KeepsEmail = true }, Stop);
        await Ann.RedeemAsync(made.Link!.Secret, _world.NewId(), Stop);

        Assert.Equal(Thiefs, (await InfoAsync()).Profile?.Email);
        await SecureAsync();
        Assert.True(await MailedLinkOwnsAsync(Hers));
    });

    [Fact]
    public Task Retried_redemption_updates_the_copies_of_the_profile() => RunAsync(async () =>
    {
        var (world, attempt, calls) = (new SubscriberWorld(_world.Cluster), _world.NewId(), 0);
        var made = await Ann.MakeLinkAsync(new LinkRequest(LinkPurpose.Account, First) { SecuresAccount = true }, Stop);
        var access = new AccountAccess(
            world.Ledger, world.Changes, new DeviceLogins(_world.Cluster.Time),
            _ => ++calls == 1 ? Task.FromException(new UnavailableException("The index is away.")) : Task.CompletedTask);

        await Assert.ThrowsAsync<UnavailableException>(() => access.RedeemAsync(world.Announced, made.Link!.Secret, attempt, Stop));
        var retried = await access.RedeemAsync(world.Announced, made.Link!.Secret, attempt, Stop);

        Assert.Equal((true, 2), (retried.Credential is not null, calls));
    });

    [Fact]
    public Task Note_of_a_deleted_account_has_no_trusted_address_before_or_after_securing() => RunAsync(async () =>
    {
        await EstablishAsync(Hers);
        await SetAddressAsync(First, Thiefs);
        await Ann.DeleteAccountAsync(Stop);
        var expected = new StoredProfile { Deleted = new StoredProfile { Email = Thiefs } };
        Assert.Equal(expected, await ReadNoteAsync());

        await SecureAsync();

        Assert.Equal(expected, await ReadNoteAsync());

        async Task<StoredProfile> ReadNoteAsync() =>
            StoredProfile.Parser.ParseFrom(StoredProfiles.NoteOf(await new SubscriberWorld(_world.Cluster).InspectAsync(), isEmailConfirmed: null));
    });

    [Fact]
    public void Paused_share_is_shown_and_outlasts_the_invitations_of_strangers()
    {
        var record = new StoredSubscriber { ShareLinks = { NewMount(ShareState.Accepted, 1) } };
        var paused = record.ShareLinks[0];
        paused.IsDismissed = true;

        DataRoutes.Close(record);
        record.ShareLinks.AddRange(Enumerable.Range(2, SharingInfo.MaximumLinks).Select(time => NewMount(ShareState.Invited, time)));
        var refusal = new LinkEdits(record, new EntryStamp(1, 1)).Dismiss(StoredShares.ToId(record.ShareLinks[^1].Id));

        Assert.Null(refusal);
        Assert.Equal((SharingInfo.MaximumLinks, paused, false), (record.ShareLinks.Count, record.ShareLinks[0], paused.IsDismissed));

        StoredShareLink NewMount(ShareState state, long time) =>
            new() { Id = Google.Protobuf.ByteString.CopyFrom(_world.Cluster.Ids.NextId().ToByteArray()), State = (int)state, ChangedUnixMs = time };
    }

    [Theory, InlineData(false), InlineData(true)]
    public Task Subject_that_is_the_number_stays_refused_until_staff_admit_it(bool isId) => RunAsync(async () =>
    {
        const string Number = "491712345678";
        var grain = isId ? _world.NewGrain(SubscriberId.Parse(Number)) : Ann;
        if (isId)
            await _world.ProvisionAsync(grain);
        else
            await grain.ChangeAccountAsync(_world.NewId(), new SetNumber(Number, FormerHolder: null), Stop);
        Assert.Null(await SignInByNumberAsync());

        await grain.SecureAsync(_world.NewId(), DeviceId.Administration, Stop);
        Assert.Equal(ProviderRefusal.OtherIdentity, await SignInByNumberAsync());
        await grain.ChangeAccountAsync(_world.NewId(), new AdmitIdentity((await grain.GetAccessAsync(Stop)).Provider!.Refused[0].Key), Stop);
        Assert.Null(await SignInByNumberAsync());
        await grain.ChangeAccountAsync(_world.NewId(), new BlockProvider(IsBlocked: true), Stop);

        Assert.Equal(ProviderRefusal.OtherIdentity, await SignInByNumberAsync());

        async Task<ProviderRefusal?> SignInByNumberAsync()
        {
            _world.Cluster.Time.Advance(TimeSpan.FromSeconds(2));
            return (await grain.SignInByProviderAsync(NewSignIn() with { Subject = $"+{Number}" }, Stop)).Refusal;
        }
    });

    [Theory, InlineData(false), InlineData(true)]
    public Task Old_link_of_version_7_stays_without_its_device(bool isDeleted) => RunAsync(async () =>
    {
        _world.Cluster.Regions.Format = FormatLevel.Version7;
        await SignInAsync("customer");
        _world.Cluster.Regions.Format = FormatLevel.Newest;
        _world.Cluster.Time.Advance(TimeSpan.FromDays(MailedLinks.EstablishedDays));
        if (isDeleted)
            await Ann.DeleteAccountAsync(Stop);
        else
            await Ann.RevokeDeviceAsync(_world.NewId(), DeviceId.Provider, Stop);

        await SecureAsync();
        if (isDeleted)
            await Ann.ReturnAccountAsync(Stop);
        Assert.Null(await SignInAsync("customer"));
        await SecureAsync();

        Assert.Equal((ProviderRefusal.OtherIdentity, null), (await SignInAsync("thief"), await SignInAsync("customer")));
    });

    [Fact]
    public Task Address_that_staff_entered_stays_and_gives_no_ownership() => RunAsync(async () =>
    {
        await EstablishAsync(Hers);
        await SetAddressAsync(DeviceId.Administration, "new@example.org");

        await SecureAsync();

        Assert.Equal("new@example.org", (await InfoAsync()).Profile?.Email);
        Assert.False(await MailedLinkOwnsAsync("new@example.org"));
    });

    [Fact]
    public Task Deleted_account_that_is_secured_returns_without_a_way_in() => RunAsync(async () =>
    {
        var ways = await OpenAllWaysAsync();
        _world.Cluster.Time.Advance(TimeSpan.FromSeconds(2));
        await Ann.DeleteAccountAsync(Stop);

        await SecureAsync();
        await Ann.ReturnAccountAsync(Stop);

        foreach (var (name, works) in ways)
            Assert.False(await works(), name);
        Assert.Equal(RefusalReason.NotAllowed, (await Ann.ReissueLinkAsync(TimeSpan.FromDays(1), Stop)).Refusal);
    });

    [Theory, InlineData(false), InlineData(true)]
    public Task Established_link_stays_and_refuses_the_thief(bool isOfVersion7) => RunAsync(async () =>
    {
        _world.Cluster.Regions.Format = isOfVersion7 ? FormatLevel.Version7 : FormatLevel.Newest;
        await SignInAsync("customer");
        _world.Cluster.Regions.Format = FormatLevel.Newest;
        _world.Cluster.Time.Advance(TimeSpan.FromDays(MailedLinks.EstablishedDays));

        await SecureAsync();
        await SecureAsync();

        Assert.Equal((ProviderRefusal.OtherIdentity, null), (await SignInAsync("thief"), await SignInAsync("customer")));
    });

    [Fact]
    public Task Staff_refuse_a_thief_who_linked_long_ago_and_admit_the_customer_whom_he_locked_out() => RunAsync(async () =>
    {
        await SignInAsync("customer");
        await SecureByLinkAsync();
        await SignInAsync("thief");
        _world.Cluster.Time.Advance(TimeSpan.FromDays(MailedLinks.EstablishedDays));

        await Ann.ChangeAccountAsync(_world.NewId(), new RefuseIdentity(), Stop);
        await SecureAsync();
        Assert.Equal(ProviderRefusal.OtherIdentity, await SignInAsync("customer"));
        await Ann.ChangeAccountAsync(_world.NewId(), new AdmitIdentity((await Ann.GetAccessAsync(Stop)).Provider!.Refused[0].Key), Stop);

        Assert.Equal((ProviderRefusal.OtherIdentity, null), (await SignInAsync("thief"), await SignInAsync("customer")));
    });

    [Fact]
    public Task Blocked_provider_refuses_a_thief_who_still_has_the_number_and_later_his_old_tokens() => RunAsync(async () =>
    {
        await Ann.ChangeAccountAsync(_world.NewId(), new BlockProvider(IsBlocked: true), Stop);
        await SecureAsync();

        Assert.Equal(ProviderRefusal.OtherIdentity, await SignInAsync("thief"));
        var kept = NewSignIn();
        _world.Cluster.Time.Advance(TimeSpan.FromSeconds(2));
        await Ann.ChangeAccountAsync(_world.NewId(), new BlockProvider(IsBlocked: false), Stop);

        Assert.Equal(ProviderRefusal.Outdated, (await Ann.SignInByProviderAsync(kept, Stop)).Refusal);
        Assert.Null(await SignInAsync("customer"));
    });

    [Fact]
    public Task Changes_of_the_thief_are_listed_and_many_of_one_kind_hide_no_other() => RunAsync(async () =>
    {
        await OpenAllWaysAsync();
        for (var count = 0; count <= AccessChange.MaximumOfKind; count++)
            await Ann.SetProfileAsync(_world.NewId(), First, new SubscriberProfile { Name = $"Eve {count}", Email = Thiefs }, Stop);
        await SecureAsync();

        var changes = (await Ann.GetAccessChangesAsync(Stop)).ToLookup(change => change.Kind == AccessChangeKind.Name);

        Assert.Equal((AccessChange.MaximumOfKind, "Eve 19", "Eve 20"), (changes[true].Count(), changes[true].First().Before, changes[true].First().After));
        Assert.Equal(
            ["Email ", "Secured ", "ShareAccepted eve", $"Email {Thiefs}", "ShareGiven eve", "Device Thief", "ProviderLinked ", "Device first"],
            changes[false].Select(change => $"{change.Kind} {change.After}"));
        Assert.Equal("Eve 0", changes[true].Last().After);

        _world.Cluster.Time.Advance(TimeSpan.FromDays(AccessChange.Days + 1));
        await Ann.SetProfileAsync(_world.NewId(), DeviceId.Administration, new SubscriberProfile { Name = "Ann" }, Stop);
        Assert.Equal("Eve 20", Assert.Single(await Ann.GetAccessChangesAsync(Stop)).Before);
    });

    // Version 0.7.0 may still run, compares its own decisions with these, and would ignore the new fields.
    [Fact]
    public Task Securing_is_that_of_version_7_until_the_upgrade_is_finalized() => RunAsync(async () =>
    {
        _world.Cluster.Regions.Format = FormatLevel.Version7;
        await EstablishAsync(Hers);
        var ways = await OpenAllWaysAsync();

        await SecureAsync();

        foreach (var name in (string[])["link to the provider", "address", "received share", "default calendar", "push"])
            Assert.True(await ways[name](), name);
        var stored = (await new SubscriberWorld(_world.Cluster).InspectAsync()).Stored;
        Assert.Equal((null, 0), (stored.Profile.TrustedEmail, stored.Access.Provider.LinkedUnixMs));
        await Assert.ThrowsAsync<InvalidException>(() => Ann.ChangeAccountAsync(_world.NewId(), new RefuseIdentity(), Stop));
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
        await Ann.RegisterPushAsync(ChangingCallsTests.NewRegistration() with { Device = phone.Device }, Stop);
        await SetAddressAsync(First, Thiefs);
        await ReceiveDefaultCalendarAsync(phone.Device);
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
            ["push"] = async () => (await new SubscriberWorld(_world.Cluster).InspectAsync()).Stored.PushEndpoints.Count > 0,
            ["link to the provider"] = async () => (await InfoAsync()).SignIn!.ProviderIdentity == authentication.GetIdentity(),
            ["address"] = async () => (await InfoAsync()).Profile?.Email == Thiefs,
            ["received share"] = async () => (await InfoAsync()).Shares!.Links.Single().State == ShareState.Accepted,
            ["default calendar"] = async () => EventDefaults.Of(await InfoAsync()).Calendar != CollectionId.Calendar,
        };
    }

    private async Task ReceiveDefaultCalendarAsync(DeviceId by)
    {
        var eve = _world.NewGrain(Eve);
        await _world.ProvisionAsync(eve);
        var offer = (await eve.ShareAsync(_world.NewId(), First, new GiveShare(CollectionId.Calendar, AnnId, ShareAccess.ReadWrite), Stop)).Offer!;
        await Ann.ShareAsync(_world.NewId(), DeviceId.OfPerson(Eve), new OfferLink(offer), Stop);
        await Ann.ShareAsync(_world.NewId(), by, new MoveLink(offer.Id, ShareState.Accepted), Stop);
        await Ann.ChangeAsync(_world.NewRequest(new EventDefaults(offer.Address, null).ToChange(EventDefaults.Read(null))!), Stop);
    }

    private async Task<ProviderRefusal?> SignInAsync(string subject)
    {
        _world.Cluster.Time.Advance(TimeSpan.FromSeconds(2));
        return (await Ann.SignInByProviderAsync(NewSignIn() with { Subject = subject }, Stop)).Refusal;
    }

    private Task<RefusalReason?> SecureAsync() => Ann.SecureAsync(_world.NewId(), DeviceId.Administration, Stop);

    private Task SetAddressAsync(DeviceId by, string? address) => Ann.SetProfileAsync(_world.NewId(), by, new SubscriberProfile { Email = address }, Stop);

    private async Task ConfirmAsync(string address)
    {
        var confirmation = await Ann.MakeLinkAsync(new LinkRequest(LinkPurpose.ConfirmEmail, First) { Email = address }, Stop);
        Assert.True(await Ann.ConfirmEmailAsync(confirmation.Link!.Secret, First, Stop));
    }

    private async Task EstablishAsync(string address)
    {
        await SetAddressAsync(First, address);
        await ConfirmAsync(address);
        _world.Cluster.Time.Advance(TimeSpan.FromDays(MailedLinks.EstablishedDays));
    }

    private async Task<bool> MailedLinkOwnsAsync(string address)
    {
        var mailed = await Ann.MakeLinkAsync(new LinkRequest(LinkPurpose.Account, DeviceId.Administration) { Email = address }, Stop);
        if (mailed.Link is { } link)
            await Ann.RedeemAsync(link.Secret, _world.NewId(), Stop);
        return (await Ann.GetAccessAsync(Stop)).Devices.Any(device => device.OwnsAccount);
    }

    private Task<SubscriberInfo> InfoAsync() => Ann.GetInfoAsync(ReadConsistency.Linearizable, Stop);

    private Task RunAsync(Func<Task> test) => GrainScheduler.RunAsync(async () =>
    {
        await _world.ProvisionAsync(Ann);
        await test();
    });
}
