using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Grains.Subscribers;
using OrleansPim.Replication.Errors;
using OrleansPim.Simulation.Checks;
using OrleansPim.Simulation.Registers;

namespace OrleansPim.Simulation.Subscribers;

/// <summary>A device that changes contacts, retries what failed, and keeps a copy in sync, of each subscriber in turn.</summary>
internal sealed class SubscriberDevice : ContactDevice
{
    private static readonly string[] Names = [.. Enumerable.Range(0, 12).Select(number => $"{number}.vcf")];
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(1);

    private readonly bool _sharesGrains;
    private readonly SubscriberGrain?[] _grains;
    private readonly DeviceId _id;
    private readonly SubscriberPhotos _photos;

    public SubscriberDevice(SubscriberBook book, SimulatedProcess process, string name)
        : base(book, process, Names)
    {
        _sharesGrains = Random.Chance(0.5);
        _grains = new SubscriberGrain?[book.Histories.Length];
        _id = new DeviceId($"device-{name.Replace('.', '-')}");
        _photos = new SubscriberPhotos(book, process, _id);
    }

    /// <summary>Whether the device sometimes loses contacts, and is resynced.</summary>
    public bool HasResyncs { get; init; }

    /// <summary>Works until the world heals.</summary>
    public async Task RunAsync()
    {
        while (!World.IsHealing)
        {
            await Task.Delay(Random.Duration(TimeSpan.Zero, World.Profile.Think), Process.Clock);
            if (Process.Supervisor.HasQuorum || Random.Chance(0.2))
                await WorkAsync(Book.Histories[Random.Next(Book.Histories.Length)]);
        }

        foreach (var grain in _grains)
        {
            if (grain is not null)
                await grain.DisposeAsync();
        }
    }

    private async Task WorkAsync(SubscriberHistory history)
    {
        if (_grains[history.Index] is { } old && Random.Chance(0.05))
        {
            _grains[history.Index] = null;
            World.Reach("subscriber: activation ended");
            await old.DisposeAsync();
        }

        // Also while other devices have calls in flight in the same activation.
        if (Random.Chance(0.15))
        {
            // The grain's process may be killed meanwhile, and then never answers.
            var eviction = GrainOf(history).EvictAsync();
            if (!eviction.IsCompleted && await Task.WhenAny(eviction, Task.Delay(10 * Grace, Process.Clock)) != eviction)
                return;
            await eviction;
            World.Reach("subscriber: asked to evict");
        }

        try
        {
            if (!history.IsProvisioned || Random.Chance(0.02))
                await ProvisionAsync(history);
            else if (HasResyncs && Random.Chance(0.1))
                await ResyncAsync(history);
            else if (Random.Chance(World.Profile.HasMuchGarbage ? 0.25 : 0.06))
                await _photos.CollectAsync(history);
            else if (Random.Chance(World.Profile.HasMuchGarbage ? 0.6 : 0.15))
                await _photos.ChangeAsync(history, (call) => CallAsync(history, call), (call) => CallAsync(history, call));
            else if (Random.Chance(0.6))
                await ChangeAsync(history);
            else if (Random.Chance(0.6))
                await SyncAsync(history);
            else if (Random.Chance(0.6))
                await ListAsync(history);
            else
                await LookAsync(history);
        }
        catch (ReplicationException exception)
        {
            World.Reach($"subscriber read: {exception.GetType().Name}");
        }
        catch (OperationCanceledException)
        {
            World.Reach("subscriber read: gave up");
        }
        catch (UnavailableException)
        {
            World.Reach("subscriber: held");
        }
    }

    private async Task ProvisionAsync(SubscriberHistory history)
    {
        // Every other one as those of a list, who are not looked for first.
        var id = World.Ids.NextId();
        var request = new ProvisionRequest { RequestId = new RequestId(id), Device = _id, Run = id.ToByteArray()[0] % 2 == 0 ? 1 : null };
        history.OtherRequests.Add(request.RequestId.Value);
        await CallAsync(history, (grain, token) => grain.ProvisionAsync(request, token));
        history.IsProvisioned = true;
        World.Reach("subscriber: provisioned");
    }

    private async Task LookAsync(SubscriberHistory history)
    {
        var (invokedAt, invokedTime) = (World.Tick(), World.Scheduler.Now);
        var info = await CallAsync(history, (grain, token) => grain.GetInfoAsync(ReadConsistency.Linearizable, token));
        history.Views.Add(new DeviceView("newest", invokedAt, invokedTime, info.Sequence, true, null));
        World.Reach("subscriber: read the newest");
    }

    protected override DeviceId IdOf(SubscriberHistory history) => _id;

    protected override Task<T> CallAsync<T>(SubscriberHistory history, Func<SubscriberGrain, CancellationToken, Task<T>> call) =>
        CallAsync(history, GrainOf(history), call);

    private async Task<T> CallAsync<T>(SubscriberHistory history, SubscriberGrain grain, Func<SubscriberGrain, CancellationToken, Task<T>> call)
    {
        var wasProvisioned = history.IsProvisioned;
        var longest = Random.Chance(0.1) ? TimeSpan.FromMilliseconds(Random.Next(300)) : TimeSpan.FromSeconds(30);
        using var patience = new CancellationTokenSource(longest, Process.Clock);
        try
        {
            // A silo that hangs does not hear that its caller has gone, and goes on when it wakes up.
            var work = call(grain, Random.Chance(0.5) ? patience.Token : CancellationToken.None);

            // Who was called may be dead by now: its answer never comes.
            if (await Task.WhenAny(work, Task.Delay(longest + Grace, Process.Clock)) != work)
                throw new OperationCanceledException();
            return await work;
        }
        catch (InvalidException exception)
        {
            // A chunk that was uploaded may have been collected before it was named: the device sends it again.
            throw exception.Reason == InvalidReason.ContentMissing || (exception.Reason == InvalidReason.UnknownSubscriber && !wasProvisioned)
                ? new UnavailableException(exception.Message)
                : new Violation("existence", $"{history.Id}: {exception.Message}");
        }
    }

    private SubscriberGrain GrainOf(SubscriberHistory history)
    {
        // A phone does not care which front end it reaches.
        if (Random.Chance(0.15) && World.Living.Where(process => process.Cluster == Process.Cluster).ToList() is { Count: > 0 } others)
            return Book.SharedGrain(Random.Pick(others), history.Index);
        return _sharesGrains
            ? Book.SharedGrain(Process, history.Index)
            : _grains[history.Index] ??= SubscriberBook.NewGrain(Process, history.Index);
    }
}
