using OrleansPim.Tests.Gateway.EndToEnd;

namespace OrleansPim.Tests.Gateway.Sharing;

/// <summary>Goal: a link adds one call to a read, and two to a change. Method: count the calls that reach the grains of two subscribers.</summary>
[Collection(nameof(GatewayTests))]
public sealed class LinkCostTests(GatewayHost host)
{
    [Theory]
    [InlineData("read", "GET", 1)]
    [InlineData("read", "PROPFIND", 2)]
    [InlineData("read", "REPORT", 1)]
    public Task Read_through_a_link_costs_one_call_more(string access, string method, int own) => AssertCallsAsync(access, method, own, own + 1);

    [Theory, InlineData("PUT"), InlineData("DELETE")]
    public Task Change_through_a_link_costs_a_second_call_that_checks_the_recipients_device(string method) => AssertCallsAsync("read-write", method, 1, 3);

    [Fact]
    public Task Replacing_an_event_through_a_link_costs_a_further_call_for_the_owners_alarms() => AssertCallsAsync("read-write", "replace", 1, 4);

    private async Task AssertCallsAsync(string access, string method, int own, int shared)
    {
        var family = await Family.NewAsync(host, access);
        await family.Other.PutEventAsync(family.Other.Calendar + "a.ics", Samples.Event("a"));

        Assert.Equal((own, shared), (await CountAsync(family.Other.Calendar), await CountAsync(family.Link)));

        async Task<int> CountAsync(string address)
        {
            var before = Calls();
            var answer = await (method switch
            {
                "PROPFIND" => family.Other.PropfindAsync(address, 1, "<getetag/>"),
                "REPORT" => family.Other.SyncAsync(address, ""),
                "PUT" => family.Other.PutEventAsync(address + "b.ics", Samples.Event("b"), ("If-None-Match", "*")),
                "replace" => family.Other.PutEventAsync(address + "a.ics", Samples.Event("a")),
                _ => family.Other.SendAsync(method, address + "a.ics"),
            });
            Assert.InRange(answer.Code, 200, 207);
            return Calls() - before;
        }

        int Calls() => host.CallsOn(family.Owner.Subscriber) + host.CallsOn(family.Other.Subscriber);
    }
}
