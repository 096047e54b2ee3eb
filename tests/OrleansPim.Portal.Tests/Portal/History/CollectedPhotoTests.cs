using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Grains.Verification;
using OrleansPim.Replication.Ledger;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Gateway.Sharing;

namespace OrleansPim.Tests.Portal.History;

/// <summary>Goal: bringing back a photo whose content is gone gets a final answer. Method: delete a photo, collect it, and ask each front end.</summary>
public sealed class CollectedPhotoTests(AccountHost host) : IClassFixture<AccountHost>
{
    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_portal_says_that_it_is_no_longer_available()
    {
        var (phone, deletion) = await DeleteAndCollectAsync();
        using var browser = await host.Gateway.SignInAsync(phone);
        var history = await browser.GetAsync("/history");

        var page = await browser.PressAsync(history, "Undo", ("changes", $"{deletion}-{deletion}-"));

        Assert.Contains("no longer available", page.Text, StringComparison.Ordinal);
    }

    [Theory, InlineData("undo"), InlineData("restore")]
    public async Task The_json_api_asks_for_no_retry(string route)
    {
        var (phone, deletion) = await DeleteAndCollectAsync();
        var body = route == "undo"
            ? JsonContent.Create(new { requestId = Guid.NewGuid(), spans = new[] { new { first = deletion, last = deletion } } })
            : JsonContent.Create(new { to = $"{deletion - 1}" });

        var answer = await phone.SendAsync("POST", $"{Family.Api(phone)}/{route}", body);

        Assert.Equal(400, answer.Code);
        Assert.Contains("HistoryLost", answer.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_library_keeps_its_reason()
    {
        var (phone, deletion) = await DeleteAndCollectAsync();

        var refusal = await Assert.ThrowsAsync<InvalidException>(() => host.Of(phone).RestoreAsync(new RestoreRequest { Sequence = deletion - 1 }, Stop));

        Assert.Equal((InvalidReason.ContentMissing, true), (refusal.Reason, refusal.IsContentGone));
    }

    private async Task<(Phone Phone, long Deletion)> DeleteAndCollectAsync()
    {
        var phone = await host.Gateway.NewPhoneAsync();
        (await phone.SendAsync("PUT", $"{phone.Photos}a.jpg", new ByteArrayContent(new byte[20_000]))).EnsureSuccess();
        (await phone.SendAsync("DELETE", $"{phone.Photos}a.jpg")).EnsureSuccess();
        var deletion = (await host.Of(phone).GetInfoAsync(ReadConsistency.Linearizable, Stop)).Sequence;
        var garbage = new SubscriberGarbage(host.Gateway.Services.GetRequiredService<LedgerSettings>()) { Retention = TimeSpan.Zero };
        await garbage.CollectAsync(phone.Subscriber, TimeSpan.Zero, Stop);
        return (phone, deletion);
    }
}
