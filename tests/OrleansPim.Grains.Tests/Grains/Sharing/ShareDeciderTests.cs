using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Sharing;
using OrleansPim.Grains.Access;
using OrleansPim.Grains.Sharing;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;
using OrleansPim.Replication.Ledger;
using OrleansPim.TestKit;

namespace OrleansPim.Tests.Grains.Sharing;

/// <summary>Goal: grants and links stay within their limits, and in a form that every release replays. Method: the decider on one state.</summary>
public sealed class ShareDeciderTests
{
    private static readonly SubscriberId Ann = SubscriberId.Parse("ann");
    private static readonly SubscriberId Ben = SubscriberId.Parse("ben");

    private readonly SeededIdSource _ids = new(1);
    private readonly List<EntryContent> _entries = [];
    private SubscriberState _state = SubscriberState.Empty;
    private DateTimeOffset _now = DateTimeOffset.UnixEpoch.AddYears(56);

    public ShareDeciderTests() => Apply(NewRequest(), Decision<bool>.Commit(new EntryContent { Mutations = { DeviceDecider.Found(_ids.NextId(), null) } }, _ => true));

    private SharingInfo Shares => StoredShares.Describe(_state);

    [Fact]
    public void Every_change_of_a_share_only_replaces_the_subscribers_record_which_all_releases_know()
    {
        var offer = Decide(Give(Ben)).Offer!;
        Decide(new AnswerShare(offer.PassOf(Ben), ShareState.Accepted, "Ben"));
        Decide(new OfferLink(offer with { Owner = Ben }));
        Decide(new MoveLink(offer.Id, ShareState.Accepted));
        Decide(new EndShare(CollectionId.Calendar, Ben));

        Assert.Equal(
            Enumerable.Repeat(Mutation.KindOneofCase.AccountRecordReplaced, 5),
            _entries.Skip(1).SelectMany(entry => entry.Mutations).Select(one => one.KindCase));
        Assert.Empty(_state.Devices);
    }

    [Fact]
    public void Attempt_that_comes_after_the_end_gives_nothing_again()
    {
        var request = NewRequest();
        Decide(Give(Ben), request);
        Decide(new EndShare(CollectionId.Calendar, Ben));

        Assert.Null(Decide(Give(Ben), request).Offer);
        Assert.Empty(Shares.Grants);
    }

    [Fact]
    public void Retry_offers_what_its_own_entry_has_given_and_nothing_later()
    {
        var request = NewRequest();
        var first = Decide(Give(Ben), request).Offer!;
        Decide(Give(SubscriberId.Parse("carl")));
        Assert.Equal(first.PassOf(Ben), Decide(Give(Ben), request).Offer!.PassOf(Ben));

        Decide(new EndShare(CollectionId.Calendar, Ben));
        Decide(Give(Ben));

        Assert.Null(Decide(Give(Ben), request).Offer);
    }

    [Fact]
    public void Share_that_broke_off_before_its_invitation_is_completed_with_the_same_link() => Assert.Equal(Decide(Give(Ben)).Offer!.Id, Decide(Give(Ben)).Offer!.Id);

    [Fact]
    public void Thousand_people_get_as_many_grants_as_there_may_be_and_the_others_are_refused()
    {
        var refusals = Enumerable.Range(0, 1_000).Select(index => Decide(Give(SubscriberId.Parse($"p{index}"))).Refusal).ToList();

        Assert.Equal((SharingInfo.MaximumGrants, 1_000 - SharingInfo.MaximumGrants), (Shares.Grants.Count, refusals.Count(refusal => refusal == RefusalReason.LimitReached)));
    }

    [Fact]
    public void Strangers_neither_push_out_what_was_accepted_nor_make_the_ledger_grow_without_end()
    {
        var offer = Decide(Give(Ben)).Offer! with { Name = new string('ü', 1_000), OwnerName = new string('€', 1_000) };
        Decide(new OfferLink(offer));
        Decide(new MoveLink(offer.Id, ShareState.Accepted));

        for (var day = 0; day < 5; day++, _now += TimeSpan.FromDays(1))
        {
            var before = _state.Sequence;
            for (var index = 0; index < 100; index++)
                Decide(new OfferLink(offer with { Id = new ShareId(_ids.NextId()), Owner = SubscriberId.Parse($"s{index}") }));
            Assert.InRange(_state.Sequence - before, 1, LinkEdits.MaximumInvitations);
        }

        Assert.Equal(offer.Id, Assert.Single(Shares.Links, link => link.State == ShareState.Accepted).Id);
        Assert.InRange(_state.Stored.ShareLinks.Sum(link => link.CalculateSize()), 1, AccountRecord.MaximumShareLinkBytes);
    }

    [Theory]
    [InlineData("jonas")]
    [InlineData("ann+1@example.com")]
    [InlineData("a_a_p_u_@_")]
    public void Author_of_a_change_tells_the_person(string id)
    {
        var author = DeviceId.OfPerson(SubscriberId.Parse(id));

        Assert.Equal((true, id), (DeviceId.IsValid(author.Value), author.Person()));
    }

    private static GiveShare Give(SubscriberId with) => new(CollectionId.Calendar, with, ShareAccess.ReadWrite);

    private RequestId NewRequest() => new(_ids.NextId());

    private ShareResult Decide(ShareChange change, RequestId? request = null)
    {
        var id = request ?? NewRequest();
        return Apply(id, ShareDecider.Decide(_state, Ann, id, change, new ShareId(_ids.NextId()), _now));
    }

    private T Apply<T>(RequestId request, Decision<T> decision)
    {
        if (decision.Content is not { } content)
            return decision.Answer(0);
        _entries.Add(EntryContent.Parser.ParseFrom(content.Span));
        _state = _state.Apply(Entry.Create(new EntryDraft(_now, "phone", request.Value, content), _state.Sequence + 1, Entry.Origin(new LedgerId(Ann.Value)), "1.0"));
        return decision.Answer(_state.Sequence);
    }
}
