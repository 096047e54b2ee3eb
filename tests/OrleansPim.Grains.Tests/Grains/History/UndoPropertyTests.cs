using OrleansPim.Contracts.History;
using OrleansPim.Contracts.Identity;
using OrleansPim.Grains.History;
using OrleansPim.Grains.State;
using OrleansPim.Tests.Grains.State;

namespace OrleansPim.Tests.Grains.History;

/// <summary>
/// Goal: an undo takes back what was chosen and nothing else, and can be undone itself. Method: random histories of every change over few names; a failing seed
/// becomes a test of its own.
/// </summary>
public sealed class UndoPropertyTests
{
    private const int Variants = 40;

    public static TheoryData<int> Seeds => SeedRows.UpTo(5);

    [Theory, MemberData(nameof(Seeds))]
    public void Undoing_everything_since_an_entry_leads_to_the_items_and_collections_that_were(int seed)
    {
        for (var variant = 0; variant < Variants; variant++)
        {
            var random = new Random((seed * 1_000) + variant);
            var (world, states) = RestorePropertyTests.NewHistory(seed, random);
            var past = states[random.Next(states.Count)];

            var plan = Undo(world, overwrites: false, new ChangeSpan(past.Sequence + 1, world.State.Sequence + 1, Author: null));

            Assert.Equal(0, plan.Kept);
            Assert.Equal(Items(past), Items(world.State));
            Assert.Equal(past.Collections.Keys, world.State.Collections.Keys);
        }
    }

    [Theory, MemberData(nameof(Seeds))]
    public void Undoing_some_entries_takes_away_only_what_they_left_and_is_undone_itself(int seed)
    {
        for (var variant = 0; variant < Variants; variant++)
        {
            var random = new Random((seed * 1_000) + variant);
            var (world, states) = RestorePropertyTests.NewHistory(seed, random);
            var before = world.State;
            var chosen = Enumerable.Range(0, random.Next(1, 6)).Select(_ => random.NextInt64(2, before.Sequence + 1)).ToList();
            var left = chosen.SelectMany(entry => Items(states.Append(before).First(state => state.Sequence == entry)).Except(Items(states.First(state => state.Sequence == entry - 1))));
            var overwrites = variant % 4 == 0;

            var plan = Undo(world, overwrites, [.. chosen.Select(entry => new ChangeSpan(entry, entry, Author: null))]);

            RestorePropertyTests.AssertSane(world.State, isWhole: false);
            if (!overwrites)
                Assert.Empty(Items(before).Except(Items(world.State)).Except(left));
            Assert.Equal(Items(world.State).Except(Items(before)).Count(), plan.Changes.Count(change => change.After?.Item is not null));
            Undo(world, overwrites: false, new ChangeSpan(before.Sequence + 1, world.State.Sequence + 1, Author: null));
            Assert.Equal(Items(before), Items(world.State));
        }
    }

    private static UndoPlan Undo(StateWorld world, bool overwrites, params ChangeSpan[] spans)
    {
        var trace = new UndoTrace(new UndoRequest { Order = new RequestId(world.Ids.NextId()), Spans = spans, Overwrites = overwrites });
        var state = SubscriberState.Empty;
        foreach (var changes in world.Entries.Select(entry => new EntryChanges(state, entry)))
        {
            trace.Follow(changes);
            state = changes.After;
        }

        var plan = trace.Plan(world.State);
        var own = Enumerable.Range(1, 1_000).Select(entry => world.State.Sequence + entry).ToHashSet();
        RestorePropertyTests.Restore(world, plan.Past, plan.Scope with { Own = own });
        return plan;
    }

    private static List<string> Items(SubscriberState state) =>
        [.. state.Collections.Values.SelectMany(collection => collection.Items.Items.Select(item => $"{collection.Id} {item.Name} {item.Uid} {item.Body.ToStringUtf8().Trim()}"))];
}
