using System.Runtime.CompilerServices;
using System.Text;
using OrleansPim.Client;
using OrleansPim.Client.Checks;
using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Content;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Items;
using OrleansPim.Contracts.Sharing;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Contracts.Sync;
using OrleansPim.Tests.Gateway.EndToEnd;

namespace OrleansPim.Tests.Client;

/// <summary>Goal: no bug makes the library lose, garble or invent an item. Method: faulty loops and altered results on the in-memory service.</summary>
public sealed class LibraryCheckTests : IAsyncDisposable
{
    private static readonly ListRequest ByTwo = new() { Collection = CollectionId.Contacts, Limit = 2, WithBodies = true };
    private static readonly ItemName Photo = new("a.jpg");

    private readonly CountedPim _pim = new();

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public ValueTask DisposeAsync() => _pim.DisposeAsync();

    [Fact]
    public async Task A_body_that_does_not_hash_to_its_ETag_is_withheld_and_fails_no_listing()
    {
        var ann = await AddAsync();
        var page = (await ann.ListAsync(ByTwo with { Limit = 10 }, Stop))!;
        var garbled = page.Items[0] with { Body = CountedPim.Card("x") };
        _pim.Replace = method => method switch
        {
            nameof(ISubscriberGrain.ListAsync) => Task.FromResult<ItemPage?>(page with { Items = [garbled, .. page.Items.Skip(1)] }),
            nameof(ISubscriberGrain.GetItemsAsync) => Task.FromResult<IReadOnlyList<Item?>>([garbled]),
            _ => null,
        };

        Assert.Equal([false, true, true], await ann.ListItemsAsync(ByTwo, Stop).Select(item => item.Body is not null).ToListAsync(Stop));
        await AssertFailsAsync(() => ann.ReadItemAsync(CollectionId.Contacts, garbled.Info.Name, Stop));
        await AssertFailsAsync(() => ann.OpenItemAsync(CollectionId.Contacts, garbled.Info.Name, Stop));
    }

    [Fact]
    public async Task A_long_body_with_a_wrong_chunk_is_never_read_to_its_end()
    {
        var ann = await AddAsync();
        await WritePhotoAsync(ann);
        var content = (await ann.GetItemAsync(CollectionId.Photos, Photo, Stop))!.Info.Content!;
        _pim.Replace = method => method == nameof(ISubscriberGrain.ReadChunkAsync)
            ? Task.FromResult<Orleans.Concurrency.Immutable<byte[]>?>(new(new byte[ContentReference.ChunkLength]))
            : null;

        await using var stream = (await ann.OpenItemAsync(CollectionId.Photos, Photo, Stop))!;
        await AssertFailsAsync(() => stream.CopyToAsync(Stream.Null, Stop));
        await AssertFailsAsync(() => stream.CopyToAsync(Stream.Null, Stop));
        await AssertFailsAsync(() => ann.ReadItemAsync(CollectionId.Photos, Photo, Stop));
        await AssertFailsAsync(async () => await ann.ReadContentAsync(content, Stop).CountAsync(Stop));
    }

    [Theory, InlineData(2_000), InlineData(20_000)]
    public async Task Content_whose_writer_declared_a_wrong_hash_stays_readable(int length)
    {
        var ann = await AddAsync();
        var content = await ann.WriteContentAsync(new MemoryStream(new byte[length]), Stop) with { Sha256 = new string('0', ChunkId.Length) };
        var put = new PutItem { Collection = CollectionId.Photos, Name = Photo, ContentType = "image/jpeg", Content = content };

        Assert.True((await ann.ChangeAsync(CountedPim.Phone, [put], Stop)).IsCommitted);
        Assert.Equal(new byte[length], (await ann.ReadItemAsync(CollectionId.Photos, Photo, Stop))!.Body);
        Assert.Equal(length <= PutItem.MaximumInlineLength, (await ann.GetItemAsync(CollectionId.Photos, Photo, Stop))!.Body is not null);
    }

    [Fact]
    public async Task An_upload_with_a_wrong_chunk_is_not_committed()
    {
        var ann = await AddAsync();
        _pim.Replace = method => method == nameof(ISubscriberGrain.WriteChunkAsync) ? Task.FromResult(new ChunkId(new string('0', ChunkId.Length))) : null;
        _pim.TakeCalls();

        await AssertFailsAsync(() => WritePhotoAsync(ann));
        Assert.DoesNotContain(nameof(ISubscriberGrain.ChangeAsync), _pim.TakeCalls());
    }

