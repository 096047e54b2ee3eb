using OrleansPim.Contracts.History;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Gateway.EndToEnd;

namespace OrleansPim.Tests.Gateway.Sharing;

/// <summary>Goal: nothing that two people do with a share loses anything, or lets anybody in. Method: each accident by itself, at whole gateways.</summary>
/// <param name="host">Where the owner is served.</param>
/// <param name="ofOther">Where the other person is.</param>
public abstract class NeverLosingTests(GatewayHost host, GatewayHost ofOther)
{
    [Fact]
    public async Task Who_deletes_a_shared_collection_leaves_it_and_can_take_it_again()
    {
        var family = await NewAsync();

        Assert.Equal(204, (await family.Other.SendAsync("DELETE", family.Link)).Code);

        Assert.Equal((false, 404), (await family.IsListedAsync(), (await family.Other.GetAsync(family.Link + "a.ics")).Code));
        Assert.Equal("a.ics", await Family.NamesAsync(family.Owner, family.Own));
        Assert.Equal(200, (await family.AnswerAsync("""{"state":"accepted"}""")).Code);
        Assert.Equal((true, "a.ics"), (await family.IsListedAsync(), await Family.NamesAsync(family.Other, family.Link)));
    }

    [Fact]
    public async Task Account_of_the_other_person_goes_with_its_links_and_nothing_of_the_owner()
    {
        var family = await NewAsync();
        await family.Other.PutEventAsync(family.Link + "b.ics", Samples.Event("b"));
        var other = ofOther.Client.Operator.Subscriber(family.Other.Subscriber);

        await other.DeleteAccountAsync(CancellationToken.None);

        Assert.Empty((await other.GetInfoAsync(ReadConsistency.Linearizable, CancellationToken.None)).Shares!.Links);
        Assert.Equal("a.ics b.ics", await Family.NamesAsync(family.Owner, family.Own));
    }

    [Fact]
    public async Task Account_of_the_owner_goes_and_comes_back_with_its_shares()
    {
        var family = await NewAsync();

        await family.Ledger.DeleteAccountAsync(CancellationToken.None);
        Assert.False(await family.IsListedAsync());
        await family.Ledger.ReturnAccountAsync(CancellationToken.None);

        Assert.Equal((true, "a.ics"), (await family.IsListedAsync(), await Family.NamesAsync(family.Other, family.Link)));
    }

