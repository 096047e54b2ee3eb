using OrleansPim.Contracts.Access;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Grains.Access;
using OrleansPim.Grains.Accounts;
using OrleansPim.Grains.Loss;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;
using OrleansPim.TestKit.Regions;
using OrleansPim.TestKit.Simulation;
using static OrleansPim.Grains.State.CredentialKind;

namespace OrleansPim.Tests.Grains.Access;

/// <summary>Owners, phones, staff and mailboxes that act on one account at random, with working and with ended credentials.</summary>
internal sealed class AccessPlay(int seed)
{
    private const string Provisioned = "ann@example.org";

    private static readonly string[] Addresses = [Provisioned, "new@example.org", "mistyped@example.org"];
    private static readonly CredentialKind[] Passwords = [InitialPassword, AccountPassword, PhonePassword, StaffPassword, ProviderDevice];
    private static readonly DeviceId Staff = DeviceId.Administration;

    private readonly AccessWorld _world = new(new SimulatedCluster(3, seed));
    private readonly SeededRandom _random = new((ulong)seed);
    private SubscriberState _state = SubscriberState.Empty;

    public AccessModel Model { get; } = new();

    private static CancellationToken Stop => CancellationToken.None;

    private DateTimeOffset Now => _world.Subscriber.Cluster.Time.GetUtcNow();

    private string? Address => StoredProfiles.Of(_state).Email;

    private Issued? Confirmed => Model.All.LastOrDefault(one => one is { Kind: ConfirmedAddress, Rights: not null });

    public async Task RunAsync(int steps)
    {
        var request = new ProvisionRequest { RequestId = _world.NewRequest(), Device = AccessWorld.First, Profile = new() { Email = Provisioned } };
        var created = await _world.Subscriber.Provisioning.RunAsync(request, Stop);
        await IssueAsync(Password(InitialPassword, created.Credential!.Password, []), Rights.Owner);

        // A phone beside an initial password that still owns the account: random steps soon end that state.
        await IssueAsync(Password(PhonePassword, (await _world.AddAsync()).Password, []), Rights.Owner);
        _state = await _world.StateAsync();
        await SignInAsync(Model.All[^1]);
        (int Weight, Func<Task> Run)[] actions =
        [
            (5, () => SignInAsync(Pick(Passwords))), (5, () => RedeemAsync(Pick(_random.Pick([PhoneLink, AccountLink, AccountLink, RecoveryCode])))),
            (3, AskForLinkAsync), (2, MakeCodesAsync), (2, RememberAsync), (1, ForgetAsync), (2, SignOutAsync), (1, ReinstateAsync), (2, ChangeAddressAsync),
            (6, ConfirmAsync), (6, AskForSignInAsync), (3, SignInByMailAsync), (3, HelpAsync), (1, AddPhoneByStaffAsync), (3, DisruptAsync),
            (1, SignInByProviderAsync),
        ];
        var weighted = actions.SelectMany(action => Enumerable.Repeat(action.Run, action.Weight)).ToList();
        for (var step = 0; step < steps; step++)
        {
            try
            {
                await _random.Pick(weighted)();
            }
            catch (InvalidException refusal) when (refusal.Reason is InvalidReason.CredentialRevoked or InvalidReason.NotAuthorized)
            {
                // The check below shows whether the refused request has changed anything.
            }

            Model.Check(_state = await _world.StateAsync());
        }
    }

    private static Rights? RightsOf(DeviceInfo? device) => device is null ? null : device.OwnsAccount ? Rights.Owner : Rights.Data;

    private static StoredDevice? FindDevice(SubscriberState state, string secret) => FindDevice([.. state.Devices.Values], secret);

    // The provider device has no password, nor has the account's device after a reset, so the hash stands for one.
    private static StoredDevice? FindDevice(List<StoredDevice> devices, string secret) =>
        devices.Find(device => device.Hash.ToBase64() == secret) ?? AppPassword.Find(devices, secret);

    private static Issued Password(CredentialKind kind, string text, List<Issued> sources)
    {
        object? searchedDevices = null;
        StoredDevice? found = null;
        return new Issued(kind, Probe) { Secret = text, Sources = sources, IsOfStaff = kind == StaffPassword };

        // A search hashes the password for every device, and most steps leave the immutable list of devices as it is.
        Rights? Probe(SubscriberState state)
        {
            if (!ReferenceEquals(searchedDevices, state.Devices))
                found = FindDevice(state, text);
            searchedDevices = state.Devices;
            return found is null ? null : RightsOf(state.Describe(found));
        }
    }

