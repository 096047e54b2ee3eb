using OrleansPim.Contracts.Identity;
using OrleansPim.Grains.State;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Tests.Grains.State;

namespace OrleansPim.Tests.Grains.Checks;

public sealed class StateDigestTests
{
    public static TheoryData<int> Seeds => SeedRows.UpTo(5);

    /// <summary>Heads store the digest. A version that computes another one puts every subscriber on hold.</summary>
    [Fact]
    public void Digest_is_the_same_in_every_release() => Assert.Equal(
        ["187c89a29ca9048b1994a781f3528dfe", "bbf6c9eb148cc63756491e64dd71b5f4", "83fbd613bdc48790d9111c2945533a42"],
        new[] { StateWorld.WithEveryMutation(seed: 1), StateWorld.WithTransfers(seed: 1), RandomStates.Create(seed: 1).World }
            .Select(world => $"{world.State.Digest!.Value.Summary:x16}{world.State.Digest!.Value.Content:x16}"));

    [Theory, MemberData(nameof(Seeds))]
    public void Digest_that_entries_update_equals_that_of_every_form_of_snapshot(int seed)
    {
        var (world, loaded) = RandomStates.Create(seed);

        SubscriberState[] forms =
            [loaded, StateWorld.Reload(loaded), StateWorld.Pack(loaded).Build(), StateWorld.Pack(loaded, withBodies: false).BuildPartial()];

        Assert.All(forms, form => Assert.Equal(world.State.Digest, form.Digest));
    }

    [Fact]
    public void Digest_changes_with_the_name_the_tag_or_the_absence_of_any_item()
    {
        var state = RandomStates.Create(seed: 1).Loaded;
        var contacts = state.FindCollection(CollectionId.Contacts)!;

        var changed = contacts.Items.Items.SelectMany(item => new[]
        {
            contacts.Items.Bury(item.Name, 1),
            contacts.Items.Put(new(item) { TagLow = item.TagLow + 1 }),
            contacts.Items.Bury(item.Name, 1).Put(new(item) { Name = item.Name + "x" }),
        });

        var digests = changed.Select(items => state.With(contacts with { Items = items }).Digest).Append(state.Digest);
        Assert.Equal((3 * contacts.ItemCount) + 1, digests.Distinct().Count());
    }

    /// <summary>A new kind of record fails this test until <see cref="StateComparison"/> compares it.</summary>
    [Theory, InlineData(false), InlineData(true)]
    public void Comparison_notices_the_loss_of_any_record_of_a_snapshot(bool isPacked)
    {
        var state = RandomStates.Create(seed: 2).Loaded with { Scheduling = new() { InboxSequence = 3 }, UnknownRecords = [new byte[] { 0xF8, 0x07, 0x01 }] };
        var records = (isPacked ? state.ToPackedRecords().Select(record => record.Bytes) : state.ToRecords()).ToList();

        Assert.True(IsEqual(records));
        Assert.All(Enumerable.Range(0, records.Count), lost => Assert.False(IsEqual(records.Where((_, index) => index != lost))));

        bool IsEqual(IEnumerable<ReadOnlyMemory<byte>> kept)
        {
            try
            {
                var builder = SubscriberState.NewBuilder();
                foreach (var record in kept)
                    builder.Add(record);
                return state.CompareWith(builder.Build()).All(isEqual => isEqual);
            }
            catch (CorruptReplicasException)
            {
                return false;
            }
        }
    }

    [Fact]
    public void Summary_that_lacks_a_collection_or_a_change_is_not_served()
    {
        var world = RandomStates.Create(seed: 3).World;
        var before = world.State;
        world.Change(StateWorld.NewContact("new"));
        var without = world.State with { Collections = world.State.Collections.Remove(CollectionId.Calendar) };

        Assert.Equal([true, false, false], new[] { world.State, before, without }.Select(summarized => StateSummary.Read(HeadWith(summarized)) is not null));

        LedgerHead HeadWith(SubscriberState summarized) =>
            LedgerHead.Empty(new LedgerId("ann")).With(world.Entries, "1.0", summarized.Summarize(LedgerHead.MaximumSummaryLength), world.State.Digest);
    }
}
