using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Contracts.Sync;
using OrleansPim.TestKit;
using OrleansPim.Tests.Grains.Scheduling;
using OrleansPim.Tests.Grains.State;

namespace OrleansPim.Tests.Grains.Loss;

/// <summary>Goal: after an accepted loss, no device is told to drop what may be the last copy. Method: a real grain.</summary>
public sealed class AbandonedTokenTests
{
    private static readonly CollectionId Work = new(CollectionKind.AddressBook, "work");

    private readonly SchedulingWorld _world = new();

    private static CancellationToken Stop => CancellationToken.None;

    [Fact]
    public Task Token_of_an_abandoned_epoch_gets_all_items_instead_of_expiring() => GrainScheduler.RunAsync(async () =>
    {
        await _world.ProvisionAsync("ann", confirms: false);
        await _world.ChangeAsync("ann", new CreateCollection { Collection = Work });
        var info = await _world["ann"].GetInfoAsync(ReadConsistency.Linearizable, Stop);
        var token = new SyncRequest { Collection = Work, Since = info.Sequence + 9, Epoch = info.Epoch };
        await Assert.ThrowsAsync<UnavailableException>(() => _world["ann"].SyncAsync(token, Stop));
        await _world["ann"].AcceptLossAsync(Stop);
        var current = (await _world["ann"].SyncAsync(token, Stop))!;

        await _world.ChangeAsync("ann", new DeleteCollection { Collection = Work });
        await _world.ChangeAsync("ann", new CreateCollection { Collection = Work });
        await _world.ChangeAsync("ann", StateWorld.NewContact("bob") with { Collection = Work });

        var page = (await _world["ann"].SyncAsync(token, Stop))!;
        Assert.Equal(SyncTokenState.Valid, page.Token);
        Assert.NotNull(Assert.Single(page.Changes).Info);
        Assert.Equal(SyncTokenState.Valid, (await _world["ann"].SyncAsync(token with { Since = page.Sequence, Epoch = page.Epoch }, Stop))!.Token);
        Assert.Equal(SyncTokenState.TooOld, (await _world["ann"].SyncAsync(token with { Since = current.Sequence, Epoch = current.Epoch }, Stop))!.Token);
    });
}
