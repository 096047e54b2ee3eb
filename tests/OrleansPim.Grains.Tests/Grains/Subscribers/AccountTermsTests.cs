using System.Security.Cryptography;
using Orleans.Concurrency;
using OrleansPim.Contracts.Access;
using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Content;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Scheduling;
using OrleansPim.Contracts.Sharing;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Grains.Subscribers;
using OrleansPim.Replication.Regions;
using OrleansPim.TestKit;
using OrleansPim.Tests.Grains.Access;
using OrleansPim.Tests.Grains.Scheduling;
using OrleansPim.Tests.Grains.State;
using static OrleansPim.Tests.Grains.Scheduling.SchedulingWorld;

namespace OrleansPim.Tests.Grains.Subscribers;

/// <summary>Goal: the grain enforces an account's status and plan (rule L9), and they cost no data. Method: real grains that share and invite.</summary>
public sealed class AccountTermsTests
{
    private const string Gus = "gus@mail.example", Hal = "hal@mail.example";
    private const int MiB = 1024 * 1024;

    private static readonly SubscriberId Bob = SubscriberId.Parse("bob");
    private static readonly ResumeAccount Resume = new(IsByProgram: false);

    private readonly SchedulingWorld _world = new();

    private static CancellationToken Stop => CancellationToken.None;

    private SubscriberGrain Ann => _world["ann"];

    private RequestId Id => _world.NewId();

    [Fact]
    public Task Waiting_mail_and_that_of_a_recipient_leave_only_after_the_suspension() => RunAsync(async () =>
    {
        var pass = await ShareAsync();
        await QueueMailAsync();
        await ChangeAsync(Suspend());

        var put = await _world.NewPutAsync("ann", Event("ann", [Hal], uid: "other"));
        Assert.True((await Ann.ChangeSharedAsync(pass, _world.NewRequest(put), Stop)).IsCommitted);
        for (var hour = 0; hour < 3; hour++)
            await _world.SweepAsync(TimeSpan.FromHours(1));

        Assert.Empty(_world.Mails);
        Assert.Equal((1, TimeSpan.Zero), (_world.Sweeper.Pending, _world.Sweeper.OldestAge));
        await ChangeAsync(Resume);
        await _world.SettleAsync();
        Assert.Equal([Gus, Hal], _world.Mails.Select(mail => mail.Recipient));
    });

    [Fact]
    public Task Suspension_stops_a_running_delivery_after_the_mail_that_is_on_its_way() => RunAsync(async () =>
    {
        _world.MailServer = async _ =>
        {
            await ChangeAsync(Suspend());
            return MailOutcome.Accepted;
        };

        await _world.PutAsync("ann", Event("ann", [Gus, Hal]));
        await _world.SweepAsync(TimeSpan.FromHours(1));

        Assert.Single(_world.Mails);
    });

    [Fact]
    public Task Dropped_mail_never_leaves_and_the_event_stays() => RunAsync(async () =>
    {
        await QueueMailAsync();
        await ChangeAsync(Suspend());

        Assert.Equal(1, await ChangeAsync(new DropOutbox()));

        await ChangeAsync(Resume);
        for (var hour = 0; hour < 3; hour++)
            await _world.SweepAsync(TimeSpan.FromHours(1));
        Assert.Empty(_world.Mails);
        Assert.Equal(0, _world.Sweeper.Pending);
        Assert.NotNull(await _world.ReadAsync("ann"));
    });

    [Fact]
    public Task Suspended_account_receives_invitations_but_cannot_write_through_a_share() => RunAsync(async () =>
    {
        var (pass, bob) = (await ShareAsync(), await CredentialWorld.CredentialAsync(_world["bob"], Phone));
        await _world["bob"].ChangeAccountAsync(Id, Suspend(), Stop);
        var request = _world.NewRequest(await _world.NewPutAsync("ann", Event("ann", []))) with { Device = DeviceId.OfPerson(Bob) };

        Assert.Equal(InvalidReason.AccountSuspended, await CredentialWorld.RefusalAsync(bob, () => Ann.ChangeSharedAsync(pass, request, Stop)));
        Assert.Equal(DeliveryStatus.Delivered, await _world.InviteAsync("ann", "bob", "later"));
    });