    private static Issued Derived(CredentialKind kind, Issued parent, Func<SubscriberState, Rights?> probe, string secret, CallerCredential? caller = null) =>
        new(kind, probe) { Secret = secret, Caller = caller, Sources = [.. parent.Sources], IsByMail = parent.IsByMail, IsOfStaff = parent.IsOfStaff };

    // Usually a working one, and often one of the strongest.
    private Issued? Pick(params CredentialKind[] kinds)
    {
        var least = _random.Pick<Rights?>([null, Rights.None, Rights.None, Rights.Owner, Rights.Owner]);
        var all = Model.All.Where(one => kinds.Contains(one.Kind) && !one.IsSuperseded).ToList();
        var wanted = all.Where(one => least is null || one.Rights >= least).ToList();
        return all.Count == 0 ? null : _random.Pick(wanted.Count > 0 ? wanted : all);
    }

    // Announces the credential for the rest of the calling method.
    private Issued? Act()
    {
        var session = Pick(Session, MailSession, CredentialKind.RememberedBrowser);

        // Only a gateway checks a cookie's lifetime.
        if (session is not null && session.EndedBy.HasFlag(AccessEvents.Expiry))
            return null;
        session?.Caller!.Announce();
        return session;
    }

    private DeviceInfo? DeviceOf(Issued password) => FindDevice(_state, password.Secret) is { } found ? _state.Describe(found) : null;

    private Issued PasswordOf(DeviceId device) => Model.All.Single(one => Passwords.Contains(one.Kind) && !one.IsSuperseded && DeviceOf(one)?.Id == device);

    // A gateway checks a session against the subscriber's information, and the grain against its state.
    private Func<SubscriberState, Rights?> ProbeOf(CallerCredential caller) => state =>
    {
        var info = StateReads.Describe(state, caller.Subscriber, 0) with { SignIn = PortalLinks.Describe(state, Now) };
        var isExpired = caller.Browser is not null && info.SignIn.Browsers.All(browser => browser.Id != caller.Browser);
        Assert.True(isExpired || caller.IsValidIn(info) == state.FindDevice(caller) is not null, "The gateway and the grain disagree about a session.");
        return caller.IsValidIn(info) ? RightsOf(state.FindDevice(caller)) : null;
    };

    private Func<SubscriberState, Rights?> ProbeOf(string secret) => state =>
        RedemptionDecider.Decide(state, RecoveryCodes.Read(secret), AppPassword.Generate(_world.Subscriber.Cluster.Ids), Now, securesAll: true)
            .Content is { } entry
            ? RightsOf(EntryContent.Parser.ParseFrom(entry.Span).Mutations.Single(mutation => mutation.DeviceAdded is not null).DeviceAdded.Device.ToInfo())
            : null;

    private async Task IssueAsync(Issued credential, Rights? ofIssuer) => Model.Issue(credential, ofIssuer, await _world.StateAsync());

    private Task<T> CommitAsync<T>(Func<SubscriberState, DateTimeOffset, Decision<T>> decide) =>
        _world.Subscriber.Changes.RunAsync(_world.Subscriber.Announced, _world.NewRequest(), Staff, decide, Stop);

    private async Task SignInAsync(Issued? password)
    {
        if (password is null || DeviceOf(password) is not { } device)
            return;
        var caller = new CallerCredential(_world.Subscriber.Ledger.Id, device.Id, device.Stamp);
        await IssueAsync(new Issued(Session, ProbeOf(caller)) { Caller = caller, Sources = [password], IsOfStaff = password.IsOfStaff }, password.Rights);
    }

    private async Task SignInByProviderAsync()
    {
        var request = new ProviderSignIn("https://login.example", "ann", Now, Now.AddSeconds(1));
        if (_random.Next(3) == 0)
        {
            if ((await _world.Access.Provider.RunAsync(request with { DeviceName = "App", Attempt = _world.NewRequest() }, Stop)).Credential is { } app)
                await IssueAsync(Password(PhonePassword, app.Password, []), Rights.Data);
        }
        else if (_state.FindDevice(DeviceId.Provider) is null)
        {
            await _world.Access.Provider.RunAsync(request, Stop);
            _state = await _world.StateAsync();
            await IssueAsync(Password(ProviderDevice, _state.Devices[DeviceId.Provider.Value].Hash.ToBase64(), []), Rights.Owner);
            await SignInAsync(Model.All[^1]);
        }
    }

