using OrleansPim.Contracts.Identity;
using OrleansPim.Gateway.Requests;
using OrleansPim.Gateway.Requests.Limits;

namespace OrleansPim.Tests.Gateway.Limits;

/// <summary>Goal: a limit keeps its total, and leaves room for newcomers. Method: reservations of several holders, also seeded ones.</summary>
public sealed class SharedLimitTests
{
    private readonly SharedLimit _limit = new("test", total: 1_000, share: 250);

    [Fact]
    public void Holder_beyond_its_share_gets_429_until_it_releases()
    {
        var first = _limit.Reserve(Holder(0), 200);
        using var second = _limit.Reserve(Holder(0), 50);

        var refusal = Assert.Throws<HttpRefusal>(() => second.GrowTo(51));

        Assert.Equal((429, "test", 250), (refusal.Status, refusal.Limit, _limit.Used));
        first.Dispose();
        first.Dispose();
        second.GrowTo(51);
        Assert.Equal(51, _limit.Used);
    }

    [Fact]
    public void Only_reservation_of_a_holder_may_exceed_the_share_but_not_the_total()
    {
        using var large = _limit.Reserve(Holder(0), 900);

        Assert.Equal(503, Assert.Throws<HttpRefusal>(() => _limit.Reserve(Holder(1), 101)).Status);
        Assert.NotNull(_limit.TryReserve(Holder(1), 100));
    }

    [Fact]
    public void Only_reservation_of_all_may_exceed_the_total() => Assert.NotNull(_limit.TryReserve(Holder(0), 5_000));

    [Fact]
    public void Ten_greedy_holders_leave_room_for_a_newcomer()
    {
        for (var attempt = 0; attempt < 10_000; attempt++)
            _limit.TryReserve(Holder(attempt / 1_000), 1);

        Assert.NotNull(_limit.TryReserve(Holder(10), 50));
    }

    [Fact]
    public async Task Concurrent_reservations_never_exceed_the_total_and_all_return()
    {
        await Parallel.ForAsync(0, 8, TestContext.Current.CancellationToken, (seed, _) =>
        {
            var random = new Random(seed);
            for (var step = 0; step < 5_000; step++)
            {
                using var reservation = _limit.TryReserve(Holder(random.Next(4)), random.Next(600));
                reservation?.TryGrowTo(random.Next(1_000));
                Assert.InRange(_limit.Used, 0, _limit.Total);
            }

            return ValueTask.CompletedTask;
        });

        Assert.Equal(0, _limit.Used);
    }

    private static LimitHolder Holder(int number) => LimitHolder.Of(SubscriberId.Parse($"s{number}"));
}
