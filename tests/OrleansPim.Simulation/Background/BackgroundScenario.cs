using System.Text;
using Orleans.Concurrency;
using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Content;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Grains.Subscribers;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Stores;
using OrleansPim.Simulation.Checks;
using OrleansPim.Simulation.Registers;
using OrleansPim.Simulation.Scenarios;
using OrleansPim.Simulation.Subscribers;
using OrleansPim.TestKit.Simulation;

namespace OrleansPim.Simulation.Background;

/// <summary>A run of background work over hours or days, on real subscribers in three regions.</summary>
internal abstract class BackgroundScenario : Scenario
{
    /// <summary>The first seed of these runs. Lower seeds play the other scenarios.</summary>
    public const ulong FirstSeed = 1_000_000_000;

    protected const int Subscribers = 6;

    private static readonly DeviceId Device = new("phone");

    protected BackgroundScenario(ulong seed, bool isTraced, int spares = 0)
        : base(new RegisterWorld(seed, isTraced, RunLimits.None, directed: (3, spares))) => Random = World.SplitRandom();

    protected SeededRandom Random { get; }

    /// <summary>The key of each subscriber's photo.</summary>
    protected List<BlobKey> Photos { get; } = [];

    protected static LedgerKeys KeysOf(int subscriber) => new(SubscriberBook.LedgerOf(subscriber));

    /// <summary>Creates the regions, and subscribers with a photo and some contacts each.</summary>
    protected void Fill(int contacts)
    {
        var first = Form();
        for (var subscriber = 0; subscriber < Subscribers; subscriber++)
        {
            var grain = SubscriberBook.NewGrain(first, subscriber);
            Complete(() => FillAsync(first, grain, contacts), "a subscriber is filled");
            Photos.Add(Find($"{LedgerKeys.ContentPrefix}{KeysOf(subscriber).Id.Value}/").Single());
        }

        first.Gate.Kill();
    }

    /// <summary>Returns the keys under a prefix in any region.</summary>
    protected List<BlobKey> Find(string prefix) =>
        [.. World.Stores.SelectMany(store => store.TakeSnapshot()?.Keys ?? []).Where(key => key.Value.StartsWith(prefix, StringComparison.Ordinal)).Distinct()];

    protected void LoseEverywhere(BlobKey key) => Array.ForEach(World.Stores, store => store.Lose(key));

    /// <summary>Runs until a condition holds, or for a time.</summary>
    protected void Pass(TimeSpan limit, Func<bool>? isDone = null)
    {
        World.Scheduler.Schedule(limit, static () => { });
        World.Scheduler.Run(isDone ?? (static () => false), World.Scheduler.Now + limit, long.MaxValue);
        if (World.Scheduler.Fault is { } fault)
            throw fault as Violation ?? new Violation("fault", fault.ToString());
    }

    private async Task FillAsync(SimulatedProcess process, SubscriberGrain grain, int contacts)
    {
        await grain.ProvisionAsync(new ProvisionRequest { RequestId = new RequestId(World.Ids.NextId()), Device = Device }, CancellationToken.None);
        var photo = Encoding.UTF8.GetBytes("photo".PadRight(200, '.'));
        var chunk = await grain.WriteChunkAsync(new Immutable<byte[]>(photo), CancellationToken.None);
        var content = new ContentReference { Sha256 = chunk.Value, Length = photo.Length, Chunks = [chunk] };
        await PutAsync(grain, new PutItem { Collection = CollectionId.Photos, Name = new ItemName("a.jpg"), ContentType = "image/jpeg", Content = content });
        for (var number = 0; number < contacts; number++)
        {
            var (name, body) = (new ItemName($"{number}.vcf"), Encoding.UTF8.GetBytes($"contact {number}".PadRight(600, '.')));
            await PutAsync(grain, new PutItem { Collection = CollectionId.Contacts, Name = name, Body = body, ContentType = "text/vcard", Uid = name.Value });
            await Task.Delay(TimeSpan.FromSeconds(1), process.Clock);
        }

        await grain.DisposeAsync();
        await Task.Delay(TimeSpan.FromSeconds(1), process.Clock);
    }

    /// <summary>Commits one item, and returns the sequence of its entry.</summary>
    protected async Task<long> PutAsync(SubscriberGrain grain, PutItem item)
    {
        var request = new ChangeRequest { RequestId = new RequestId(World.Ids.NextId()), Device = Device, Changes = [item] };
        var result = await grain.ChangeAsync(request, CancellationToken.None);
        return result.IsCommitted ? result.Sequence : throw new Violation("availability", $"{item.Name} was refused.");
    }
}
