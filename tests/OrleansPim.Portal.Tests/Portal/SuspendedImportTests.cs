using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Tests.Gateway.EndToEnd;

namespace OrleansPim.Tests.Portal;

/// <summary>Goal: a suspension ends a running import, and is not reported as a fault of its items. Method: suspend before the first change.</summary>
public sealed class SuspendedImportTests(AccountHost host) : IClassFixture<AccountHost>
{
    [Fact]
    public async Task Import_that_meets_a_suspension_gets_429()
    {
        var phone = await host.Gateway.NewPhoneAsync();
        var suspend = new SuspendAccount(new AccountSuspension(DateTimeOffset.UnixEpoch, "billing", IsByProgram: true));
        var access = host.Gateway.Client.Operator.Subscriber(phone.Subscriber).Access;
        host.BeforeCall = call => call.MethodName == nameof(ISubscriberGrain.ChangeAsync)
            ? access.ChangeAccountAsync(new RequestId(Guid.NewGuid()), suspend, CancellationToken.None)
            : Task.CompletedTask;

        var answer = await phone.SendAsync(
            "POST",
            $"/api/v1/subscribers/{phone.Segment}/import",
            Samples.Card("a") + Samples.Card("b"),
            ("Content-Type", "text/vcard"));

        Assert.Equal((429, true), (answer.Code, answer.Headers.ContainsKey("Retry-After")));
    }
}