    [Fact]
    public Task Sign_in_is_refused_only_with_the_right_secret_which_works_again_afterwards() => RunAsync(async () =>
    {
        var password = (await Ann.AddDeviceAsync(Id, new DeviceId("tablet"), Stop)).Credential!.Password;
        var link = (await Ann.MakeLinkAsync(new LinkRequest(LinkPurpose.Phone, Phone), Stop)).Link!;
        await ChangeAsync(Suspend());

        await ThrowsAsync(InvalidReason.AccountSuspended, () => Ann.AuthenticateAsync(password, Stop));
        await ThrowsAsync(InvalidReason.AccountSuspended, () => Ann.RedeemAsync(link.Secret, Id, Stop));
        Assert.Null((await Ann.AuthenticateAsync("wrong", Stop)).Device);
        Assert.Equal(RefusalReason.ItemMissing, (await Ann.RedeemAsync(new string('a', OneTimeLink.SecretLength), Id, Stop)).Refusal);
        await ChangeAsync(Resume);
        Assert.NotNull((await Ann.AuthenticateAsync(password, Stop)).Device);
        Assert.NotNull((await Ann.RedeemAsync(link.Secret, Id, Stop)).Credential);
    });

    [Fact]
    public Task Stale_activation_commits_nothing_after_the_suspension_but_answers_a_retry() => RunAsync(async () =>
    {
        var (stale, phone) = (Ann, await CredentialWorld.CredentialAsync(_world["ann"], Phone));
        var early = _world.NewRequest(StateWorld.NewContact("early"));
        var first = await stale.ChangeAsync(early, Stop);
        await _world.Activate("ann").ChangeAccountAsync(Id, Suspend(), Stop);

        var late = await CredentialWorld.RefusalAsync(phone, () => stale.ChangeAsync(_world.NewRequest(StateWorld.NewContact("late")), Stop));

        Assert.Equal(InvalidReason.AccountSuspended, late);
        Assert.Equal(first.Sequence, (await CredentialWorld.CallAsync(phone, () => stale.ChangeAsync(early, Stop))).Sequence);
    });

    [Fact]
    public Task Status_and_plan_outlast_a_restore_a_deletion_and_a_return() => RunAsync(async () =>
    {
        var (before, plan) = ((await InfoAsync()).Sequence, new AccountPlan { Name = "S", Quota = MiB });
        await _world.ChangeAsync("ann", StateWorld.NewContact("eve"));
        await ChangeAsync(new SetPlan(plan));
        await ChangeAsync(Suspend());

        await Ann.RestoreAsync(new RestoreRequest { Sequence = before }, Stop);
        await Ann.DeleteAccountAsync(Stop);
        await Ann.ReturnAccountAsync(Stop);

        var info = await InfoAsync();
        Assert.Equal((AccountStatus.Suspended, plan, 0L), (info.Status, info.Plan, info.Bytes));
    });

    [Fact]
    public Task Plan_replaces_the_default_quota_and_a_lower_one_loses_nothing() => RunAsync(async () =>
    {
        await ChangeAsync(new SetPlan(new AccountPlan { Quota = 10 * MiB, LargestFile = 2 * MiB }));
        Assert.Null(await PutPhotoAsync("a", 2));
        Assert.Null(await PutPhotoAsync("b", 1));
        Assert.Equal(new ReachedLimit(LimitKind.FileBytes, 3 * MiB, 2 * MiB), await PutPhotoAsync("c", 3));

        await ChangeAsync(new SetPlan(new AccountPlan { Quota = MiB }));

        Assert.Equal(new ReachedLimit(LimitKind.Bytes, 3 * MiB, MiB), await PutPhotoAsync("c", 1));
        Assert.Null(await PutPhotoAsync("a", 1));
        Assert.True((await _world.ChangeAsync("ann", new DeleteItem { Collection = CollectionId.Photos, Name = new ItemName("b") })).IsCommitted);
        Assert.Equal(MiB, (await InfoAsync()).Bytes);
    });

    [Fact]
    public Task Program_can_neither_end_nor_replace_the_suspension_of_a_person() => RunAsync(async () =>
    {
        await ChangeAsync(Suspend("billing", isByProgram: true));
        await ChangeAsync(Suspend());
        await ChangeAsync(Suspend("billing", isByProgram: true));

        await ThrowsAsync(InvalidReason.NotAuthorized, () => ChangeAsync(new ResumeAccount(IsByProgram: true)));

        Assert.Equal("olga", (await InfoAsync()).Suspension?.By);
    });

