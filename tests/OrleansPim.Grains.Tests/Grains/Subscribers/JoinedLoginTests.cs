using OrleansPim.Contracts.Identity;
using OrleansPim.Grains.Access;
using OrleansPim.Grains.Capacity;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;
using OrleansPim.Grains.Subscribers;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Regions;
using OrleansPim.Tests.Grains.Capacity;

namespace OrleansPim.Tests.Grains.Subscribers;

/// <summary>Goal: the last use of a device that only reads costs no commit, and stays within a day. Method: a new activation for every request.</summary>
public sealed class JoinedLoginTests
{
    private const string Tablet = "tablet";

    private readonly SimulatedCluster _cluster = new(3, seed: 84);
    private SiloWorld _silo;
    private string _password = string.Empty;

    public JoinedLoginTests() => _silo = new SiloWorld(_cluster);

    private static CancellationToken Stop => CancellationToken.None;

    private DateTimeOffset Now => _cluster.Time.GetUtcNow();

    [Fact]
    public Task Login_joins_the_next_commit_with_its_own_time_and_costs_no_write() => RunAsync(async () =>
    {
        var plain = await ChangeAsync();
        _cluster.Time.Advance(LastUse.JoinInterval);
        var login = Now;
        Assert.Equal(0, await LogInAsync());
        _cluster.Time.Advance(TimeSpan.FromHours(3));

        Assert.Equal(plain, await ChangeAsync());

        Assert.Equal(login, await ReadUseAsync());
    });

    [Theory, InlineData(5, false, 0), InlineData(0, false, 3), InlineData(5, true, 3)]
    public Task Stored_use_is_never_a_day_behind_or_ahead(int changesPerDay, bool losesNotes, int commits) => RunAsync(async () =>
    {
        var (created, writingLogins) = (Now, 0);
        for (var hour = 1; hour <= 72; hour++)
        {
            _cluster.Time.Advance(TimeSpan.FromHours(1));
            writingLogins += await LogInAsync() > 0 ? 1 : 0;
            _silo = losesNotes ? new SiloWorld(_cluster) : _silo;
            if (hour * changesPerDay % 24 < changesPerDay)
                await ChangeAsync();
            Assert.InRange(Now - (await ReadUseAsync() ?? created), TimeSpan.Zero, LastUse.Interval - TimeSpan.FromHours(1));
        }

        Assert.Equal(commits, writingLogins);
    });

    [Fact]
    public Task Login_before_another_silos_change_is_left_out_so_that_a_restore_of_its_moment_excludes_that_change() => RunAsync(async () =>
    {
        _cluster.Time.Advance(LastUse.JoinInterval);
        await LogInAsync();
        _cluster.Time.Advance(TimeSpan.FromHours(1));
        await new SubscriberWorld(_cluster).ChangeAsync(SiloWorld.NewContact(1));

        await ChangeAsync();

        Assert.Null(await ReadUseAsync());
    });

    [Fact]
    public Task Refused_change_commits_no_login() => RunAsync(async () =>
    {
        _cluster.Time.Advance(LastUse.JoinInterval);
        await LogInAsync();

        Assert.Equal(0, await CountWritesAsync(async grain => Assert.NotNull(
            (await _silo.ChangeAsync(grain, SiloWorld.NewContact(1) with { IfMatch = new ETag(new string('0', 32)) })).Refusal)));
    });

    [Fact]
    public void Full_table_drops_the_oldest_notes_and_a_successor_inherits_none()
    {
        var (notes, ann) = (new LoginNotes(generationLength: 4), SubscriberId.Parse("ann"));
        List<StoredDevice> devices = [.. Enumerable.Range(0, 10).Select(number => new StoredDevice { Id = $"device-{number}" })];

        devices.ForEach(device => notes.Add(ann, device, Now));

        Assert.Null(notes.Take(ann, new StoredDevice(devices[^1]) { CreatedUnixMs = 1 }));
        Assert.Null(notes.Take(SubscriberId.Parse("bob"), devices[^1]));
        Assert.Equal(devices[4..], devices.FindAll(device => notes.Take(ann, device) == Now));
    }

    private Task<int> LogInAsync() => CountWritesAsync(async grain =>
    {
        await grain.AuthenticateAsync(_password, Stop);

        // The simulated stores respond at once, so background work needs only turns of the scheduler.
        for (var turn = 0; turn < 100; turn++)
            await Task.Yield();
    });

    private Task<int> ChangeAsync() => CountWritesAsync(grain => _silo.ChangeAsync(grain, State.StateWorld.NewContact($"{_cluster.Ids.NextId()}")));

    private async Task<int> CountWritesAsync(Func<SubscriberGrain, Task> request)
    {
        var before = _silo.Writes;
        await using var grain = _silo.Activate();
        await request(grain);
        await grain.OnDeactivateAsync(default, Stop);
        return _silo.Writes - before;
    }

    private async Task<DateTimeOffset?> ReadUseAsync() => StateViews.ToInfo((await new SubscriberWorld(_cluster).InspectAsync()).Devices[Tablet]).LastUsedAt;

    private Task RunAsync(Func<Task> test) => GrainScheduler.RunAsync(async () =>
    {
        await _silo.FillAsync(contacts: 0);
        await CountWritesAsync(async grain =>
            _password = (await grain.AddDeviceAsync(new RequestId(_cluster.Ids.NextId()), new DeviceId(Tablet), Stop)).Credential!.Password);
        await test();
    });
}
