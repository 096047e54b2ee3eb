using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Contracts.Access;
using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Sharing;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Contracts.Sync;
using OrleansPim.Grains.Holds;
using OrleansPim.Grains.Ledger;
using OrleansPim.Grains.Metering;
using OrleansPim.Grains.Subscribers;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Metering;
using OrleansPim.TestKit.Regions;
using OrleansPim.Tests.Grains.State;

namespace OrleansPim.Tests.Grains.Loss;

/// <summary>Goal: a made-up token holds no subscriber, and a hold stops no revocation. Method: grains and silos' registers on one set of regions.</summary>
public sealed class HoldRegisterTests : IDisposable
{
    private const long Key = 11, OtherKey = 13;

    private static readonly SubscriberId Ann = SubscriberId.Parse("ann");
    private static readonly DeviceId Phone = new("phone"), Tablet = new("tablet");

    private readonly SimulatedCluster _cluster = new(3, seed: 23);
    private readonly List<HoldRegister> _silos = [];

    private static CancellationToken Stop => CancellationToken.None;

    private LedgerSettings Settings => new(_cluster.Regions, _cluster.Ids, _cluster.Time, _cluster.Options, new LedgerOptions(), "1.0", NullLogger.Instance);

    public void Dispose() => _silos.ForEach(silo => silo.Dispose());

    [Fact]
    public Task Made_up_token_holds_no_subscriber_and_removes_nothing_from_the_phone() => GrainScheduler.RunAsync(async () =>
    {
        var (grain, _, info) = await ProvisionAsync(NewSilo());

        var ahead = await grain.SyncAsync(Unproven(info.Epoch, info.Sequence + 256, Key), Stop);
        await Assert.ThrowsAsync<UnavailableException>(() => grain.SyncAsync(Unproven(_cluster.Ids.NextId(), 5_000, Key), Stop));
        var missing = Unproven(info.Epoch, info.Sequence + 256, Key) with { Collection = new CollectionId(CollectionKind.AddressBook, "team") };
        await Assert.ThrowsAsync<UnavailableException>(() => grain.SyncAsync(missing, Stop));

        Assert.Equal(SyncTokenState.Valid, ahead!.Token);
        Assert.NotNull(Assert.Single(ahead.Changes).Info);
        Assert.Null((await grain.GetStandingAsync(Stop)).Hold);
    });

    [Theory]
    [InlineData(OtherKey, 0, true), InlineData(OtherKey, 29, true), InlineData(OtherKey, 31, false), InlineData(0, 31, true)]
    public Task Unverifiable_token_holds_after_a_recent_change_of_the_key_or_a_declared_loss(long key, int days, bool holds) =>
        GrainScheduler.RunAsync(async () =>
        {
            var silo = NewSilo();
            var (grain, _, info) = await ProvisionAsync(silo);
            foreach (var used in (long[])[Key, key])
            {
                await grain.SyncAsync(new SyncRequest { Collection = CollectionId.Contacts, Since = 0, TokenKey = used }, Stop);
                await silo.RefreshAsync(Stop);
            }

            _cluster.Time.Advance(TimeSpan.FromDays(days));
            var restarted = NewGrain(NewSilo());
            var refusal = await Record.ExceptionAsync(() => restarted.SyncAsync(Unproven(info.Epoch, info.Sequence + 1, key), Stop));

            Assert.Equal((holds, holds), (refusal is UnavailableException, (await restarted.GetStandingAsync(Stop)).Hold is not null));
        });

    [Theory]
    [InlineData(true), InlineData(false)]
    public Task Rollback_to_regions_without_a_fingerprint_holds_if_the_first_token_shows_a_lost_key(bool isKeyLost) => GrainScheduler.RunAsync(async () =>
    {
        var (_, _, info) = await ProvisionAsync(null);
        _cluster.Time.Advance(TimeSpan.FromDays(1));
        var silo = NewSilo();
        var upToDate = Unproven(info.Epoch, info.Sequence, Key) with { IsUnproven = isKeyLost };
        await NewGrain(silo).SyncAsync(upToDate, Stop);
        await NewGrain(silo).SyncAsync(upToDate with { IsUnproven = !isKeyLost }, Stop);
        await silo.RefreshAsync(Stop);

        var grain = NewGrain(NewSilo());
        var refusal = await Record.ExceptionAsync(() => grain.SyncAsync(Unproven(info.Epoch, info.Sequence + 1, Key), Stop));

        Assert.Equal((isKeyLost, isKeyLost), (refusal is UnavailableException, (await grain.GetStandingAsync(Stop)).Hold is not null));
    });

