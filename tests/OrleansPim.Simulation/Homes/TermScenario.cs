using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Grains.Ledger;
using OrleansPim.Grains.Subscribers;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Ledger.Terms;
using OrleansPim.Replication.Recovery;
using OrleansPim.Replication.Stores;
using OrleansPim.Simulation.Registers;
using OrleansPim.Simulation.Subscribers;

namespace OrleansPim.Simulation.Homes;

/// <summary>Goal: a kept head never answers 5 s after a later change (rules T2 and T3). Method: the interleavings that break weaker rules.</summary>
/// <remarks>No answer is checked against the regions, so only the rules protect it. The other writer keeps no heads, like a tool.</remarks>
internal sealed class TermScenario(ulong seed, bool isTraced) : InterleavingScenario(seed, isTraced)
{
    /// <summary>The first seed of these runs.</summary>
    public const ulong FirstSeed = 1_785_000_000;

    private static readonly BlobKey TermsKey = TermRegister.Name.Key;
    private static readonly double Bound = SubscriberLedger.MaximumStaleness.TotalSeconds;

    private static readonly TermOptions Options = new(Budget: 1 << 20)
    {
        FirstPause = TimeSpan.FromMilliseconds(100),
        FirstChecks = 0,
        CheckInterval = long.MaxValue,
    };

    /// <inheritdoc/>
    protected override Func<Task>[] Plays =>
    [
        RivalRevokesWhileHomeIsPausedAsync, HomeIsCutOffAsync, RivalSleepsAfterEndingTheTermAsync, RegionsLoseTheNewestEntryAsync,
        AcknowledgementsArriveAfterAnotherLocalCommitAsync, HomeReadsForeignHeadAsync, TermsAreUnreachableAsync, TermsAreUndecidedAsync,
        RecoveryListsEndedTermAsync, ReplayHidesEndOfTermAsync, CollectorKeepsTheTermAsync, ReplayHidesCollectorFromLeaderAsync, HeadIsWrittenAnewAsync,
        LossIsAcceptedElsewhereAsync, WriterIgnoresTheTermAsync, LinearizableReadAfterPollAsync, KeeperEntersDuringRivalsReadAsync,
    ];

    /// <inheritdoc/>
    protected override async Task PrepareAsync()
    {
        Home.KeepHeads(Options);
        Home.Keeper!.Reserve(Keys.Id);
        await PassAsync(1);
    }

    // The home's read of the terms is answered before the revocation, and the home hears that answer only after its pause.
    private async Task RivalRevokesWhileHomeIsPausedAsync()
    {
        await using var rival = SubscriberBook.NewGrain(Other, 0);
        var added = await rival.AddDeviceAsync(new RequestId(World.Ids.NextId()), new DeviceId("stolen"), CancellationToken.None);
        var password = added.Credential!.Password;
        await KeepAgainAsync();
        await PassAsync(Options.RefreshAge.TotalSeconds + 0.5);
        World.Network.SetDistance(Home.Gate.Name, TimeSpan.FromSeconds(0.1));
        Require(await OpensAsync(), "availability", "A valid password is refused.");
        await PassAsync(0.15);
        Home.Gate.Freeze();
        World.Network.SetDistance(Home.Gate.Name, TimeSpan.Zero);
        await rival.RevokeDeviceAsync(new RequestId(World.Ids.NextId()), new DeviceId("stolen"), CancellationToken.None);
        await PassAsync(Bound);
        Home.Gate.Wake();
        await PassAsync(0.1);
        Require(!await OpensAsync(), "revocation", "A password works 5 s after its revocation.");

        async Task<bool> OpensAsync()
        {
            await using var grain = SubscriberBook.NewGrain(Home, 0);
            return (await grain.AuthenticateAsync(password, CancellationToken.None)).Device is not null;
        }
    }

    private async Task HomeIsCutOffAsync()
    {
        await RequireKeptAsync();
        foreach (var region in AllRegions)
            World.Network.Cut(Home.Gate.Name, region, isCut: true);
        await PutAsync(Other);
        await PassAsync(Bound);
        Require(!await SucceedsAsync(PollAsync()), "staleness", "A silo without regions answers 5 s after a change.");
    }

    private async Task RivalSleepsAfterEndingTheTermAsync()
    {
        var asleep = Hold(Other, Keys.Head.Key, request => request.Verb == "write");
        var late = PutAsync(Other);
        await PassAsync(0.7);
        Other.Gate.Freeze();
        await KeepAgainAsync();
        asleep.Release();
        Other.Gate.Wake();
        if (!await SucceedsAsync(late))
            await PutAsync(Other);
        await RequireCurrentAsync();
    }

