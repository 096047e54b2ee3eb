using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair;
using OrleansPim.Replication.Repair.Resizing;
using OrleansPim.Replication.Stores;
using static OrleansPim.Tests.Replication.Repair.Resizing.ResizeWorld;

namespace OrleansPim.Tests.Replication.Repair.Resizing;

/// <summary>Goal: a store may be deleted once its shrink or replacement has reported success. Method: simulated stores that lack a photo.</summary>
public sealed class LeavingCopyTests
{
    // One letter for each region: the photo is intact, absent, damaged or unreadable.
    [Theory, InlineData("aadii"), InlineData("aaaia"), InlineData("aaaai"), InlineData("dddid"), InlineData("uuuui")]
    public void Shrink_copies_a_photo_whose_only_intact_copies_are_in_regions_that_leave(string copies)
    {
        var world = new ResizeWorld(Five);
        foreach (var (copy, store) in copies.Zip(world.Stores))
        {
            if (copy == 'a')
                store.Lose(Photo);
            else if (copy == 'd')
                store.Damage(Photo, bytes => bytes[1..]);
            else if (copy == 'u')
                store.MakeUnreadable(Photo);
        }

        world.Resize(world.Start(Five), Three);

        Assert.All(Three, region => Assert.True(world.HasIntactPhoto(region)));
    }

    [Fact]
    public void Shrink_waits_for_a_leaving_copy_that_cannot_be_read_and_names_it()
    {
        var world = new ResizeWorld(Five);
        Array.ForEach([0, 1, 2, 4], region => world.Stores[region].Lose(Photo));
        world.Stores[3].MakeUnreadable(Photo);
        var process = world.Start(Five);

        Assert.Null(world.Order(process, Three));

        Assert.True(world.TryAwait(() => process.Resizer.State is { IsRunning: false } or { Failure: not null }));
        Assert.Contains($"{Photo}", process.Resizer.State.Failure, StringComparison.Ordinal);
        world.Run(() => world.Stores[3].TryWriteAsync(Photo, "a photo"u8.ToArray(), world.Stores[3].Peek(Photo)!.Value.Version, Stop).AsTask());
        world.Finish(process, Three);
        Assert.All(Three, region => Assert.True(world.HasIntactPhoto(region)));
    }

    [Fact]
    public void Handover_does_not_pass_a_leaving_region_that_fails_while_it_is_listed()
    {
        var world = new ResizeWorld(Five);
        Array.ForEach([0, 1, 2, 3], region => world.Stores[region].Lose(Photo));
        var process = world.StartOutdated(Five);
        var handover = NewHandover(process);
        world.Fail(4);

        Assert.Throws<QuorumUnavailableException>(() => world.Run(() => handover.RunAsync(process.Regions.Regions, Stop)));

        world.Fail();
        world.Run(() => handover.RunAsync(process.Regions.Regions, Stop));
        Assert.All(Three, region => Assert.True(world.HasIntactPhoto(region)));
    }

    [Fact]
    public void Damaged_photo_does_not_make_a_shrink_wait_for_a_leaving_region_that_is_gone()
    {
        var world = new ResizeWorld(Five);
        Array.ForEach(Five, region => world.Stores[region].Damage(Photo, bytes => bytes[1..]));
        var process = world.Start(Five);
        world.Fail(4);

        world.Resize(process, Three);

        Assert.All(Three, region => Assert.NotNull(world.Stores[region].Peek(Photo)));
    }

    [Fact]
    public void Shrink_does_not_copy_erased_data_back_from_a_region_that_leaves()
    {
        var world = new ResizeWorld(Five);
        Array.ForEach([0, 1, 2, 4], region => world.Stores[region].Lose(Photo));
        var process = world.Start(Five);
        process.Regions.FindLiveBlobsAsync = (_, _, _) => Task.FromResult<IReadOnlySet<BlobKey>?>(new HashSet<BlobKey>());

        world.Resize(process, Three);

        Assert.All(Three, region => Assert.Null(world.Stores[region].Peek(Photo)));
    }

    [Fact]
    public void Replacement_is_not_done_while_the_new_store_lacks_photos()
    {
        var world = new ResizeWorld(Three);
        var replacer = world.BeginReplacement(world.Start(Three), old: 0, standby: 3);
        Assert.True(world.TryAwait(() => replacer.Status!.Stage == ReplacementStage.Copying));
        world.Fail(3);

        Assert.True(world.TryAwait(() => replacer.Status is { IsRunning: false } or { Failure: not null }));

        Assert.False(world.HasIntactPhoto(3));
        Assert.Equal((ReplacementStage.Copying, true), (replacer.Status!.Stage, replacer.Status.IsRunning));
        world.Fail();
        world.Run(replacer.WaitAsync);
        Assert.Equal((ReplacementStage.Done, null, true), (replacer.Status.Stage, replacer.Status.Failure, world.HasIntactPhoto(3)));
    }

    private static BlobHandover NewHandover(Process process)
    {
        var (ids, options) = (process.Ledgers.Ids, process.Ledgers.RegisterOptions);
        var context = new RepairContext(ids, process.Clock, options, new ReplicaClock(process.Clock, options.ReplicaTimeout), NullLogger.Instance);
        return new BlobHandover(process.Regions.Voters.Current, [.. process.Regions.Regions.Take(3)], context);
    }
}
