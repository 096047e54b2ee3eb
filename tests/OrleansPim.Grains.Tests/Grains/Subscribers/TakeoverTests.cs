using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Items;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Ledger.Terms;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Regions;
using OrleansPim.Tests.Grains.State;

namespace OrleansPim.Tests.Grains.Subscribers;

/// <summary>Goal: the terms of a dead silo hardly delay the first changes on the survivors. Method: count sequential round trips on a fake clock.</summary>
/// <remarks>Each takeover runs twice. In the control, the dead silo has kept no heads, so no head names a term.</remarks>
public sealed class TakeoverTests
{
    private const string Dead = "dead";
    private const int Subscribers = 12;

    private static readonly TimeSpan RoundTrip = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan Step = RoundTrip / 4;

    // A cancellable wait could continue on the thread pool, and the clock would then move on without it.
    private static readonly CancellationToken Stop = CancellationToken.None;

    [Theory]
    [InlineData(1, false, false), InlineData(1, false, true), InlineData(1, true, false), InlineData(1, true, true)]
    [InlineData(2, false, false), InlineData(2, false, true), InlineData(2, true, false), InlineData(2, true, true)]
    public Task Changes_after_a_declared_death_wait_for_at_most_one_more_round_trip(int survivors, bool hasBlobs, bool signsIn) =>
        RequireDelayAsync(new Takeover(survivors, hasBlobs, signsIn) { IsDeclared = true }, roundTrips: 1);

    // Ending a term takes a read, the promises and a write. They overlap the head's promises, and the load of the blobs.
    [Theory, InlineData(false, false, 2), InlineData(false, true, 2), InlineData(true, false, 1), InlineData(true, true, 2)]
    public Task Changes_that_must_remove_the_keeper_themselves_do_so_beside_their_own_requests(bool hasBlobs, bool signsIn, int roundTrips) =>
        RequireDelayAsync(new Takeover(Survivors: 1, hasBlobs, signsIn), roundTrips);

    [Theory, InlineData(2), InlineData(3)]
    public Task Survivors_that_race_wait_for_the_winner_instead_of_repeating_its_work(int survivors) =>
        RequireDelayAsync(new Takeover(survivors, HasBlobs: false, SignsIn: false), roundTrips: 3);

    [Fact]
    public Task Polls_and_reads_end_no_term() => GrainScheduler.RunAsync(async () =>
    {
        var cluster = new SimulatedCluster(3, seed: 1);
        var passwords = await FillAsync(cluster, keepsHeads: true, hasBlobs: true);
        var survivor = NewSurvivor(cluster);
        await using var grain = survivor.NewGrain(IdOf(0));
        var before = VersionOfTerms(cluster);

        await grain.AuthenticateAsync(passwords[0], Stop);
        await grain.GetInfoAsync(ReadConsistency.Linearizable, Stop);
        await grain.ListAsync(new ListRequest { Collection = CollectionId.Contacts }, Stop);
        await SettleAsync();
        Assert.Equal(before, VersionOfTerms(cluster));

        await survivor.PutAsync(grain);
        Assert.Equal(before + 1, VersionOfTerms(cluster));
    });

    private static Task RequireDelayAsync(Takeover takeover, int roundTrips) => GrainScheduler.RunAsync(async () =>
    {
        var control = await MeasureAsync(takeover, keepsHeads: false);
        var waits = await MeasureAsync(takeover, keepsHeads: true);

        var report = $"Round trips with terms: {string.Join(' ', waits)}. Without: {string.Join(' ', control)}.";
        TestContext.Current.TestOutputHelper!.WriteLine(report);
        Assert.True(waits.Zip(control).All(wait => wait.First <= wait.Second + roundTrips), report);
    });

