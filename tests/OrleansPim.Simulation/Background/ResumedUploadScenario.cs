using Orleans.Concurrency;
using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Content;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Grains.State;
using OrleansPim.Grains.Subscribers;
using OrleansPim.Grains.Verification;
using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Register;
using OrleansPim.Simulation.Checks;
using OrleansPim.Simulation.Registers;
using OrleansPim.Simulation.Subscribers;

namespace OrleansPim.Simulation.Background;

/// <summary>
/// Goal: the collector never deletes a chunk that an upload has recorded, and deletes all others. Method: two phones upload short files in pieces, with
/// pauses and through changing activations, while a third process collects without a retention window, sometimes with a clock that is far ahead.
/// </summary>
internal sealed class ResumedUploadScenario(ulong seed, bool isTraced) : BackgroundScenario(seed, isTraced)
{
    /// <summary>The first seed of these runs.</summary>
    public new const ulong FirstSeed = 1_725_000_000;

    private const int Phones = 2, FilesPerPhone = 4, Piece = 100;

    private static readonly SubscriberId Id = SubscriberBook.IdOf(0);
    private static readonly DeviceId Device = new("phone");
    private static readonly LedgerOptions Options = new() { TailSoftLimit = 4096, MinimumReplayLength = 16_384, IdleDelay = TimeSpan.FromMilliseconds(300) };
    private static readonly byte[] FullChunk = new byte[ContentReference.ChunkLength];

    private readonly bool _hasFullChunk = seed % 4 == 0;
    private readonly List<SimulatedProcess> _silos = [];
    private SubscriberGrain _grain = null!;
    private int _uploading = Phones;

    /// <inheritdoc/>
    protected override void Play()
    {
        World.Profile.ReplicaTimeout = new RegisterOptions().ReplicaTimeout;
        Fill(contacts: 0);
        _silos.AddRange([World.StartProcess(), World.StartProcess()]);
        var collector = World.StartProcess();
        World.Network.Latency = TimeSpan.FromMilliseconds(2);
        foreach (var process in _silos.Append(collector))
        {
            World.Network.SetDistance(process.Gate.Name, Random.Duration(TimeSpan.FromMilliseconds(5), TimeSpan.FromMilliseconds(40)));
            process.Watch();
        }

        Await(() => _silos.Append(collector).All(process => process.Regions.AllVote), "all processes are ready");
        _grain = SubscriberBook.NewGrain(_silos[0], Id, Options);
        for (var phone = 0; phone < Phones; phone++)
        {
            var id = new UploadId(Device, $"{phone}");
            _silos[0].Start(() => UploadFilesAsync(id));
        }

        Complete(() => CollectAsync(collector), "the uploads end and their garbage is collected");
    }

    private async Task CollectAsync(SimulatedProcess collector)
    {
        var settings = collector.NewLedgerSettings(Options) with { PauseWriterAsync = (_, duration, stop) => _grain.PauseAsync(duration, stop) };
        var garbage = new SubscriberGarbage(settings) { Retention = TimeSpan.Zero };
        while (_uploading > 0)
        {
            collector.Clock.Skew = Random.Chance(0.2) ? TimeSpan.FromDays(400) : TimeSpan.Zero;
            await CollectOnceAsync(garbage, Random.Chance(0.5) ? TimeSpan.Zero : TimeSpan.FromSeconds(1));
            await Task.Delay(Random.Duration(TimeSpan.Zero, TimeSpan.FromSeconds(2)), collector.Clock);
        }

        await Task.Delay(TimeSpan.FromSeconds(5), collector.Clock);
        await CollectOnceAsync(garbage, TimeSpan.Zero);
        await CollectOnceAsync(garbage, TimeSpan.Zero);
        var state = await WholeLedger.ReadAsync(settings, KeysOf(0).Id);
        var left = Find($"{LedgerKeys.ContentPrefix}{KeysOf(0).Id.Value}/").Except(state.Chunks().Select(KeysOf(0).Content)).ToList();
        if (left.Count > 0)
            throw new Violation("garbage", $"{left.Count} chunks of ended uploads are still stored.");
    }

    private static async Task CollectOnceAsync(SubscriberGarbage garbage, TimeSpan grace)
    {
        try
        {
            await garbage.CollectAsync(Id, grace, CancellationToken.None);
        }
        catch (UnavailableException exception) when (exception.IsFailedCheck)
        {
            throw new Violation("garbage", exception.Message);
        }
        catch (PimException)
        {
            // Two activations and a collector may fence each other. The next run continues.
        }
    }

