using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Repair;
using OrleansPim.Replication.Stores;
using OrleansPim.TestKit.Regions;

namespace OrleansPim.Tests.Replication.Repair.Rebuild;

/// <summary>
/// Goal: a region that is lost comes back though another one holds a register that nobody can read, and nobody ever takes that register for empty. Method: one such
/// blob, a region that is wiped, and then whatever could make the rest look like less than it is.
/// </summary>
public sealed class UndecidedRegisterTests
{
    private const string Ann = "heads/ann";

    private static readonly CancellationToken Stop = CancellationToken.None;

    private readonly SimulatedCluster _cluster = new(3, seed: 43, isFormed: false);
    private readonly RegionSupervisor _supervisor;
    private readonly RegionScrubber _scrubber;

    public UndecidedRegisterTests()
    {
        var options = new SupervisorOptions();
        _supervisor = new RegionSupervisor(_cluster.Regions, _cluster.Ids, _cluster.Time, _cluster.Options, options, NullLogger.Instance);
        _scrubber = new RegionScrubber(_cluster.Regions, _supervisor, _cluster.Ids, _cluster.Time, _cluster.Options, options, NullLogger.Instance);
    }

    [Fact]
    public async Task Wiped_region_votes_again()
    {
        await FormAsync();

        await WipeAsync(0);

        Assert.Equal(Ann, await ReadAsync(Ann));
    }

    [Theory, InlineData("stray"), InlineData("heads/Stray"), InlineData("heads/zoe"), InlineData("existence/a/b"), InlineData("content/ann/stray"), InlineData("states/a/b/c/d")]
    public async Task Wiped_region_votes_again_though_another_one_holds_a_stray(string name)
    {
        await FormAsync();
        await _cluster.Stores[1].TryWriteAsync(new BlobKey(name), "not a record"u8.ToArray(), null, Stop);
        Assert.NotNull(await _cluster.DriveAsync(_scrubber.LookAsync(Stop)));

        await WipeAsync(0);

        Assert.Equal(Ann, await ReadAsync(Ann));
        Assert.Equal("not a record"u8.ToArray(), _cluster.Stores[1].Peek(new BlobKey(name))!.Value.Content.ToArray());
        Assert.True(_scrubber.IsComplete(_cluster.Regions.Regions[1]));
    }

    [Fact]
    public async Task Wiped_region_votes_again_though_one_head_is_damaged_in_another()
    {
        await FormAsync();
        FlipBit(1);

        await WipeAsync(0);

        Assert.Equal("heads/bob", await ReadAsync("heads/bob"));
        Assert.NotNull(_cluster.RecordAt(0, "heads/bob")?.Value);
        Assert.Null(_cluster.RecordAt(0, Ann)?.Value);
    }

    [Fact]
    public async Task Register_that_nobody_can_decide_is_never_empty_while_its_only_copy_is_silent()
    {
        await FormAsync();
        FlipBit(1);
        await WipeAsync(0);
        _cluster.Lose(2);

        await Assert.ThrowsAsync<QuorumUnavailableException>(() => ReadAsync(Ann));
        _cluster.Delete(1, Ann);
        await Assert.ThrowsAsync<QuorumUnavailableException>(() => ReadAsync(Ann));
        await using var register = _cluster.NewRegister(Ann);
        await Assert.ThrowsAsync<QuorumUnavailableException>(() => _cluster.DriveAsync(register.AcquireAsync(Stop).AsTask()));
    }

    [Fact]
    public async Task It_stays_undecided_when_one_region_after_the_other_is_lost_and_a_person_goes_on_from_what_is_left()
    {
        await FormAsync();
        FlipBit(1);
        foreach (var region in (int[])[0, 2, 0])
        {
            await WipeAsync(region);
            await Assert.ThrowsAsync<CorruptReplicasException>(() => ReadAsync(Ann));
        }

        await ScrubAsync();
        Assert.Equal([1L, 0L, 1L], _cluster.Regions.Regions.Select(region => region.Figures.Undecided.Count));
        await using var register = _cluster.NewRegister(Ann);
        var left = await _cluster.DriveAsync(register.AcquireAfterLossAsync(Stop).AsTask());

        Assert.Equal(Ann, Encoding.UTF8.GetString(left!.Payload.Span));
        Assert.Equal(Ann, await ReadAsync(Ann));
    }

