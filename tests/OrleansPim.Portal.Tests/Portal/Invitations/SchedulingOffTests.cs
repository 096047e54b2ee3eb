using OrleansPim.Tests.Gateway.EndToEnd;
using OrleansPim.Tests.Portal.Items;

namespace OrleansPim.Tests.Portal.Invitations;

/// <summary>Goal: without scheduling, the portal stores guests and promises nothing. Method: the pages of a host that has it off.</summary>
[Collection(nameof(PortalTests))]
public sealed class SchedulingOffTests(GatewayHost host)
{
    [Fact]
    public async Task Guests_are_only_stored_and_no_page_offers_to_send()
    {
        using var owner = await Owner.NewAsync(host);
        var form = await owner.Browser.GetAsync($"/agenda/new?from={Attendee.Day}");

        var saved = await owner.Browser.PressAsync(form, "Save", ("title", "Lunch"), ("guests", "ben@example.org"));

        Assert.Contains("No invitations are sent.", form.Text, StringComparison.Ordinal);
        Assert.Equal("“Lunch” saved Undo", saved.Notice);
        Assert.DoesNotContain("ORGANIZER", Assert.Single(await owner.ReadAllAsync(owner.Phone.Calendar)), StringComparison.Ordinal);
        Assert.DoesNotMatch("Send|notified", await owner.ReadAsync((await owner.Browser.GetAsync($"/agenda?view=list&from={Attendee.Day}")).Link("Lunch")));
        Assert.DoesNotContain("nvitation", await owner.ReadAsync("/settings"), StringComparison.Ordinal);
        Assert.Contains("turned off", await owner.ReadAsync("/invitations"), StringComparison.Ordinal);
    }
}
