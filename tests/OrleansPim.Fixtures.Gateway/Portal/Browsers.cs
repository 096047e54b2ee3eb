using OrleansPim.TestKit.Browser;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Browser;
using OrleansPim.Tests.Gateway.EndToEnd;

namespace OrleansPim.Tests.Portal;

/// <summary>The owner of a phone at the pages, signed in with its password.</summary>
internal static class Browsers
{
    /// <summary>In a browser without eyes.</summary>
    public static async Task<FormClient> SignInAsync(this GatewayHost host, Phone phone)
    {
        var browser = new FormClient(host.Address);
        Assert.Equal("/", (await browser.SignInAsync(phone.Subscriber.Value, phone.Password!)).Address);
        return browser;
    }

    /// <summary>In Chromium.</summary>
    public static async Task<Person> SignInAsync(this GatewayHost host, Phone phone, SharedChromium chromium)
    {
        var person = new Person(await chromium.OpenAsync(Screen.Resizable));
        await person.SignInAsync(host.Address, phone.Subscriber.Value, phone.Password!);
        return person;
    }

    /// <summary>Fails on whatever an <see cref="Inspection"/> finds.</summary>
    public static async Task InspectAsync(this Person person, string name) =>
        Assert.Equal(string.Empty, string.Join('\n', await person.Page.InspectAsync(name)));
}
