using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Sharing;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Contracts.Sync;
using OrleansPim.Grains.Holds;
using OrleansPim.Replication.Errors;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Regions;
using OrleansPim.Tests.Grains.Capacity;

namespace OrleansPim.Tests.Grains.Loss;

/// <summary>Goal: no sign of a rollback is forgotten, so no phone is told to start again. Method: unproven tokens at real grains on two silos.</summary>
public sealed class TokenClaimTests
{
    private const long Key = 7;
    private static readonly CancellationToken Never = CancellationToken.None;
    private static readonly DeviceId Phone = new("phone");

    private readonly SimulatedCluster _cluster = new(3, seed: 46);

    [Theory, InlineData(9, true), InlineData(0, false)]
    public Task Recipients_token_that_is_ahead_protects_the_owners_phone(int ahead, bool isProtected) => GrainScheduler.RunAsync(async () =>
    {
        var (silo, bob) = (await NewSiloAsync(), SubscriberId.Parse("bob"));
        var (_, token) = await silo.FillAsync(contacts: 10);
        await using var grain = silo.Activate();
        var share = await grain.ShareAsync(new RequestId(_cluster.Ids.NextId()), Phone, new GiveShare(CollectionId.Contacts, bob, ShareAccess.Read), Never);
        var info = await grain.GetInfoAsync(ReadConsistency.Linearizable, Never);

        await grain.ReadSharedAsync(new SharedRead { Pass = share.Offer!.PassOf(bob), Sync = Unproven(token, info.Sequence + ahead) }, Never);

        var page = await grain.SyncAsync(Unproven(token, token.Since), Never);
        Assert.Equal((isProtected, isProtected), (page!.Token == SyncTokenState.Valid, (await NewSiloAsync()).Holds!.MayHideLoss));
    });

    [Fact]
    public Task Claim_that_cannot_be_stored_counts_on_its_silo_and_is_stored_later() => GrainScheduler.RunAsync(async () =>
    {
        var silo = await NewSiloAsync();
        foreach (var store in _cluster.Faults)
            store.FailsRead = key => key == HoldRegister.Name.Key;

        await Assert.ThrowsAnyAsync<ReplicationException>(() => _cluster.DriveAsync(silo.Holds!.JudgeClaimAsync(Key, isOfCurrentEpoch: true, Never)));

        Assert.True(silo.Holds!.MayHideLoss);
        foreach (var store in _cluster.Faults)
            store.FailsRead = null;
        _cluster.Time.Advance(TimeSpan.FromMinutes(1));
        await _cluster.DriveAsync(silo.Holds.RefreshAsync(Never));
        Assert.True((await NewSiloAsync()).Holds!.MayHideLoss);
    });

    private static SyncRequest Unproven(SyncRequest token, long sequence) =>
        token with { Since = 0, AtLeast = sequence, IsUnproven = true, Device = Phone, TokenKey = Key };

    private async Task<SiloWorld> NewSiloAsync()
    {
        var silo = new SiloWorld(_cluster);
        await silo.StartHoldRegisterAsync();
        return silo;
    }
}
