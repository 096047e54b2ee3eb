using System.Text;
using OrleansPim.Client;
using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Items;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Contracts.Sync;

namespace OrleansPim.Tests.Client.Testing;

/// <summary>Goal: what a team tests in memory holds on a silo. Method: the same calls and the same answers on both.</summary>
public abstract class SubscriberConduct
{
    private static readonly DeviceId Phone = new("phone");
    private static readonly ItemName Bob = new("bob.vcf");

    /// <summary>The service: in memory, or behind a silo.</summary>
    protected abstract PimClient Client { get; }

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Item_is_replaced_only_by_who_has_seen_it()
    {
        var ann = await NewSubscriberAsync();
        var first = await PutAsync(ann, Card("Bob"));
        var second = await PutAsync(ann, Card("Robert") with { IfMatch = first.Outcomes[0].ETag });

        var third = await PutAsync(ann, Card("Bobby") with { IfMatch = first.Outcomes[0].ETag });
        var fourth = await PutAsync(ann, Card("Bobby") with { MustNotExist = true });

        Assert.True(first.Outcomes[0].Created);
        Assert.False(second.Outcomes[0].Created);
        Assert.Equal((RefusalReason.PreconditionFailed, RefusalReason.PreconditionFailed), (third.Refusal!.Reason, fourth.Refusal!.Reason));
        var item = Assert.Single(await ann.GetItemsAsync(CollectionId.Contacts, [Bob], Stop));
        Assert.Equal((second.Outcomes[0].ETag, Encoding.UTF8.GetString(Card("Robert").Body!)), (item!.Info.ETag, Encoding.UTF8.GetString(item.Body!)));
    }

    [Fact]
    public async Task Sync_tells_what_changed_since_the_page_before()
    {
        var ann = await NewSubscriberAsync();
        await PutAsync(ann, Card("Bob"));
        var all = await ann.SyncAsync(new SyncRequest { Collection = CollectionId.Contacts, Since = 0 }, Stop);
        var next = new SyncRequest { Collection = CollectionId.Contacts, Since = all!.Sequence, Epoch = all.Epoch, AtLeast = all.LedgerSequence };
        var nothing = await ann.SyncAsync(next, Stop);
        await ChangeAsync(ann, new DeleteItem { Collection = CollectionId.Contacts, Name = Bob });

        var deleted = await ann.SyncAsync(next, Stop);

        Assert.NotNull(Assert.Single(all.Changes).Info);
        Assert.Empty(nothing!.Changes);
        Assert.Equal((Bob, null), (Assert.Single(deleted!.Changes).Name, deleted.Changes[0].Info));
        Assert.Null(await ann.SyncAsync(next with { Collection = new CollectionId(CollectionKind.AddressBook, "none") }, Stop));
    }

    [Fact]
    public async Task Sync_token_of_another_epoch_is_never_answered_as_if_nothing_were_there()
    {
        var ann = await NewSubscriberAsync();

        await Assert.ThrowsAsync<UnavailableException>(() => ann.SyncAsync(
            new SyncRequest { Collection = CollectionId.Contacts, Since = 1, Epoch = new Guid("00000000-0000-4000-8000-000000000001"), Device = Phone }, Stop));
    }

    [Fact]
    public async Task Repeated_request_takes_effect_once()
    {
        var ann = await NewSubscriberAsync();
        var request = new ChangeRequest { RequestId = new RequestId(Guid.NewGuid()), Device = Phone, Changes = [Card("Bob") with { MustNotExist = true }] };

        var first = await ann.ChangeAsync(request, Stop);
        var again = await ann.ChangeAsync(request with { IsRepeated = true }, Stop);

        Assert.True(first.IsCommitted);
        Assert.Equal(first.Sequence, again.Sequence);
        var refused = await Assert.ThrowsAsync<InvalidException>(() => ann.ChangeAsync(
            request with { Changes = [new DeleteItem { Collection = CollectionId.Contacts, Name = Bob }] }, Stop));
        Assert.Equal(InvalidReason.RequestId, refused.Reason);
    }

    [Fact]
    public async Task Repeated_provisioning_gives_a_password_that_works_and_another_one_none()
    {
        var ann = Client.Operator.Subscriber(NewId());
        var request = new RequestId(Guid.NewGuid());

        var first = await ann.ProvisionAsync(request, Phone, Stop);
        var again = await ann.ProvisionAsync(request, Phone, Stop);
        var other = await ann.ProvisionAsync(new RequestId(Guid.NewGuid()), Phone, Stop);

        Assert.Equal((true, true, false), (first.Created, again.Created, other.Created));
        Assert.Null(other.Credential);
        Assert.Equal(Phone, (await ann.AuthenticateAsync(again.Credential!.Password, Stop)).Device);
        Assert.Null((await ann.AuthenticateAsync("wrong", Stop)).Device);
    }

