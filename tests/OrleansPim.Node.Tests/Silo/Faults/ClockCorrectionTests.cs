using System.Net;
using OrleansPim.Client.Administration;

namespace OrleansPim.Tests.Silo.Faults;

/// <summary>Goal: a single node keeps activating subscribers after its clock is set back. Method: a real node with an injected clock offset.</summary>
[Trait("Category", "Slow")]
public sealed class ClockCorrectionTests : IAsyncLifetime
{
    private readonly RunningNode _node = new() { MoreArguments = ["--Pim:Faults:Allowed=true"] };

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public ValueTask InitializeAsync() => _node.InitializeAsync();

    public ValueTask DisposeAsync() => _node.DisposeAsync();

    [Fact]
    public async Task Cold_and_new_subscribers_are_served_after_the_clock_is_set_back_an_hour()
    {
        using var http = _node.NewAdministrationClient();
        var administration = new AdministrationClient(http, _node.Token);
        await administration.AddSubscriberAsync("drill-bob", "phone", Stop);
        Assert.Equal(HttpStatusCode.NoContent, await DeactivateAsync(http, "drill-bob"));
        Assert.Equal(HttpStatusCode.BadRequest, await DeactivateAsync(http, "ann"));

        await administration.ShiftClockAsync(new ClockRequest(-3_600, 600), Stop);

        Assert.Equal("drill-bob", (await administration.GetSubscriberAsync("drill-bob", Stop)).Id);
        Assert.NotNull((await administration.AddSubscriberAsync("ann", "phone", Stop)).Password);
    }

    private static async Task<HttpStatusCode> DeactivateAsync(HttpClient http, string id)
    {
        using var response = await http.PostAsync(new Uri($"/admin/faults/deactivation/{id}", UriKind.Relative), content: null, Stop);
        return response.StatusCode;
    }
}
