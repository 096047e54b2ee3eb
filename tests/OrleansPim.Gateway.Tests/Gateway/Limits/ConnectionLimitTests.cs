using System.Net;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Contracts.Identity;
using OrleansPim.Gateway;
using OrleansPim.Gateway.Requests;
using OrleansPim.Gateway.Requests.Limits;
using OrleansPim.Outbound.Limits;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Gateway.EndToEnd;

namespace OrleansPim.Tests.Gateway.Limits;

/// <summary>Goal: idle connections are bounded, and lock out no phone. Method: a small table, and a flood at a whole gateway.</summary>
public sealed class ConnectionLimitTests
{
    private const string Options = "OPTIONS / HTTP/1.1\r\nHost: localhost\r\n";

    private readonly SharedLimit _signedIn = new("test", total: 100, share: 2);
    private readonly List<string> _closed = [];
    private readonly ConnectionTable _table;

    public ConnectionLimitTests() => _table = new ConnectionTable(total: 6, _signedIn);

    [Theory, InlineData(false), InlineData(true)]
    public async Task Flood_closes_its_own_oldest_connections_and_spares_phones_at_the_same_address(bool isProxy)
    {
        await using var host = await SlowClient.StartHostAsync(services => services.AddPimConnectionLimits(isProxy ? [IPNetwork.Parse("127.0.0.0/8")] : []));
        var phone = await host.NewPhoneAsync();
        var signedIn = $"{Options}Authorization: {Phone.Credential(phone.Subscriber.Value, phone.Password)}\r\n\r\n";
        using var client = new SlowClient(host);
        var (known, oldest) = (await AskAsync(client, signedIn), await AskAsync(client, Options + "\r\n"));

        for (var count = 0; count < GatewayLimits.FewestAnonymousConnections / 2; count++)
            await AskAsync(client, Options + "\r\n");

        await oldest.SendAsync(Options + "\r\n");
        await known.SendAsync(signedIn);
        Assert.Equal((isProxy ? 200 : 0, 200), (oldest.Status, known.Status));
        Assert.Equal(isProxy ? 0 : 1, host.Meters.Read("pim.limit.refusals", "limit=anonymous_connections", "exceeded=share"));
        await AskAsync(client, signedIn);
    }

    /// <summary>A proxy's connections are never closed, so the last one waits in the backlog until another ends.</summary>
    [Theory, InlineData(false), InlineData(true)]
    public async Task Connections_stay_within_their_part_of_the_open_files(bool isProxy)
    {
        var files = new OpenFileLimit(1024);
        await using var host = await SlowClient.StartHostAsync(services => services
            .AddSingleton(provider => ActivatorUtilities.CreateInstance<GatewayLimits>(provider, files))
            .AddPimConnectionLimits(isProxy ? [IPNetwork.Parse("127.0.0.0/8")] : []));
        using var client = new SlowClient(host);
        var oldest = await AskAsync(client, Options + "\r\n");
        for (var count = 1; count < files.GatewayConnections; count++)
            await AskAsync(client, Options + "\r\n");

        var last = AskAsync(client, Options + "\r\n");
        await oldest.SendAsync(Options + "\r\n");

        Assert.Equal(isProxy ? 200 : 0, oldest.Status);
        Assert.False(isProxy && last.IsCompleted);
        oldest.Connection.Close();
        await last;
    }

    [Fact]
    public void Request_on_an_evicted_connection_is_no_error_although_its_token_is_not_yet_cancelled()
    {
        var http = new DefaultHttpContext();

        Assert.True(FailureAnswer.CanAnswer(new TaskCanceledException("The request was aborted", new ConnectionAbortedException()), http));
        Assert.False(FailureAnswer.CanAnswer(new TaskCanceledException(), http));
    }

    [Fact]
    public void Full_table_closes_a_connection_of_the_address_that_has_the_most()
    {
        foreach (var name in (string[])["1a", "2a", "2b", "2c", "3a", "3b", "4a"])
            Add(name);

        Assert.Equal(["2a"], _closed);
    }

    [Fact]
    public void Full_table_of_distinct_addresses_closes_the_oldest_connections()
    {
        for (var address = 1; address <= 9; address++)
            Add($"{address}a");

        Assert.Equal(["1a", "2a", "3a"], _closed);
    }

    [Fact]
    public void Connections_beyond_the_share_of_a_subscriber_stay_anonymous()
    {
        foreach (var name in (string[])["1a", "1b", "1c", "1d", "1e", "1f"])
            Add(name).SignIn(SubscriberId.Parse("ann"));

        Assert.Equal(["1c"], _closed);
    }

    [Fact]
    public void Ended_connections_free_their_places()
    {
        for (var round = 0; round < 10; round++)
        {
            using var anonymous = Add("1a");
            using var known = Add("1b");
            known.SignIn(SubscriberId.Parse("ann"));
            known.SignIn(SubscriberId.Parse("bob"));
        }

        Assert.Equal((0, 0), (_closed.Count, _signedIn.Used));
    }

    [Fact]
    public async Task Connection_waits_only_for_the_turn_of_its_address_and_only_until_it_is_closed()
    {
        using ConnectionTable.Entry first = Add("1a"), second = Add("1b"), third = Add("1c"), other = Add("2a");
        using var closed = new CancellationTokenSource();
        await first.Turn!.WaitAsync(CancellationToken.None);
        var (secondTurn, thirdTurn) = (second.TakeTurnAsync(closed.Token), third.TakeTurnAsync(CancellationToken.None));

        Assert.True(await other.TakeTurnAsync(CancellationToken.None));
        await closed.CancelAsync();

        Assert.False(await secondTurn);
        Assert.False(thirdTurn.IsCompleted);
        first.Turn.Release();
        Assert.True(await thirdTurn);
    }

    [Fact]
    public async Task Connection_that_fails_while_it_is_added_delays_no_later_one()
    {
        using var oldest = _table.Add(new ClientAddress(IPAddress.Parse("192.0.2.1")), () => throw new InsufficientMemoryException());
        using ConnectionTable.Entry second = Add("1b"), third = Add("1c");
        Assert.Throws<InsufficientMemoryException>(() => Add("1d"));

        using var later = Add("1e");

        Assert.True(await later.TakeTurnAsync(CancellationToken.None));
    }

    private static async Task<SlowRequest> AskAsync(SlowClient client, string request)
    {
        var connection = await client.ConnectAsync();
        await connection.SendAsync(request);
        Assert.Equal(200, connection.Status);
        return connection;
    }

    private ConnectionTable.Entry Add(string name) => _table.Add(new ClientAddress(IPAddress.Parse($"192.0.2.{name[0]}")), () => _closed.Add(name));
}
