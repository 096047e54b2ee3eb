using OrleansPim.Contracts.Access;
using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Grains.Access;
using OrleansPim.Grains.Accounts;
using OrleansPim.Grains.Ledger;
using OrleansPim.Replication.Regions;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Regions;

namespace OrleansPim.Tests.Grains.Access;

/// <summary>Goal: who has a phone's password never comes to own the account, and its owner always gets back in. Method: real ledgers on simulated regions.</summary>
public sealed class AccountOwnerTests
{
    private readonly SimulatedCluster _cluster = new(3, seed: 12);

    [Fact]
    public Task First_password_owns_the_account_until_that_has_one_of_its_own() => GrainScheduler.RunAsync(async () =>
    {
        var world = await AccessWorld.ProvisionAsync(_cluster);
        await world.AddAsync();
        await world.CodesAsync(AccessWorld.First);
        Assert.True((await world.DeviceAsync(AccessWorld.First)).OwnsAccount);

        var own = await world.AddAsync(new LinkRequest(LinkPurpose.Account, AccessWorld.First));

        Assert.Equal([own.Device], (await world.InfoAsync()).Devices.Where(device => device.OwnsAccount).Select(device => device.Id));
    });

    [Fact]
    public Task Phone_neither_makes_itself_the_owner_nor_locks_the_owner_out() => GrainScheduler.RunAsync(async () =>
    {
        var world = await AccessWorld.ProvisionAsync(_cluster);
        var own = (await world.AddAsync(new LinkRequest(LinkPurpose.Account, AccessWorld.First))).Device;
        var phone = (await world.AddAsync(new LinkRequest(LinkPurpose.Phone, own))).Device;

        Assert.Equal(RefusalReason.NotAllowed, (await world.AskAsync(new LinkRequest(LinkPurpose.Account, phone))).Refusal);
        Assert.Equal(RefusalReason.NotAllowed, (await world.AskAsync(new LinkRequest(LinkPurpose.Phone, phone) { Replaces = own })).Refusal);
        Assert.Empty(await world.CodesAsync(phone));
        Assert.Equal(RefusalReason.NotAllowed, await world.Access.SignOutAsync(Caller.Service, world.NewRequest(), own, phone, CancellationToken.None));
        Assert.False((await world.DeviceAsync((await world.AddAsync(new LinkRequest(LinkPurpose.Phone, phone) { Name = "Account" })).Device)).OwnsAccount);
    });

    [Fact]
    public Task Link_that_staff_has_seen_gives_the_rights_of_a_phone_and_leaves_the_owner_as_it_is() => GrainScheduler.RunAsync(async () =>
    {
        var world = await AccessWorld.ProvisionAsync(_cluster);

        var given = await world.DeviceAsync((await world.AddAsync(new LinkRequest(LinkPurpose.Account, DeviceId.Administration) { IsSeenByStaff = true })).Device);

        Assert.Equal((true, false), (given.IsByStaff, given.OwnsAccount));
        Assert.True((await world.DeviceAsync(AccessWorld.First)).OwnsAccount);
    });

    [Theory, InlineData(true), InlineData(false)]
    public Task Reset_that_staff_have_seen_ends_the_old_passwords_and_is_reported_once_the_upgrade_is_finalized(bool isFinalized) =>
        GrainScheduler.RunAsync(async () =>
        {
            const string Address = "ann@example.org";
            _cluster.Regions.Format = isFinalized ? FormatLevel.Version8 : FormatLevel.Version7;
            var world = new AccessWorld(_cluster);
            var request = new ProvisionRequest { RequestId = world.NewRequest(), Device = AccessWorld.First, Profile = new() { Email = Address } };
            await world.Subscriber.Provisioning.RunAsync(request, CancellationToken.None);
            var reset = new LinkRequest(LinkPurpose.Account, DeviceId.Administration) { IsSeenByStaff = true };
            var own = await world.AddAsync(new LinkRequest(LinkPurpose.Account, AccessWorld.First));
            var (codes, stamp) = (await world.CodesAsync(own.Device), (await world.DeviceAsync(own.Device)).Stamp);
            var earlier = await world.AddAsync(reset);
            var phone = await world.AddAsync(new LinkRequest(LinkPurpose.Phone, earlier.Device));

            var result = await world.Access.RedeemAsync(Caller.Service, await world.LinkAsync(reset), world.NewRequest(), CancellationToken.None);

            Assert.Equal(isFinalized ? Address : null, result.NoticeEmail);
            Assert.Equal(!isFinalized, await world.Subscriber.OpensAsync(own.Password));
            Assert.Equal(!isFinalized, await world.Subscriber.OpensAsync(earlier.Password));
            Assert.Equal(!isFinalized, (await world.DeviceAsync(own.Device)).Stamp == stamp);
            Assert.Equal(isFinalized, (await world.DeviceAsync(own.Device)).IsPasswordEnded);
            Assert.True(await world.Subscriber.OpensAsync(phone.Password));
            Assert.True(await world.Subscriber.OpensAsync(result.Credential!.Password));
            Assert.True((await world.DeviceAsync((await world.RedeemAsync(codes[0]))!.Device)).OwnsAccount);
        });

    [Fact]
    public Task Each_recovery_code_replaces_the_own_password_once_however_it_is_typed() => GrainScheduler.RunAsync(async () =>
    {
        var world = await AccessWorld.ProvisionAsync(_cluster);
        var codes = await world.CodesAsync(AccessWorld.First);
        Assert.False(await world.Subscriber.OpensAsync(codes[0]));

        var forgotten = await world.RedeemAsync(codes[0]);
        var own = await world.RedeemAsync($" {codes[1].ToUpperInvariant().Replace('-', ' ').Replace('0', 'O').Replace('1', 'l')} ");

        Assert.Equal((false, true), (await world.Subscriber.OpensAsync(forgotten!.Password), await world.Subscriber.OpensAsync(own!.Password)));
        Assert.Null(await world.RedeemAsync(codes[0]));
        Assert.Equal(RecoveryCodes.Count - 2, (await world.InfoAsync()).RecoveryCodes);
    });

