using OrleansPim.Client;
using OrleansPim.Client.Testing;
using OrleansPim.Contracts.Access;
using OrleansPim.Contracts.Content;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Feeds;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Sharing;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.TestKit;
using static OrleansPim.Tests.Client.CountedPim;

namespace OrleansPim.Tests.Client;

/// <summary>Goal: a client from a sign-in has the rights of its credential and no others. Method: each way to sign in, on the real grains.</summary>
public sealed class SignInTests : IAsyncDisposable
{
    private static readonly SubscriberId Ann = SubscriberId.Parse("ann"), Bob = SubscriberId.Parse("bob");
    private static readonly DeviceId Tablet = new("tablet");
    private static readonly ItemWrite Contact = new(CollectionId.Contacts, new ItemName("a.vcf"), Phone);

    private static readonly Dictionary<string, Func<ISignedInClient, Task>> Parts = new()
    {
        ["read"] = ann => ann.ReadItemAsync(Contact.Collection, Contact.Name, Stop),
        ["write"] = ann => ann.WriteItemAsync(Contact, Card("a"), Stop),
        ["upload"] = ann => ann.WriteContentAsync(new MemoryStream([1]), Stop),
        ["listing"] = ann => ann.ListItemsAsync(new() { Collection = CollectionId.Contacts }, Stop).ToListAsync(Stop).AsTask(),
        ["sync"] = ann => ann.CatchUpAsync(CollectionId.Contacts, null, Phone, Stop).ToListAsync(Stop).AsTask(),
        [nameof(ISignedInClient.Queries)] = ann => ann.Queries.ReadChangesAsync(CollectionId.Contacts, null, Phone, Stop),
        ["export"] = ann => ann.ExportAsync(Stream.Null, Stop),
        [nameof(ISignedInClient.History)] = ann => ann.History.ReadAsync(new(), Stop),
        [nameof(ISignedInClient.Access)] = ann => ann.Access.GetAsync(Stop),
        [nameof(ISignedInClient.Push)] = ann => ann.Push.GetMarksAsync(Phone, Stop),
        [nameof(ISignedInClient.Feeds)] = ann => ann.Feeds.ChangeAsync(Phone, new EndCalendarLink(new string('a', 64)), Stop),
        [nameof(ISignedInClient.Shares)] = ann => ann.Shares.ListAsync(Stop),
        [nameof(ISignedInClient.Scheduling)] = ann => ann.Scheduling.GetInboxAsync(Stop),
    };

    private readonly TestClock _time = new();
    private readonly InMemoryPim _pim;

    public SignInTests() => _pim = new InMemoryPim(_time);

    public static TheoryData<string> PartNames => [.. Parts.Keys];

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    private static RequestId NewId => new(Guid.NewGuid());

    [Theory, MemberData(nameof(PartNames))]
    public async Task Every_part_ends_with_the_revocation(string part)
    {
        var ann = await AddAsync(Ann);
        await Parts[part](ann);

        await RevokeAsync(Ann);

        Assert.False((await RefusedAsync(InvalidReason.CredentialRevoked, () => Parts[part](ann))).IsAccountDeleted);
    }

    [Theory, MemberData(nameof(PartNames))]
    public async Task Every_part_names_the_deletion_of_the_account(string part)
    {
        var ann = await AddAsync(Ann);

        await ann.DeleteAccountAsync(Stop);

        Assert.True((await RefusedAsync(InvalidReason.CredentialRevoked, () => Parts[part](ann))).IsAccountDeleted);
    }

