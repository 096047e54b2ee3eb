using System.Diagnostics.Metrics;
using System.Reflection;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using OrleansPim.Client;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.TestKit;

namespace OrleansPim.Tests.Client;

/// <summary>Goal: whatever fails on the way to a grain is one of the five errors. Method: a grain whose silo has died.</summary>
public sealed class SubscriberClientTests
{
    /// <summary>Found by reading: <c>pim impact</c> ended with the first subscriber whose silo had died, just when it is asked for.</summary>
    [Fact]
    public async Task Standing_of_a_subscriber_whose_silo_died_is_unavailable_and_no_fault_of_Orleans()
    {
        await using var services = new ServiceCollection().AddMetrics().BuildServiceProvider();
        var client = NewClient(services, DispatchProxy.Create<ISubscriberGrain, DeadSilo>(), new PimClientOptions { RetryBudget = TimeSpan.Zero }, TimeProvider.System);

        await Assert.ThrowsAsync<UnavailableException>(() => client.GetStandingAsync(TestContext.Current.CancellationToken));
    }

    /// <summary>Found by reading, after a benchmark was denied: a call beside the first one may have replaced the password that the first one handed out.</summary>
    [Theory, InlineData(true), InlineData(false)]
    public async Task A_password_that_is_handed_out_is_the_only_one_that_was_made(bool isFirst)
    {
        string? password = null;

        var calls = await CallSlowSiloAsync(async client => password = await PasswordAsync(client, isFirst));

        Assert.Equal(("password 1", 1), (password, calls));
    }

    /// <summary>Found by reading: a long history that was searched for a time was read up to twelve times at once, which made it take longer still.</summary>
    [Theory, InlineData(true), InlineData(false)]
    public async Task A_whole_history_is_read_once_at_a_time(bool isForTime)
    {
        var calls = await CallSlowSiloAsync(client => isForTime
            ? client.FindSequenceAsync(DateTimeOffset.UnixEpoch, TestContext.Current.CancellationToken)
            : client.GetReleasesAsync(since: null, TestContext.Current.CancellationToken));

        Assert.Equal(1, calls);
    }

    /// <summary>Found by reading: the list of releases, which changes nothing, was said to have an unknown outcome.</summary>
    [Fact]
    public async Task Releases_of_a_subscriber_whose_silo_died_are_unavailable_and_not_perhaps_done()
    {
        await using var services = new ServiceCollection().AddMetrics().BuildServiceProvider();
        var client = NewClient(services, DispatchProxy.Create<ISubscriberGrain, DeadSilo>(), new PimClientOptions { RetryBudget = TimeSpan.Zero }, TimeProvider.System);

        await Assert.ThrowsAsync<UnavailableException>(() => client.GetReleasesAsync(since: null, TestContext.Current.CancellationToken));
    }

    /// <summary>Found by reading: whoever had to wait for the answer was told that a repetition had brought everything back.</summary>
    [Theory]
    [InlineData(10, true)]
    [InlineData(11, false)]
    public async Task Restore_that_is_waited_for_is_a_repetition_only_if_it_was_done_before_the_call(long last, bool isRepeated)
    {
        await using var services = new ServiceCollection().AddMetrics().BuildServiceProvider();
        var grain = DispatchProxy.Create<ISubscriberGrain, RestoringSilo>();
        var answers = ((RestoringSilo)(object)grain).Answers;
        answers.Enqueue(new RestoreResult(10, 10, 0, 0) { UnderWay = new RestoreUnderWay(DateTimeOffset.UnixEpoch, 0, 0) });
        answers.Enqueue(new RestoreResult(12, 12, 0, 0) { UnderWay = new RestoreUnderWay(DateTimeOffset.UnixEpoch, 0, 0) });
        answers.Enqueue(new RestoreResult(8, last, 3, 0) { IsRepeated = true });
        var client = NewClient(services, grain, new PimClientOptions(), TimeProvider.System);

        var result = await client.RestoreAsync(new RestoreRequest { Sequence = 1 }, TestContext.Current.CancellationToken);

        Assert.Equal(new RestoreResult(8, last, 3, 0) { IsRepeated = isRepeated }, result);
    }

    // It answers once it was waited for five times as long as a client has patience. Returns how often it was called.
    private static async Task<int> CallSlowSiloAsync(Func<SubscriberClient, Task> call)
    {
        await using var services = new ServiceCollection().AddMetrics().BuildServiceProvider();
        var time = new TestClock();
        var grain = DispatchProxy.Create<ISubscriberGrain, SlowSilo>();
        var silo = (SlowSilo)(object)grain;
        var options = new PimClientOptions();
        var start = time.GetTimestamp();
        var work = call(NewClient(services, grain, options, time));
        while (!work.IsCompleted)
        {
            time.Advance(TimeSpan.FromMilliseconds(50));
            await Task.Yield();
            if (time.GetElapsedTime(start) > 5 * options.AnswerPatience)
                silo.WakeUp();
        }

        await work;
        return silo.Calls;
    }

    private static async Task<string?> PasswordAsync(SubscriberClient client, bool isFirst)
    {
        var (device, stop) = (new DeviceId("phone"), TestContext.Current.CancellationToken);
        return isFirst ? (await client.ProvisionAsync(device, stop)).Credential?.Password : (await client.AddDeviceAsync(device, stop)).Credential?.Password;
    }

    private static SubscriberClient NewClient(ServiceProvider services, ISubscriberGrain grain, PimClientOptions options, TimeProvider time) => new(
        SubscriberId.Parse("ann"),
        grain,
        new CallPolicy(Options.Create(options), new SiloLosses(), time),
        new RequestIdSource(),
        new ChangeInstruments(services.GetRequiredService<IMeterFactory>(), time),
        quota: null);
}
