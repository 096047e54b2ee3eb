using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Extensions;
using Microsoft.Extensions.Logging;
using OrleansPim.ClusterTests.Data;
using OrleansPim.ClusterTests.Nodes;
using OrleansPim.ClusterTests.Programs;
using OrleansPim.Contracts.Sync;

namespace OrleansPim.ClusterTests.Clients;

/// <summary>Goal: a resync replaces wrong copies on a real client. Method: vdirsyncer behind a proxy that garbles the bodies for one sync.</summary>
[Trait("Category", "Slow")]
[Collection(SharedNodeCollection.Name)]
public sealed class ResyncedDeviceTests(SharedNode shared)
{
    private const string Contacts = "contacts", Right = "Written", Wrong = "Garbled";

    private bool _garbles = true;

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Vdirsyncer_replaces_garbled_copies_and_uploads_its_waiting_changes()
    {
        var vdirsyncer = ExternalProgram.Require("vdirsyncer");
        using var folder = new TemporaryFolder();
        var account = await shared.AddSubscriberAsync();
        var laptop = PhoneSteps.NewPhone(shared.Node.Gateway, account);
        var items = new ContactSource(seed: 1).Take(8).Select((item, index) => index < 2 ? item : item.Edited(Right)).ToList();
        foreach (var item in items.Skip(1))
            (await laptop.PutCardAsync($"{item.Uid}.vcf", item.Text)).EnsureSuccess();
        using var http = new HttpClient(new SocketsHttpHandler { AllowAutoRedirect = false }) { BaseAddress = shared.Node.Gateway };
        await using var proxy = await StartProxyAsync(http);
        var phone = new SyncedDevice(vdirsyncer, folder.Make("phone"), new Uri(proxy.Urls.First()), account.Id, account.Password);
        await phone.DiscoverAsync();
        (await phone.SyncAsync()).Succeeded();
        _garbles = false;
        (await phone.SyncAsync()).Succeeded();
        Assert.Equal(6, phone.Read(Contacts).Values.Count(text => text.Contains(Wrong, StringComparison.Ordinal)));
        phone.Put(Contacts, items[0]);
        phone.Put(Contacts, items[1] = items[1].Edited("Edited on the phone"));

        Assert.NotNull(Assert.Single(await shared.Node.Administration.ResyncAsync([account.Id], ResyncTags.Renew, Stop)).Report);
        (await phone.SyncAsync()).Succeeded();

        Assert.Equal(items.ToDictionary(item => item.Uid, item => SyncedDevice.Plain(item.Text)), phone.Read(Contacts));
        foreach (var item in items)
            Assert.Equal(item.Text, (await laptop.GetAsync($"{laptop.Contacts}{item.Uid}.vcf")).Text);
    }

    private async Task<WebApplication> StartProxyAsync(HttpClient gateway)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        var proxy = builder.Build();
        proxy.Urls.Add("http://127.0.0.1:0");
        proxy.Run(context => ForwardAsync(gateway, context));
        await proxy.StartAsync(Stop);
        return proxy;
    }

    private async Task ForwardAsync(HttpClient gateway, HttpContext context)
    {
        using var request = new HttpRequestMessage(new HttpMethod(context.Request.Method), context.Request.GetEncodedPathAndQuery());
        request.Content = new StreamContent(context.Request.Body);
        foreach (var (name, value) in context.Request.Headers.Where(header => header.Key != "Accept-Encoding"))
        {
            if (!request.Headers.TryAddWithoutValidation(name, value.ToString()))
                request.Content.Headers.TryAddWithoutValidation(name, value.ToString());
        }

        using var response = await gateway.SendAsync(request, context.RequestAborted);
        var text = await response.Content.ReadAsStringAsync(context.RequestAborted);
        context.Response.StatusCode = (int)response.StatusCode;
        foreach (var (name, values) in response.Headers.Concat(response.Content.Headers).Where(header => header.Key != "Transfer-Encoding"))
            context.Response.Headers[name] = values.ToArray();
        if (text.Length > 0)
            await context.Response.WriteAsync(_garbles ? text.Replace(Right, Wrong, StringComparison.Ordinal) : text, Encoding.UTF8, context.RequestAborted);
    }
}