    // Each survivor gets one change after the first step of the clock, and then another one after every half round trip.
    private static async Task<double[]> MeasureAsync(Takeover takeover, bool keepsHeads)
    {
        var cluster = new SimulatedCluster(3, seed: 1);
        var passwords = await FillAsync(cluster, keepsHeads, takeover.HasBlobs);
        var survivors = Enumerable.Range(0, takeover.Survivors).Select(_ => NewSurvivor(cluster)).ToList();
        foreach (var store in cluster.Faults)
            store.Latency = RoundTrip;

        var removal = takeover.IsDeclared ? survivors[0].Settings.Terms.RemoveGoneAsync() : Task.CompletedTask;
        var changes = Task.WhenAll(Enumerable.Range(0, Subscribers).Select(ChangeAsync));
        while (!changes.IsCompleted || !removal.IsCompleted)
        {
            await SettleAsync();
            cluster.Time.Advance(Step);
        }

        await removal;
        return await changes;

        async Task<double> ChangeAsync(int subscriber)
        {
            var (turn, survivor) = Math.DivRem(subscriber, survivors.Count);
            await Task.Delay(Step + (turn * RoundTrip / 2), cluster.Time, Stop);
            var began = cluster.Time.GetTimestamp();
            await using var grain = survivors[survivor].NewGrain(IdOf(subscriber));
            if (takeover.SignsIn)
                Assert.NotNull((await grain.AuthenticateAsync(passwords[subscriber], Stop)).Device);
            await survivors[survivor].PutAsync(grain);
            return cluster.Time.GetElapsedTime(began) / RoundTrip;
        }
    }

    // Commits the subscribers on the silo that then dies, and returns their passwords.
    private static async Task<List<string>> FillAsync(SimulatedCluster cluster, bool keepsHeads, bool hasBlobs)
    {
        var silo = new HomeSilo(cluster, keepsHeads ? new TermOptions(Budget: 1 << 20) : null);
        using var death = new CancellationTokenSource();
        var keeping = silo.Settings.Keeper?.RunAsync(Dead, death.Token) ?? Task.CompletedTask;
        silo.Settings.Keeper?.Reserve(new LedgerId("other"));
        await SettleAsync();
        var passwords = new List<string>();
        for (var subscriber = 0; subscriber < Subscribers; subscriber++)
        {
            var id = IdOf(subscriber);
            passwords.Add((await silo.ProvisionAsync(id)).Credential!.Password);
            for (var change = 0; hasBlobs && change < 4; change++)
            {
                await using var grain = silo.NewGrain(id);
                await silo.ChangeAsync(grain, StateWorld.NewContact($"long-{change}") with { Body = new byte[7_000] });
                await grain.EvictAsync();
            }

            var head = (await silo.Settings.ReadHeadAsync(new LedgerId(id), Stop))!;
            Assert.Equal((keepsHeads, hasBlobs), (head.Term is not null, head.WithoutTail() is not null));
        }

        await death.CancelAsync();
        await Task.WhenAny(keeping);
        return passwords;
    }

    private static HomeSilo NewSurvivor(SimulatedCluster cluster)
    {
        var survivor = new HomeSilo(cluster);
        survivor.Settings.Terms.IsGone = name => name == Dead;
        return survivor;
    }

    private static string IdOf(int subscriber) => $"subscriber-{subscriber}";

    private static long VersionOfTerms(SimulatedCluster cluster) => cluster.RecordAt(0, TermRegister.Key)!.Accepted.Version;

    // All work runs on the test's scheduler, so it waits for the clock again after a few turns.
    private static async Task SettleAsync()
    {
        for (var turn = 0; turn < 100; turn++)
            await Task.Yield();
    }

    /// <summary>How the subscribers of the dead silo move.</summary>
    /// <param name="Survivors">The number of silos that take them over.</param>
    /// <param name="HasBlobs">Whether a ledger has blobs to load beside its head.</param>
    /// <param name="SignsIn">Whether a password check precedes each change, as in a gateway.</param>
    private sealed record Takeover(int Survivors, bool HasBlobs, bool SignsIn)
    {
        /// <summary>Whether the first survivor removes the keeper just before the changes arrive, because the death was declared.</summary>
        public bool IsDeclared { get; init; }
    }
}
