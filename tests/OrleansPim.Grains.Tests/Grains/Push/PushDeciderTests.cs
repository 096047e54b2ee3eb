using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Push;
using OrleansPim.Grains.Accounts;
using OrleansPim.Grains.Push;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;

namespace OrleansPim.Tests.Grains.Push;

/// <summary>Goal: registrations are small, few, and end by themselves. Method: decide and apply, at chosen times.</summary>
public sealed class PushDeciderTests
{
    private static readonly DateTimeOffset Start = new(2026, 1, 5, 9, 0, 0, TimeSpan.Zero);

    private SubscriberState _state = AccountDecider.Bare with { Devices = SubscriberState.Empty.Devices.Add("phone", new StoredDevice { Id = "phone" }) };
    private int _entries;

    [Fact]
    public void Registration_holds_for_a_week_and_a_renewal_within_a_day_writes_nothing()
    {
        Assert.Equal(Start.AddDays(7), Register("a", Start).Until);
        Assert.Equal((Start.AddDays(7), 1), (Register("a", Start.AddHours(23)).Until, _entries));
        Assert.Equal((Start.AddDays(12), 2), (Register("a", Start.AddDays(5)).Until, _entries));

        Assert.Single(StoredPush.Devices(_state, Start.AddDays(11)));
        Assert.Empty(StoredPush.Devices(_state, Start.AddDays(12)));
    }

    [Fact]
    public void Registration_never_lasts_longer_than_the_device_asked()
    {
        Assert.Equal(Start.AddDays(7), Register("a", Start, Start.AddDays(30)).Until);
        Assert.Equal(Start.AddDays(3), Register("a", Start, Start.AddDays(3)).Until);
        Assert.Equal(Start.AddHours(1), Register("a", Start, Start.AddHours(1)).Until);
        Assert.Equal(Start.AddMinutes(90), Register("a", Start.AddMinutes(30), Start.AddMinutes(90)).Until);

        Assert.Single(StoredPush.Devices(_state, Start.AddMinutes(89)));
        Assert.Empty(StoredPush.Devices(_state, Start.AddMinutes(90)));
    }

    [Theory, InlineData(10), InlineData(PushRegistration.MaximumAddressLength)]
    public void Registrations_keep_to_their_room_and_those_that_ran_out_give_it_back(int length)
    {
        var refusals = Enumerable.Range(0, PushRegistration.Maximum + 1).Select(number => Register($"{number}".PadLeft(length), Start).Refusal).ToList();

        Assert.Equal([null, RefusalReason.LimitReached], refusals.Distinct());
        Assert.InRange(_state.Stored.CalculateSize(), 1, AccountRecord.MaximumPushBytes + 256);
        Assert.Null(Register("0".PadLeft(length), Start.AddDays(2)).Refusal);
        Assert.Null(Register("new", Start.AddDays(8)).Refusal);
        Assert.Equal(2, _state.Stored.PushEndpoints.Count);
    }

    [Fact]
    public void Deleted_account_keeps_no_address_of_a_phone()
    {
        Register("a", Start);

        var entry = EntryContent.Parser.ParseFrom(AccountDecider.DecideDeletion(_state, Start).Content!.Value.Span);

        Assert.Empty(entry.Mutations[0].AccountRecordReplaced.Subscriber.PushEndpoints);
    }

    private PushResult Register(string address, DateTimeOffset time, DateTimeOffset? expiry = null)
    {
        var registration = new PushRegistration
        {
            Device = new DeviceId("phone"),
            Collection = CollectionId.Calendar,
            Address = address,
            PublicKey = new byte[PushRegistration.PublicKeyLength],
            AuthSecret = new byte[PushRegistration.AuthSecretLength],
            SenderSecret = new byte[PushRegistration.SenderSecretLength],
            RequestedExpiry = expiry,
        };
        var decision = PushDecider.Decide(_state, registration, time);
        if (decision.Content is { } content)
        {
            // The one kind that every release knows, and keeps whole.
            var mutation = Assert.Single(EntryContent.Parser.ParseFrom(content.Span).Mutations);
            Assert.Equal(Mutation.KindOneofCase.AccountRecordReplaced, mutation.KindCase);
            _state = EntryTransition.Apply(_state, mutation, new EntryStamp(++_entries, time.ToUnixTimeMilliseconds()));
        }

        return decision.Answer(_entries);
    }
}