    [Theory]
    [InlineData(false), InlineData(true)]
    public Task First_sync_without_a_token_of_the_current_epoch_does_not_hide_a_lost_key(bool isForeign) => GrainScheduler.RunAsync(async () =>
    {
        var (_, _, info) = await ProvisionAsync(null);
        _cluster.Time.Advance(TimeSpan.FromDays(1));
        var silo = NewSilo();
        var grain = NewGrain(silo);
        if (isForeign)
            await Assert.ThrowsAsync<UnavailableException>(() => grain.SyncAsync(Unproven(_cluster.Ids.NextId(), 5_000, Key), Stop));
        else
            await grain.SyncAsync(new SyncRequest { Collection = CollectionId.Contacts, Since = 0, TokenKey = Key }, Stop);
        await silo.RefreshAsync(Stop);

        await Assert.ThrowsAsync<UnavailableException>(() => grain.SyncAsync(Unproven(info.Epoch, info.Sequence + 1, Key), Stop));

        Assert.NotNull((await grain.GetStandingAsync(Stop)).Hold);
    });

    [Theory]
    [InlineData(false, 0, false), InlineData(true, 0, true), InlineData(true, 364, true), InlineData(true, 366, false)]
    public Task Phone_keeps_its_items_after_an_unproven_rollback_although_later_entries_have_passed_it(bool hasSign, int days, bool isServed) =>
        GrainScheduler.RunAsync(async () =>
        {
            var (grain, _, _) = await ProvisionAsync(NewSilo());
            await PutAsync(grain, "old");
            await DeleteAsync(grain, "old");
            var info = await grain.GetInfoAsync(ReadConsistency.Linearizable, Stop);
            var token = Unproven(info.Epoch, info.Sequence + 1, Key);
            if (hasSign)
                await grain.SyncAsync(token with { Device = Tablet }, Stop);
            await PutAsync(grain, "eve");
            await DeleteAsync(grain, "bob");
            _cluster.Time.Advance(TimeSpan.FromDays(days));

            var page = await NewGrain(NewSilo()).SyncAsync(token, Stop);

            Assert.Equal(isServed ? SyncTokenState.Valid : SyncTokenState.TooOld, page!.Token);
            Assert.Equal(isServed ? [(NameOf("eve"), true), (NameOf("bob"), false)] : [], page.Changes.Select(one => (one.Name, one.Info is not null)));
        });

    [Theory]
    [InlineData(false, 0, SyncTokenState.TooOld), InlineData(true, 0, SyncTokenState.Valid), InlineData(true, 1, SyncTokenState.TooOld)]
    public Task Recipient_keeps_its_items_too_unless_its_token_is_from_before_the_grant(bool hasSign, int behind, SyncTokenState expected) =>
        GrainScheduler.RunAsync(async () =>
        {
            var (grain, _, info) = await ProvisionAsync(NewSilo());
            var bob = SubscriberId.Parse("bob");
            var offer = (await grain.ShareAsync(NewId(), Phone, new GiveShare(CollectionId.Contacts, bob, ShareAccess.Read), Stop)).Offer!;
            if (hasSign)
                await grain.SyncAsync(Unproven(info.Epoch, info.Sequence + 9, Key), Stop);

            var read = new SharedRead { Pass = offer.PassOf(bob), Sync = Unproven(info.Epoch, info.Sequence + 1 - behind, Key) };

            Assert.Equal(expected, (await grain.ReadSharedAsync(read, Stop)).Sync!.Token);
        });

    [Theory]
    [InlineData(OtherKey), InlineData(0)]
    public Task Token_that_holds_one_subscriber_stops_refusals_for_all(long key) => GrainScheduler.RunAsync(async () =>
    {
        var silo = NewSilo();
        var (grain, _, info) = await ProvisionAsync(silo);
        await grain.SyncAsync(new SyncRequest { Collection = CollectionId.Contacts, Since = 0, TokenKey = Key }, Stop);
        await silo.RefreshAsync(Stop);

        await Assert.ThrowsAsync<UnavailableException>(() => grain.SyncAsync(Unproven(info.Epoch, info.Sequence + 1, key), Stop));

        var other = NewSilo();
        await other.RefreshAsync(Stop);
        Assert.True(other.MayHideLoss);
    });

