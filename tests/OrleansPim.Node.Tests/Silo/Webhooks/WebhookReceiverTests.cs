using System.Net;
using OrleansPim.Clustering.Hosting;
using OrleansPim.TestKit.Network;

namespace OrleansPim.Tests.Silo.Webhooks;

public sealed class WebhookReceiverTests
{
    /// <remarks>The receiver may ask for its next request while its listener closes. That race is rare, so the test repeats it.</remarks>
    [Fact, Trait("Category", "Slow")]
    public async Task Disposal_never_waits_for_another_request()
    {
        var port = FreePort.Take();
        var disposals = new List<Task>();
        for (var attempt = 0; attempt < 2_000; attempt++)
        {
            try
            {
                disposals.Add(new WebhookReceiver(port).DisposeAsync().AsTask());
            }
            catch (HttpListenerException)
            {
                // Another test has taken the port between two attempts.
                port = FreePort.Take();
            }
        }

        await Task.WhenAny(Task.WhenAll(disposals), Task.Delay(TimeSpan.FromMinutes(1), TimeProvider.System, TestContext.Current.CancellationToken));

        Assert.NotEmpty(disposals);
        Assert.All(disposals, disposal => Assert.True(disposal.IsCompletedSuccessfully));
    }
}
