using Google.Protobuf;
using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Content;
using OrleansPim.Contracts.Identity;
using OrleansPim.Grains.Items;
using OrleansPim.Grains.Ledger;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;
using OrleansPim.Grains.Verification;
using OrleansPim.Replication.Blobs;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Regions;
using OrleansPim.Tests.Grains.State;
using OrleansPim.Tests.Grains.Subscribers;
using OrleansPim.Vault.Intake;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Tests.Vault.Restoring;

/// <summary>Ann, whose ledger is kept in a vault.</summary>
internal sealed class VaultedSubscriber(SimulatedCluster cluster, IVaultStore vault, string id = "ann")
{
    private static readonly IReadOnlyDictionary<string, byte[]> NoSecrets = new Dictionary<string, byte[]>();

    public SubscriberWorld World { get; } = new(cluster, cluster.NewProcess(), id: id);

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    /// <summary>Brings the vault up to date.</summary>
    /// <returns>Whose ledgers do not continue what it has.</returns>
    public async Task<IReadOnlyCollection<string>> KeepAsync()
    {
        IReadOnlyCollection<string> forked = [];
        await World.Cluster.DriveAsync(World.Ledger.FlushAsync(TimeSpan.FromMinutes(1)));
        await GrainScheduler.RunAsync(async () =>
        {
            var writer = await VaultWriter.OpenAsync(World.Ledger.Settings, vault, VaultSample.Deployment, Stop);
            Assert.True((await writer.RunAsync(NoSecrets, Stop)).IsComplete);
            if (await writer.VerifyAsync(Stop))
                Assert.True((await writer.RunAsync(NoSecrets, Stop)).IsComplete);
            forked = writer.Forked;
        });
        return forked;
    }

    // Driven, as everything here: while a vault is written the clock moves, so a region may be late, and is waited for by that clock.
    public Task ChangeAsync(string name) => World.Cluster.DriveAsync(World.ChangeAsync(StateWorld.NewContact(name, body: name)));

    public async Task ChangeManyTimesAsync(int count)
    {
        for (var index = 0; index < count; index++)
        {
            World.Cluster.Time.Advance(TimeSpan.FromSeconds(1));
            Assert.True((await World.Cluster.DriveAsync(World.ChangeAsync(StateWorld.NewContact("often", body: $"{index}".PadRight(2_000))))).IsCommitted);
        }

        await World.Cluster.DriveAsync(World.Ledger.FlushAsync(TimeSpan.FromMinutes(1)));
    }

    public async Task PutPhotoAsync()
    {
        var photo = new byte[50_000];
        new Random(1).NextBytes(photo);
        var chunk = await World.Cluster.DriveAsync(new ContentChunks(World.Ledger.Blobs).WriteAsync(photo, condemnationsSeen: 0, Stop));
        await World.Cluster.DriveAsync(World.ChangeAsync(new PutItem
        {
            Collection = CollectionId.Photos,
            Name = new ItemName("a.jpg"),
            ContentType = "image/jpeg",
            Content = new ContentReference { Sha256 = chunk.Value, Length = photo.Length, Chunks = [chunk] },
        }));
    }

    /// <summary>Adds a video of different chunks, each long enough to count as a photo.</summary>
    public async Task PutVideoAsync(string name, int chunks)
    {
        const int ChunkLength = 70_000;
        var (store, video) = (new ContentChunks(World.Ledger.Blobs), new byte[chunks * ChunkLength]);
        new Random(name.Sum(letter => letter)).NextBytes(video);
        var hashes = new List<ChunkId>();
        foreach (var chunk in video.Chunk(ChunkLength))
            hashes.Add(await World.Cluster.DriveAsync(store.WriteAsync(chunk, condemnationsSeen: 0, Stop)));
        var result = await World.Cluster.DriveAsync(World.ChangeAsync(new PutItem
        {
            Collection = CollectionId.Photos,
            Name = new ItemName(name),
            ContentType = "video/mp4",
            Content = new ContentReference { Sha256 = $"{BlobHash.Of(video)}", Length = video.Length, Chunks = [.. hashes] },
        }));
        Assert.True(result.IsCommitted);
    }

    /// <summary>Adds a message to the scheduling inbox and a job to the outbox, each with a chunk of its own.</summary>
    public async Task ScheduleAsync()
    {
        var (chunks, id) = (new ContentChunks(World.Ledger.Blobs), FormerEpochs.ToBytes(World.Cluster.Ids.NextId()));
        await ChangeAsync(new SchedulingChanged
        {
            Messages = { new StoredInboxMessage { Id = id, Content = await WriteAsync(1), Length = 17 } },
            Jobs = { new StoredJob { Id = id, Plan = await WriteAsync(2) } },
        });

        async Task<StoredContent> WriteAsync(byte kind)
        {
            var hash = ByteString.CopyFrom(Convert.FromHexString((await World.Cluster.DriveAsync(chunks.WriteAsync([kind, .. id], 0, Stop))).Value));
            return new StoredContent { Sha256 = hash, Chunks = { hash } };
        }
    }

    public Task ChangeAsync(SchedulingChanged change) => World.Cluster.DriveAsync(World.Changes.RunAsync(
        Caller.Service, new RequestId(World.Cluster.Ids.NextId()), DeviceId.Scheduling,
        (_, _) => Decision<bool>.Commit(new EntryContent { Mutations = { change.ToMutation() } }, _ => true), World.Cluster.Time.GetTimestamp(), 0, Stop));

    /// <summary>Gives up the oldest history.</summary>
    public Task ThinAsync() => World.Cluster.DriveAsync(
        new SubscriberGarbage(World.Ledger.Settings) { HistoryLimit = 300_000 }.CollectAsync(SubscriberId.Parse(id), TimeSpan.Zero, Stop));

    /// <summary>What another activation reads.</summary>
    public Task<SubscriberState> ReadAsync() => World.Cluster.DriveAsync(
        new SubscriberWorld(World.Cluster, World.Cluster.NewProcess(), id: id).InspectAsync());

    /// <summary>Collections with their items and tombstones, and devices: what a restore must not change.</summary>
    public async Task<IReadOnlyList<string>> ReadContentsAsync() => ContentsOf(await ReadAsync());

    public static IReadOnlyList<string> ContentsOf(SubscriberState state) =>
        [.. StateWorld.RecordsOf(state with { Sequence = 0, Stored = new(), Requests = RequestMemory.Empty }).Select(Convert.ToHexString)];

    /// <summary>Fails unless all that the ledger names is whole in every region.</summary>
    public async Task AssertWholeAsync() =>
        Assert.Empty((await new SubscriberVerification(World.Ledger.Settings).RunAsync(SubscriberId.Parse(id), Stop)).Problems);
}
