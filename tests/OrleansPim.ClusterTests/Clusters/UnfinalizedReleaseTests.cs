using System.Net;
using OrleansPim.Client.Administration;
using OrleansPim.ClusterTests.Nodes;
using OrleansPim.ClusterTests.Operators;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Phones;

namespace OrleansPim.ClusterTests.Clusters;

/// <summary>Goal: an upgrade from 0.2.0, the last release that needs finalizing, is safe at every step. Method: a real build of it beside this one.</summary>
[Trait("Category", "Slow")]
public sealed class UnfinalizedReleaseTests : IAsyncLifetime
{
    private const string Contact = "BEGIN:VCARD\r\nVERSION:3.0\r\nUID:bob\r\nFN:Bob\r\nN:Bob;;;;\r\nEND:VCARD\r\n";

    private readonly ClusterProcesses _cluster = new();

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        var init = Previous("init");
        init.Launch();
        Assert.Equal(0, await init.WaitForExitAsync());
    }

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    /// <summary>The older silo keeps the head's summary, with the password's hash, as an unknown field.</summary>
    [Fact]
    public async Task Password_that_the_older_release_revokes_stops_working_at_this_one()
    {
        var (older, newer, gateway) = (Previous("silo"), _cluster.NewSilo(), _cluster.NewGateway());
        await Task.WhenAll(older.StartAsync(), newer.StartAsync(), gateway.StartAsync());

        // A subscriber is activated on the silo that gets the first call.
        var phone = PhoneSteps.NewPhone(gateway.Gateway, await newer.Administration.AddSubscriberAsync("ann", "phone", Stop));
        var laptop = PhoneSteps.NewPhone(gateway.Gateway, await newer.Administration.AddDeviceAsync("ann", "laptop", Stop));
        Assert.Equal(HttpStatusCode.Created, await AnswerAsync(() => phone.TryPutContactAsync("bob.vcf", Contact)));
        await newer.StopAsync();
        await older.Administration.RevokeDeviceAsync("ann", "phone", Stop);
        await newer.StartAsync();
        await older.StopAsync();

        Assert.Equal(HttpStatusCode.Unauthorized, await AnswerAsync(() => phone.TryListAsync("contacts")));
        Assert.Equal(Contact, await laptop.ReadAsync("contacts", "bob.vcf"));
    }

    [Fact]
    public async Task Finalizing_waits_for_every_older_process_and_then_keeps_the_older_release_out()
    {
        var (silo, gateway, vault) = (Previous("silo"), Previous("gateway"), Previous("vault"));
        var newer = _cluster.NewSilo("east", ("Pim__Vault__Url", vault.AdministrationAddress.ToString()));
        await Task.WhenAll(silo.StartAsync(), gateway.StartAsync(), vault.StartAsync(), newer.StartAsync());

        await RefusesAsync(newer, "These silos run an older version");
        await silo.StopAsync();
        await RefusesAsync(newer, "These gateways run an older version");
        await gateway.StopAsync();
        await RefusesAsync(newer, "runs an older version");
        await vault.StopAsync();
        await RefusesAsync(newer, "does not respond");
        _cluster.NewVault(("Pim__Admin__Url", vault.AdministrationAddress.GetLeftPart(UriPartial.Authority))).Launch();
        await Eventually.HoldsAsync("the upgrade is finalized", async () => await TryFinalizeAsync(newer) is null, _cluster.ToString);

        silo.Launch();
        await Eventually.HoldsAsync("the older silo says why it does not start", () => Task.FromResult(silo.Log.Contains("needs reader 6")), silo.Log.ToString);
        Assert.False(await silo.IsReadyAsync());
        await newer.AllRegionsVoteAsync();
    }

    private static Task RefusesAsync(NodeProcess silo, string reason) => Eventually.HoldsAsync($"finalizing is refused with '{reason}'", async () =>
    {
        var refusal = await TryFinalizeAsync(silo);
        Assert.NotNull(refusal);
        return refusal.Contains(reason, StringComparison.Ordinal);
    }, silo.Log.ToString);

    private static async Task<string?> TryFinalizeAsync(NodeProcess silo)
    {
        try
        {
            Assert.True((await silo.Administration.FinalizeUpgradeAsync(Stop)).Finalized);
            return null;
        }
        catch (AdministrationException exception) when (exception.Error == AdministrationError.Refused)
        {
            return exception.Message;
        }
    }

    // While silos come and go, a gateway answers 503.
    private async Task<HttpStatusCode?> AnswerAsync(Func<Task<Answer?>> send)
    {
        HttpStatusCode? status = null;
        await Eventually.HoldsAsync("the gateway answers", async () =>
        {
            var answer = await send();
            return (status = answer?.Status) is not (null or HttpStatusCode.ServiceUnavailable);
        }, _cluster.ToString);
        return status;
    }

    private NodeProcess Previous(string role) => _cluster.NewOfProgram(Checkout.RequireRelease("0.2.0"), role);
}