    private async Task AskForLinkAsync()
    {
        var (purpose, kind) = _random.Pick([(LinkPurpose.Phone, PhoneLink), (LinkPurpose.Account, AccountLink)]);
        if (Act() is { } session && (await _world.AskAsync(new LinkRequest(purpose, session.Caller!.Device))).Link is { } link)
            await IssueAsync(Derived(kind, session, ProbeOf(link.Secret), link.Secret), session.Rights);
    }

    private async Task MakeCodesAsync()
    {
        if (Act() is not { } session)
            return;
        foreach (var code in (await _world.CodesAsync(session.Caller!.Device)).Take(2))
            await IssueAsync(Derived(RecoveryCode, session, ProbeOf(code), code), session.Rights);
    }

    // Single steps rarely form this chain.
    private async Task AddPhoneByStaffAsync()
    {
        if (Pick(StaffPassword) is not { Rights: not null } password)
            return;
        await SignInAsync(password);
        var session = Model.All[^1];
        if ((await _world.AskAsync(new LinkRequest(LinkPurpose.Phone, session.Caller!.Device))).Link is not { } link)
            return;
        await IssueAsync(Derived(PhoneLink, session, ProbeOf(link.Secret), link.Secret), session.Rights);
        await RedeemAsync(Model.All[^1]);
    }

    private async Task RedeemAsync(Issued? used)
    {
        if (used is null || await _world.RedeemAsync(used.Secret) is not { } given)
            return;
        Model.End(used, AccessEvents.Revoked);
        if (used.Kind == AccountLink && !used.Sources.Exists(source => Passwords.Contains(source.Kind)))
            await EndOldPasswordsAsync(keepsOwner: used.Rights != Rights.Owner);
        if (used.Rights != Rights.Owner)
        {
            var makers = used.Sources.Where(source => source.Kind == StaffPassword).ToList();
            await IssueAsync(Password(used.IsOfStaff ? StaffPassword : PhonePassword, given.Password, makers), used.Rights);
            return;
        }

        var isRecovery = used.Kind == RecoveryCode || !used.Sources.Exists(source => Passwords.Contains(source.Kind));
        Model.Apply(AccessEvents.NewAccountPassword | (isRecovery ? AccessEvents.Recovery : AccessEvents.None));
        var account = Password(AccountPassword, given.Password, []);
        await IssueAsync(account, used.Rights);

        // Codes and the address pass from an account password to its successor, and the address also to one that the mailbox asked for.
        foreach (var heir in Model.All.Where(one => one is { Kind: RecoveryCode or ConfirmedAddress, Rights: not null }))
        {
            if (heir.Sources.RemoveAll(source => source.Kind == AccountPassword || (heir.Kind == ConfirmedAddress && used.IsByMail)) > 0)
                heir.Sources.Add(account);
        }
    }

    // A reset by staff leaves the phones, the recovery codes and the confirmed address that the old passwords have made.
    private async Task EndOldPasswordsAsync(bool keepsOwner)
    {
        var working = Model.All.FindAll(one => one.Rights is not null && Passwords.Contains(one.Kind));
        foreach (var earlier in working.Where(one => DeviceOf(one)!.Id.Value.StartsWith(PasswordResets.Label, StringComparison.Ordinal)))
        {
            Model.End(earlier, AccessEvents.Revoked);
            working.ForEach(phone => phone.Sources.Remove(earlier));
        }

        if (!keepsOwner || working.Find(one => one.Kind == AccountPassword) is not { } old)
            return;
        Model.End(old, AccessEvents.Revoked);
        var device = (await _world.StateAsync()).Devices[DeviceOf(old)!.Id.Value];
        var unknown = Password(AccountPassword, device.Hash.ToBase64(), []);
        await IssueAsync(unknown, Rights.Owner);
        foreach (var heir in Model.All.Where(one => one.Kind is RecoveryCode or ConfirmedAddress))
        {
            if (heir.Sources.Remove(old))
                heir.Sources.Add(unknown);
        }
    }

