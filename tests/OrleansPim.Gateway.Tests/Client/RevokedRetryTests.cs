using Microsoft.Extensions.Options;
using OrleansPim.Client;
using OrleansPim.Contracts.Access;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.TestKit;

namespace OrleansPim.Tests.Client;

/// <summary>Goal: a refused retry does not deny what an earlier attempt may have committed. Method: calls that fail in a given order.</summary>
public sealed class RevokedRetryTests
{
    private static readonly CallerCredential Phone = new(SubscriberId.Parse("ann"), new DeviceId("phone"), 7);

    private readonly CallPolicy _policy = new(
        Options.Create(new PimClientOptions { RetryDelay = TimeSpan.Zero, MaximumAttempts = 1 }), new SiloLosses(), new TestClock());

    [Theory, InlineData(false), InlineData(true)]
    public async Task Refusal_of_the_first_attempt_is_final(bool isAlone) => Assert.Equal(
        InvalidReason.CredentialRevoked, (await Assert.ThrowsAsync<InvalidException>(() => CallAsync(isAlone, CallerCredential.Revoked()))).Reason);

    [Theory, InlineData(false), InlineData(true)]
    public Task Refusal_after_a_lost_response_leaves_the_outcome_unknown(bool isAlone) =>
        Assert.ThrowsAsync<UnknownOutcomeException>(() => CallAsync(isAlone, new TimeoutException(), CallerCredential.Revoked()));

    private async Task CallAsync(bool isAlone, params Exception[] failures)
    {
        Phone.Announce();
        var (calls, queue, stop) = (new TracedCalls(_policy, "Test"), new Queue<Exception>(failures), TestContext.Current.CancellationToken);
        await (isAlone ? calls.ExecuteAloneAsync(queue, FailAsync, isChange: true, stop) : calls.ExecuteAsync(queue, FailAsync, isChange: true, stop));

        static Task<bool> FailAsync(Queue<Exception> next, CancellationToken cancellationToken) => Task.FromException<bool>(next.Dequeue());
    }
}