    [Fact]
    public async Task Collection_that_its_owner_deletes_vanishes_and_comes_back_shared_by_a_restore_and_by_an_undo()
    {
        var family = await NewAsync();
        var before = await family.SequenceAsync();

        await family.Owner.SendAsync("DELETE", family.Own);
        Assert.Equal((false, 404), (await family.IsListedAsync(), (await family.Other.SyncAsync(family.Link, "")).Code));
        await family.RestoreAsync(before);
        Assert.Equal((true, "a.ics"), (await family.IsListedAsync(), await Family.NamesAsync(family.Other, family.Link)));

        await family.Owner.SendAsync("DELETE", family.Own);
        var deletion = await family.SequenceAsync();
        await UndoAsync(family, new ChangeSpan(deletion, deletion, null));
        Assert.Equal((true, "a.ics"), (await family.IsListedAsync(), await Family.NamesAsync(family.Other, family.Link)));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Another_collection_under_the_same_name_is_not_shared(bool isCopy)
    {
        var family = await NewAsync();
        var (before, aside) = (await family.SequenceAsync(), family.HomeOf(family.Owner) + "aside/");
        await family.Owner.SendAsync("DELETE", family.Own);
        await family.RestoreAsync(before);
        await family.Owner.SendAsync("COPY", family.Own, (string?)null, ("Destination", aside));
        await family.Owner.SendAsync("DELETE", family.Own);

        var made = isCopy ? await family.Owner.SendAsync("MOVE", aside, (string?)null, ("Destination", family.Own)) : await family.Owner.SendAsync("MKCALENDAR", family.Own);
        await family.PutAsync("secret");

        Assert.Equal((201, false, 404), (made.Code, await family.IsListedAsync(), (await family.Other.GetAsync(family.Link + "secret.ics")).Code));
    }

    [Fact]
    public async Task What_comes_back_from_another_collection_of_the_same_name_is_shown_once_the_owner_agrees()
    {
        var family = await NewAsync();
        await family.EndAsync();
        await family.PutAsync("secret");
        var before = await family.SequenceAsync();
        await family.Owner.SendAsync("DELETE", family.Own);
        await family.Owner.SendAsync("MKCALENDAR", family.Own);
        family = await family.ShareAsync("read");

        await family.RestoreAsync(before);

        Assert.Equal(200, (await family.Owner.GetAsync(family.Own + "secret.ics")).Code);
        Assert.Equal((true, 503), (await family.IsListedAsync(), (await family.Other.GetAsync(family.Link + "secret.ics")).Code));
        await family.GiveAsync("read");
        Assert.Equal(200, (await family.Other.GetAsync(family.Link + "secret.ics")).Code);
    }

    [Fact]
    public async Task End_acts_with_the_next_request_and_neither_restore_nor_undo_lets_anybody_in_again()
    {
        var family = await NewAsync();
        var shared = await family.SequenceAsync();
        Assert.Equal(200, (await family.Other.GetAsync(family.Link + "a.ics")).Code);

        await family.EndAsync();
        await AssertShutAsync();
        await family.Owner.SendAsync("DELETE", family.Own);
        await UndoAsync(family, new ChangeSpan(shared + 1, await family.SequenceAsync(), null));
        await AssertShutAsync();
        await family.Owner.SendAsync("DELETE", family.Own + "a.ics");
        await family.RestoreAsync(shared);
        await AssertShutAsync();

        Assert.False(await family.IsListedAsync());
        Assert.Equal("a.ics", await Family.NamesAsync(family.Owner, family.Own));

        async Task AssertShutAsync() => Assert.Equal(
            (404, 409), ((await family.Other.GetAsync(family.Link + "a.ics")).Code, (await family.Other.PutEventAsync(family.Link + "b.ics", Samples.Event("b"))).Code));
    }

    [Fact]
    public async Task Restore_to_before_a_share_leaves_it_as_it_is_now()
    {
        var family = await NewAsync();
        var before = await family.SequenceAsync();
        await family.GiveAsync("read");
        await family.PutAsync("b");

        await family.RestoreAsync(before);

        Assert.Equal(("a.ics", 403), (await Family.NamesAsync(family.Other, family.Link), (await family.Other.SendAsync("DELETE", family.Link + "a.ics")).Code));
    }

    [Fact]
    public async Task Wipe_by_the_other_person_is_marked_with_their_name_and_the_owner_undoes_exactly_that()
    {
        var family = await NewAsync();
        var names = Enumerable.Range(0, MassDeletion.MinimumItems + 1).Select(index => $"e{index}").ToList();
        await Task.WhenAll(names.Select(name => family.PutAsync(name)));

        await Task.WhenAll(names.Select(name => family.Other.SendAsync("DELETE", $"{family.Link}{name}.ics")));
        await family.Owner.SendAsync("DELETE", family.Own + "a.ics");
        var wipe = Assert.Single((await family.Ledger.GetInfoAsync(ReadConsistency.Linearizable, CancellationToken.None)).MassDeletions);
        await UndoAsync(family, new ChangeSpan(wipe.Before + 1, await family.SequenceAsync(), wipe.Device));

        Assert.Equal((family.Other.Subscriber.Value, names.Count), (wipe.Device.Person(), wipe.Items));
        Assert.Equal(string.Join(' ', names.Select(name => name + ".ics").Order(StringComparer.Ordinal)), await Family.NamesAsync(family.Other, family.Link));
    }

    [Fact]
    public async Task Nothing_is_moved_out_of_a_link_and_an_item_is_copied()
    {
        var family = await NewAsync();
        var (mine, elsewhere) = (family.Other.Calendar + "a.ics", family.HomeOf(family.Other) + "mine/");

        Assert.Equal(403, (await TransferAsync("MOVE", family.Link + "a.ics", mine)).Code);
        Assert.Equal(403, (await TransferAsync("MOVE", family.Link, elsewhere)).Code);
        Assert.Equal(403, (await TransferAsync("COPY", family.Other.Tasks, family.Link)).Code);
        Assert.Equal(201, (await TransferAsync("COPY", family.Link + "a.ics", mine)).Code);

        Assert.Equal((Samples.Event("a"), Samples.Event("a")), ((await family.Owner.GetAsync(family.Own + "a.ics")).Text, (await family.Other.GetAsync(mine)).Text));

        Task<Answer> TransferAsync(string method, string from, string to) => family.Other.SendAsync(method, from, (string?)null, ("Destination", to));
    }

    private Task<Family> NewAsync() => Family.NewAsync(host, ofOther: ofOther);

    private Task<UndoResult> UndoAsync(Family family, ChangeSpan span) =>
        family.Ledger.History.UndoAsync(new UndoRequest { Order = new RequestId(host.Cluster.Ids.NextId()), Spans = [span] }, CancellationToken.None);
}
