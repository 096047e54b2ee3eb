using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Identity;
using OrleansPim.Simulation.Subscribers;

namespace OrleansPim.Simulation.Homes;

/// <summary>Goal: a writer that continues under a resting ballot loses nothing (rule T1). Method: the interleavings that break its weaker forms.</summary>
internal sealed class BallotScenario(ulong seed, bool isTraced) : InterleavingScenario(seed, isTraced)
{
    /// <summary>The first seed of these runs.</summary>
    public const ulong FirstSeed = 1_780_000_000;

    /// <inheritdoc/>
    protected override Func<Task>[] Plays =>
        [ReplayHidesCommitAsync, ReplayHidesFailedWriteAsync, ReplayHidesCollectorAsync, TwoActivationsWriteAsync, RivalCommitsAfterPollAsync];

    private async Task ReplayHidesCommitAsync()
    {
        var replay = Record(Keys.Head.Key, Hostile);
        CutFromLagging(Other);
        await PutAsync(Other);
        replay();
        await PutAsync(Home);
    }

    // Only a promise in the honest regions shows that the hostile one has a value under a higher ballot.
    private async Task ReplayHidesFailedWriteAsync()
    {
        var (replay, writes) = (Record(Keys.Head.Key, Hostile), new int[World.Stores.Length]);
        CutFromLagging(Other);
        Hold(Other, Keys.Head.Key, request => request is { Verb: "write", Region: not Hostile } && ++writes[request.Region] > 1);
        Other.Start(() => SucceedsAsync(PutAsync(Other)));
        await PassAsync(1);
        Other.Gate.Kill();
        var showAgain = Record(Keys.Head.Key, Hostile);
        replay();
        await PutAsync(Home);
        showAgain();
    }

    private async Task ReplayHidesCollectorAsync()
    {
        var replay = Record(Keys.Head.Key, Hostile);
        CutFromLagging(Other);
        await CondemnAsync(Other);
        replay();
        await PutAsync(Home);
    }

    private async Task TwoActivationsWriteAsync()
    {
        for (var round = 0; round < 3; round++)
        {
            await Task.WhenAll(SucceedsAsync(PutAsync(Home)), SucceedsAsync(PutAsync(Home)));
            await PutAsync(Home);
        }
    }

    // The change's acquisition starts from the poll's read and sends nothing, so it does not prove that the state is current (rule L5).
    private async Task RivalCommitsAfterPollAsync()
    {
        await using var grain = SubscriberBook.NewGrain(Home, 0);
        for (var contact = 0; contact < 20; contact++)
            await PutAsync(grain);
        await PassAsync(2);
        await grain.EvictAsync();
        await grain.GetCollectionsAsync(CancellationToken.None);
        var name = await PutAsync(Other);
        Require(await ChangeAsync(grain, new DeleteItem { Collection = CollectionId.Contacts, Name = name }), "refusal", $"{name} is said not to exist.");
        ForgetNewest();
    }
}