    [Fact]
    public Task Declared_loss_holds_although_the_register_is_damaged() => GrainScheduler.RunAsync(async () =>
    {
        var (grain, _, info) = await ProvisionAsync(NewSilo());
        await LeaveOnlyAsync("not a record"u8.ToArray());

        await Assert.ThrowsAsync<UnavailableException>(() => _cluster.DriveAsync(grain.SyncAsync(Unproven(info.Epoch, info.Sequence + 1, 0), Stop)));

        Assert.NotNull((await _cluster.DriveAsync(grain.GetStandingAsync(Stop))).Hold);
    });

    [Fact]
    public Task Looping_device_stores_its_claim_once_a_day() => GrainScheduler.RunAsync(async () =>
    {
        var (grain, _, info) = await ProvisionAsync(NewSilo());
        await grain.SyncAsync(Unproven(info.Epoch, info.Sequence + 1, Key), Stop);
        var stored = _cluster.Stores[0].Peek(HoldRegister.Name.Key)!.Value.Content.ToArray();
        _cluster.Time.Advance(TimeSpan.FromHours(23));

        await grain.SyncAsync(Unproven(info.Epoch, info.Sequence + 1, Key), Stop);

        Assert.Equal(stored, _cluster.Stores[0].Peek(HoldRegister.Name.Key)!.Value.Content.ToArray());
    });

    [Fact]
    public Task Revocation_on_hold_of_a_label_that_the_readable_data_lacks_is_reported_and_kept() => GrainScheduler.RunAsync(async () =>
    {
        var (grain, _, info) = await ProvisionAsync(NewSilo());
        await HoldAsync(grain, info);

        Assert.False(await grain.RevokeDeviceAsync(NewId(), new DeviceId("watch"), Stop));

        Assert.Equal("watch", Assert.Single(await NewSilo().FindRevocationsAsync(Ann, Stop)).Device);
    });

    [Fact]
    public Task Revocation_that_continues_an_undecided_register_keeps_the_earlier_ones_and_the_claim() => GrainScheduler.RunAsync(async () =>
    {
        var silo = NewSilo();
        var (grain, _, info) = await ProvisionAsync(silo);
        await HoldAsync(grain, info);
        await grain.RevokeDeviceAsync(NewId(), new DeviceId("watch"), Stop);
        var old = _cluster.Stores[0].Peek(HoldRegister.Name.Key)!.Value.Content;
        await grain.RevokeDeviceAsync(NewId(), Tablet, Stop);
        await silo.JudgeClaimAsync(Key, isOfCurrentEpoch: true, Stop);
        await LeaveOnlyAsync(old);

        await _cluster.DriveAsync(grain.RevokeDeviceAsync(NewId(), Phone, Stop));

        Assert.Equal(["phone", "tablet", "watch"], (await NewSilo().FindRevocationsAsync(Ann, Stop)).Select(one => one.Device).Order());
        Assert.True(silo.MayHideLoss);
    });

    [Fact]
    public Task Silo_that_cannot_read_the_register_serves_without_asking_for_it_each_time() => GrainScheduler.RunAsync(async () =>
    {
        var (_, password, _) = await ProvisionAsync(null);
        await LeaveOnlyAsync("not a record"u8.ToArray());
        var silo = NewSilo();
        await _cluster.DriveAsync(silo.RefreshAsync(Stop));
        var grain = NewGrain(silo);
        Assert.Equal(Phone, (await _cluster.DriveAsync(grain.AuthenticateAsync(password, Stop))).Device);
        _cluster.Lose(0);
        _cluster.Lose(1);

        Assert.True(silo.FindRevocationsAsync(Ann, Stop).AsTask().IsCompletedSuccessfully);
    });

    [Theory]
    [InlineData(true), InlineData(false)]
    public Task Pending_revocation_does_not_hide_a_rollback_after_a_restart(bool phoneIsFirst) => GrainScheduler.RunAsync(async () =>
    {
        var (grain, _, info) = await ProvisionAsync(NewSilo());
        var ahead = new SyncRequest { Collection = CollectionId.Contacts, Since = info.Sequence + 1, Epoch = info.Epoch, Device = Phone };
        await Assert.ThrowsAsync<UnavailableException>(() => grain.SyncAsync(ahead, Stop));
        await grain.RevokeDeviceAsync(NewId(), Tablet, Stop);
        var restarted = NewGrain(NewSilo());

        if (phoneIsFirst)
            await Assert.ThrowsAsync<UnavailableException>(() => restarted.SyncAsync(ahead, Stop));
        var hold = (await restarted.GetStandingAsync(Stop)).Hold;

        Assert.Equal((info.Sequence, info.Sequence + 1), (hold?.Sequence, hold?.Witnessed));
        await restarted.AcceptLossAsync(Stop);
        Assert.Equal([Phone], (await restarted.GetInfoAsync(ReadConsistency.Linearizable, Stop)).Devices.Select(device => device.Id));
    });

