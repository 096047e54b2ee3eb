using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Subscribers;

namespace OrleansPim.Tests.Portal.History;

/// <summary>Goal: the portal reports the limit on history reads like every other limit. Method: a grain call that is refused.</summary>
[Collection(nameof(AccountPages))]
public sealed class HistoryLimitTests(AccountHost host)
{
    [Fact]
    public async Task Refused_history_page_names_the_limit_and_says_when_to_retry()
    {
        using var browser = await host.Gateway.SignInAsync(await host.Gateway.NewPhoneAsync());
        host.BeforeCall = call => call.MethodName == nameof(ISubscriberGrain.GetHistoryAsync)
            ? throw new InvalidException(InvalidReason.HistoryReadLimit, "Injected.")
            : Task.CompletedTask;
        try
        {
            var page = await browser.GetAsync("/history");

            Assert.Equal((429, "history_reads"), (page.Status, page.Headers.GetValueOrDefault("Pim-Limit")));
            Assert.Equal("10", page.Headers["Retry-After"]);
        }
        finally
        {
            host.BeforeCall = null;
        }
    }

    [Fact]
    public async Task Committed_undo_is_confirmed_if_the_name_of_its_item_cannot_be_read()
    {
        using var owner = await Items.Owner.NewAsync(host.Gateway);
        await owner.PutEventAsync("a", "DTSTART:20410104T090000Z", "SUMMARY:Piano");
        await owner.PutEventAsync("a", "DTSTART:20410104T090000Z", "SUMMARY:Violin");
        var history = await owner.Browser.GetAsync("/history");
        host.BeforeCall = call => call.MethodName == nameof(ISubscriberGrain.GetDetailsAsync)
            ? throw new InvalidException(InvalidReason.HistoryReadLimit, "Injected.")
            : Task.CompletedTask;
        try
        {
            var page = await owner.Browser.PressAsync(history, "Undo this change");

            Assert.Contains("SUMMARY:Piano", (await owner.Phone.GetAsync($"{owner.Phone.Calendar}a.ics")).Text, StringComparison.Ordinal);
            Assert.Equal(200, page.Status);
            Assert.StartsWith("Change to 1 event undone", page.Notice, StringComparison.Ordinal);
        }
        finally
        {
            host.BeforeCall = null;
        }
    }
}