    /// <summary>No catalog has its name, and its only record is damaged: that is no stray, and must not make a new register of it.</summary>
    [Fact]
    public async Task Register_of_another_application_is_undecided_and_never_new()
    {
        const string Foreign = "app/orders";
        await FormAsync();
        await WriteAsync(Foreign);
        _cluster.Delete(2, Foreign);
        FlipBit(1, Foreign);

        await WipeAsync(0);

        await Assert.ThrowsAsync<CorruptReplicasException>(() => ReadAsync(Foreign));
    }

    [Fact]
    public async Task It_is_whole_again_in_every_region_once_a_quorum_can_read_it()
    {
        await FormAsync();
        FlipBit(1);
        await WipeAsync(0);
        Assert.NotNull(await ScrubAsync());
        Assert.Equal((1, 1), (_cluster.Regions.Regions[0].Figures.Undecided.Count, _cluster.Regions.Regions[1].Figures.Undecided.Count));

        FlipBit(1);
        await ScrubAsync();

        Assert.Equal(Ann, await ReadAsync(Ann));
        Assert.Equal([1L, 1L, 1L], Enumerable.Range(0, 3).Select(region => _cluster.RecordAt(region, Ann)?.Value?.Version));
        Assert.All(_cluster.Regions.Regions, region => Assert.Equal(0, region.Figures.Undecided.Count));
    }

    /// <summary>Without it no silo could start, and those that live say again that they do.</summary>
    [Fact]
    public async Task Table_of_silos_that_nobody_can_decide_goes_on_from_what_is_left_by_itself()
    {
        const string Table = "membership/dev";
        await FormAsync();
        await WriteAsync(Table);
        FlipBit(1, Table);
        await WipeAsync(0);
        await Assert.ThrowsAsync<CorruptReplicasException>(() => ReadAsync(Table));

        await ScrubAsync();

        Assert.Equal(Table, await ReadAsync(Table));
    }

    /// <summary>The release before reads records that ask for reader 2 at most, and neither counts nor writes over any other.</summary>
    [Fact]
    public async Task Release_before_neither_counts_nor_writes_over_what_is_undecided()
    {
        await FormAsync();
        FlipBit(1);

        await WipeAsync(0);

        Assert.True(_cluster.RecordAt(0, Ann)!.IsUndecided);
        Assert.Equal(3, BitConverter.ToUInt16(_cluster.Stores[0].Peek(new BlobKey(Ann))!.Value.Content.Span[6..8]));
    }

    private async Task FormAsync()
    {
        await _cluster.DriveAsync(_supervisor.FormAsync(Stop));
        await WriteAsync(Ann);
        await WriteAsync("heads/bob");
    }

    private async Task WriteAsync(string name)
    {
        await using var register = _cluster.NewRegister(name);
        await _cluster.DriveAsync(register.AcquireAsync(Stop).AsTask());
        await _cluster.DriveAsync(register.WriteAsync(Encoding.UTF8.GetBytes(name), _cluster.Ids.NextId(), Stop).AsTask());
        await _cluster.DriveAsync(register.FlushAsync(TimeSpan.FromSeconds(1)).AsTask());
    }

    private void FlipBit(int region, string name = Ann) =>
        _cluster.Stores[region].Damage(new BlobKey(name), static bytes => [.. bytes[..^1], (byte)(bytes[^1] ^ 1)]);

    // Each inspection resumes what broke off.
    private async Task WipeAsync(int lost)
    {
        _cluster.Wipe(lost);
        for (var inspection = 0; inspection < 10; inspection++)
        {
            await _cluster.DriveAsync(_supervisor.InspectAsync(Stop));
            await _cluster.DriveAsync(_supervisor.WaitForRebuildAsync());
        }

        var region = _cluster.Regions.Regions[lost];
        Assert.True(region.Standing.HasVote, $"{region.Name} has no vote after ten tries: {string.Join(" ", _supervisor.Statuses.Select(status => status.Reason))}");
    }

    private async Task<long?> ScrubAsync()
    {
        _cluster.Time.Advance(TimeSpan.FromDays(1));
        return await _cluster.DriveAsync(_scrubber.LookAsync(Stop));
    }

    private async Task<string?> ReadAsync(string name)
    {
        await using var register = _cluster.NewRegister(name);
        return await _cluster.DriveAsync(register.ReadAsync(Stop).AsTask()) is { } value ? Encoding.UTF8.GetString(value.Payload.Span) : null;
    }
}
