using OrleansPim.Tests.Browser;

namespace OrleansPim.Tests.Portal.Views;

/// <summary>Goal: the pages of two partners say who and what is meant. Method: a shared calendar, and the pages' texts.</summary>
[Collection(nameof(PartnerTests))]
public sealed class PartnerTextTests(PartnerHost host, SharedChromium chromium) : IClassFixture<SharedChromium>
{
    [Fact]
    public async Task Organizer_who_is_written_as_a_user_name_is_shown_by_name()
    {
        using var pair = await host.NewAsync();

        await pair.SamPutsAsync("a", $"ORGANIZER:mailto:{pair.Family.Other.Subscriber}\r\nATTENDEE;PARTSTAT=NEEDS-ACTION:mailto:{pair.Nora.Address}\r\n");

        Assert.Contains("From Sam", await pair.Nora.Owner.ReadAsync("/invitations"), StringComparison.Ordinal);
    }

    [Fact, Trait("Category", "Slow")]
    public async Task Warning_about_a_deleted_owner_says_that_a_copy_exists()
    {
        using var pair = await host.NewAsync();
        await pair.NoraPutsAsync("a");
        await pair.Nora.Owner.PressAsync("/settings", "Delete my account", ("user-name", pair.Family.Owner.Subscriber.Value));
        var user = new PointerUser(await chromium.OpenAsync(Screen.Desktop), Screen.Desktop);
        await user.GoAsync(new Uri(host.Gateway.Address, "/shares"));
        await user.SignInAsync(pair.Family.Other.Subscriber.Value, pair.Family.Other.Password!);

        await user.PressAsync("Keep a copy");
        await user.GoAsync(new Uri(host.Gateway.Address, "/shares"));

        Assert.Matches("(?s)You have your own copy, “Copy: family.*Copy any missing items", await user.Page.ReadAsync());
        Assert.Empty(await user.Page.InspectAsync("shares-copied"));
    }
}