    [Theory, InlineData("first page"), InlineData("skipped item"), InlineData("wrong cursor"), InlineData("altered item")]
    public async Task A_faulty_paging_loop_throws_instead_of_ending(string bug)
    {
        var ann = await AddAsync();
        await AssertFailsAsync(async () => await ListingCheck.RunAsync(ann, ByTwo, LoopAsync, page => page!.Items, Stop).CountAsync(Stop));

        async IAsyncEnumerable<Item> LoopAsync(Func<ListRequest, Task<ItemPage?>> list)
        {
            var first = (await list(ByTwo))!;
            var second = bug == "first page" ? null : await list(ByTwo with { After = bug == "wrong cursor" ? new ItemName("c") : first.After });
            foreach (var item in first.Items.Concat(second?.Items ?? []).SkipLast(bug == "skipped item" ? 1 : 0))
                yield return bug == "altered item" ? item with { Body = [] } : item;
        }
    }

    [Theory, InlineData("first page"), InlineData("skipped page"), InlineData("wrong position"), InlineData("altered page")]
    public async Task A_faulty_sync_loop_throws_instead_of_yielding_a_later_position(string bug)
    {
        var ann = await AddAsync();
        await AssertFailsAsync(async () => await SyncCheck.RunAsync<SyncPage>(ann, 0, LoopAsync, ReferenceEquals, Stop).CountAsync(Stop));

        async IAsyncEnumerable<SyncPage> LoopAsync(SubscriberClient client, [EnumeratorCancellation] CancellationToken stop)
        {
            var request = new SyncRequest { Collection = CollectionId.Contacts, Since = 0, Limit = 2 };
            var first = (await client.SyncAsync(request, stop))!;
            if (bug != "skipped page")
                yield return bug == "altered page" ? first with { Changes = [] } : first;
            if (bug != "first page")
                yield return (await client.SyncAsync(request.After(first with { Sequence = first.Sequence + (bug == "wrong position" ? 1 : 0) }), stop))!;
        }
    }

    [Theory, InlineData(ShareAccess.Read, "PRIVATE", true), InlineData(ShareAccess.Read, "PUBLIC", false), InlineData(ShareAccess.ReadWrite, "PRIVATE", false)]
    public async Task A_share_hides_only_private_events_and_only_if_it_is_filtered(ShareAccess access, string privacy, bool mayHide)
    {
        var (ann, name) = (await AddAsync(), new ItemName("a.ics"));
        await ann.ChangeAsync(
            CountedPim.Phone, [ItemFormat.ToPut(CollectionId.Calendar, name, Encoding.UTF8.GetBytes(Samples.Event("a", more: $"CLASS:{privacy}\r\n")))], Stop);
        var bob = await _pim.AddAsync("bob");
        await _pim.Client.Operator.Shares(ann.Id)
            .GiveAsync(new RequestId(Guid.NewGuid()), CountedPim.Phone, new GiveShare(CollectionId.Calendar, bob.Id, access), Stop);
        var grant = (await ann.GetInfoAsync(ReadConsistency.Bounded, Stop)).Shares!.Grants[0];
        var request = new SyncRequest { Collection = CollectionId.Calendar, Since = 0 };
        var (page, sync) = ((await ann.ListAsync(ByTwo with { Collection = CollectionId.Calendar }, Stop))!, (await ann.SyncAsync(request, Stop))!);
        var check = new ShareCheck(ann, new SharedAnswer { Standing = ShareStanding.Open, Grant = grant, Page = page, Items = page.Items, Sync = sync });

        Action[] hiding =
        [
            () => check.Verify(page with { Items = [] }),
            () => check.Verify([null]),
            () => check.Verify(request, sync with { Changes = [sync.Changes[0] with { Info = null }] }),
        ];
        Assert.All(hiding, hide => Assert.Equal(mayHide, Record.Exception(hide) is not UnavailableException { IsFailedCheck: true }));
    }

    private static Task<ChangeResult> WritePhotoAsync(SubscriberClient ann) => ann.WriteItemAsync(
        new ItemWrite(CollectionId.Photos, Photo, CountedPim.Phone), [.. Enumerable.Repeat((byte)1, 2 * ContentReference.ChunkLength)], Stop);

    private static async Task AssertFailsAsync(Func<Task> call) => Assert.True((await Assert.ThrowsAsync<UnavailableException>(call)).IsFailedCheck);

    private async Task<SubscriberClient> AddAsync()
    {
        var ann = (SubscriberClient)await _pim.AddAsync("ann");
        foreach (var uid in (string[])["a", "b", "c"])
            await ann.ChangeAsync(CountedPim.Phone, [ItemFormat.ToPut(CollectionId.Contacts, new ItemName(uid), CountedPim.Card(uid))], Stop);
        return ann;
    }
}
