using System.Xml.Linq;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Gateway.EndToEnd;

namespace OrleansPim.Tests.Gateway.Push;

/// <summary>Goal: an app without WebDAV hears of changes too. Method: a whole gateway, and a push service that decrypts.</summary>
[Collection(nameof(PushHostTests))]
public sealed class JsonPushTests(PushHost host)
{
    [Fact]
    public async Task An_app_on_the_JSON_API_registers_for_the_same_messages()
    {
        await using var receiver = host.NewReceiver();
        var phone = await host.Gateway.NewPhoneAsync();
        var laptop = await host.Gateway.NewDeviceAsync(phone, "laptop");
        var sent = XElement.Parse(receiver.Registration("/app")).Descendants().ToDictionary(element => element.Name.LocalName, element => element.Value);
        Task<Answer> SubscribeAsync(string kind, string collection, string pushResource) => phone.SendJsonAsync(
            "PUT", "push", new { kind, collection, pushResource, subscriptionPublicKey = sent["subscription-public-key"], authSecret = sent["auth-secret"] });

        var registration = (await SubscribeAsync("calendar", "calendar", sent["push-resource"])).Ok();
        await laptop.PutEventAsync(laptop.Calendar + "a.ics", Samples.Event("a"));
        await host.SettleAsync();

        Assert.True(receiver.Messages.TryRead(out var message));
        Assert.Equal($"{registration["topic"]}", message.Topic);
        Assert.EndsWith($"k={(await phone.ReadJsonAsync("push"))["vapidPublicKey"]}", message.Headers["Authorization"], StringComparison.Ordinal);
        Assert.Equal(422, (await SubscribeAsync("calendar", "calendar", "no URL")).Code);
        Assert.Equal(422, (await SubscribeAsync("photos", "", sent["push-resource"])).Code);
        Assert.Equal(404, (await SubscribeAsync("calendar", "none", sent["push-resource"])).Code);
        Assert.True((bool)(await phone.SendAsync("DELETE", phone.Api($"push/{registration["id"]}"))).Ok()["existed"]!);
        await laptop.PutEventAsync(laptop.Calendar + "b.ics", Samples.Event("b"));
        await host.SettleAsync();
        Assert.False(receiver.Messages.TryRead(out _));
    }
}
