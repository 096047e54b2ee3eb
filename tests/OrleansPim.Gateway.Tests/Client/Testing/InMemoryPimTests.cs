using System.Text;
using OrleansPim.Client;
using OrleansPim.Client.Testing;
using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.TestKit;

namespace OrleansPim.Tests.Client.Testing;

/// <summary>Goal: a team sees in its tests what a bad day looks like, and a retry that is followed. Method: failures on demand, then the same request again.</summary>
public sealed class InMemoryPimTests : IAsyncDisposable
{
    private static readonly DeviceId Phone = new("phone");

    private readonly InMemoryPim _pim = new();

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Theory, InlineData(NextAnswer.UnknownButDone, true), InlineData(NextAnswer.UnknownAndNotDone, false)]
    public async Task Change_of_unknown_outcome_names_its_request_and_is_done_once_by_the_next_attempt(NextAnswer answer, bool wasDone)
    {
        var ann = await NewSubscriberAsync();
        var request = NewRequest();
        _pim.Answer(answer);

        var unknown = await Assert.ThrowsAsync<UnknownOutcomeException>(() => ann.ChangeAsync(request, Stop));
        var found = await ann.GetItemAsync(CollectionId.Contacts, new ItemName("bob.vcf"), Stop);
        var stored = await ann.ChangeAsync(request with { IsRepeated = true }, Stop);

        Assert.Equal(request.RequestId, unknown.RequestId);
        Assert.Equal(wasDone, found is not null);
        Assert.True(stored.IsCommitted);
        Assert.True(stored.Outcomes[0].Created);
    }

    [Fact]
    public async Task Provisioning_of_unknown_outcome_names_its_request_also_where_the_library_made_it()
    {
        var ann = _pim.Client.Operator.Subscriber(SubscriberId.Parse("ann"));
        _pim.Answer(NextAnswer.UnknownButDone);

        var unknown = await Assert.ThrowsAsync<UnknownOutcomeException>(() => ann.ProvisionAsync(Phone, Stop));
        var again = await ann.ProvisionAsync(unknown.RequestId!.Value, Phone, Stop);

        Assert.True(again.Created);
        Assert.Equal(Phone, (await ann.AuthenticateAsync(again.Credential!.Password, Stop)).Device);
    }

    [Theory, InlineData(NextAnswer.Unavailable, typeof(UnavailableException)), InlineData(NextAnswer.Conflict, typeof(ConflictException))]
    public async Task Change_that_was_refused_on_demand_was_not_done_and_the_next_one_is(NextAnswer answer, Type kind)
    {
        var ann = await NewSubscriberAsync();
        _pim.Answer(answer);

        await Assert.ThrowsAsync(kind, () => ann.ChangeAsync(NewRequest(), Stop));

        Assert.Null(await ann.GetItemAsync(CollectionId.Contacts, new ItemName("bob.vcf"), Stop));
        Assert.True((await ann.ChangeAsync(NewRequest(), Stop)).IsCommitted);
    }

    [Fact]
    public async Task Clock_of_a_test_dates_what_is_stored_and_holds_nothing_up()
    {
        var time = new TestClock(new DateTimeOffset(2030, 1, 2, 3, 4, 5, TimeSpan.Zero));
        await using var pim = new InMemoryPim(time);
        var ann = pim.Client.Operator.Subscriber(SubscriberId.Parse("ann"));

        await ann.ProvisionAsync(Phone, Stop).WaitAsync(TimeSpan.FromMinutes(1), Stop);
        time.Advance(TimeSpan.FromDays(30));
        var stored = await ann.ChangeAsync(NewRequest(), Stop).WaitAsync(TimeSpan.FromMinutes(1), Stop);
        var info = await ann.GetInfoAsync(ReadConsistency.Linearizable, Stop).WaitAsync(TimeSpan.FromMinutes(1), Stop);

        Assert.True(stored.IsCommitted);
        Assert.Equal(time.GetUtcNow() - TimeSpan.FromDays(30), info.CreatedAt);
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _pim.DisposeAsync();

    private static ChangeRequest NewRequest() => new()
    {
        RequestId = new RequestId(Guid.NewGuid()),
        Device = Phone,
        Changes = [ItemFormat.ToPut(CollectionId.Contacts, new ItemName("bob.vcf"), Encoding.UTF8.GetBytes("BEGIN:VCARD\r\nVERSION:3.0\r\nUID:bob\r\nFN:Bob\r\nEND:VCARD\r\n"))],
    };

    private async Task<SubscriberClient> NewSubscriberAsync()
    {
        var subscriber = _pim.Client.Operator.Subscriber(SubscriberId.Parse("ann"));
        await subscriber.ProvisionAsync(Phone, Stop);
        return subscriber;
    }
}