    // No device has shown its token to the regions, so only the kept head knows of the entry.
    private async Task RegionsLoseTheNewestEntryAsync()
    {
        var rollBack = Record(Keys.Head.Key, AllRegions);
        await PutAsync(Home);
        rollBack();
        await RequireCurrentAsync();
        ForgetNewest();
        Require(await IsHeldAsync(Home), "amnesia", "A change continues a ledger that is behind the kept head.");
    }

    private async Task AcknowledgementsArriveAfterAnotherLocalCommitAsync()
    {
        await using var grain = SubscriberBook.NewGrain(Home, 0);
        await PutAsync(grain);
        await PassAsync(1);
        World.Network.SetDistance(Home.Gate.Name, TimeSpan.FromSeconds(0.8));
        var late = PutAsync(grain);
        await PassAsync(0.85);
        World.Network.SetDistance(Home.Gate.Name, TimeSpan.Zero);
        await PutAsync(Home);
        Require(!late.IsCompleted, "scenario", "The acknowledgements were not late.");
        await late;
        await RequireCurrentAsync();
    }

    private async Task HomeReadsForeignHeadAsync()
    {
        await PutAsync(Other);
        await RequireCurrentAsync();
        await PassAsync(1);
        await CondemnAsync(Home);
        await PutAsync(Other);
        await RequireCurrentAsync();
    }

    private async Task TermsAreUnreachableAsync()
    {
        var outage = World.Network.Add(new(request => request.Key == TermsKey));
        Require(!await SucceedsAsync(PutAsync(Other)), "staleness", "A change is acknowledged while another silo's term is in force.");
        await PutAsync(Home);
        await RequireCurrentAsync();
        outage.Release();
        await PutAsync(Other);
        await RequireCurrentAsync();
    }

    // Only the lagging regions keep the register, from before the end of a term.
    private async Task TermsAreUndecidedAsync()
    {
        await ProvisionAsync(1);
        CutFromLagging(Other);

        // A commit that meets the damage removes the home's id anyway. A silo that only enters the register does not.
        foreach (var enters in (bool[])[false, true])
        {
            await PutAsync(Other);
            foreach (var region in AllRegions.Except(Lagging))
                World.Stores[region].Damage(TermsKey, bytes => bytes[..^1]);
            var third = await StartAsync();
            await (enters ? third.NewLedgerSettings(SubscriberBook.Options).Terms.EnterAsync(keeper: 1, "third") : PutAsync(third, subscriber: 1));
            await RequireCurrentAsync();
            await KeepAgainAsync();
        }

        Array.ForEach(World.Stores, store => store.Lose(TermsKey));
        await PutAsync(await StartAsync());
        await RequireCurrentAsync();
    }

    private async Task RecoveryListsEndedTermAsync()
    {
        var rollBack = Record(TermsKey, AllRegions);
        await PutAsync(Other);
        await VersionAfterLoss.ChooseAsync(Other.NewLedgerSettings(SubscriberBook.Options), CancellationToken.None);
        rollBack();
        await Home.Supervisor.InspectAsync(CancellationToken.None);
        await RequireCurrentAsync();
    }

    private async Task ReplayHidesEndOfTermAsync()
    {
        var (replayTerms, replayHead) = (Record(TermsKey, Hostile), Record(Keys.Head.Key, Hostile));
        CutFromLagging(Other);
        await PutAsync(Other);
        replayTerms();
        replayHead();
        await RequireCurrentAsync();
    }

    private async Task CollectorKeepsTheTermAsync()
    {
        await CondemnAsync(Other);
        await PassAsync(Bound);
        await RequireKeptAsync();
        await PutAsync(Other);
        await RequireCurrentAsync();
    }

    // The poll no longer reads the head, which showed a leader in memory the collector's promise.
    private async Task ReplayHidesCollectorFromLeaderAsync()
    {
        await using var grain = SubscriberBook.NewGrain(Home, 0);
        await PutAsync(grain);
        await PassAsync(1);
        var replay = Record(Keys.Head.Key, Hostile);
        CutFromLagging(Other);
        await CondemnAsync(Other);
        replay();
        await PassAsync(Bound);
        await grain.GetCollectionsAsync(CancellationToken.None);
        await PutAsync(grain);
    }