    private async Task RememberAsync()
    {
        if (Pick(Session, MailSession) is not { Caller: { } caller } session)
            return;
        caller.Announce();
        var browser = caller with { Browser = _world.NewRequest() };
        if (await _world.Access.RememberBrowserAsync(_world.Subscriber.Announced, browser.Browser!.Value, caller.Device, caller.Stamp, "Firefox", Stop))
            await IssueAsync(Derived(CredentialKind.RememberedBrowser, session, ProbeOf(browser), string.Empty, browser), session.Rights);
    }

    private async Task ForgetAsync()
    {
        if (Pick(CredentialKind.RememberedBrowser) is not { } browser || Act() is not { } session)
            return;
        await _world.Access.ForgetBrowserAsync(_world.Subscriber.Announced, browser.Caller!.Browser!.Value, session.Caller!.Device, Stop);
        Model.End(browser, AccessEvents.Revoked);
    }

    private async Task SignOutAsync()
    {
        if (Pick(_random.Pick(Passwords)) is not { } password || DeviceOf(password) is not { } device)
            return;
        if (_random.Next(3) == 0)
        {
            await CommitAsync((state, time) => SignOutDecider.DecideRevocation(state, _world.NewRequest(), device.Id, time));
        }
        else
        {
            if (Act() is not { } session || await _world.Access.SignOutAsync(
                _world.Subscriber.Announced, _world.NewRequest(), device.Id, session.Caller!.Device, Stop) is not null)
                return;
            Assert.True(session.Rights >= password.Rights, $"A {session} has signed out a {password}.");

            // The requesting device stays signed in, also if it descends from that password. One that signs itself out keeps what it has added.
            var own = PasswordOf(session.Caller.Device);
            own.Sources.Clear();
            if (own == password)
                Model.All.Where(one => one.Kind == StaffPassword).ToList().ForEach(one => one.Sources.Remove(own));
        }

        Model.End(password, AccessEvents.Revoked);
    }

    private async Task ReinstateAsync()
    {
        if (_state.Access().SignedOut.Count == 0 || _random.Pick(_state.Access().SignedOut).Device is not { } device || Act() is not { } session
            || await _world.Access.LetInAsync(
                _world.Subscriber.Announced, _world.NewRequest(), new DeviceId(device.Id), session.Caller!.Device, Stop) is not null)
        {
            return;
        }

        var former = Model.All.Single(one => Passwords.Contains(one.Kind) && !one.IsSuperseded && FindDevice([device], one.Secret) is not null);
        Assert.False(former.EndedBy.HasFlag(AccessEvents.NewAccountPassword), "A replaced account password has returned.");
        former.IsSuperseded = true;
        await IssueAsync(Password(former.Kind, former.Secret, []), session.Rights);
    }

    private async Task ChangeAddressAsync()
    {
        var (address, session) = (_random.Pick(Addresses), _random.Next(3) == 0 ? null : Act());
        var changes = new ProfileChanges(_world.Subscriber.Ledger, _world.Subscriber.Changes);
        await changes.SetAsync(
            _world.Subscriber.Announced, _world.NewRequest(), session?.Caller!.Device ?? Staff, new SubscriberProfile { Email = address }, Stop);
        if (address == Address)
            return;
        Assert.True(session is null or { Rights: Rights.Owner }, $"A {session} has changed the address.");
        Model.Apply(AccessEvents.AddressChange);
    }

    private async Task ConfirmAsync()
    {
        if (Act() is not { } session)
            return;
        var by = session.Caller!.Device;
        if ((await _world.AskAsync(new LinkRequest(LinkPurpose.ConfirmEmail, by) { Email = Address })).Link is { } link)
        {
            var added = new Issued(ConfirmationLink, state => MailedLinks.Find(state, link.Secret, Now) is null ? null : Rights.None) { Secret = link.Secret };
            await IssueAsync(added, session.Rights);
        }

        var before = (await _world.StateAsync()).Sequence;
        if (_random.Next(3) == 0 || Pick(ConfirmationLink) is not { } used || !await _world.Access.ConfirmEmailAsync(
            _world.Subscriber.Announced, used.Secret, by, Stop)
            || (await _world.StateAsync()).Sequence == before)
        {
            return;
        }

        Assert.True(used.Rights is not null, "A confirmation link that had ended has confirmed the address.");
        Model.End(used, AccessEvents.Revoked);
        if (Confirmed is { } current && current.Sources.Contains(PasswordOf(by)))
            return;
        Confirmed?.IsSuperseded = true;
        await IssueAsync(NewConfirmation(by), session.Rights);
    }

