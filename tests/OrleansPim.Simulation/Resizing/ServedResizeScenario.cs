using Orleans.Concurrency;
using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Content;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Grains.Ledger;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair.Scrubbing;
using OrleansPim.Replication.Stores;
using OrleansPim.Simulation.Checks;
using OrleansPim.Simulation.Registers;
using OrleansPim.Simulation.Subscribers;

namespace OrleansPim.Simulation.Resizing;

/// <summary>
/// Goal: no request fails during a resize, although one region does. Method: phones upload contacts and photos, and new subscribers are created. Each request
/// may be repeated as the client library does. At the end, the regions that left are deleted, and one more is silent.
/// </summary>
internal sealed class ServedResizeScenario(ulong seed, bool isTraced) : ResizeScenario(seed, isTraced)
{
    private const int Attempts = 3;
    private static readonly DeviceId Device = new("phone");

    private readonly Dictionary<int, long> _acknowledged = [];
    private readonly List<(int Subscriber, ChunkId Chunk)> _photos = [];
    private SimulatedProcess _silo = null!;
    private int _phones;

    /// <inheritdoc/>
    protected override void Begin()
    {
        Fill(contacts: 0);
        _silo = StartServing(Five);
        _phones = 3;
        _silo.Start(() => UploadAsync(0, TimeSpan.FromMilliseconds(300)));
        _silo.Start(() => UploadAsync(1, TimeSpan.FromSeconds(10)));
        _silo.Start(CreateSubscribersAsync);
    }

    // As in a silo, a scrub repairs what the failed region has missed. Otherwise the next failure would be a second one.
    protected override void AfterResize()
    {
        Await(() => _silo.Regions.Widest.AllVote, "all regions vote");
        var context = new RepairContext(World.Ids, _silo.Clock, _silo.Options, new ReplicaClock(_silo.Clock, _silo.Options.ReplicaTimeout), _silo.Logger);
        Complete(() => new Scrub(_silo.Regions.Widest, _silo.Regions.Widest.Regions, context).RunAsync(CancellationToken.None), "a scrub");
    }

    /// <inheritdoc/>
    protected override void End()
    {
        Await(() => _phones == 0, "the phones stop");
        Pass(TimeSpan.FromSeconds(3));
        _silo.Gate.Kill();
        Array.ForEach([.. Five.Except(Listed)], World.Remove);
        var reader = StartServing(Listed);
        World.Network.SetOutage(Random.Pick(Listed), true);
        Complete(() => CheckAsync(reader), "a new process reads everything");
    }

    private async Task UploadAsync(int subscriber, TimeSpan pause)
    {
        var grain = SubscriberBook.NewGrain(_silo, subscriber);
        while (!World.IsHealing)
        {
            var (name, body) = (new ItemName($"{Random.Next(20)}"), World.Ids.NextId().ToByteArray());
            var item = new PutItem { Collection = CollectionId.Contacts, Name = name, Body = body, ContentType = "text/vcard", Uid = name.Value };
            if (Random.Chance(0.1))
            {
                var chunk = await CallAsync(async () => await grain.WriteChunkAsync(new Immutable<byte[]>(body), CancellationToken.None));
                var content = new ContentReference { Sha256 = chunk.Value, Length = body.Length, Chunks = [chunk] };
                item = new PutItem { Collection = CollectionId.Photos, Name = name, ContentType = "image/jpeg", Content = content };
                _photos.Add((subscriber, chunk));
            }

            var request = new ChangeRequest { RequestId = new RequestId(World.Ids.NextId()), Device = Device, Changes = [item] };
            var result = await CallAsync(async () => await grain.ChangeAsync(request, CancellationToken.None));
            _acknowledged[subscriber] = result.IsCommitted ? result.Sequence : throw new Violation("availability", $"{name} was refused.");
            await Task.Delay(Random.Duration(TimeSpan.Zero, pause), _silo.Clock);
        }

        _phones--;
    }

    // Each is used again some seconds later, when a register that was created just before a step may lack a copy in the joining region.
    private async Task CreateSubscribersAsync()
    {
        for (var subscriber = Subscribers; !World.IsHealing; subscriber++)
        {
            await using var grain = SubscriberBook.NewGrain(_silo, subscriber);
            var request = new ProvisionRequest { RequestId = new RequestId(World.Ids.NextId()), Device = Device };
            await CallAsync(async () => await grain.ProvisionAsync(request, CancellationToken.None));
            _acknowledged[subscriber] = 1;
            await Task.Delay(Random.Duration(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(6)), _silo.Clock);
            await using var earlier = SubscriberBook.NewGrain(_silo, Math.Max(2, subscriber - Random.Next(5)));
            await CallAsync(async () => await earlier.GetInfoAsync(ReadConsistency.Linearizable, CancellationToken.None));
        }

        _phones--;
    }

    private async Task<T> CallAsync<T>(Func<Task<T>> call)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                return await call();
            }
            catch (Exception exception) when (exception is PimException or ReplicationException)
            {
                World.Network.Say($"attempt {attempt} of a request failed: {exception.Message}");
                var received = exception is ReplicationException failure ? ReplicationErrors.ToPim(failure) : exception;
                if (attempt == Attempts || received is not (UnavailableException or UnknownOutcomeException or ConflictException))
                    throw new Violation("availability", $"A request failed: {exception.Message}");
                World.Reach("resize: a request was repeated");
            }

            await Task.Delay(TimeSpan.FromMilliseconds(100), _silo.Clock);
        }
    }

    private async Task CheckAsync(SimulatedProcess reader)
    {
        foreach (var (subscriber, acknowledged) in _acknowledged)
        {
            await using var grain = SubscriberBook.NewGrain(reader, subscriber);
            var sequence = (await grain.GetInfoAsync(ReadConsistency.Linearizable, CancellationToken.None)).Sequence;
            if (sequence < acknowledged)
                throw new Violation("durability", $"Subscriber {subscriber} is at entry {sequence}, but {acknowledged} was acknowledged.");
        }

        var keys = _photos.Select(photo => new BlobKey($"{LedgerKeys.ContentPrefix}{KeysOf(photo.Subscriber).Id.Value}/{photo.Chunk.Value}"));
        foreach (var key in keys.Concat(Photos).Where(key => Listed.Count(region => World.Stores[region].Peek(key) is not null) < 2))
            throw new Violation("durability", $"Fewer than a quorum of the remaining regions have {key}.");
    }
}
