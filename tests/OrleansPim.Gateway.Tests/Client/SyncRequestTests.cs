using System.Text;
using OrleansPim.Client;
using OrleansPim.Client.Testing;
using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Sync;

namespace OrleansPim.Tests.Client;

/// <summary>Goal: the request after a page never skips a change. Method: the service in memory, and a caller that ignores how its token was judged.</summary>
public sealed class SyncRequestTests
{
    private static readonly CollectionId Book = new(CollectionKind.AddressBook, "work");
    private static readonly DeviceId Phone = new("phone");

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Request_after_a_token_that_is_too_old_lists_everything()
    {
        await using var pim = new InMemoryPim();
        var ann = pim.Client.Operator.Subscriber(SubscriberId.Parse("ann"));
        await ann.ProvisionAsync(Phone, Stop);
        await ann.ChangeAsync(Phone, [new CreateCollection { Collection = Book }, Put("a")], Stop);
        var next = new SyncRequest { Collection = Book, Since = 0 };
        next = next.After((await ann.SyncAsync(next, Stop))!);
        await ann.ChangeAsync(Phone, [new DeleteCollection { Collection = Book }], Stop);
        await ann.ChangeAsync(Phone, [new CreateCollection { Collection = Book }, Put("b")], Stop);

        var refused = (await ann.SyncAsync(next, Stop))!;
        await ann.ChangeAsync(Phone, [Put("c")], Stop);
        var page = (await ann.SyncAsync(next.After(refused), Stop))!;

        Assert.Equal((SyncTokenState.TooOld, SyncTokenState.Valid), (refused.Token, page.Token));
        Assert.Equal(["b", "c"], page.Changes.Select(change => change.Name.Value));
    }

    [Fact]
    public void Token_that_is_ahead_is_kept()
    {
        var request = new SyncRequest { Collection = Book, Since = 9, AtLeast = 9, Epoch = Guid.AllBitsSet };

        Assert.Equal(request, request.After(new SyncPage { Token = SyncTokenState.Ahead, Changes = [], Sequence = 4, HasMore = false, Epoch = Guid.Empty }));
    }

    private static PutItem Put(string uid) =>
        ItemFormat.ToPut(Book, new ItemName(uid), Encoding.UTF8.GetBytes($"BEGIN:VCARD\r\nVERSION:3.0\r\nUID:{uid}\r\nFN:{uid}\r\nEND:VCARD\r\n"));
}