    [Theory]
    [InlineData("accepted"), InlineData("restart"), InlineData("other cluster"), InlineData("change first")]
    public Task Device_that_is_revoked_during_a_hold_stays_refused_however_the_hold_ends(string end) => GrainScheduler.RunAsync(async () =>
    {
        var (silo, other) = (NewSilo(), NewSilo());
        var (grain, password, info) = await ProvisionAsync(silo);
        var elsewhere = NewGrain(other);
        var credential = new CallerCredential(Ann, Phone, (await elsewhere.AuthenticateAsync(password, Stop)).Stamp);

        // A hold for later entries of the same epoch would not end with the activation.
        await HoldAsync(grain, end == "accepted" ? info : info with { Epoch = _cluster.Ids.NextId() });

        Assert.True(await grain.RevokeDeviceAsync(NewId(), Phone, Stop));
        Assert.Equal(info.Sequence, (await Settings.ReadHeadAsync(new LedgerId(Ann.Value), Stop))!.Sequence);
        if (end == "accepted")
            await grain.AcceptLossAsync(Stop);
        await other.RefreshAsync(Stop);
        var serving = end switch { "accepted" => grain, "restart" => NewGrain(NewSilo()), _ => elsewhere };

        if (end == "change first")
            Assert.Equal(InvalidReason.CredentialRevoked, await Access.CredentialWorld.RefusalAsync(credential, () => PutAsync(serving, "eve")));
        Assert.Null((await serving.AuthenticateAsync(password, Stop)).Device);
        Assert.Equal([Tablet], (await NewGrain(null).GetInfoAsync(ReadConsistency.Linearizable, Stop)).Devices.Select(device => device.Id));
    });

    [Theory, InlineData(true), InlineData(false)]
    public Task Account_that_is_secured_during_a_hold_is_secured_before_it_is_served(bool isAccepted) => GrainScheduler.RunAsync(async () =>
    {
        var (grain, password, info) = await ProvisionAsync(NewSilo());
        await HoldAsync(grain, isAccepted ? info : info with { Epoch = _cluster.Ids.NextId() });

        Assert.Null(await grain.SecureAsync(NewId(), DeviceId.Administration, Stop));
        Assert.Equal(info.Sequence, (await Settings.ReadHeadAsync(new LedgerId(Ann.Value), Stop))!.Sequence);
        if (isAccepted)
            await grain.AcceptLossAsync(Stop);
        var serving = isAccepted ? grain : NewGrain(NewSilo());

        Assert.Null((await serving.AuthenticateAsync(password, Stop)).Device);
        Assert.Empty((await NewGrain(null).GetInfoAsync(ReadConsistency.Linearizable, Stop)).Devices);
    });

    [Fact]
    public Task Device_of_a_lost_ledger_is_revoked_when_the_ledger_returns() => GrainScheduler.RunAsync(async () =>
    {
        var (first, password, _) = await ProvisionAsync(NewSilo());
        await first.OnDeactivateAsync(default, Stop);
        var heads = _cluster.Stores.Select(store => store.TakeSnapshot()!.Single(blob => blob.Key.Value == "heads/ann")).ToList();
        for (var region = 0; region < heads.Count; region++)
            _cluster.Delete(region, "heads/ann");
        var grain = NewGrain(NewSilo());

        Assert.True(await grain.RevokeDeviceAsync(NewId(), Phone, Stop));
        for (var region = 0; region < heads.Count; region++)
            await _cluster.Stores[region].TryWriteAsync(heads[region].Key, heads[region].Value.Content, null, Stop);
        _cluster.Time.Advance(Hold.RecheckInterval);

        Assert.Null((await grain.AuthenticateAsync(password, Stop)).Device);
    });

    [Fact]
    public Task Applied_revocation_leaves_the_register_and_spares_a_reinstated_device() => GrainScheduler.RunAsync(async () =>
    {
        var (silo, stale) = (NewSilo(), NewSilo());
        var (grain, password, info) = await ProvisionAsync(silo);
        await HoldAsync(grain, info);
        await grain.RevokeDeviceAsync(NewId(), Phone, Stop);
        await stale.RefreshAsync(Stop);
        await grain.AcceptLossAsync(Stop);

        Assert.Null(await grain.ReturnDeviceAsync(NewId(), Phone, Stop));
        await silo.RefreshAsync(Stop);

        Assert.Empty(await NewSilo().FindRevocationsAsync(Ann, Stop));
        Assert.Equal(Phone, (await NewGrain(stale).AuthenticateAsync(password, Stop)).Device);
    });

