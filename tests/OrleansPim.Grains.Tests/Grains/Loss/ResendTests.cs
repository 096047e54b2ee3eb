using OrleansPim.Contracts.Access;
using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Sync;
using OrleansPim.Grains.Items;
using OrleansPim.Grains.Loss;
using OrleansPim.Grains.State;
using OrleansPim.Tests.Grains.State;

namespace OrleansPim.Tests.Grains.Loss;

/// <summary>Goal: a device that gets all items again keeps what it has created in a lost period. Method: the pages of a state with tombstones.</summary>
public sealed class ResendTests
{
    private static readonly SyncRequest First = new() { Collection = CollectionId.Contacts, Since = 0, Limit = 1 };

    private readonly StateWorld _world = new(seed: 1);

    [Fact]
    public void No_page_of_a_resend_has_a_removal_from_before_the_loss()
    {
        Add("a", "b", "before", "after");
        Delete("before");
        var loss = _world.State.Sequence;
        Add("c", "d");
        Delete("after");

        var pages = ReadPages(removalsAfter: loss);

        Assert.Equal(["a b c", "d", "-after"], pages);
    }

    [Fact]
    public void First_sync_keeps_its_page_size()
    {
        Add("a", "b", "gone");
        Delete("gone");

        Assert.Equal(["a", "b", "-gone"], ReadPages(removalsAfter: null));
    }

    [Fact]
    public void Entries_that_survived_after_a_gap_count_as_older_than_the_loss()
    {
        var beforeGap = _world.State.Sequence;
        Add("a");
        var state = _world.State;
        var loss = LossDecider.Decide(state, state.Sequence, witnessed: null, Guid.NewGuid(), recovery: null, _world.Now, PausedListings.None, beforeGap);
        _world.Take(loss, new RequestId(Guid.NewGuid()));
        var edit = StateWorld.NewContact("a") with { IfMatch = new ETag(new string('7', ETag.Length)) };

        var request = new ChangeRequest { RequestId = new RequestId(Guid.NewGuid()), Device = StateWorld.Device, Changes = [edit] };

        Assert.True(LostEdits.AppliesTo(_world.State, request));
    }

    private void Add(params string[] names) => Array.ForEach(names, name => _world.Change(StateWorld.NewContact(name)));

    private void Delete(string name) => _world.Change(new DeleteItem { Collection = CollectionId.Contacts, Name = new ItemName(name) });

    // Removed items have a minus.
    private List<string> ReadPages(long? removalsAfter)
    {
        List<SyncPage> pages = [StateReads.Sync(_world.State, First, removalsAfter)!];
        while (pages[^1].HasMore)
            pages.Add(StateReads.Sync(_world.State, First.After(pages[^1]))!);
        return pages.ConvertAll(page => string.Join(' ', page.Changes.Select(change => (change.Info is null ? "-" : "") + change.Name.Value)));
    }
}
