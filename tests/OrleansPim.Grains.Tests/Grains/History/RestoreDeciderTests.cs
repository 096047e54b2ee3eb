using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Identity;
using OrleansPim.Grains.History;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;
using OrleansPim.Tests.Grains.State;

namespace OrleansPim.Tests.Grains.History;

/// <summary>Single histories that a restore once did not lead back from.</summary>
public sealed class RestoreDeciderTests
{
    private static readonly RestoreScope Everything = new(null, Overwrites: true, Removes: true);
    private static readonly ItemName Bob = new("bob");

    /// <summary>What several requests have set need not fit into one entry.</summary>
    [Theory, InlineData(true), InlineData(false)]
    public void Item_with_more_properties_than_an_entry_has_room_for_comes_back(bool isDeleted)
    {
        var world = new StateWorld(seed: 1);
        world.Change(StateWorld.NewContact("bob", body: new string('x', PutItem.MaximumInlineLength)));
        for (var index = 0; index < 20; index++)
            world.Change(PutProperty($"p{index}", new string('y', 4_000)));
        var past = world.State;
        if (isDeleted)
            world.Change(Delete("bob"));
        else
            world.Change([.. Enumerable.Range(0, 20).Select(index => PutProperty($"p{index}", "other"))]);

        Restore(world, past, Everything);

        var (then, now) = (past.FindCollection(CollectionId.Contacts)!.Items.Find("bob")!, world.State.FindCollection(CollectionId.Contacts)!.Items.Find("bob")!);
        Assert.Equal((then.Body, then.Properties), (now.Body, now.Properties));
    }

    [Fact]
    public void Calendar_that_was_made_again_for_something_else_accepts_what_it_accepted()
    {
        var world = new StateWorld(seed: 2);
        var work = new CollectionId(CollectionKind.Calendar, "work");
        var meeting = StateWorld.NewContact("bob") with { Collection = work, Component = "VEVENT" };
        world.Change(new CreateCollection { Collection = work, Components = ["VEVENT"] }, meeting);
        var past = world.State;
        world.Change(new DeleteCollection { Collection = work });
        world.Change(new CreateCollection { Collection = work, Components = ["VTODO"] });

        Restore(world, past, Everything);

        Assert.Equal(["VEVENT"], world.State.FindCollection(work)!.Stored.Components);
        Assert.Null(world.Change(meeting).Refusal);
    }

    /// <summary>Two contacts that get each other's UID back have one UID for a moment, and a snapshot may be taken in that moment.</summary>
    [Fact]
    public void Snapshot_in_the_middle_of_a_revert_forgets_no_uid()
    {
        var world = new StateWorld(seed: 3);
        var body = new string('x', PutItem.MaximumInlineLength);
        world.Change(StateWorld.NewContact("a", "1", body), StateWorld.NewContact("b", "2", body));
        var past = world.State;
        world.Change(Delete("a"), Delete("b"));
        world.Change(StateWorld.NewContact("a", "2"), StateWorld.NewContact("b", "1"));
        var scope = new RestoreScope(null, Overwrites: true, Removes: false) { LastSeen = world.State.Sequence };
        var mutations = world.Restore(past, scope).First().Step.Mutations;
        Assert.Equal(2, mutations.Count);

        Take(world, mutations.Take(1));
        var reloaded = StateWorld.Reload(world.State);
        Take(world, mutations.Skip(1));

        var resumed = reloaded.Apply(world.Entries[^1]);
        Assert.Equal("a", world.State.FindCollection(CollectionId.Contacts)!.Items.FindByUid("1"));
        Assert.Equal("a", resumed.FindCollection(CollectionId.Contacts)!.Items.FindByUid("1"));
    }

    [Theory, InlineData(true), InlineData(false)]
    public void Undo_removes_an_item_that_got_a_delivery_status_after_its_plan_but_not_an_edited_one(bool isStatus)
    {
        var world = new StateWorld(seed: 3);
        world.Change(StateWorld.NewContact("a", "1"));
        var plan = new UndoPlan(world.State, new Dictionary<RestoreDifference, StoredVersion?> { [new(CollectionId.Contacts, "a")] = null });
        var planned = ItemTag.Of(world.State.FindCollection(CollectionId.Contacts)!.Items.Find("a")!);
        var later = world.Copy();
        later.Change(StateWorld.NewContact("a", "1", "with a status"));
        var put = EntryContent.Parser.ParseFrom(later.Entries[^1].Content).Mutations.Single();
        (put.ItemPut.Item.HasOrganizer, put.ItemPut.Item.Version) = (true, isStatus ? planned.ToStored() : null);
        Take(world, [put]);

        var removed = world.Restore(plan.Past, plan.Scope).Take(1).Sum(entry => entry.Step.Removed);

        Assert.Equal(isStatus ? 1 : 0, removed);
    }