    [Fact]
    public Task Revocation_during_a_hold_needs_an_operator_and_a_quorum() => GrainScheduler.RunAsync(async () =>
    {
        var (grain, _, info) = await ProvisionAsync(NewSilo());
        await HoldAsync(grain, info);

        await Assert.ThrowsAsync<UnavailableException>(
            () => Access.CredentialWorld.CallAsync(new CallerCredential(Ann, Tablet, 0), () => grain.RevokeDeviceAsync(NewId(), Phone, Stop)));
        Assert.Empty(await NewSilo().FindRevocationsAsync(Ann, Stop));
        _cluster.Lose(0);
        _cluster.Lose(1);
        await Assert.ThrowsAsync<QuorumUnavailableException>(() => _cluster.DriveAsync(grain.RevokeDeviceAsync(NewId(), Phone, Stop)));
        _cluster.Heal(1);
        Assert.True(await _cluster.DriveAsync(grain.RevokeDeviceAsync(NewId(), Phone, Stop)));
    });

    [Fact]
    public Task First_attempt_of_a_revoked_device_outlives_the_activation() => GrainScheduler.RunAsync(async () =>
    {
        var (grain, password, _) = await ProvisionAsync(null);
        await grain.RevokeDeviceAsync(NewId(), Phone, Stop);

        for (var attempt = 0; attempt < 2; attempt++)
        {
            var activation = NewGrain(null);
            await activation.AuthenticateAsync(password, Stop);
            while (!await _cluster.DriveAsync(activation.EvictAsync()))
                await Task.Yield();
        }

        var failed = Assert.Single((await NewGrain(null).GetAccessAsync(Stop)).FailedSignIns);
        Assert.Equal((Phone, 1), (failed.Device, failed.Count));
    });

    private static SyncRequest Unproven(Guid epoch, long sequence, long key) =>
        new() { Collection = CollectionId.Contacts, Since = 0, Epoch = epoch, AtLeast = sequence, IsUnproven = true, Device = Phone, TokenKey = key };

    private static Task<UnavailableException> HoldAsync(SubscriberGrain grain, SubscriberInfo info) => Assert.ThrowsAsync<UnavailableException>(
        () => grain.SyncAsync(new SyncRequest { Collection = CollectionId.Contacts, Since = info.Sequence + 9, Epoch = info.Epoch }, Stop));

    private async Task<(SubscriberGrain Grain, string Password, SubscriberInfo Info)> ProvisionAsync(HoldRegister? silo)
    {
        var grain = NewGrain(silo);
        var created = await grain.ProvisionAsync(new ProvisionRequest { RequestId = NewId(), Device = Phone }, Stop);
        await grain.AddDeviceAsync(NewId(), Tablet, Stop);
        await PutAsync(grain, "bob");
        return (grain, created.Credential!.Password, await grain.GetInfoAsync(ReadConsistency.Linearizable, Stop));
    }

    private Task<ChangeResult> PutAsync(SubscriberGrain grain, string name) =>
        grain.ChangeAsync(new ChangeRequest { RequestId = NewId(), Device = Phone, Changes = [StateWorld.NewContact(name)] }, Stop);

    private static ItemName NameOf(string name) => StateWorld.NewContact(name).Name;

    private Task<ChangeResult> DeleteAsync(SubscriberGrain grain, string name) => grain.ChangeAsync(
        new ChangeRequest { RequestId = NewId(), Device = Phone, Changes = [new DeleteItem { Collection = CollectionId.Contacts, Name = NameOf(name) }] },
        Stop);

    // The first region gets this content for the register, and the others' records are damaged.
    private async Task LeaveOnlyAsync(ReadOnlyMemory<byte> content)
    {
        foreach (var (index, store) in _cluster.Stores.Index())
        {
            _cluster.Delete(index, HoldRegister.Name.Key.Value);
            await store.TryWriteAsync(HoldRegister.Name.Key, index == 0 ? content : "damaged"u8.ToArray(), null, Stop);
        }
    }

    private HoldRegister NewSilo()
    {
        _silos.Add(new HoldRegister(Settings));
        return _silos[^1];
    }

    private SubscriberGrain NewGrain(HoldRegister? silo) =>
        new(Ann, Settings, new GrainInstruments(new TestMeters()), new NoWitness(), new MembershipWatch(_cluster.Time), holds: silo);

    private RequestId NewId() => new(_cluster.Ids.NextId());
}