    [Fact]
    public async Task Repeated_order_for_a_device_replaces_its_password_and_another_one_is_refused()
    {
        var ann = await NewSubscriberAsync();
        var (request, tablet) = (new RequestId(Guid.NewGuid()), new DeviceId("tablet"));

        var first = await ann.AddDeviceAsync(request, tablet, Stop);
        var again = await ann.AddDeviceAsync(request, tablet, Stop);
        var other = await ann.AddDeviceAsync(new RequestId(Guid.NewGuid()), tablet, Stop);

        Assert.Equal(RefusalReason.PreconditionFailed, other.Refusal);
        Assert.Null((await ann.AuthenticateAsync(first.Credential!.Password, Stop)).Device);
        Assert.Equal(tablet, (await ann.AuthenticateAsync(again.Credential!.Password, Stop)).Device);
        Assert.True(await ann.RevokeDeviceAsync(new RequestId(Guid.NewGuid()), tablet, Stop));
        Assert.Null((await ann.AuthenticateAsync(again.Credential.Password, Stop)).Device);
    }

    [Fact]
    public async Task Second_item_of_a_uid_is_refused_and_the_first_one_named()
    {
        var ann = await NewSubscriberAsync();
        await PutAsync(ann, Card("Bob"));

        var refused = await PutAsync(ann, Card("Bob") with { Name = new ItemName("again.vcf") });

        Assert.Equal((RefusalReason.UidConflict, Bob), (refused.Refusal!.Reason, refused.Refusal.Existing));
    }

    [Fact]
    public async Task Long_content_comes_back_byte_for_byte()
    {
        var ann = await NewSubscriberAsync();
        var photo = new byte[1_500_000];
        new Random(1).NextBytes(photo);

        using var upload = new MemoryStream(photo);
        var content = await ann.WriteContentAsync(upload, Stop);
        var stored = await ChangeAsync(ann, new PutItem { Collection = CollectionId.Photos, Name = new ItemName("a.jpg"), ContentType = "image/jpeg", Content = content });

        Assert.True(stored.IsCommitted);
        using var download = new MemoryStream();
        await foreach (var chunk in ann.ReadContentAsync(content, Stop))
            await download.WriteAsync(chunk, Stop);
        Assert.Equal(photo, download.ToArray());
    }

    [Fact]
    public async Task Whole_collection_is_read_item_by_item_and_a_missing_one_is_not_an_empty_one()
    {
        var ann = await NewSubscriberAsync();
        var names = Enumerable.Range(0, 5).Select(number => new ItemName($"{number}.vcf")).ToList();
        foreach (var name in names)
            await PutAsync(ann, Card("Bob", $"{name}") with { Name = name });
        var contacts = new ListRequest { Collection = CollectionId.Contacts, Limit = 2, WithBodies = true };

        var listed = await ann.ListItemsAsync(contacts, Stop).ToListAsync(Stop);
        var missing = await Assert.ThrowsAsync<InvalidException>(
            () => ann.ListItemsAsync(contacts with { Collection = new CollectionId(CollectionKind.AddressBook, "none") }, Stop).ToListAsync(Stop).AsTask());

        Assert.Equal(names, listed.Select(item => item.Info.Name));
        Assert.All(listed, item => Assert.NotNull(item.Body));
        Assert.Equal(InvalidReason.CollectionMissing, missing.Reason);
        Assert.Equal(names[3], (await ann.GetItemAsync(CollectionId.Contacts, names[3], Stop))!.Info.Name);
        Assert.Null(await ann.GetItemAsync(CollectionId.Contacts, new ItemName("none.vcf"), Stop));
    }

    /// <summary>Goal: whoever follows a collection learns of a change when it is made. Method: one that is made only after the follower has begun to wait.</summary>
    [Fact]
    public async Task Whoever_follows_a_collection_is_told_of_each_change()
    {
        var ann = await NewSubscriberAsync();
        await PutAsync(ann, Card("Bob"));
        await using var pages = ann.WatchAsync(new SyncRequest { Collection = CollectionId.Contacts, Since = 0 }, Stop).GetAsyncEnumerator(Stop);

        Assert.True(await pages.MoveNextAsync());
        Assert.Equal(Bob, Assert.Single(pages.Current.Changes).Name);
        var next = pages.MoveNextAsync().AsTask();
        Assert.False(next.IsCompleted);
        await ChangeAsync(ann, new DeleteItem { Collection = CollectionId.Contacts, Name = Bob });

        Assert.True(await next);
        Assert.Null(Assert.Single(pages.Current.Changes).Info);
    }

