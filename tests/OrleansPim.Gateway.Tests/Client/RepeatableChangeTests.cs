using System.Reflection;
using OrleansPim.Client;
using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;

namespace OrleansPim.Tests.Client;

/// <summary>Goal: no refusal is told while another attempt could still be done. Method: a silo whose answers come in any order.</summary>
public sealed class RepeatableChangeTests
{
    private static readonly ChangeResult Refused = new() { Sequence = 0, Refusal = new ChangeRefusal(0, RefusalReason.ItemMissing) };
    private static readonly ChangeResult Done = new() { Sequence = 7 };

    private readonly AttentiveSilo _silo;
    private readonly RepeatableChange _change;

    public RepeatableChangeTests()
    {
        var grain = DispatchProxy.Create<ISubscriberGrain, AttentiveSilo>();
        _silo = (AttentiveSilo)(object)grain;
        _change = new RepeatableChange(grain, new ChangeRequest
        {
            RequestId = new RequestId(new Guid("00000000-0000-0000-0000-000000000001")),
            Device = new DeviceId("phone"),
            Changes = [new DeleteItem { Collection = CollectionId.Contacts, Name = new ItemName("bob") }],
        });
    }

    [Fact]
    public async Task Every_attempt_but_the_first_says_that_it_repeats_one()
    {
        var attempts = new[] { AttemptAsync(), AttemptAsync(), AttemptAsync() };

        Assert.Equal([false, true, true], _silo.Changes.Select(change => change.Request.IsRepeated));
        Assert.Single(_silo.Changes.Select(change => change.Request.RequestId).Distinct());
        _silo.Changes[1].Answer.SetResult(Done);
        Assert.Same(Done, await attempts[1]);
    }

    [Fact]
    public async Task The_refusal_of_the_only_attempt_is_the_answer_of_those_that_come_too_late()
    {
        var attempt = AttemptAsync();
        _silo.Changes[0].Answer.SetResult(Refused);

        Assert.Same(Refused, await attempt);
        Assert.Same(Refused, await AttemptAsync());
        Assert.Single(_silo.Changes);
    }

    [Fact]
    public async Task A_refusal_beside_another_attempt_is_asked_for_once_more_so_that_it_is_remembered()
    {
        var first = AttemptAsync();
        _ = AttemptAsync();

        _silo.Changes[0].Answer.SetResult(Refused);
        Assert.False(first.IsCompleted);
        Assert.True(_silo.Changes[2].Request.IsRepeated);
        _silo.Changes[2].Answer.SetResult(Done);

        Assert.Same(Done, await first);
    }

    private Task<ChangeResult> AttemptAsync() => _change.AttemptAsync(TestContext.Current.CancellationToken);
}
