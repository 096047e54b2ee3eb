using OrleansPim.Contracts.Access;
using OrleansPim.Contracts.Identity;
using OrleansPim.TestKit.Browser;
using OrleansPim.Tests.Gateway.Sharing;

namespace OrleansPim.Tests.Portal;

/// <summary>Goal: cookies and links hold whichever gateway a request reaches. Method: two whole gateways of one cluster.</summary>
public sealed class TwoGatewaysTests(TwoSilos hosts) : IClassFixture<TwoSilos>
{
    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Cookie_of_one_gateway_opens_the_other_until_its_device_ends()
    {
        var phone = await hosts.First.NewPhoneAsync();
        using var browser = await hosts.First.SignInAsync(phone);
        var other = new Uri(hosts.Second.Address, "/devices").AbsoluteUri;
        Assert.Equal("/devices", (await browser.GetAsync(other)).Address);

        await hosts.First.Client.Operator.Subscriber(phone.Subscriber).RevokeDeviceAsync(new DeviceId("phone"), Stop);

        Assert.StartsWith("/sign-in", (await browser.GetAsync(other)).Address, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Of_ten_browsers_that_use_a_link_at_once_at_two_gateways_one_gets_a_password()
    {
        var access = hosts.First.Client.Operator.Subscriber((await hosts.First.NewPhoneAsync()).Subscriber).Access;
        var link = (await access.MakeLinkAsync(new LinkRequest(LinkPurpose.Phone, new DeviceId("phone")), Stop)).Link!.Path;
        using FormClient first = new(hosts.First.Address), second = new(hosts.Second.Address);
        var browsers = Enumerable.Range(0, 10).Select(number => number % 2 == 0 ? first : second).ToList();
        var forms = await Task.WhenAll(browsers.Select(browser => browser.GetAsync(link)));

        var pages = await Task.WhenAll(browsers.Zip(forms, (browser, form) => browser.PressAsync(form, "Set up")));

        Assert.Equal([200, .. Enumerable.Repeat(410, 9)], pages.Select(page => page.Status).Order());
        Assert.Equal(2, (await access.GetAsync(Stop)).Devices.Count);
    }
}
