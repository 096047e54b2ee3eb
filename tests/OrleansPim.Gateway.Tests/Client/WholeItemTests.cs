using System.IO.Pipelines;
using Orleans.Concurrency;
using OrleansPim.Client;
using OrleansPim.Client.Testing;
using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Content;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Sharing;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Tests.Gateway.Photos;
using static OrleansPim.Tests.Client.CountedPim;

namespace OrleansPim.Tests.Client;

/// <summary>Goal: one call writes and one reads an item of any size, completely or not at all. Method: counted calls on the real grains.</summary>
public sealed class WholeItemTests : IAsyncDisposable
{
    private const int Chunk = ContentReference.ChunkLength;

    private static readonly ItemWrite Bob = new(CollectionId.Contacts, new ItemName("bob.vcf"), Phone);
    private static readonly ItemWrite Beach = new(CollectionId.Photos, new ItemName("beach.JPG"), Phone);

    private readonly CountedPim _pim = new();

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Small_write_and_read_cost_one_grain_call_each()
    {
        var ann = await _pim.AddAsync("ann");

        await ann.WriteItemAsync(Bob, Card("bob"), Stop);
        await ann.WriteItemAsync(Beach, new MemoryStream(Noise(PutItem.MaximumInlineLength)), Stop);
        Assert.Equal(["ChangeAsync", "ChangeAsync"], _pim.TakeCalls());

        Assert.Equal(Card("bob"), await ReadAsync(ann, Bob));
        Assert.Equal(Noise(PutItem.MaximumInlineLength), await StreamAsync(ann, Beach));
        Assert.Equal(["GetItemsAsync", "GetItemsAsync"], _pim.TakeCalls());
    }

    [Theory, InlineData(0), InlineData(PutItem.MaximumInlineLength + 1), InlineData(Chunk), InlineData((2 * Chunk) + 1)]
    public async Task Photo_of_any_length_is_read_back_as_bytes_and_as_a_stream(int length)
    {
        var ann = await _pim.AddAsync("ann");

        Assert.True((await ann.WriteItemAsync(Beach, Noise(length), Stop)).IsCommitted);

        Assert.Equal(Noise(length), await ReadAsync(ann, Beach));
        Assert.Equal(Noise(length), await StreamAsync(ann, Beach));
    }

    [Fact]
    public async Task Large_items_are_indexed_like_those_from_the_gateway()
    {
        var ann = await _pim.AddAsync("ann");

        await ann.WriteItemAsync(Bob, new MemoryStream(Card("bob", 40_000)), Stop);
        await ann.WriteItemAsync(Beach, [.. Pictures.WithExif([0xFF, 0xD8], Pictures.Exif()), .. new byte[300_000]], Stop);

        var (card, photo) = (await ann.ReadItemAsync(Bob.Collection, Bob.Name, Stop), await ann.ReadItemAsync(Beach.Collection, Beach.Name, Stop));
        Assert.Equal(Card("bob", 40_000), card!.Body);
        Assert.Equal(("bob", "VCARD", "text/vcard; charset=utf-8"), (card.Info.Uid, card.Info.Component, card.Info.ContentType));
        Assert.Equal(("image/jpeg", "2026-07-01T12:30:15"), (photo!.Info.ContentType, photo.Info.TakenAt));
    }

