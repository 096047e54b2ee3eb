using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Items;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Grains.Subscribers;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Stores;
using OrleansPim.Simulation.Checks;
using OrleansPim.Simulation.Registers;
using OrleansPim.Simulation.Scenarios;
using OrleansPim.Simulation.Subscribers;
using OrleansPim.TestKit.Simulation;

namespace OrleansPim.Simulation.Homes;

/// <summary>Plays one interleaving of a subscriber's home silo and another writer, with the real grain, on three regions (even seeds) or five.</summary>
/// <remarks>Region 0 is hostile. The next one or two miss the other writer's requests, so that they form a quorum with it. The rest are honest.</remarks>
internal abstract class InterleavingScenario(ulong seed, bool isTraced)
    : Scenario(new RegisterWorld(seed, isTraced, RunLimits.None, directed: (seed % 2 == 0 ? 3 : 5, 0)))
{
    protected const int Hostile = 0;

    protected static readonly DeviceId Device = new("phone");
    protected static readonly LedgerKeys Keys = new(SubscriberBook.LedgerOf(0));

    private readonly List<(int Subscriber, ItemName Name)> _acknowledged = [];
    private SimulatedProcess? _director;
    private int _contacts;

    /// <summary>The interleavings; each pair of seeds plays the next one.</summary>
    protected abstract Func<Task>[] Plays { get; }

    /// <summary>The silo that has committed last.</summary>
    protected SimulatedProcess Home { get; private set; } = null!;

    protected SimulatedProcess Other { get; private set; } = null!;

    protected IEnumerable<int> AllRegions => Enumerable.Range(0, World.Stores.Length);

    protected IEnumerable<int> Lagging => Enumerable.Range(1, World.Quorum - 1);

    /// <inheritdoc/>
    protected sealed override void Play()
    {
        (World.Profile.ReplicaTimeout, World.Network.RefusesAtOnce) = (TimeSpan.FromSeconds(2), true);
        var play = Plays[seed / 2 % (ulong)Plays.Length];
        World.Network.Say($"seed {seed}: {play.Method.Name} on {World.Stores.Length} regions");
        _director = Form();
        Complete(RunAsync, play.Method.Name);
        World.Reach($"interleaving: {play.Method.Name}");

        async Task RunAsync()
        {
            (Home, Other) = (await StartAsync(), await StartAsync());
            await PrepareAsync();
            await ProvisionAsync(0);
            await play();
            await VerifyAsync();
        }
    }

    /// <summary>Runs before the first commit.</summary>
    protected virtual Task PrepareAsync() => Task.CompletedTask;

    protected static void Require(bool isSo, string checker, string otherwise)
    {
        if (!isSo)
            throw new Violation(checker, otherwise);
    }

    protected Task PassAsync(double seconds) => Task.Delay(TimeSpan.FromSeconds(seconds), _director!.Clock);

    protected async Task<SimulatedProcess> StartAsync()
    {
        var process = World.StartProcess();
        await process.Supervisor.InspectAsync(CancellationToken.None);
        return process;
    }

    /// <summary>Creates a subscriber with one contact at the home silo.</summary>
    protected async Task ProvisionAsync(int subscriber)
    {
        await using var grain = SubscriberBook.NewGrain(Home, subscriber);
        await grain.ProvisionAsync(new ProvisionRequest { RequestId = new RequestId(World.Ids.NextId()), Device = Device }, CancellationToken.None);
        await PutAsync(grain, subscriber);
        await PassAsync(0.2);
    }

    /// <summary>Adds a contact in a new activation, which ends when all regions have answered.</summary>
    protected async Task<ItemName> PutAsync(SimulatedProcess process, int subscriber = 0)
    {
        await using var grain = SubscriberBook.NewGrain(process, subscriber);
        var name = await PutAsync(grain, subscriber);
        await PassAsync(0.1);
        return name;
    }

    protected async Task<ItemName> PutAsync(SubscriberGrain grain, int subscriber = 0)
    {
        var name = new ItemName($"{++_contacts}.vcf");
        var contact = new PutItem { Collection = CollectionId.Contacts, Name = name, Body = "contact"u8.ToArray(), ContentType = "text/vcard" };
        Require(await ChangeAsync(grain, contact with { Uid = name.Value }), "availability", $"{name} was refused.");
        _acknowledged.Add((subscriber, name));
        return name;
    }

    protected async Task<bool> ChangeAsync(SubscriberGrain grain, Change change) => (await grain.ChangeAsync(
        new ChangeRequest { RequestId = new RequestId(World.Ids.NextId()), Device = Device, Changes = [change] }, CancellationToken.None)).IsCommitted;

    /// <summary>Returns whether a change succeeds.</summary>
    protected static async Task<bool> SucceedsAsync(Task change)
    {
        try
        {
            await change;
            return true;
        }
        catch (ReplicationException)
        {
            return false;
        }
    }

    /// <summary>Commits a head without entries, as the garbage collector does.</summary>
    protected async Task CondemnAsync(SimulatedProcess process)
    {
        var settings = process.NewLedgerSettings(SubscriberBook.Options);
        await using var register = settings.NewRegister(Keys.Head);
        var heads = new HeadRegister(register, settings.NewBlobs(Keys.Id), settings);
        await heads.WriteAsync((await heads.OpenAsync(forWriting: true, CancellationToken.None))!.Condemning([], process.Clock.GetUtcNow()));
        await PassAsync(0.1);
    }

    protected void CutFromLagging(SimulatedProcess process)
    {
        foreach (var region in Lagging)
            World.Network.Cut(process.Gate.Name, region, isCut: true);
    }

    /// <summary>Copies a blob in some regions. The result puts the copies back, with their version tokens.</summary>
    protected Action Record(BlobKey key, params IEnumerable<int> regions)
    {
        var copies = regions.Select(region => (Store: World.Stores[region], Blob: World.Stores[region].Peek(key)!.Value)).ToList();
        return () => copies.ForEach(copy => copy.Store.Restore(new Dictionary<BlobKey, Blob>(copy.Store.TakeSnapshot()!) { [key] = copy.Blob }));
    }

    /// <summary>Holds the requests of one process for one blob.</summary>
    protected NetworkRule Hold(SimulatedProcess process, BlobKey key, Func<NetworkRequest, bool> matches) =>
        World.Network.Add(new NetworkRule(request => request.Process == process.Gate.Name && request.Key == key && matches(request)));

    protected int CountAcknowledged(int subscriber) => _acknowledged.Count(contact => contact.Subscriber == subscriber);

    /// <summary>Excuses the newest contact, which a play has deleted or lost on purpose.</summary>
    protected void ForgetNewest() => _acknowledged.RemoveAt(_acknowledged.Count - 1);

    private async Task VerifyAsync()
    {
        var reader = await StartAsync();
        foreach (var contacts in _acknowledged.GroupBy(contact => contact.Subscriber, contact => contact.Name))
        {
            await using var grain = SubscriberBook.NewGrain(reader, contacts.Key);
            var page = await grain.ListAsync(new ListRequest { Collection = CollectionId.Contacts }, CancellationToken.None);
            var lost = contacts.Except(page!.Items.Select(item => item.Info.Name)).ToList();
            Require(lost.Count == 0, "durability", $"Subscriber {contacts.Key} has lost {string.Join(", ", lost)}.");
        }
    }
}
