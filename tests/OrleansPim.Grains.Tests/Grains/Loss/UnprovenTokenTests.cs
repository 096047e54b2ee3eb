using OrleansPim.Grains.Holds;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;
using OrleansPim.Grains.Subscribers;

namespace OrleansPim.Tests.Grains.Loss;

/// <summary>Goal: no phone loses its last copy, and nobody is locked out for nothing. Method: a ledger, and tokens that no key of today has signed.</summary>
public sealed class UnprovenTokenTests
{
    private static readonly Guid Present = new("6f0c3f5a-3b1e-4f43-9d5f-2f8f5f0a7b11");
    private static readonly Guid Before = new("11c4a9e2-86d0-4b7c-a21f-d07e39c1b86e");
    private static readonly Guid Stranger = new("f3977d11-5ac8-4e90-8dd1-0b62ce44a5d3");

    [Theory]
    [InlineData(20, TokenVerdict.Refuse), InlineData(21, TokenVerdict.Hold)]
    public void Another_key_sends_a_phone_to_the_beginning_unless_it_has_seen_more_than_there_is(long seen, object verdict) =>
        Assert.Equal(verdict, UnprovenToken.Evaluate(NewState(items: 0), new LedgerSighting(Present, seen)));

    [Theory]
    [InlineData(12, TokenVerdict.Refuse), InlineData(13, TokenVerdict.SendAll)]
    public void What_was_lost_and_given_up_is_never_removed_from_a_phone(long seen, object verdict) =>
        Assert.Equal(verdict, UnprovenToken.Evaluate(NewState(items: 0, lastCommon: 12), new LedgerSighting(Before, seen)));

    /// <summary>A phone stores what it has changed before it asks what is new: a few items are no sign of an import.</summary>
    [Theory]
    [InlineData(0, 2, TokenVerdict.Hold), InlineData(0, 5_000, TokenVerdict.Hold), InlineData(1, 500, TokenVerdict.Hold), InlineData(99, 5_000, TokenVerdict.Hold)]
    [InlineData(0, 1, TokenVerdict.SendAll), InlineData(1, 5, TokenVerdict.SendAll), InlineData(60, 500, TokenVerdict.SendAll)]
    [InlineData(100, 5_000_000, TokenVerdict.SendAll)]
    public void Who_was_somebody_before_is_held_unless_as_much_is_here_as_an_import_brings(int items, long seen, object verdict) =>
        Assert.Equal(verdict, UnprovenToken.Evaluate(NewState(items), new LedgerSighting(Stranger, seen)));

    [Fact]
    public void Who_was_accepted_to_have_been_somebody_before_is_not_held_again_by_another_device() =>
        Assert.Equal(TokenVerdict.SendAll, UnprovenToken.Evaluate(NewState(items: 0, lastCommon: 0), new LedgerSighting(Stranger, 500)));

    [Fact]
    public void A_token_that_was_garbled_on_its_way_holds_nobody()
    {
        var bytes = Present.ToByteArray();
        for (var index = 0; index < bytes.Length - 1; index++)
        {
            var garbled = bytes.ToArray();
            (garbled[index], garbled[index + 1]) = ((byte)~garbled[index], (byte)~garbled[index + 1]);

            Assert.Equal(TokenVerdict.Refuse, UnprovenToken.Evaluate(NewState(items: 0), new LedgerSighting(new Guid(garbled), 15)));
        }
    }

    private static SubscriberState NewState(int items, long? lastCommon = null)
    {
        var stored = new StoredSubscriber { Epoch = FormerEpochs.ToBytes(Present) };
        if (lastCommon is { } sequence)
            stored.FormerLives.Add(new StoredFormerLife { Epoch = FormerEpochs.ToBytes(Before), Sequence = sequence });
        return SubscriberState.Empty with { Sequence = 20, Stored = stored, Size = default(StateSize) with { Items = items } };
    }
}
