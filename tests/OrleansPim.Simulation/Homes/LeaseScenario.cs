using System.Net;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Replication.Ledger.Terms;
using OrleansPim.Simulation.Registers;
using OrleansPim.TestKit.Simulation;

namespace OrleansPim.Simulation.Homes;

/// <summary>Goal: every read includes the changes that any silo has responded to (rules H1 and H2). Method: three silos with random faults.</summary>
/// <remarks>
/// Calls reach any silo, whatever the views say. Silos pause, links lose or delay the messages of one direction, and views change for no reason. One call
/// runs at a time, so that a read is compared with all changes before it.
/// </remarks>
internal sealed class LeaseScenario(ulong seed, bool isTraced) : InterleavingScenario(seed, isTraced)
{
    /// <summary>The first seed of these runs.</summary>
    public const ulong FirstSeed = 1_795_000_000;

    /// <summary>The state in which a read sent no request.</summary>
    public const string AnsweredFromMemory = "a silo with leases answered from memory";

    private const int Steps = 60;

    private static readonly TimeSpan Beat = TimeSpan.FromMilliseconds(100);
    private static readonly TermOptions Terms = new(Budget: 1 << 20) { FirstPause = TimeSpan.FromMilliseconds(100), FirstChecks = 0 };

    private readonly List<LeasingSilo> _silos = [];

    // The delay of the messages in one direction. A link without one is down.
    private readonly Dictionary<(LeasingSilo From, LeasingSilo To), TimeSpan?> _links = [];
    private SeededRandom _random = null!;
    private bool _isOver;

    /// <inheritdoc/>
    protected override Func<Task>[] Plays => [CallsMeetPausesAndPartitionsAsync];

    private async Task CallsMeetPausesAndPartitionsAsync()
    {
        _random = World.SplitRandom();
        foreach (var process in (SimulatedProcess[])[Home, Other, await StartAsync()])
        {
            process.KeepHeads(Terms);
            _silos.Add(new LeasingSilo(process, SiloAddress.New(IPAddress.Loopback, port: _silos.Count + 1, generation: 1)));
        }

        Agree(_silos[0]);
        var probing = Task.WhenAll(_silos.Select(ProbeAllAsync));
        for (var step = 0; step < Steps; step++)
        {
            await DisturbAsync();
            await CallAsync();
        }

        _isOver = true;
        await probing;
        foreach (var silo in _silos)
            await silo.DisposeAsync();
    }

    private void Agree(LeasingSilo home)
    {
        _links.Clear();
        _silos.ForEach(silo => silo.Choose(home, _silos));
    }

    private async Task DisturbAsync()
    {
        var (one, other) = (Pick(), Pick());
        switch (_random.Next(12))
        {
            case 0:
                _links[(one, other)] = null;
                break;
            case 1:
                _links[(one, other)] = TimeSpan.FromMilliseconds(_random.Next(350));
                break;
            case 2:
                one.Choose(other, _silos);
                break;
            case 3:
                await PauseAsync(one, other);
                break;
            case 4:
                await one.DeactivateAsync();
                break;
            case 5:
                _silos.Except([one]).ToList().ForEach(silo => silo.Choose(other, _silos));
                break;
            case 6 or 7 or 8:
                Agree(one);
                await PassAsync(_random.Next(1_000) / 1_000.0);
                break;
            default:
                await PassAsync(_random.Next(300) / 1_000.0);
                break;
        }
    }

    // The paused silo has just confirmed its memory, and finds answers and a read waiting when it resumes.
    private async Task PauseAsync(LeasingSilo paused, LeasingSilo writer)
    {
        await ReadAsync(paused);
        paused.Process.Gate.Freeze();
        await (writer == paused ? PassAsync(0.5) : WriteAsync(writer));
        paused.Process.Gate.Wake();
        await PassAsync(_random.Next(2) * 0.001);
        await ReadAsync(paused);
    }

    private async Task CallAsync()
    {
        await ReadAllAsync();
        if (_random.Next(2) == 0)
            return;
        await WriteAsync(Pick());
        await PassAsync(_random.Next(2) * _random.Next(300) / 1_000.0);
        await ReadAllAsync();
    }

    private async Task WriteAsync(LeasingSilo silo)
    {
        await PutAsync(silo.Grain);
        await silo.Watch.OutlastLeaseAsync(LeasingSilo.Subscriber);
    }

    private async Task ReadAllAsync()
    {
        foreach (var silo in _silos.Where(_ => _random.Next(3) > 0).ToList())
            await ReadAsync(silo);
    }

    private async Task ReadAsync(LeasingSilo silo)
    {
        var reading = silo.Grain.GetInfoAsync(ReadConsistency.Bounded, CancellationToken.None);
        if (reading.IsCompleted)
            World.Reach(AnsweredFromMemory);
        var count = (await reading).Collections.Single(collection => collection.Id == CollectionId.Contacts).ItemCount;
        Require(count == CountAcknowledged(0), "staleness", $"{silo.Process.Gate.Name} shows {count} of {CountAcknowledged(0)} contacts.");
    }

    private async Task ProbeAllAsync(LeasingSilo silo)
    {
        var probes = new List<Task>();
        while (!_isOver)
        {
            await Task.Delay(Beat, silo.Process.Clock);
            probes.AddRange(_silos.Except([silo]).Select(peer => ProbeAsync(silo, peer)));
        }

        await Task.WhenAll(probes);
    }

    // A process's timers do not fire while it is paused, so its messages wait too.
    private async Task ProbeAsync(LeasingSilo asker, LeasingSilo peer)
    {
        var request = asker.Held.Request(Beat * (4 + _random.Next(3)));
        if (FindDelay(asker, peer) is not { } outward)
            return;
        await Task.Delay(outward, peer.Process.Clock);
        var isGranted = peer.Granted.TryGrant(asker.Address, request.View, request.Length, peer.View);
        if (!isGranted || FindDelay(peer, asker) is not { } back)
            return;
        await Task.Delay(back, asker.Process.Clock);
        asker.Held.Add(peer.Address, request);
    }

    private TimeSpan? FindDelay(LeasingSilo from, LeasingSilo to) => _links.GetValueOrDefault((from, to), TimeSpan.Zero) + TimeSpan.FromMilliseconds(1);

    private LeasingSilo Pick() => _silos[_random.Next(_silos.Count)];
}
