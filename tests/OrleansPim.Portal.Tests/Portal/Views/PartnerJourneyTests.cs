using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Browser;

namespace OrleansPim.Tests.Portal.Views;

/// <summary>Goal: a partner keeps the family calendar when its owner leaves. Method: Chromium, by mouse and by touch, with axe-core.</summary>
[Collection(nameof(PartnerTests))]
[Trait("Category", "Slow")]
public sealed class PartnerJourneyTests(PartnerHost host, SharedChromium chromium) : IClassFixture<SharedChromium>
{
    [Theory, InlineData(true), InlineData(false)]
    public async Task Owner_is_warned_and_the_partner_keeps_a_copy(bool isDesktop)
    {
        using var pair = await host.NewAsync();
        await pair.NoraPutsAsync("a");
        var (screen, faults) = (isDesktop ? Screen.Desktop : Screen.Phone, new List<string>());
        var (nora, sam) = (await SignInAsync(pair.Family.Owner, "/settings"), await SignInAsync(pair.Family.Other, "/settings"));

        await sam.Page.GetByLabel("Default calendar").SelectOptionAsync(pair.Mount);
        await sam.PressAsync("Set defaults");
        await sam.GoAsync(new Uri(host.Gateway.Address, "/shares"));
        await sam.PointAsync(sam.Page.Locator("details.change summary"));
        faults.AddRange(await sam.Page.InspectAsync("share-received"));
        await nora.PointAsync(nora.Page.GetByText("Delete my account…"));
        faults.AddRange(await nora.Page.InspectAsync("share-deletion"));
        await nora.TypeAsync("Type your user name", pair.Family.Owner.Subscriber.Value);
        await nora.PressAsync("Delete my account");
        await sam.GoAsync(new Uri(host.Gateway.Address, "/shares"));
        faults.AddRange(await sam.Page.InspectAsync("share-ended"));
        await sam.PressAsync("Keep a copy");

        Assert.Contains("Copy: family (Nora)", await sam.Page.ReadAsync(), StringComparison.Ordinal);
        Assert.Empty(faults);

        async Task<PointerUser> SignInAsync(Phone phone, string address)
        {
            var user = new PointerUser(await chromium.OpenAsync(screen), screen);
            await user.GoAsync(new Uri(host.Gateway.Address, "/sign-in"));
            await user.SignInAsync(phone.Subscriber.Value, phone.Password!);
            await user.GoAsync(new Uri(host.Gateway.Address, address));
            return user;
        }
    }
}
