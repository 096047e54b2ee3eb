using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair;
using OrleansPim.Replication.Seals;
using OrleansPim.Replication.Stores;
using OrleansPim.TestKit.Regions;

namespace OrleansPim.Tests.Replication.Seals;

public sealed class RegionSealerTests
{
    private const string Head = "heads/ann";
    private static readonly RecordKey Key = new("a record key that came with the upgrade");
    private readonly SimulatedCluster _cluster = new(3, seed: 52, isFormed: false, isSealed: false);

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    /// <summary>Goal: a deployment without seals gets them in place. Method: make one without a key, as a former release does, and order it twice.</summary>
    [Fact]
    public async Task Deployment_that_was_made_without_a_key_is_sealed_by_an_order()
    {
        await FormAsync(_cluster.Regions);
        await WriteAsync(_cluster.Regions, "v1");
        var (regions, supervisor) = await StartAsync(new RecordSeals([Key]));
        Assert.Equal("v1", await ReadAsync(regions));
        Assert.Equal(SealStage.Unsealed, regions.Seals.Stage);

        await SealAsync(regions, supervisor);
        await SealAsync(regions, supervisor);

        Assert.Equal(SealStage.Demanded, supervisor.Configuration!.SealStage);
        Assert.All(regions.Regions, region => Assert.True(region.Standing.HasVote, region.Standing.Reason));
        foreach (var store in _cluster.Stores)
        {
            var record = store.Peek(new BlobKey(Head))!.Value.Content;
            Assert.Equal(RecordDamage.None, RegisterRecordCodec.TryRead(record, new RegisterName(new BlobKey(Head)), regions.Seals, out _));
        }

        var (newcomer, _) = await StartAsync(new RecordSeals([Key]));
        Assert.Equal(SealStage.Demanded, newcomer.Seals.Stage);
        Assert.Equal("v1", await ReadAsync(newcomer));
    }

    [Fact]
    public async Task Register_that_nobody_can_decide_is_sealed_as_it_is_and_keeps_no_other_from_it()
    {
        await FormAsync(_cluster.Regions);
        await WriteAsync(_cluster.Regions, "v1");
        foreach (var store in _cluster.Stores.Take(2))
            store.Damage(new BlobKey(Head), static bytes => [.. bytes[..^1], (byte)(bytes[^1] ^ 1)]);
        var (regions, supervisor) = await StartAsync(new RecordSeals([Key]));

        await SealAsync(regions, supervisor);

        Assert.Equal(SealStage.Demanded, supervisor.Configuration!.SealStage);
        var left = _cluster.Stores[2].Peek(new BlobKey(Head))!.Value.Content;
        Assert.Equal(RecordDamage.None, RegisterRecordCodec.TryRead(left, new RegisterName(new BlobKey(Head)), regions.Seals, out var record));
        Assert.Equal("v1"u8.ToArray(), record!.Payload.ToArray());
    }

    [Fact]
    public async Task Sealing_is_refused_without_a_key_and_beside_older_silos()
    {
        await FormAsync(_cluster.Regions);
        var (keyless, first) = await StartAsync(new RecordSeals([]));
        Assert.Contains("no integrity key", NewSealer(keyless, first).Order([]), StringComparison.Ordinal);
        var (regions, second) = await StartAsync(new RecordSeals([Key]));
        Assert.Contains("10.0.0.1", NewSealer(regions, second).Order(["10.0.0.1"]), StringComparison.Ordinal);
        Assert.Equal(SealStage.Unsealed, second.Configuration!.SealStage);
    }

    /// <summary>The folders of the regions on a new machine, without the key: nothing is served or changed, and the way out is to name the lost key.</summary>
    [Fact]
    public async Task Lost_key_is_named_and_given_up_by_its_id()
    {
        var made = new RecordSeals([Key]);
        await FormAsync(_cluster.NewProcess(made));
        var (owner, _) = await StartAsync(made);
        await WriteAsync(owner, "v1");
        var before = _cluster.Stores.Select(store => store.TakeSnapshot()!.ToDictionary()).ToList();
        var other = new RecordKey("the key that the new machine has made");

        var (wrong, stranger) = await StartAsync(new RecordSeals([other]));
        Assert.DoesNotContain(wrong.Regions, region => region.Standing.HasVote);
        Assert.Contains($"{Key.Id}", stranger.KeyObstacle, StringComparison.Ordinal);
        Assert.Contains($"{other.Id}", stranger.KeyObstacle, StringComparison.Ordinal);
        Assert.All(_cluster.Stores.Index(), line => Assert.Equal(before[line.Index], line.Item.TakeSnapshot()!.ToDictionary()));

        var (heir, supervisor) = await StartAsync(new RecordSeals([other], [Key.Id]));
        Assert.Equal("v1", await ReadAsync(heir));
        await SealAsync(heir, supervisor);
        var (later, _) = await StartAsync(new RecordSeals([other]));
        Assert.Equal("v1", await ReadAsync(later));
    }

    private async Task FormAsync(RegionSet regions) => await _cluster.DriveAsync(NewSupervisor(regions).FormAsync(Stop));

    private async Task<(RegionSet Regions, RegionSupervisor Supervisor)> StartAsync(RecordSeals seals)
    {
        var regions = _cluster.NewProcess(seals);
        var supervisor = NewSupervisor(regions);
        await InspectAsync(supervisor);
        await InspectAsync(supervisor);
        return (regions, supervisor);
    }

    private async Task InspectAsync(RegionSupervisor supervisor)
    {
        await _cluster.DriveAsync(supervisor.InspectAsync(Stop));
        await _cluster.DriveAsync(Task.Delay(TimeSpan.FromSeconds(1), _cluster.Time, Stop));
    }

    private async Task SealAsync(RegionSet regions, RegionSupervisor supervisor)
    {
        var sealer = NewSealer(regions, supervisor);
        Assert.Null(sealer.Order([]));
        await _cluster.DriveAsync(sealer.WaitAsync());

        // Who waits for it asks at once, and must not hear that it has ended unfinished.
        Assert.Equal(SealStage.Demanded, sealer.Status.Stage);
        await InspectAsync(supervisor);
        Assert.Equal((false, null), (sealer.Status.IsRunning, sealer.Status.Failure));
    }

    private async Task WriteAsync(RegionSet regions, string value)
    {
        await using var register = _cluster.NewRegister(Head, regions);
        await _cluster.DriveAsync(register.AcquireAsync(Stop).AsTask());
        await _cluster.DriveAsync(register.WriteAsync(System.Text.Encoding.UTF8.GetBytes(value), _cluster.Ids.NextId(), Stop).AsTask());
        await _cluster.DriveAsync(register.FlushAsync(TimeSpan.FromSeconds(1)).AsTask());
    }

    private async Task<string?> ReadAsync(RegionSet regions)
    {
        await using var register = _cluster.NewRegister(Head, regions);
        return (await _cluster.DriveAsync(register.ReadAsync(Stop).AsTask())) is { } value ? System.Text.Encoding.UTF8.GetString(value.Payload.Span) : null;
    }

    private RegionSupervisor NewSupervisor(RegionSet regions) =>
        new(regions, _cluster.Ids, _cluster.Time, _cluster.Options, new SupervisorOptions(), NullLogger.Instance);

    private RegionSealer NewSealer(RegionSet regions, RegionSupervisor supervisor) =>
        new(regions, supervisor, _cluster.Ids, _cluster.Time, _cluster.Options, NullLogger.Instance, Stop);
}
