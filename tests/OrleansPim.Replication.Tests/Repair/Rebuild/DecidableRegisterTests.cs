using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair;
using OrleansPim.Replication.Repair.Rebuild;
using OrleansPim.Replication.Stores;
using OrleansPim.TestKit.Regions;

namespace OrleansPim.Tests.Replication.Repair.Rebuild;

/// <summary>Goal: a rebuild marks a register undecided only if the regions cannot decide it. Method: five regions, two faults, and failing reads.</summary>
public sealed class DecidableRegisterTests
{
    private const string Head = "heads/ann";

    private static readonly CancellationToken Stop = CancellationToken.None;

    private readonly SimulatedCluster _cluster = new(5, seed: 79, isFormed: false);
    private readonly HookedRegionStore _failing;
    private readonly RegionSet _regions;
    private readonly RegionSupervisor _supervisor;

    public DecidableRegisterTests()
    {
        _failing = new HookedRegionStore(_cluster.Faults[0]);
        _regions = _cluster.NewProcess(_cluster.Seals, index => index == 0 ? _failing : _cluster.Faults[index]);
        _supervisor = new RegionSupervisor(_regions, _cluster.Ids, _cluster.Time, _cluster.Options, new SupervisorOptions(), NullLogger.Instance);
    }

    /// <summary>Seeds 79 and 10139. With one lagging replica, the undecided mark put the subscriber on hold until an operator accepted a loss.</summary>
    [Theory, InlineData(BoundedRetry.MaximumAttempts), InlineData(BoundedRetry.MaximumAttempts + 1), InlineData(BoundedRetry.MaximumAttempts + 2)]
    [InlineData(3 * BoundedRetry.MaximumAttempts)]
    public async Task Transient_failure_beside_a_damaged_record_does_not_leave_the_register_undecided(int failedReads)
    {
        await DamageAndWipeAsync(isLagging: true, Head);
        var reads = 0;
        FailReads(key => key == Head && ++reads <= failedReads);

        await RebuildAsync();

        Assert.Equal("v1"u8.ToArray(), await ReadAsync(Head));
    }

    [Fact]
    public async Task Rebuild_waits_once_for_a_region_that_keeps_failing_and_the_registers_are_readable_when_it_responds()
    {
        string[] heads = [Head, "heads/bob", "heads/eve"];
        await DamageAndWipeAsync(isLagging: false, heads);
        FailReads(heads.Contains);
        var began = _cluster.Time.GetTimestamp();

        await RebuildAsync();

        Assert.InRange(_cluster.Time.GetElapsedTime(began), UndecidableRegisters.MaximumWait, 2 * UndecidableRegisters.MaximumWait);
        FailReads(_ => false);
        foreach (var head in heads)
            Assert.Equal("v1"u8.ToArray(), await ReadAsync(head));
    }

    /// <summary>The reads show a quorum of records, but no repair gets its promises.</summary>
    [Fact]
    public async Task Rebuild_finishes_beside_a_damaged_record_and_a_region_that_stores_no_write()
    {
        await DamageAndWipeAsync(isLagging: false, Head);
        _cluster.Faults[0].DropsWrites = true;

        await RebuildAsync();

        Assert.Equal("v1"u8.ToArray(), await ReadAsync(Head));
    }

    [Fact]
    public async Task Register_that_never_had_a_value_is_not_marked_after_two_failed_repairs()
    {
        await _cluster.DriveAsync(_supervisor.FormAsync(Stop));
        await _cluster.Stores[2].TryWriteAsync(new BlobKey(Head), "damaged"u8.ToArray(), null, Stop);

        Assert.Null(await _cluster.DriveAsync(NewUndecidableRegisters().ConfirmAsync(new RegisterName(new BlobKey(Head)), isRetry: true, Stop)));
    }