    /// <summary>What is missing comes back once, so it has to come back whole.</summary>
    [Fact]
    public void Missing_item_with_many_properties_comes_back_whole_beside_others()
    {
        var world = new StateWorld(seed: 5);
        var body = new string('x', PutItem.MaximumInlineLength);
        world.Change(StateWorld.NewContact("a", body: body), StateWorld.NewContact("b", body: body), StateWorld.NewContact("bob", body: body));
        for (var index = 0; index < 9; index++)
            world.Change(PutProperty($"p{index}", new string('y', 4_000)));
        var past = world.State;
        world.Change(Delete("a"), Delete("b"), Delete("bob"));

        Restore(world, past, new RestoreScope(CollectionId.Contacts, Overwrites: false, Removes: false));

        var (then, now) = (past.FindCollection(CollectionId.Contacts)!.Items, world.State.FindCollection(CollectionId.Contacts)!.Items);
        Assert.Equal(["a", "b", "bob"], now.Items.Select(item => item.Name));
        Assert.Equal(then.Find("bob")!.Properties, now.Find("bob")!.Properties);
    }

    /// <summary>Each entry looked through all items again, so a restore took time that grew with the square of what it brought back.</summary>
    [Fact]
    public void Restore_of_many_entries_looks_at_each_difference_once()
    {
        var world = new StateWorld(seed: 4);
        for (var index = 0; index < 30; index++)
            world.Change(StateWorld.NewContact($"c{index:00}", body: new string('x', PutItem.MaximumInlineLength)));
        var past = world.State;
        world.Change([.. Enumerable.Range(0, 30).Select(index => Delete($"c{index:00}"))]);

        var steps = new List<RestoreStep>();
        foreach (var (entry, step) in world.Restore(past, Everything))
        {
            steps.Add(step);
            world.Take(entry);
        }

        // Never back to the beginning.
        Assert.InRange(steps.Count, 5, 30);
        Assert.Equal(steps.Select(step => step.Next).Distinct().Order(), steps.Select(step => step.Next));
        Assert.Equal(30, steps.Sum(step => step.Restored));
        Assert.Equal(past.ItemCount, world.State.ItemCount);
    }

    /// <summary>Found by reading: collections that were as before came after it, so the restore counted as broken off.</summary>
    [Fact]
    public void Entry_that_is_full_with_the_last_change_is_the_last()
    {
        var world = new StateWorld(seed: 6);
        string[] names = ["a", "b", "c"];
        foreach (var name in names)
            world.Change(StateWorld.NewContact(name, body: new string('x', PutItem.MaximumInlineLength)));
        var past = world.State;
        world.Change([.. names.Select(Delete)]);

        var steps = new List<RestoreStep>();
        foreach (var (entry, step) in world.Restore(past, Everything))
        {
            steps.Add(step);
            world.Take(entry);
        }

        Assert.InRange(steps[^1].Mutations.Sum(mutation => mutation.CalculateSize()), RestoreDecider.MaximumBytes, int.MaxValue);
        Assert.Equal(steps.Select((_, index) => index == steps.Count - 1), steps.Select(step => step.IsLast));
        Assert.Equal(past.ItemCount, world.State.ItemCount);
    }

    private static DeleteItem Delete(string name) => new() { Collection = CollectionId.Contacts, Name = new ItemName(name) };

    private static PutItemProperties PutProperty(string name, string value) =>
        new() { Collection = CollectionId.Contacts, Name = Bob, Properties = new Dictionary<string, string?> { [name] = value } };

    private static void Restore(StateWorld world, SubscriberState past, RestoreScope scope)
    {
        foreach (var (entry, _) in world.Restore(past, scope))
            world.Take(entry);
    }

    private static void Take(StateWorld world, IEnumerable<Mutation> mutations)
    {
        var content = new EntryContent { Result = new RequestResult { Kind = RequestKind.Restore } };
        content.Mutations.AddRange(mutations);
        world.Take(content);
    }
}
