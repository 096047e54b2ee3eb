using OrleansPim.Clustering.Hosting;
using OrleansPim.ClusterTests.Nodes;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Network;

namespace OrleansPim.ClusterTests.Faults;

/// <summary>Goal: the end of a process loses no change notification. Method: kill or stop a real node while its receiver refuses them.</summary>
[Trait("Category", "Slow")]
public sealed class WebhookKillTests
{
    private const string Card = "BEGIN:VCARD\r\nVERSION:3.0\r\nUID:one\r\nFN:Ann\r\nN:;Ann;;;\r\nEND:VCARD\r\n";

    [Fact]
    public async Task Notifications_that_were_pending_at_a_kill_or_a_stop_arrive_after_the_restart()
    {
        await using var receiver = new WebhookReceiver(FreePort.Take());
        await using var node = await NodeProcess.StartNewAsync(
            ("Pim__Webhook__Url", receiver.Url), ("Pim__Webhook__Secrets__0", receiver.Secret), ("Pim__Webhook__AllowsPrivateAddress", "true"));

        foreach (var (name, isKilled) in new[] { ("carol", true), ("dora", false) })
        {
            var phone = PhoneSteps.NewPhone(node.Gateway, await node.Administration.AddSubscriberAsync(name, "phone", TestContext.Current.CancellationToken));
            await Eventually.HoldsAsync("the new account is reported", () => receiver.HasSeen(name), node.Log.ToString);
            receiver.Status = 503;
            (await phone.PutCardAsync("one.vcf", Card)).EnsureSuccess();
            await Eventually.HoldsAsync("the receiver has refused the change", () => receiver.HasSeen(name, 503), node.Log.ToString);

            await (isKilled ? node.KillAsync() : node.StopAsync());
            receiver.Take();
            receiver.Status = 204;
            await node.StartAsync();

            await Eventually.HoldsAsync("the change is reported", () => receiver.HasSeen(name), node.Log.ToString);
        }
    }
}