    private async Task UploadFilesAsync(UploadId id)
    {
        for (var file = 0; file < FilesPerPhone; file++)
        {
            // Few different contents, so that a chunk is often sent again while it is garbage.
            var (filler, isAbandoned) = ((byte)Random.Next(2), Random.Chance(0.3));
            var begin = new BeginUpload { Upload = id, Version = $"{file}" };
            await InsistAsync(_silos[0], () => _grain.ChangeUploadAsync(begin, CancellationToken.None));
            for (var (isDone, offset) = (false, 0L); !isDone;)
            {
                await Task.Delay(Random.Duration(TimeSpan.Zero, TimeSpan.FromSeconds(2)), _silos[0].Clock);
                if (Random.Chance(0.2))
                    _grain = SubscriberBook.NewGrain(Random.Pick(_silos), Id, Options);
                (isDone, offset) = await TryContinueAsync(id, offset, filler, isAbandoned);
            }
        }

        _uploading--;
    }

    // One request of a phone. Returns whether the upload has ended, and the offset that is acknowledged.
    private async Task<(bool, long)> TryContinueAsync(UploadId id, long acknowledged, byte filler, bool isAbandoned)
    {
        try
        {
            if (await _grain.GetUploadsAsync(id.Device, id.Key, CancellationToken.None) is not [{ Stored: null } upload])
                return (true, acknowledged);
            var chunks = upload.Chunks.Chunk(BlobHash.Length).Select(hash => new ChunkId(Convert.ToHexStringLower(hash))).ToList();
            if (upload.Offset < acknowledged)
                throw new Violation("durability", $"Offset {acknowledged} was acknowledged, but the upload continues at {upload.Offset}.");
            if (chunks.Find(chunk => !IsOnQuorum(chunk)) is { Value: not null } lost)
                throw new Violation("content", $"Chunk {lost} of a live upload is not on a quorum.");
            if (upload.Offset % FullChunk.Length < 3 * Piece)
                return (false, await AppendAsync(upload, filler));
            await EndAsync(upload, chunks, isAbandoned);
            return (true, acknowledged);
        }
        catch (Exception exception) when (exception is ReplicationException or InvalidException { Reason: InvalidReason.ContentMissing })
        {
            World.Reach($"uploads: a request met {exception.GetType().Name}");
            return (false, acknowledged);
        }
    }

    private async Task<long> AppendAsync(UploadInfo upload, byte filler)
    {
        var first = (int)(upload.Offset / FullChunk.Length);
        var bytes = _hasFullChunk && upload.Offset == 0 ? FullChunk : [.. Enumerable.Repeat(filler, (int)(upload.Offset % FullChunk.Length) + Piece)];
        var chunk = await _grain.WriteChunkAsync(new Immutable<byte[]>(bytes), CancellationToken.None);
        await Task.Delay(Random.Duration(TimeSpan.Zero, TimeSpan.FromSeconds(1)), _silos[0].Clock);
        var record = new RecordUpload
        {
            Upload = upload.Id,
            Token = upload.Token,
            FirstChunk = first,
            Chunks = [chunk],
            Offset = ((long)first * FullChunk.Length) + bytes.Length,
            HashState = new byte[BlobHash.Length],
        };
        return (await _grain.ChangeUploadAsync(record, CancellationToken.None)).Upload!.Offset;
    }

    private async Task EndAsync(UploadInfo upload, List<ChunkId> chunks, bool isAbandoned)
    {
        var content = new ContentReference { Sha256 = chunks[^1].Value, Length = upload.Offset, Chunks = chunks };
        var put = new PutItem { Collection = CollectionId.Photos, Name = new ItemName(upload.Id.Key), ContentType = "video/mp4", Content = content };
        if (isAbandoned)
            await _grain.ChangeUploadAsync(new CancelUpload { Upload = upload.Id }, CancellationToken.None);
        else
            await PutAsync(_grain, put with { Upload = upload.Id });
        if (!isAbandoned && !chunks.TrueForAll(IsOnQuorum))
            throw new Violation("content", "A finished upload is acknowledged, but is not on a quorum.");
        World.Reach($"uploads: {(isAbandoned ? "canceled" : "finished")} with {UploadTable.ChunkCount(upload.Offset)} chunks");
    }

    private bool IsOnQuorum(ChunkId chunk) =>
        BlobHash.TryParse(chunk.Value, out var hash) && World.Stores.Count(store => store.Peek(KeysOf(0).Content(hash)) is not null) >= 2;
}
