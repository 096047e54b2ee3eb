using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Register.Acquiring;
using OrleansPim.Replication.Stores;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Regions;

namespace OrleansPim.Tests.Grains.Subscribers;

/// <summary>Goal: a silo's next change saves the promises, but only while nobody else has touched the register (rule T1). Method: count the requests.</summary>
public sealed class RestingBallotTests
{
    private static readonly RegisterName Name = new(new BlobKey("trust/often"));

    private readonly SimulatedCluster _cluster = new(3, seed: 1);

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Theory, InlineData(3), InlineData(5)]
    public Task Cold_change_reads_and_writes_the_head_once_in_each_region(int regions) => GrainScheduler.RunAsync(async () =>
    {
        var silo = new HomeSilo(new SimulatedCluster(regions, seed: 1));
        var account = await silo.ProvisionAsync();

        Assert.Equal((regions, regions), await silo.CountAsync(() => silo.PutAsync()));
        Assert.Equal((regions, regions), await silo.CountAsync(async () =>
        {
            await using var grain = silo.NewGrain();
            await grain.AuthenticateAsync(account.Credential!.Password, Stop);
            await silo.PutAsync(grain);
        }));
    });

    [Fact]
    public Task Change_after_another_silo_s_change_acquires_a_new_ballot() => GrainScheduler.RunAsync(async () =>
    {
        var (silo, other) = (new HomeSilo(_cluster), new HomeSilo(_cluster));
        await silo.ProvisionAsync();
        await other.PutAsync();

        Assert.Equal(6, (await silo.CountAsync(() => silo.PutAsync())).Writes);
        Assert.Equal(3, (await silo.CountAsync(() => silo.PutAsync())).Writes);
    });

    [Fact]
    public async Task Any_register_can_rest_and_its_ballot_survives_an_acquisition_without_a_write()
    {
        var silo = new HomeSilo(_cluster);
        var ballot = await WriteAsync(silo);
        await using (var idle = silo.Settings.NewRestingRegister(Name))
            await idle.AcquireAsync(Stop);

        Assert.Equal((3, 3), await silo.CountAsync(async () => Assert.Equal(ballot, await WriteAsync(silo))));
    }

    [Fact]
    public async Task Ballot_is_not_used_while_a_region_is_silent()
    {
        var silo = new HomeSilo(_cluster);
        var ballot = await WriteAsync(silo);
        _cluster.Lose(2);

        Assert.True(await WriteAsync(silo) > ballot);
    }

    [Fact]
    public async Task Ballot_is_not_used_after_a_loss()
    {
        var silo = new HomeSilo(_cluster);
        await WriteAsync(silo);
        silo.Settings.Regions.Learn(version: 1_001);

        Assert.True(await WriteAsync(silo) > Ballot.FloorOf(1_001));
    }

    [Fact]
    public async Task Ballot_of_a_failed_write_does_not_rest()
    {
        var silo = new HomeSilo(_cluster);
        await WriteAsync(silo);
        await using (var register = silo.Settings.NewRestingRegister(Name))
        {
            await register.AcquireAsync(Stop);
            _cluster.Faults[0].HoldsWrites = _cluster.Faults[1].HoldsWrites = _cluster.Faults[2].HoldsWrites = true;
            await Assert.ThrowsAsync<OutcomeUnknownException>(() => register.WriteAsync("late"u8.ToArray(), _cluster.Ids.NextId(), Stop).AsTask());
        }

        Assert.Null(silo.Settings.Ballots.Take(Name));
    }

    [Fact]
    public async Task Register_that_is_disposed_twice_leaves_its_ballot_once()
    {
        var silo = new HomeSilo(_cluster);
        var register = silo.Settings.NewRestingRegister(Name);
        await register.AcquireAsync(Stop);
        await register.WriteAsync("value"u8.ToArray(), _cluster.Ids.NextId(), Stop);
        await register.DisposeAsync();
        Assert.NotNull(silo.Settings.Ballots.Take(Name));

        await register.DisposeAsync();

        Assert.Null(silo.Settings.Ballots.Take(Name));
    }

    [Fact]
    public void Full_table_drops_its_oldest_ballots()
    {
        var ballots = new RestingBallots(capacity: 100);
        var names = Enumerable.Range(0, 1_000).Select(number => new RegisterName(new BlobKey($"heads/{number}"))).ToList();
        names.ForEach(name => ballots.Add(name, default));

        Assert.Equal(names[^100..], names.FindAll(name => ballots.Take(name) is not null));
    }

    private async Task<Ballot> WriteAsync(HomeSilo silo)
    {
        await using var register = silo.Settings.NewRestingRegister(Name);
        await register.AcquireAsync(Stop);
        await register.WriteAsync("value"u8.ToArray(), _cluster.Ids.NextId(), Stop);
        return _cluster.RecordAt(0, Name.Key.Value)!.Accepted.Ballot;
    }
}