    [Fact]
    public async Task Item_and_collection_come_back_and_a_restore_can_be_taken_back()
    {
        var ann = await NewSubscriberAsync();
        var other = new ItemName("eve.vcf");
        await PutAsync(ann, Card("Bob"));
        await PutAsync(ann, Card("Eve", "eve") with { Name = other });
        var full = (await ann.GetItemAsync(CollectionId.Contacts, other, Stop))!.Info.ModifiedAt;

        // A time is a number of milliseconds, and several changes may fall into one.
        var photo = new PutItem { Collection = CollectionId.Photos, Name = new ItemName("a.jpg"), ContentType = "image/jpeg", Body = [1] };
        do
            await ChangeAsync(ann, photo);
        while ((await ann.GetItemAsync(photo.Collection, photo.Name, Stop))!.Info.ModifiedAt <= full);
        await PutAsync(ann, Card("Robert"));
        await ChangeAsync(ann, new DeleteItem { Collection = CollectionId.Contacts, Name = other });

        var item = await ann.RestoreItemAsync(CollectionId.Contacts, Bob, full, Stop);
        Assert.Equal(Card("Bob").Body, (await ann.GetItemAsync(CollectionId.Contacts, Bob, Stop))!.Body);
        Assert.Null(await ann.GetItemAsync(CollectionId.Contacts, other, Stop));
        await ann.UndoAsync(item, Stop);
        Assert.Equal(Card("Robert").Body, (await ann.GetItemAsync(CollectionId.Contacts, Bob, Stop))!.Body);

        var collection = await ann.RestoreCollectionAsync(CollectionId.Contacts, full, Stop);
        Assert.Equal(1, collection.Restored);
        Assert.NotNull(await ann.GetItemAsync(CollectionId.Contacts, other, Stop));
        Assert.Equal(Card("Robert").Body, (await ann.GetItemAsync(CollectionId.Contacts, Bob, Stop))!.Body);
    }

    /// <summary>Found by reading: all entries from the first to the last of a restore were taken for its own.</summary>
    [Fact]
    public async Task What_a_phone_stores_between_two_entries_of_a_restore_stays_when_that_is_taken_back()
    {
        var ann = await NewSubscriberAsync();
        var other = new ItemName("eve.vcf");
        await PutAsync(ann, Card("Bob"));
        var full = (await PutAsync(ann, Card("Eve", "eve") with { Name = other })).Sequence;
        foreach (var name in (ItemName[])[Bob, other])
            await ChangeAsync(ann, new DeleteItem { Collection = CollectionId.Contacts, Name = name });
        var wanted = new RestoreRequest { Sequence = full, Collection = CollectionId.Contacts, OnlyMissing = true };
        var photo = new PutItem { Collection = CollectionId.Photos, Name = new ItemName("a.jpg"), ContentType = "image/jpeg", Body = [1] };

        var first = await ann.RestoreAsync(wanted with { Item = Bob }, Stop);
        await ChangeAsync(ann, photo);
        var last = await ann.RestoreAsync(wanted with { Item = other }, Stop);

        // As a restore tells it that took several entries.
        await ann.UndoAsync(last with { Before = first.Before }, Stop);

        Assert.NotNull(await ann.GetItemAsync(photo.Collection, photo.Name, Stop));
        Assert.Equal([null, null], await ann.GetItemsAsync(CollectionId.Contacts, [Bob, other], Stop));
    }

    /// <summary>What was restored later was wanted as well.</summary>
    [Fact]
    public async Task Restore_that_is_taken_back_leaves_a_later_one_alone()
    {
        var ann = await NewSubscriberAsync();
        var other = new ItemName("eve.vcf");
        await PutAsync(ann, Card("Bob"));
        var full = (await PutAsync(ann, Card("Eve", "eve") with { Name = other })).Sequence;
        foreach (var name in (ItemName[])[Bob, other])
            await ChangeAsync(ann, new DeleteItem { Collection = CollectionId.Contacts, Name = name });
        var wanted = new RestoreRequest { Sequence = full, Collection = CollectionId.Contacts, OnlyMissing = true };
        var first = await ann.RestoreAsync(wanted with { Item = Bob }, Stop);
        await ann.RestoreAsync(wanted with { Item = other }, Stop);

        await ann.UndoAsync(first, Stop);

        Assert.Null(await ann.GetItemAsync(CollectionId.Contacts, Bob, Stop));
        Assert.NotNull(await ann.GetItemAsync(CollectionId.Contacts, other, Stop));
    }

    [Fact]
    public async Task Who_was_never_provisioned_is_unknown()
    {
        var refused = await Assert.ThrowsAsync<InvalidException>(() => Client.Operator.Subscriber(NewId()).GetCollectionsAsync(Stop));

        Assert.Equal(InvalidReason.UnknownSubscriber, refused.Reason);
    }

    private static SubscriberId NewId() => SubscriberId.Parse($"ann-{Guid.NewGuid():N}");

    private static PutItem Card(string name, string uid = "bob") => ItemFormat.ToPut(
        CollectionId.Contacts, Bob, Encoding.UTF8.GetBytes($"BEGIN:VCARD\r\nVERSION:3.0\r\nUID:{uid}\r\nFN:{name}\r\nEND:VCARD\r\n"));

    private static Task<ChangeResult> PutAsync(ISubscriberClient subscriber, PutItem put) => ChangeAsync(subscriber, put);

    private static Task<ChangeResult> ChangeAsync(ISubscriberClient subscriber, Change change) =>
        subscriber.ChangeAsync(new ChangeRequest { RequestId = new RequestId(Guid.NewGuid()), Device = Phone, Changes = [change] }, Stop);

    private async Task<SubscriberClient> NewSubscriberAsync()
    {
        var subscriber = Client.Operator.Subscriber(NewId());
        await subscriber.ProvisionAsync(new RequestId(Guid.NewGuid()), Phone, Stop);
        return subscriber;
    }
}