    [Theory, MemberData(nameof(PartNames))]
    public async Task Every_part_pauses_during_a_suspension(string part)
    {
        var (ann, access) = (await AddAsync(Ann), _pim.Operator.Subscriber(Ann).Access);

        await access.ChangeAccountAsync(NewId, new SuspendAccount(new AccountSuspension(_time.GetUtcNow(), "billing", IsByProgram: true)), Stop);

        await RefusedAsync(InvalidReason.AccountSuspended, () => Parts[part](ann));
        await access.ChangeAccountAsync(NewId, new ResumeAccount(IsByProgram: true), Stop);
        await Parts[part](ann);
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task Person_gets_no_delta_after_a_total_loss_also_from_a_derived_client(bool isDerived)
    {
        _pim.DeclareTotalLoss();
        ISubscriberClient person = (await _pim.Client.SignInPersonAsync(Ann, await ProvisionAsync(Ann), Stop))!;
        person = isDerived ? ((SubscriberClient)person).InBatch(fileName: null) : person;

        await Assert.ThrowsAsync<UnavailableException>(() => person.Queries.ReadChangesAsync(CollectionId.Contacts, null, Phone, Stop));
        await Assert.ThrowsAsync<UnavailableException>(() => person.CatchUpAsync(CollectionId.Contacts, null, Phone, Stop).ToListAsync(Stop).AsTask());
        await Assert.ThrowsAsync<UnavailableException>(() => person.SyncAsync(new() { Collection = CollectionId.Contacts, Since = 0 }, Stop));
        Assert.Empty((await person.Queries.SearchAsync(new(CollectionId.Contacts, "bob"), Stop)).Items);
        await person.ExportAsync(Stream.Null, Stop);
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task Retry_during_a_suspension_is_not_told_that_its_committed_change_failed(bool isThroughShare)
    {
        var (ann, bob) = (await AddAsync(Ann), await AddAsync(Bob));
        await ann.Shares.GiveAsync(NewId, ann.Device, new GiveShare(CollectionId.Contacts, Bob, ShareAccess.ReadWrite), Stop);
        var link = Assert.Single(await bob.Shares.ListAsync(Stop)).Link;
        await bob.Shares.AnswerAsync(NewId, bob.Device, link.Id, ShareState.Accepted, Stop);
        var (shared, write) = (await bob.Shares.OpenAsync(link.Address, Stop), Contact with { Collection = link.Address, RequestId = NewId });
        var stored = await shared.WriteItemAsync(write, Card("a"), Stop);
        var restore = new RestoreRequest { Sequence = stored.Sequence - 1, By = Phone, Order = NewId };
        await ann.RestoreAsync(restore, Stop);
        var suspension = new SuspendAccount(new AccountSuspension(_time.GetUtcNow(), "billing", IsByProgram: true));

        await _pim.Operator.Subscriber(isThroughShare ? Bob : Ann).Access.ChangeAccountAsync(NewId, suspension, Stop);

        if (isThroughShare)
            Assert.Equal(stored.Sequence, (await shared.WriteItemAsync(write, Card("a"), Stop)).Sequence);
        else
            await Assert.ThrowsAsync<UnknownOutcomeException>(() => ann.RestoreAsync(restore, Stop));
        await RefusedAsync(InvalidReason.AccountSuspended, () => isThroughShare
            ? shared.WriteItemAsync(write with { RequestId = NewId }, Card("a"), Stop)
            : ann.RestoreAsync(restore with { Order = NewId }, Stop));
    }

    [Theory, MemberData(nameof(PartNames))]
    public async Task Every_part_refuses_a_device_after_a_total_loss(string part)
    {
        _pim.DeclareTotalLoss();
        await ProvisionAsync(Ann);
        var ann = (await _pim.Operator.SignInAsAsync(Ann, Phone, Stop))!;

        Assert.True((await Assert.ThrowsAsync<UnavailableException>(() => Parts[part](ann))).IsOnHold);
    }

    [Fact]
    public async Task Person_imports_after_a_total_loss_and_nobody_syncs_until_that_is_confirmed()
    {
        _pim.DeclareTotalLoss();
        var password = await ProvisionAsync(Ann);
        await Assert.ThrowsAsync<UnavailableException>(() => _pim.Client.SignInAsync(Ann, password, Stop));
        var person = Resume((await _pim.Client.SignInPersonAsync(Ann, password, Stop))!)!;

        Assert.True((await person.WriteItemAsync(Contact, Card("a"), Stop)).IsCommitted);
        await Assert.ThrowsAsync<UnavailableException>(() => Parts["sync"](person));
        await person.Access.DismissRollbackAsync((await person.GetInfoAsync(ReadConsistency.Bounded, Stop)).Epoch, person.Device, Stop);

        await Parts["sync"]((await _pim.Client.SignInAsync(Ann, password, Stop))!);
    }

    [Fact]
    public async Task Download_and_follow_that_have_begun_end_with_the_revocation()
    {
        var ann = await AddAsync(Ann);
        var photo = new ItemWrite(CollectionId.Photos, new ItemName("a.jpg"), Phone);
        await ann.WriteItemAsync(photo, new byte[ContentReference.ChunkLength + 1], Stop);
        await using var stream = (await ann.OpenItemAsync(photo.Collection, photo.Name, Stop))!;
        await using var pages = ann.FollowAsync(photo.Collection, null, Phone, Stop).GetAsyncEnumerator(Stop);
        Assert.True(await pages.MoveNextAsync());
        var next = pages.MoveNextAsync().AsTask();

        await RevokeAsync(Ann);

        await RefusedAsync(InvalidReason.CredentialRevoked, () => next);
        await RefusedAsync(InvalidReason.CredentialRevoked, () => stream.CopyToAsync(Stream.Null, Stop));
    }

    [Fact]
    public async Task Opened_share_ends_with_the_revocation_of_the_recipient()
    {
        var (ann, bob) = (await AddAsync(Ann), await AddAsync(Bob));
        await ann.Shares.GiveAsync(NewId, ann.Device, new GiveShare(CollectionId.Contacts, Bob, ShareAccess.ReadWrite), Stop);
        var link = Assert.Single(await bob.Shares.ListAsync(Stop)).Link;
        await bob.Shares.AnswerAsync(NewId, bob.Device, link.Id, ShareState.Accepted, Stop);
        var shared = await bob.Shares.OpenAsync(link.Address, Stop);
        await shared.WriteItemAsync(Contact with { Collection = link.Address }, Card("a", 20_000), Stop);
        Assert.Equal(Card("a", 20_000), (await shared.ReadItemAsync(link.Address, Contact.Name, Stop))!.Body);

        await RevokeAsync(Bob);

        await RefusedAsync(InvalidReason.CredentialRevoked, () => shared.ReadItemAsync(link.Address, Contact.Name, Stop));
    }

    [Fact]
    public async Task Context_of_the_calling_code_changes_no_rights_and_is_left_alone()
    {
        var (ann, ambient) = (await AddAsync(Ann), new CallerCredential(Bob, Phone, 1));
        ambient.Announce();

        await Parts["read"](ann);
        await RevokeAsync(Ann);

        Assert.Equal(new CallContext { Credential = ambient }, CallContext.Current);
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task Added_device_has_data_rights_but_does_not_own_the_account(bool isByOperator)
    {
        var ann = await AddAsync(Ann);
        var added = await (isByOperator ? _pim.Operator.Subscriber(Ann) : (ISubscriberClient)ann).AddDeviceAsync(NewId, Tablet, Stop);
        var tablet = (await _pim.Client.SignInAsync(Ann, added.Credential!.Password, Stop))!;

        Assert.True((await tablet.WriteItemAsync(Contact with { Device = tablet.Device }, Card("a"), Stop)).IsCommitted);
        await RefusedAsync(InvalidReason.NotAuthorized, () => tablet.DeleteAccountAsync(Stop));
    }

    [Fact]
    public async Task Wrong_proof_gives_no_client()
    {
        var password = await ProvisionAsync(Ann);

        Assert.Null(await _pim.Client.SignInAsync(Ann, "wrong", Stop));
        Assert.Null(await _pim.Client.SignInPersonAsync(Bob, password, Stop));
        Assert.Null(await _pim.Client.SignInByLinkAsync("short", NewId, Stop));
        Assert.Null(await _pim.Client.SignInByLinkAsync(new OneTimeLink(Ann, new('a', OneTimeLink.SecretLength), default).Token, NewId, Stop));
        Assert.Null((await _pim.Client.RedeemAsync(Ann, "wrong", NewId, Stop)).Client);
        Assert.Null(await _pim.Operator.SignInAsAsync(Ann, Tablet, Stop));
    }

    [Fact]
    public async Task Session_ends_with_its_lifetime_its_browser_and_its_device()
    {
        var ann = await AddAsync(Ann);
        var (id, brief) = (NewId, ann.CreateSession(TimeSpan.FromSeconds(1)));
        var (phone, browser) = (Resume(ann)!, Resume(await ann.RememberBrowserAsync(id, "Firefox", Stop))!);
        await Parts["read"](browser);

        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.Null(_pim.Client.ResumeSession(brief));
        await phone.Access.ForgetBrowserAsync(id, phone.Device, Stop);
        await RefusedAsync(InvalidReason.CredentialRevoked, () => Parts["read"](browser));
        await RevokeAsync(Ann);
        await RefusedAsync(InvalidReason.CredentialRevoked, () => Parts["read"](phone));
    }

    [Fact]
    public async Task Session_that_is_altered_or_of_another_key_is_refused()
    {
        var session = (await AddAsync(Ann)).CreateSession(TimeSpan.FromHours(1));
        await using var other = new InMemoryPim(_time, options => options.SessionKey = new string('k', 32));
        await using var keyless = new InMemoryPim(_time, options => options.SessionKey = null);

        Assert.All(Enumerable.Range(0, session.Length), at =>
        {
            Assert.Null(_pim.Client.ResumeSession(session[..at]));
            Assert.Null(_pim.Client.ResumeSession($"{session[..at]}{(session[at] == 'A' ? 'g' : 'A')}{session[(at + 1)..]}"));
        });
        Assert.Null(_pim.Client.ResumeSession("not a session!"));
        Assert.Null(other.Client.ResumeSession(session));
        var unset = Assert.Throws<InvalidOperationException>(() => keyless.Client.ResumeSession(session));
        Assert.Contains("OrleansPim:SessionKey", unset.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Recovery_code_signs_in_an_owner_and_a_phone_link_a_phone()
    {
        var ann = await AddAsync(Ann);
        var link = (await ann.Access.MakeLinkAsync(new LinkRequest(LinkPurpose.Phone, ann.Device), Stop)).Link!;
        var codes = await ann.Access.MakeRecoveryCodesAsync(ann.Device, NewId, Stop);

        var phone = (await _pim.Client.RedeemAsync(Ann, link.Secret, NewId, Stop)).Client!;
        await RefusedAsync(InvalidReason.NotAuthorized, () => phone.DeleteAccountAsync(Stop));
        await (await _pim.Client.RedeemAsync(Ann, codes[0], NewId, Stop)).Client!.DeleteAccountAsync(Stop);
    }

    [Fact]
    public async Task Session_of_a_mailed_link_ends_with_the_address()
    {
        const string Address = "ann@example.org";
        var ann = await AddAsync(Ann);
        await ann.SetProfileAsync(NewId, Phone, new SubscriberProfile { Email = Address }, Stop);
        var confirmation = await ann.Access.MakeLinkAsync(new LinkRequest(LinkPurpose.ConfirmEmail, Phone) { Email = Address }, Stop);
        await ann.Access.ConfirmEmailAsync(confirmation.Link!.Secret, Phone, Stop);
        var request = new LinkRequest(LinkPurpose.SignIn, DeviceId.Administration) { Email = Address };
        var link = (await _pim.Operator.Subscriber(Ann).Access.MakeLinkAsync(request, Stop)).Link!;
        var person = Resume((await _pim.Client.SignInByLinkAsync(link.Token, NewId, Stop))!)!;
        await Parts["read"](person);

        await ann.SetProfileAsync(NewId, Phone, new SubscriberProfile { Email = "new@example.org" }, Stop);

        await RefusedAsync(InvalidReason.CredentialRevoked, () => Parts["read"](person));
    }

    public ValueTask DisposeAsync() => _pim.DisposeAsync();

    private static async Task<InvalidException> RefusedAsync(InvalidReason reason, Func<Task> call)
    {
        var refusal = await Assert.ThrowsAsync<InvalidException>(call);
        Assert.Equal(reason, refusal.Reason);
        return refusal;
    }

    private ISignedInClient? Resume(ISignedInClient client) => _pim.Client.ResumeSession(client.CreateSession(TimeSpan.FromHours(1)));

    private async Task<string> ProvisionAsync(SubscriberId id) => (await _pim.Operator.Subscriber(id).ProvisionAsync(Phone, Stop)).Credential!.Password;

    private async Task<ISignedInClient> AddAsync(SubscriberId id) => (await _pim.Client.SignInAsync(id, await ProvisionAsync(id), Stop))!;

    private Task<bool> RevokeAsync(SubscriberId id) => _pim.Operator.Subscriber(id).RevokeDeviceAsync(Phone, Stop);
}