    // As a restore does where the head is lost.
    private async Task HeadIsWrittenAnewAsync()
    {
        var settings = Other.NewLedgerSettings(SubscriberBook.Options);
        var head = await settings.ReadHeadAsync(Keys.Id, CancellationToken.None);
        Array.ForEach(World.Stores, store => store.Lose(Keys.Head.Key));
        await using (var register = settings.NewRegister(Keys.Head))
        {
            var heads = new HeadRegister(register, settings.NewBlobs(Keys.Id), settings);
            await heads.OpenAsync(forWriting: true, CancellationToken.None);
            await heads.WriteAsync(head!);
        }

        await PutAsync(Other);
        await RequireCurrentAsync();
    }

    // The remaining head names no term, and the home has not yet learned the new version of the configuration.
    private async Task LossIsAcceptedElsewhereAsync()
    {
        await PutAsync(Other);
        var rollBack = Record(Keys.Head.Key, AllRegions);
        await KeepAgainAsync();
        await using var grain = SubscriberBook.NewGrain(Other, 0);
        await grain.GetCollectionsAsync(CancellationToken.None);
        rollBack();
        ForgetNewest();
        await PassAsync(Bound);
        await grain.AcceptLossAsync(CancellationToken.None);
        await PutAsync(grain);
        await PutAsync(grain);
        await RequireCurrentAsync();
    }

    // A bug is played by putting the register back. The home's own read then shows the difference.
    private async Task WriterIgnoresTheTermAsync()
    {
        var rollBack = Record(TermsKey, AllRegions);
        await PutAsync(Other);
        rollBack();
        await PollAsync(ReadConsistency.Linearizable);
        await PassAsync(1);
        Require(Home.Keeper!.HasFoundStaleHead, "check", "A kept head was outdated during its term, and nobody is alerted.");
        Require((await Other.Terms.ReadAsync(CancellationToken.None)).Write().Length == 0, "check", "Terms are in force after a failed check.");
    }

    private async Task LinearizableReadAfterPollAsync()
    {
        await RequireKeptAsync();
        await PutAsync(Other);
        await using var grain = SubscriberBook.NewGrain(Home, 0);
        await CountAsync(grain, ReadConsistency.Bounded);
        Require(await CountAsync(grain, ReadConsistency.Linearizable) == CountAcknowledged(0), "staleness", "A linearizable read misses a change.");
    }

    // The rival's read of the terms is answered before the home enters anew. The answers arrive when the rival is about to end the new keeper's term.
    private async Task KeeperEntersDuringRivalsReadAsync()
    {
        World.Network.SetDistance(Other.Gate.Name, TimeSpan.FromSeconds(0.9));
        var reading = Other.Terms.RemoveGoneAsync();
        await PassAsync(0.95);
        World.Network.SetDistance(Other.Gate.Name, TimeSpan.Zero);
        Home.Keeper!.Abandon();
        Home.Keeper.Reserve(Keys.Id);
        await PassAsync(0.2);
        await PutAsync(Home);
        await RequireKeptAsync();
        var change = PutAsync(Other);
        await PassAsync(0.1);
        Require(!reading.IsCompleted, "scenario", "The answers were not late.");
        await Task.WhenAll(reading, change);
        await RequireCurrentAsync();
    }

    private static async Task<long> CountAsync(SubscriberGrain grain, ReadConsistency consistency) =>
        (await grain.GetInfoAsync(consistency, CancellationToken.None)).Collections.Single(one => one.Id == CollectionId.Contacts).ItemCount;

    private async Task<long> PollAsync(ReadConsistency consistency = ReadConsistency.Bounded)
    {
        await using var grain = SubscriberBook.NewGrain(Home, 0);
        return await CountAsync(grain, consistency);
    }

    private async Task<bool> IsHeldAsync(SimulatedProcess process)
    {
        try
        {
            await PutAsync(process);
            return false;
        }
        catch (UnavailableException exception)
        {
            return exception.IsOnHold;
        }
    }

    // Lets the home notice that its term has ended, and commit under the next one.
    private async Task KeepAgainAsync()
    {
        await RequireCurrentAsync();
        for (var round = 0; round < 2; round++)
        {
            await PassAsync(1);
            Home.Keeper!.Reserve(new LedgerId("other"))?.Close(null);
        }

        await PutAsync(Home);
        await RequireKeptAsync();
    }

    private async Task RequireKeptAsync()
    {
        var answers = Home.Keeper!.Answers;
        await PollAsync();
        Require(Home.Keeper.Answers > answers, "scenario", "The poll was not answered from a kept head.");
    }

    private async Task RequireCurrentAsync()
    {
        await PassAsync(Bound);
        var count = await PollAsync();
        Require(count >= CountAcknowledged(0), "staleness", $"A poll shows {count} of {CountAcknowledged(0)} contacts, 5 s after the last change.");
    }
}