    [Fact]
    public Task Second_click_shows_the_same_codes_and_new_codes_or_a_withdrawal_end_the_old() => GrainScheduler.RunAsync(async () =>
    {
        var world = await AccessWorld.ProvisionAsync(_cluster);
        var attempt = world.NewRequest();
        var old = await world.CodesAsync(AccessWorld.First, attempt);
        Assert.Equal(old, await world.CodesAsync(AccessWorld.First, attempt));

        var codes = await world.CodesAsync(AccessWorld.First);
        Assert.Null(await world.RedeemAsync(old[0]));
        await world.Access.WithdrawAsync(Caller.Service, withRecoveryCodes: true, CancellationToken.None);

        Assert.Null(await world.RedeemAsync(codes[0]));
    });

    [Fact]
    public Task Deleted_account_opens_to_no_link_and_no_code() => GrainScheduler.RunAsync(async () =>
    {
        var world = await AccessWorld.ProvisionAsync(_cluster);
        var (link, codes) = (await world.LinkAsync(new LinkRequest(LinkPurpose.Account, DeviceId.Administration)), await world.CodesAsync(AccessWorld.First));

        await world.Subscriber.Changes.RunAsync(
            Caller.Service, world.NewRequest(), DeviceId.Administration, AccountDecider.DecideDeletion, CancellationToken.None);

        Assert.Equal((null, null), (await world.RedeemAsync(link), await world.RedeemAsync(codes[0])));
    });

    [Fact]
    public Task Phone_cannot_sign_out_the_first_password_while_that_owns_the_account() => GrainScheduler.RunAsync(async () =>
    {
        var world = await AccessWorld.ProvisionAsync(_cluster);
        var phone = (await world.AddAsync()).Device;
        var codes = await world.CodesAsync(AccessWorld.First);

        Assert.Equal(
            RefusalReason.NotAllowed, await world.Access.SignOutAsync(Caller.Service, world.NewRequest(), AccessWorld.First, phone, CancellationToken.None));

        Assert.NotNull(await world.RedeemAsync(codes[0]));
        Assert.Null(await world.Access.SignOutAsync(Caller.Service, world.NewRequest(), AccessWorld.First, phone, CancellationToken.None));
    });

    [Fact]
    public Task Signed_out_phone_is_let_in_again_by_the_owner_or_by_who_signed_it_out_and_stays_a_phone() => GrainScheduler.RunAsync(async () =>
    {
        var world = await AccessWorld.ProvisionAsync(_cluster);
        var (lost, tablet, other) = (await world.AddAsync(), (await world.AddAsync()).Device, (await world.AddAsync()).Device);
        var before = await world.DeviceAsync(lost.Device);

        Assert.Null(await world.Access.SignOutAsync(Caller.Service, world.NewRequest(), lost.Device, tablet, CancellationToken.None));
        Assert.False(await world.Subscriber.OpensAsync(lost.Password));
        Assert.Equal(RefusalReason.NotAllowed, await world.Access.LetInAsync(Caller.Service, world.NewRequest(), lost.Device, other, CancellationToken.None));
        Assert.Null(await world.Access.LetInAsync(Caller.Service, world.NewRequest(), lost.Device, tablet, CancellationToken.None));

        var after = await world.DeviceAsync(lost.Device);
        Assert.Equal((true, DeviceKind.Phone), (await world.Subscriber.OpensAsync(lost.Password), after.Kind));
        Assert.NotEqual(before.Stamp, after.Stamp);
    });

    [Fact]
    public Task Thousand_wrong_passwords_are_all_counted_and_cause_one_entry_which_outlasts_the_activation() => GrainScheduler.RunAsync(async () =>
    {
        var world = await AccessWorld.ProvisionAsync(_cluster);
        var lost = await world.AddAsync();
        await world.Access.SignOutAsync(Caller.Service, world.NewRequest(), lost.Device, AccessWorld.First, CancellationToken.None);
        world.Access.Failures.Note(await world.StateAsync(), lost.Password);
        await world.Subscriber.Ledger.Blobs.Blobs.Background.WhenIdleAsync(TimeSpan.FromMinutes(1), _cluster.Time);
        var before = (await world.StateAsync()).Sequence;

        for (var guess = 0; guess < 1000; guess++)
            world.Access.Failures.Note(await world.StateAsync(), $"guess {guess}");
        await world.Subscriber.Ledger.Blobs.Blobs.Background.WhenIdleAsync(TimeSpan.FromMinutes(1), _cluster.Time);

        Assert.Equal(before + 1, (await world.StateAsync()).Sequence);
        Assert.Equal([(1, lost.Device), (1000, null)], await CountsAsync(world));
        Assert.Equal([(1, lost.Device), (3, null)], await CountsAsync(new AccessWorld(_cluster)));
        _cluster.Time.Advance(SignInFailures.Retention + TimeSpan.FromHours(1));
        Assert.Empty(await CountsAsync(world));
    });

    private static async Task<List<(int Count, DeviceId? Device)>> CountsAsync(AccessWorld world) =>
        [.. (await world.InfoAsync()).FailedSignIns.Select(failed => (failed.Count, failed.Device)).OrderBy(failed => failed.Count)];
}