    /// <summary>There are more registers than the limit has pauses.</summary>
    [Fact]
    public async Task Registers_that_wait_together_are_not_marked_after_a_brief_outage()
    {
        await DamageAndWipeAsync(isLagging: false, Head);
        var (began, pause) = (_cluster.Time.GetTimestamp(), _cluster.Options.ReplicaTimeout);
        FailReads(_ => _cluster.Time.GetElapsedTime(began) < 3 * pause);
        var registers = NewUndecidableRegisters();

        var marks = await _cluster.DriveAsync(Task.WhenAll(Enumerable.Range(0, 2 * (int)(UndecidableRegisters.MaximumWait / pause))
            .Select(_ => registers.ConfirmAsync(new RegisterName(new BlobKey(Head)), isRetry: true, Stop))));

        Assert.All(marks, Assert.Null);
        Assert.InRange(_cluster.Time.GetElapsedTime(began), 3 * pause, 10 * pause);
    }

    [Fact]
    public async Task Register_whose_read_failed_during_the_last_pause_is_read_again()
    {
        await DamageAndWipeAsync(isLagging: false, Head, "heads/bob");
        var (registers, pause, lastPause) = (NewUndecidableRegisters(), _cluster.Options.ReplicaTimeout, new TaskCompletionSource());
        var (annReads, bobReads) = (0, 0);
        _failing.BeforeRead = async key =>
        {
            if (key.Value == Head && ++annReads == (int)(UndecidableRegisters.MaximumWait / pause))
                lastPause.SetResult();
            if (key.Value != Head && ++bobReads > 1)
                return;
            await Task.Delay(key.Value == Head ? TimeSpan.Zero : 0.75 * pause, _cluster.Time);
            throw new RegionUnavailableException(RegionFailure.Unreachable, "The connection was reset.");
        };

        var marks = await _cluster.DriveAsync(
            Task.WhenAll(registers.ConfirmAsync(new RegisterName(new BlobKey(Head)), isRetry: false, Stop), ConfirmLateAsync()));

        Assert.NotNull(marks[0]);
        Assert.Null(marks[1]);

        async Task<ReplicaAnswer[]?> ConfirmLateAsync()
        {
            await lastPause.Task;
            await Task.Delay(0.5 * pause, _cluster.Time);
            return await registers.ConfirmAsync(new RegisterName(new BlobKey("heads/bob")), isRetry: false, Stop);
        }
    }

    private UndecidableRegisters NewUndecidableRegisters() => new(_regions.Regions[4], _regions, new RepairContext(
        _cluster.Ids, _cluster.Time, _cluster.Options, new ReplicaClock(_cluster.Time, _cluster.Options.ReplicaTimeout), NullLogger.Instance));

    // Region 2 gets damaged records and region 4 is wiped. Region 0, whose reads the tests fail, may have missed the value.
    private async Task DamageAndWipeAsync(bool isLagging, params string[] heads)
    {
        await _cluster.DriveAsync(_supervisor.FormAsync(Stop));
        _cluster.Faults[0].DropsWrites = isLagging;
        foreach (var head in heads)
        {
            await using var writer = _cluster.NewRegister(head, _regions);
            await _cluster.DriveAsync(writer.AcquireAsync(Stop).AsTask());
            await _cluster.DriveAsync(writer.WriteAsync("v1"u8.ToArray(), _cluster.Ids.NextId(), Stop).AsTask());
            await _cluster.DriveAsync(writer.FlushAsync(TimeSpan.FromSeconds(1)).AsTask());
            _cluster.Stores[2].Damage(new BlobKey(head), static bytes => bytes[..^1]);
        }

        _cluster.Faults[0].DropsWrites = false;
        _cluster.Wipe(4);
    }

    private void FailReads(Func<string, bool> fails) => _failing.BeforeRead = key => fails(key.Value)
        ? throw new RegionUnavailableException(RegionFailure.Unreachable, "The connection was reset.")
        : Task.CompletedTask;

    // Each inspection resumes an interrupted rebuild.
    private async Task RebuildAsync()
    {
        for (var inspection = 0; inspection < 5; inspection++)
        {
            await _cluster.DriveAsync(_supervisor.InspectAsync(Stop));
            await _cluster.DriveAsync(_supervisor.WaitForRebuildAsync());
        }

        Assert.True(_regions.Regions[4].Standing.HasVote);
    }

    private async Task<byte[]> ReadAsync(string head)
    {
        await using var reader = _cluster.NewRegister(head, _regions);
        return (await _cluster.DriveAsync(reader.ReadAsync(Stop).AsTask()))!.Payload.ToArray();
    }
}
