using OrleansPim.Tests.Browser;
using OrleansPim.Tests.Portal;

namespace OrleansPim.Tests.Cli;

/// <summary>Goal: anybody can use the portal's notice after a total loss. Method: Chromium by keyboard, with axe-core.</summary>
public sealed class TotalLossPageTests(SharedChromium chromium) : IClassFixture<SharedChromium>
{
    [Fact, Trait("Category", "Slow")]
    public async Task Person_lifts_the_hold_by_keyboard()
    {
        await using var node = await TotalLossTests.StartAgainAsync();
        var phone = await CommandLine.AddPhoneAsync(node, "ann");
        var person = new Person(await chromium.OpenAsync(Screen.Resizable));
        await person.SignInAsync(node.Gateway, "ann", phone.Password!);
        await person.InspectAsync("total-loss");

        await person.FollowAsync("My data is saved: resume syncing");

        Assert.Equal(207, (await phone.PropfindAsync(phone.Contacts, 1, "<getetag/>")).Code);
    }
}