    // Once it has ended, the same answer of the grain belongs to a later confirmation.
    private Issued NewConfirmation(DeviceId by)
    {
        Model.All.Where(one => one is { Kind: ConfirmedAddress, Rights: null }).ToList().ForEach(one => one.IsSuperseded = true);
        return new Issued(ConfirmedAddress, state => PortalLinks.Describe(state, Now).IsEmailConfirmed ? Rights.Owner : null) { Sources = [PasswordOf(by)] };
    }

    private async Task AskForSignInAsync()
    {
        if ((await _world.AskAsync(new LinkRequest(LinkPurpose.SignIn, Staff) { Email = Address })).Link is not { } link)
            return;
        var added = new Issued(SignInLink, state => RightsOf(MailedLinks.DecideSignIn(state, link.Secret, _world.NewRequest(), Now).Answer(0)?.Owner))
        {
            Secret = link.Secret,
            Sources = Confirmed is { } address ? [address] : [],
        };
        await IssueAsync(added, Confirmed?.Rights);
    }

    private async Task SignInByMailAsync()
    {
        if (Pick(SignInLink) is not { } link)
            return;
        if (await _world.Access.SignInByLinkAsync(_world.Subscriber.Announced, link.Secret, _world.NewRequest(), Stop) is not { Owner: { } owner } signIn)
            return;
        Model.End(link, AccessEvents.Revoked);
        var caller = new CallerCredential(_world.Subscriber.Ledger.Id, owner.Id, owner.Stamp) { MailStamp = signIn.MailStamp };
        var session = new Issued(MailSession, ProbeOf(caller)) { Caller = caller, Sources = [.. link.Sources, PasswordOf(owner.Id)], IsByMail = true };
        await IssueAsync(session, link.Rights);
    }

    // Staff ask for an owner's link whatever the address is. Only a confirmed one, or the provisioned one, may get it.
    private async Task HelpAsync()
    {
        var (purpose, kind) = _random.Pick([(LinkPurpose.Phone, PhoneLink), (LinkPurpose.Account, AccountLink)]);
        var isMailed = _random.Next(3) > 0;
        var request = new LinkRequest(purpose, Staff) { IsSeenByStaff = !isMailed, Email = isMailed ? Address : null };
        if ((await _world.AskAsync(request)).Link is not { } link)
            return;
        var isTrusted = isMailed && (Confirmed is not null || Address == Provisioned);
        var added = new Issued(kind, ProbeOf(link.Secret))
        {
            Secret = link.Secret,
            Sources = isMailed && Confirmed is { } address ? [address] : [],
            IsByMail = isMailed,
            IsOfStaff = !isTrusted,
        };
        await IssueAsync(added, isTrusted ? Rights.Owner : Rights.Data);
    }

    private async Task DisruptAsync()
    {
        var (happened, past) = (_random.Pick([AccessEvents.Expiry, AccessEvents.Withdrawal, AccessEvents.NewEpoch, AccessEvents.Deletion]), _state);
        switch (happened)
        {
            case AccessEvents.Expiry:
                _world.Subscriber.Cluster.Time.Advance(Contracts.Access.RememberedBrowser.Lifetime);
                break;
            case AccessEvents.Withdrawal:
                await _world.Access.WithdrawAsync(_world.Subscriber.Announced, withRecoveryCodes: false, Stop);
                break;
            case AccessEvents.NewEpoch:
                await CommitAsync((state, time) => LossDecider.Decide(state, state.Sequence, null, _world.NewRequest().Value, null, time, isGapKnown: false));
                break;
            default:
                await CommitAsync(AccountDecider.DecideDeletion);
                var deleted = await _world.StateAsync();
                Assert.DoesNotContain(Model.All, one => one.Probe(deleted) is not null);
                await CommitAsync((state, _) => AccountDecider.DecideDeviceReturn(state, past));
                await CommitAsync((state, _) => AccountDecider.DecideReturn(state, past));
                break;
        }

        Model.Apply(happened);
    }
}