    [Fact]
    public async Task Stream_downloads_only_the_chunks_that_are_read()
    {
        var (ann, photo, part) = (await _pim.AddAsync("ann"), Noise(3 * Chunk), new byte[10]);
        await ann.WriteItemAsync(Beach, photo, Stop);
        _pim.TakeCalls();

        await using var stream = (await ann.OpenItemAsync(Beach.Collection, Beach.Name, Stop))!;
        stream.Seek(-20, SeekOrigin.End);
        await stream.ReadExactlyAsync(part, Stop);
        await stream.ReadExactlyAsync(part, Stop);

        Assert.Equal(photo[^10..], part);
        Assert.Equal(["GetItemsAsync", "ReadChunkAsync"], _pim.TakeCalls());
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task Missing_or_short_chunk_throws_and_never_ends_the_stream(bool isMissing)
    {
        var ann = await _pim.AddAsync("ann");
        await ann.WriteItemAsync(Beach, Noise(Chunk + 10), Stop);
        await using var stream = (await ann.OpenItemAsync(Beach.Collection, Beach.Name, Stop))!;
        await stream.ReadExactlyAsync(new byte[Chunk], Stop);
        _pim.Replace = method => method == "ReadChunkAsync" ? Task.FromResult<Immutable<byte[]>?>(isMissing ? null : new Immutable<byte[]>([1])) : null;

        await Assert.ThrowsAsync<CorruptException>(() => stream.CopyToAsync(Stream.Null, Stop));
        await Assert.ThrowsAsync<CorruptException>(() => ReadAsync(ann, Beach));

        _pim.Replace = _ => null;
        Assert.Equal(10, await stream.ReadAsync(new byte[20], Stop));
    }

    [Theory, InlineData(100, true), InlineData(100, false), InlineData(Chunk + 100, true), InlineData(Chunk + 100, false)]
    public async Task Upload_that_fails_or_ends_early_leaves_the_previous_item(int sent, bool fails)
    {
        var ann = await _pim.AddAsync("ann");
        await ann.WriteItemAsync(Beach, Noise(5), Stop);
        var pipe = new Pipe(new PipeOptions(pauseWriterThreshold: 1, resumeWriterThreshold: 1));
        var write = ann.WriteItemAsync(Beach with { Length = fails ? null : sent + 1 }, pipe.Reader.AsStream(), Stop);

        await pipe.Writer.WriteAsync(Noise(sent), Stop);
        await pipe.Writer.CompleteAsync(fails ? new IOException("The connection was reset.") : null);

        Assert.Equal(InvalidReason.UploadInterrupted, (await Assert.ThrowsAsync<InvalidException>(() => write)).Reason);
        Assert.Equal(Noise(5), await ReadAsync(ann, Beach));
    }

    [Fact]
    public async Task Invalid_or_oversized_item_is_refused_before_any_grain_call()
    {
        var ann = await _pim.AddAsync("ann");

        Assert.Equal(InvalidReason.Format, await RefusalAsync(Bob, Card("bob", 40_000)[..^12]));
        Assert.Equal(InvalidReason.TooLarge, await RefusalAsync(Bob, Card("bob", new PimClientOptions().MaximumItemLength)));
        Assert.Equal(InvalidReason.TooLarge, await RefusalAsync(Beach with { Length = long.MaxValue }, Noise(5)));
        Assert.Equal(InvalidReason.Argument, await RefusalAsync(Beach with { Length = 4 }, Noise(5)));
        Assert.Empty(_pim.TakeCalls());

        async Task<InvalidReason> RefusalAsync(ItemWrite write, byte[] body) =>
            (await Assert.ThrowsAsync<InvalidException>(() => ann.WriteItemAsync(write, new MemoryStream(body), Stop))).Reason;
    }

    [Fact]
    public async Task Stale_ETag_or_existing_item_is_refused()
    {
        var ann = await _pim.AddAsync("ann");
        var first = (await ann.WriteItemAsync(Bob, Card("bob"), Stop)).Outcomes[0].ETag;
        await ann.WriteItemAsync(Bob with { IfMatch = first }, Card("bob", 2), Stop);

        foreach (var write in new[] { Bob with { IfMatch = first }, Bob with { MustNotExist = true } })
            Assert.Equal(RefusalReason.PreconditionFailed, (await ann.WriteItemAsync(write, Card("bob", 40_000), Stop)).Refusal?.Reason);
        Assert.Equal(Card("bob", 2), await ReadAsync(ann, Bob));
    }

    [Theory, InlineData(NextAnswer.UnknownButDone), InlineData(NextAnswer.UnknownAndNotDone)]
    public async Task Retry_with_the_id_of_a_lost_answer_stores_once(NextAnswer answer)
    {
        var (ann, write) = (await _pim.AddAsync("ann"), Bob with { MustNotExist = true });
        _pim.Service.Answer(answer);

        var unknown = await Assert.ThrowsAsync<UnknownOutcomeException>(() => ann.WriteItemAsync(write, Card("bob", 40_000), Stop));
        var stored = await ann.WriteItemAsync(write with { RequestId = unknown.RequestId }, Card("bob", 40_000), Stop);

        Assert.Equal((true, 2), (stored.IsCommitted, stored.Sequence));
    }

    [Fact]
    public async Task Lost_answer_for_a_chunk_is_no_unknown_outcome()
    {
        var ann = await _pim.AddAsync("ann");
        _pim.Replace = method => method == "WriteChunkAsync" ? Task.FromException<ChunkId>(new UnknownOutcomeException("Lost.")) : null;

        await Assert.ThrowsAsync<UnavailableException>(() => ann.WriteItemAsync(Beach, Noise(100_000), Stop));

        Assert.Null(await ann.OpenItemAsync(Beach.Collection, Beach.Name, Stop));
    }

    [Fact]
    public async Task Shares_history_undo_and_devices_are_reachable_through_the_interfaces()
    {
        var (ann, eve) = (await _pim.AddAsync("ann"), await _pim.AddAsync("eve"));
        await _pim.Client.Operator.Shares(ann.Id).GiveAsync(NewId(), Phone, new GiveShare(CollectionId.Contacts, eve.Id, ShareAccess.ReadWrite), Stop);
        var link = Assert.Single(await _pim.Client.Operator.Shares(eve.Id).ListAsync(Stop)).Link;
        await _pim.Client.Operator.Shares(eve.Id).AnswerAsync(NewId(), Phone, link.Id, ShareState.Accepted, Stop);
        var shared = await _pim.Client.Operator.Shares(eve.Id).OpenAsync(link.Address, Stop);
        var write = Bob with { Collection = link.Address };

        await shared.WriteItemAsync(write, Card("bob", 40_000), Stop);

        Assert.Equal(Card("bob", 40_000), await StreamAsync(shared, write));
        Assert.Equal(Card("bob", 40_000), await ReadAsync(ann, Bob));
        Assert.Single((await shared.CatchUpAsync(link.Address, null, Phone, Stop).SingleAsync(Stop)).Changes);
        var history = await ann.History.ReadAsync(new(), Stop);
        await ann.History.UndoAsync(new() { Order = NewId(), Spans = [history.Events[0].Span] }, Stop);
        Assert.Null(await ReadAsync(ann, Bob));
        Assert.Equal(Phone, Assert.Single((await ann.GetInfoAsync(ReadConsistency.Bounded, Stop)).Devices).Id);
        Assert.NotNull(await ann.Access.GetAsync(Stop));
    }

    [Fact]
    public async Task Item_of_a_share_that_is_not_accepted_or_not_opened_is_never_reported_as_absent()
    {
        var (ann, eve) = (await _pim.AddAsync("ann"), await _pim.AddAsync("eve"));
        await ann.WriteItemAsync(Bob, Card("bob", 1_000), Stop);
        await _pim.Client.Operator.Shares(ann.Id).GiveAsync(NewId(), Phone, new GiveShare(CollectionId.Contacts, eve.Id, ShareAccess.ReadWrite), Stop);
        var shares = _pim.Client.Operator.Shares(eve.Id);
        var link = Assert.Single(await shares.ListAsync(Stop)).Link;

        var invited = await Assert.ThrowsAsync<InvalidException>(() => shares.OpenAsync(link.Address, Stop));
        await shares.AnswerAsync(NewId(), Phone, link.Id, ShareState.Accepted, Stop);
        var read = await Assert.ThrowsAsync<InvalidException>(() => eve.ReadItemAsync(link.Address, Bob.Name, Stop));
        var opened = await Assert.ThrowsAsync<InvalidException>(() => eve.OpenItemAsync(link.Address, Bob.Name, Stop));

        Assert.All([invited, read, opened], failure => Assert.Equal(InvalidReason.CollectionMissing, failure.Reason));
        Assert.All([invited, read, opened], failure => Assert.StartsWith(link.Address.ToPath(), failure.Message, StringComparison.Ordinal));
        Assert.Null(await (await shares.OpenAsync(link.Address, Stop)).ReadItemAsync(link.Address, new ItemName("nobody.vcf"), Stop));
    }

    public ValueTask DisposeAsync() => _pim.DisposeAsync();

    private static RequestId NewId() => new(Guid.NewGuid());

    private static byte[] Noise(int length)
    {
        var bytes = new byte[length];
        new Random(length).NextBytes(bytes);
        return bytes;
    }

    private static async Task<byte[]?> ReadAsync(ISubscriberClient subscriber, ItemWrite place) =>
        (await subscriber.ReadItemAsync(place.Collection, place.Name, Stop))?.Body;

    private static async Task<byte[]> StreamAsync(ISubscriberClient subscriber, ItemWrite place)
    {
        await using var stream = await subscriber.OpenItemAsync(place.Collection, place.Name, Stop);
        using var copy = new MemoryStream();
        await stream!.CopyToAsync(copy, Stop);
        return copy.ToArray();
    }
}
