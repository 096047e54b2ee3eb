using OrleansPim.Client;
using OrleansPim.Client.Testing;
using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Contracts.Sync;
using static OrleansPim.Tests.Client.CountedPim;

namespace OrleansPim.Tests.Client;

/// <summary>Goal: no position string makes a device skip a change or causes a false hold. Method: bad positions, on the real grains.</summary>
public sealed class SyncPositionTests : IAsyncDisposable
{
    private readonly CountedPim _pim = new();

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Catching_up_pages_through_everything_with_one_call_per_page()
    {
        var ann = await _pim.AddAsync("ann");
        foreach (var batch in Enumerable.Range(0, SyncRequest.MaximumLimit + 1).Chunk(ChangeRequest.MaximumChanges))
            await ann.ChangeAsync(Phone, [.. batch.Select(number => ItemFormat.ToPut(CollectionId.Contacts, new($"{number}.vcf"), Card($"{number}")))], Stop);

        // The first page ends before the expiry, and its position must be valid all the same.
        await _pim.Service.ExpirePositionsAsync(ann.Id, Stop);
        _pim.TakeCalls();
        var pages = await ann.CatchUpAsync(CollectionId.Contacts, null, Phone, Stop).ToListAsync(Stop);

        Assert.Equal([(SyncRequest.MaximumLimit, true), (1, false)], pages.Select(page => (page.Changes.Count, page.HasMore)));
        Assert.Empty((await PageAsync(ann, pages[1].Position)).Changes);
        Assert.Equal(["SyncAsync", "SyncAsync", "SyncAsync"], _pim.TakeCalls());
    }

    [Fact]
    public async Task Truncated_altered_foreign_or_forged_position_never_reaches_a_grain()
    {
        var (ann, eve) = (await _pim.AddAsync("ann"), await _pim.AddAsync("eve"));
        var position = (await PageAsync(ann, null)).Position;
        var epoch = (await ann.GetInfoAsync(ReadConsistency.Bounded, Stop)).Epoch;
        var ahead = new SyncPage { Token = SyncTokenState.Valid, Changes = [], Sequence = 99, HasMore = false, Epoch = epoch };
        List<string> bad =
        [
            .. Enumerable.Range(0, position.Length).Select(length => position[..length]),
            .. Enumerable.Range(0, position.Length).Select(at => $"{position[..at]}{(position[at] == 'B' ? 'C' : 'B')}{position[(at + 1)..]}"),
            position + "A", $" {position[1..]}", new string('é', position.Length),
            (await PageAsync(eve, null)).Position,
            (await ann.CatchUpAsync(CollectionId.Calendar, null, Phone, Stop).SingleAsync(Stop)).Position,
            new SyncPositions("another key", ann.Id, CollectionId.Contacts).ToPage(ahead).Position,
        ];
        _pim.TakeCalls();

        foreach (var text in bad)
            Assert.Equal((InvalidReason.Position, InvalidReason.Position), await ReasonsAsync(ann, text));

        Assert.Empty(_pim.TakeCalls());
        Assert.Equal(position, (await PageAsync(ann, position)).Position);
    }

    [Fact]
    public async Task Position_from_before_a_data_loss_puts_the_subscriber_on_hold()
    {
        await using var lost = new CountedPim();
        var position = (await PageAsync(await lost.AddAsync("ann"), null)).Position;
        var ann = await _pim.AddAsync("ann");

        await Assert.ThrowsAsync<UnavailableException>(() => PageAsync(ann, position));

        Assert.Equal([Phone], (await _pim.Service.Client.Operator.Subscriber(ann.Id).GetStandingAsync(Stop)).Hold!.Devices);
    }

    [Fact]
    public async Task Expired_position_throws_and_starting_over_gives_a_valid_one()
    {
        var ann = await _pim.AddAsync("ann");
        await WriteAsync(ann, "a");
        var position = (await PageAsync(ann, null)).Position;

        await _pim.Service.ExpirePositionsAsync(ann.Id, Stop);

        Assert.Equal((InvalidReason.PositionExpired, InvalidReason.PositionExpired), await ReasonsAsync(ann, position));
        var again = await PageAsync(ann, null);
        Assert.Single(again.Changes);
        Assert.Empty((await PageAsync(ann, again.Position)).Changes);
    }

    [Fact]
    public async Task Following_waits_out_a_hold_and_resumes_from_its_position()
    {
        var (ann, eve) = (await _pim.AddAsync("ann"), await _pim.AddAsync("eve"));
        await WriteAsync(ann, "a");
        var position = (await PageAsync(ann, null)).Position;
        await _pim.Service.HoldAsync(ann.Id, Stop);
        await using var pages = ann.FollowAsync(CollectionId.Contacts, position, Phone, Stop).GetAsyncEnumerator(Stop);
        var next = pages.MoveNextAsync();

        await Assert.ThrowsAsync<UnavailableException>(() => PageAsync(ann, position));
        await Assert.ThrowsAsync<UnavailableException>(() => ann.ReadItemAsync(CollectionId.Contacts, new ItemName("a.vcf"), Stop));
        await Assert.ThrowsAsync<UnavailableException>(() => WriteAsync(ann, "b"));
        Assert.True((await WriteAsync(eve, "b")).IsCommitted);
        await _pim.Service.LiftHoldAsync(ann.Id, Stop);
        await WriteAsync(ann, "c");

        Assert.True(await next);
        Assert.Equal("c.vcf", Assert.Single(pages.Current.Changes).Name.Value);
    }

    [Fact]
    public async Task Missing_collection_or_key_is_named()
    {
        var ann = await _pim.AddAsync("ann");
        await using var keyless = new InMemoryPim(configure: options => options.PositionKey = null);

        var missing = await Assert.ThrowsAsync<InvalidException>(
            async () => await ann.CatchUpAsync(CollectionId.Parse("calendar/none"), null, Phone, Stop).FirstAsync(Stop));
        var unset = await Assert.ThrowsAsync<InvalidOperationException>(() => PageAsync(keyless.Client.Operator.Subscriber(ann.Id), null));

        Assert.Equal(InvalidReason.CollectionMissing, missing.Reason);
        Assert.Contains("OrleansPim:PositionKey", unset.Message, StringComparison.Ordinal);
    }

    public ValueTask DisposeAsync() => _pim.DisposeAsync();

    private static Task<ChangeResult> WriteAsync(ISubscriberClient subscriber, string uid) =>
        subscriber.WriteItemAsync(new ItemWrite(CollectionId.Contacts, new ItemName($"{uid}.vcf"), Phone), Card(uid), Stop);

    private static async Task<ChangePage> PageAsync(ISubscriberClient subscriber, string? position) =>
        await subscriber.CatchUpAsync(CollectionId.Contacts, position, Phone, Stop).SingleAsync(Stop);

    private static async Task<(InvalidReason CatchUp, InvalidReason Follow)> ReasonsAsync(ISubscriberClient subscriber, string position) => (
        (await Assert.ThrowsAsync<InvalidException>(() => PageAsync(subscriber, position))).Reason,
        (await Assert.ThrowsAsync<InvalidException>(
            async () => await subscriber.FollowAsync(CollectionId.Contacts, position, Phone, Stop).FirstAsync(Stop))).Reason);
}
