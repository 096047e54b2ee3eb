using System.Diagnostics.Metrics;
using System.Reflection;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using OrleansPim.Client;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Contracts.Sync;
using OrleansPim.TestKit;

namespace OrleansPim.Tests.Client;

/// <summary>Goal: whoever follows a collection misses no change, whatever happens meanwhile. Method: silos that answer as on a bad day, on a fake clock.</summary>
public sealed class ChangeWatchTests : IDisposable
{
    private static readonly Guid Epoch = new("11111111-2222-3333-4444-555555555555");

    private readonly TestClock _time = new();
    private readonly SiloLosses _losses = new();
    private readonly ServiceProvider _services = new ServiceCollection().AddMetrics().BuildServiceProvider();
    private readonly SyncingSilo _silo;
    private readonly SubscriberClient _ann;

    public ChangeWatchTests()
    {
        var grain = DispatchProxy.Create<ISubscriberGrain, SyncingSilo>();
        _silo = (SyncingSilo)(object)grain;
        _ann = new SubscriberClient(
            SubscriberId.Parse("ann"), grain, new CallPolicy(Options.Create(new PimClientOptions()), _losses, _time), new RequestIdSource(),
            new ChangeInstruments(_services.GetRequiredService<IMeterFactory>(), _time), quota: null);
    }

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public void Dispose() => _services.Dispose();

    [Fact]
    public async Task Nothing_is_missed_while_a_subscriber_is_held_or_its_silo_ends()
    {
        _silo.Answer = (call, _) => call switch
        {
            0 => throw new UnavailableException("Held."),
            1 => LoseAsync(),
            2 => throw new SiloUnavailableException("Nobody listens."),
            3 => new TaskCompletionSource<SyncPage?>().Task,   // It hangs.
            _ => Task.FromResult<SyncPage?>(Page(8, changes: 1)),
        };

        var pages = await FollowAsync(count: 2);

        Assert.Equal([8, 8], pages.Select(page => page.Sequence));
        Assert.All(_silo.Requests.Take(5), request => Assert.Equal(7, request.Since));
        Assert.Equal((8, Epoch, 8), (_silo.Requests[5].Since, _silo.Requests[5].Epoch, _silo.Requests[5].AtLeast));

        Task<SyncPage?> LoseAsync()
        {
            _losses.NotifyGatewayCountChanged(2, 3, connectionRecovered: false);
            return new TaskCompletionSource<SyncPage?>().Task;
        }
    }

    [Fact]
    public async Task Silo_of_an_older_release_that_does_not_wait_is_not_asked_all_the_time()
    {
        var start = _time.GetTimestamp();
        _silo.Answer = (call, _) => Task.FromResult<SyncPage?>(Page(7, changes: call < 5 ? 0 : 1));

        await FollowAsync(count: 1);

        Assert.InRange(_time.GetElapsedTime(start), TimeSpan.FromSeconds(5), TimeSpan.FromSeconds(10));
    }

    [Fact]
    public async Task Token_that_is_too_old_ends_it_and_is_told()
    {
        _silo.Answer = (_, _) => Task.FromResult<SyncPage?>(Page(0, changes: 0) with { Token = SyncTokenState.TooOld });

        Assert.Equal(SyncTokenState.TooOld, Assert.Single(await FollowAsync(count: 2)).Token);
    }

    private static SyncPage Page(long sequence, int changes) => new()
    {
        Token = SyncTokenState.Valid,
        Changes = [.. Enumerable.Range(0, changes).Select(_ => new ItemChange(new ItemName("bob.vcf"), null, sequence))],
        Sequence = sequence,
        LedgerSequence = sequence,
        HasMore = false,
        Epoch = Epoch,
    };

    private async Task<List<SyncPage>> FollowAsync(int count)
    {
        var pages = _ann.WatchAsync(new SyncRequest { Collection = CollectionId.Contacts, Since = 7, Epoch = Epoch }, Stop).Take(count).ToListAsync(Stop).AsTask();
        while (!pages.IsCompleted)
        {
            _time.Advance(TimeSpan.FromMilliseconds(50));
            await Task.Yield();
        }

        return await pages;
    }
}
