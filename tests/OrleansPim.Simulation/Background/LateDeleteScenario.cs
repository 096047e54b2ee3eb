using System.Text;
using Orleans.Concurrency;
using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Content;
using OrleansPim.Contracts.Identity;
using OrleansPim.Grains.Subscribers;
using OrleansPim.Grains.Verification;
using OrleansPim.Replication.Blobs;
using OrleansPim.Simulation.Checks;
using OrleansPim.Simulation.Registers;
using OrleansPim.Simulation.Subscribers;
using OrleansPim.TestKit.Simulation;

namespace OrleansPim.Simulation.Background;

/// <summary>
/// Goal: a referenced blob has a quorum of copies that no late delete removes (rules G1 to G4). Method: a collector's deletes are delayed in one region or in
/// all. Further collectors run, and a writer references the blob again; each of them may be cut off from a region. Then the deletes arrive.
/// </summary>
/// <remarks>A delete in one region never removes the last copy, so a read would not notice it. This scenario counts the copies.</remarks>
internal sealed class LateDeleteScenario(ulong seed, bool isTraced) : BackgroundScenario(seed, isTraced)
{
    /// <summary>The first seed of these runs.</summary>
    public new const ulong FirstSeed = 1_750_000_000;

    public const string UnlistedDelete = "late delete: arrives in a region that a later collection could not list";

    private static readonly byte[] Photo = Encoding.UTF8.GetBytes("abandoned photo".PadRight(200, '.'));

    /// <inheritdoc/>
    protected override void Play()
    {
        World.Profile.ReplicaTimeout = TimeSpan.FromSeconds(0.4);
        Fill(contacts: 0);
        for (var subscriber = 0; subscriber < Subscribers; subscriber++)
            PlayRace(subscriber);
    }

    private void PlayRace(int subscriber)
    {
        var key = KeysOf(subscriber).Content(BlobHash.Of(Photo));
        Run("an upload", unreachable: null, process => UseGrainAsync(process, subscriber, UploadAsync));
        var (slow, delaysAll) = (PickRegion(), Random.Chance(0.25));
        var late = World.Network.Add(new NetworkRule(request => request.Verb == "delete" && request.Key == key && (delaysAll || request.Region == slow)));

        // A collector that outlives its delete overwrites the copy, which makes the delete harmless.
        var isKilled = Random.Chance(0.75);
        Run("a collection", unreachable: null, process => CollectAsync(process, subscriber), killsWhen: () => isKilled && late.Count > 0);
        for (var remaining = Random.Next(3); remaining > 0; remaining--)
        {
            var unlisted = Random.Chance(0.5) ? slow : PickRegionOrNone();
            Run("a later collection", unlisted, process => CollectAsync(process, subscriber));
            if (unlisted == slow && late.Count > 0)
                World.Reach(UnlistedDelete);
        }

        Run("a write", PickRegionOrNone(), process => UseGrainAsync(process, subscriber, ReferenceAsync));
        late.Release();
        Pass(TimeSpan.FromSeconds(1));
        if (World.Stores.Count(store => store.Peek(key) is not null) is var copies && copies < World.Quorum)
            throw new Violation("durability", $"After the late deletes, only {copies} of {World.Stores.Length} regions have the referenced {key.Value}.");
    }

    private int PickRegion() => Random.Next(World.Stores.Length);

    private int? PickRegionOrNone() => Random.Chance(0.75) ? PickRegion() : null;

    // Runs work in a process of its own, which ends with it.
    private void Run(string what, int? unreachable, Func<SimulatedProcess, Task> work, Func<bool>? killsWhen = null)
    {
        var (process, isDone) = (World.StartProcess(), false);
        Complete(() => process.Supervisor.InspectAsync(CancellationToken.None), "an inspection");
        if (unreachable is { } region)
            World.Network.Cut(process.Gate.Name, region, isCut: true);
        process.Start(async () =>
        {
            await InsistAsync(process, () => work(process));
            isDone = true;
        });
        Await(() => isDone || killsWhen?.Invoke() == true, what);
        process.Gate.Kill();
        Pass(TimeSpan.FromSeconds(1));
    }

    private static async Task CollectAsync(SimulatedProcess process, int subscriber) =>
        await new SubscriberGarbage(process.NewLedgerSettings(SubscriberBook.Options))
            .CollectAsync(SubscriberBook.IdOf(subscriber), TimeSpan.Zero, CancellationToken.None);

    private static async Task UseGrainAsync(SimulatedProcess process, int subscriber, Func<SubscriberGrain, Task> work)
    {
        await using var grain = SubscriberBook.NewGrain(process, subscriber);
        await work(grain);
    }

    private static Task<ChunkId> UploadAsync(SubscriberGrain grain) => grain.WriteChunkAsync(new Immutable<byte[]>(Photo), CancellationToken.None);

    private async Task ReferenceAsync(SubscriberGrain grain)
    {
        var chunk = await UploadAsync(grain);
        var content = new ContentReference { Sha256 = chunk.Value, Length = Photo.Length, Chunks = [chunk] };
        await PutAsync(grain, new PutItem { Collection = CollectionId.Photos, Name = new ItemName("b.jpg"), ContentType = "image/jpeg", Content = content });
    }
}