    [Fact]
    public Task Late_attempts_do_not_suspend_an_account_that_was_resumed() => RunAsync(async () =>
    {
        var (id, listed) = (Id, Suspend() with { IsListed = true });
        await Ann.ChangeAccountAsync(id, Suspend(), Stop);
        await ChangeAsync(Resume with { Listed = listed.Suspension.Since });

        await Ann.ChangeAccountAsync(id, Suspend(), Stop);
        await ChangeAsync(listed);

        Assert.Equal(AccountStatus.Active, (await InfoAsync()).Status);
    });

    [Fact]
    public Task Recycled_account_returns_without_the_address_that_the_carrier_gave_it() => RunAsync(async () =>
    {
        await ThrowsAsync(InvalidReason.NotDeleted, () => ChangeAsync(new SetRecycled(true)));
        await Ann.DeleteAccountAsync(Stop);
        await ChangeAsync(new SetRecycled(true));

        await Ann.ReturnAccountAsync(Stop);

        Assert.True(await InfoAsync() is { IsRecycled: true, Status: AccountStatus.Active, Profile: { Name: "ann", Email: null } });
    });

    [Fact]
    public Task Nothing_is_stored_that_the_previous_version_would_ignore() => RunAsync(async () =>
    {
        _world.Cluster.Regions.Format = FormatLevel.Version3;
        var request = new ProvisionRequest { RequestId = Id, Device = Phone, Plan = new AccountPlan { Quota = MiB } };

        await ThrowsAsync(InvalidReason.UpgradeNotFinalized, () => ChangeAsync(Suspend()));
        await ThrowsAsync(InvalidReason.UpgradeNotFinalized, () => _world["eve"].ProvisionAsync(request, Stop));
    });

    private static async Task ThrowsAsync(InvalidReason reason, Func<Task> call) =>
        Assert.Equal(reason, (await Assert.ThrowsAsync<InvalidException>(call)).Reason);

    private Task RunAsync(Func<Task> test) => GrainScheduler.RunAsync(async () =>
    {
        await _world.ProvisionAsync("ann");
        await _world.ProvisionAsync("bob");
        await test();
    });

    private SuspendAccount Suspend(string by = "olga", bool isByProgram = false) => new(new(_world.Cluster.Time.GetUtcNow(), by, isByProgram));

    private Task<int> ChangeAsync(AccountChange change) => Ann.ChangeAccountAsync(Id, change, Stop);

    private Task<SubscriberInfo> InfoAsync() => Ann.GetInfoAsync(ReadConsistency.Linearizable, Stop);

    private async Task<SharePass> ShareAsync()
    {
        var offer = (await Ann.ShareAsync(Id, Phone, new GiveShare(CollectionId.Calendar, Bob, ShareAccess.ReadWrite), Stop)).Offer!;
        await Ann.ShareAsync(Id, DeviceId.OfPerson(Bob), new AnswerShare(offer.PassOf(Bob), ShareState.Accepted, null), Stop);
        return offer.PassOf(Bob);
    }

    private async Task QueueMailAsync()
    {
        _world.MailServer = _ => Task.FromResult(MailOutcome.Unavailable);
        await _world.PutAsync("ann", Event("ann", [Gus]));
        _world.MailServer = _ => Task.FromResult(MailOutcome.Accepted);
    }

    // The caller's default quota is 1 MiB, as a gateway would send it.
    private async Task<ReachedLimit?> PutPhotoAsync(string name, int mebibytes)
    {
        var bytes = Enumerable.Repeat((byte)name[0], mebibytes * MiB).ToArray();
        var chunk = await Ann.WriteChunkAsync(new Immutable<byte[]>(bytes[..MiB]), Stop);
        var content = new ContentReference
        {
            Sha256 = Convert.ToHexStringLower(SHA256.HashData(bytes)),
            Length = mebibytes * MiB,
            Chunks = [.. Enumerable.Repeat(chunk, mebibytes)],
        };
        var put = new PutItem { Collection = CollectionId.Photos, Name = new ItemName(name), ContentType = "image/jpeg", Content = content };

        // A common creation time makes each put an edit, which replaces the photo.
        var result = await Ann.ChangeAsync(_world.NewRequest(put with { FileCreatedAt = DateTimeOffset.UnixEpoch }) with { Quota = MiB }, Stop);
        return result.IsCommitted ? null : result.Refusal!.Limit!;
    }
}
