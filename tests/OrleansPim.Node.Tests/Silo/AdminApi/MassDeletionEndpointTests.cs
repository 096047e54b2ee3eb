using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Silo.AdminApi;
using OrleansPim.Silo.Subscribers;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Gateway.EndToEnd;

namespace OrleansPim.Tests.Silo.AdminApi;

/// <summary>Goal: a busy silo does not shorten the list for a restore. Method: the round's time runs out while the silo holds back a preview.</summary>
public sealed class MassDeletionEndpointTests
{
    [Fact]
    public async Task Wiped_subscriber_stays_on_the_list_if_the_history_is_slow()
    {
        var silo = new SlowPreviews();
        await using var host = new GatewayHost { Configure = services => services.AddSingleton<IIncomingGrainCallFilter>(silo) };
        await host.InitializeAsync();
        var phone = await WipeAsync(host);
        var clock = new TestClock();

        var search = MassDeletionEndpoint.FindAsync(
            [phone.Subscriber.Value], DateTimeOffset.MinValue, new SubscriberRound(clock), host.Client, TestContext.Current.CancellationToken);
        await Task.WhenAny(silo.Reached.Task, search);
        clock.Advance(SubscriberRound.Pace.Patience);
        var found = await search;
        silo.Released.SetResult();

        Assert.Equal((null, 1), (Assert.Single(found).Detail, found[0].Deletions.Count));
    }

    /// <summary>The list is the input of a restore, which refuses a deleted account.</summary>
    [Fact]
    public async Task Deleted_account_is_listed_only_after_its_return()
    {
        await using var host = new GatewayHost();
        await host.InitializeAsync();
        var (subscriber, stop) = (host.Client.Operator.Subscriber((await WipeAsync(host)).Subscriber), TestContext.Current.CancellationToken);

        await subscriber.DeleteAccountAsync(stop);
        var whileDeleted = await CountAsync();
        await subscriber.ReturnAccountAsync(stop);

        Assert.Equal((0, 1), (whileDeleted, await CountAsync()));

        async Task<int> CountAsync() => (await MassDeletionEndpoint.FindAsync(
            [subscriber.Id.Value], DateTimeOffset.MinValue, new SubscriberRound(new TestClock()), host.Client, stop)).Count;
    }

    private static async Task<Phone> WipeAsync(GatewayHost host)
    {
        var phone = await host.NewPhoneAsync();
        for (var number = 0; number <= MassDeletion.MinimumItems; number++)
            Assert.Equal(201, (await phone.PutCardAsync($"{number}.vcf", Samples.Card($"u{number}"))).Code);
        for (var number = 0; number <= MassDeletion.MinimumItems; number++)
            Assert.Equal(204, (await phone.SendAsync("DELETE", $"{phone.Contacts}{number}.vcf")).Code);
        return phone;
    }

    private sealed class SlowPreviews : IIncomingGrainCallFilter
    {
        public TaskCompletionSource Reached { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource Released { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public async Task Invoke(IIncomingGrainCallContext context)
        {
            if (context.MethodName == nameof(ISubscriberGrain.PreviewUndoAsync))
            {
                Reached.TrySetResult();
                await Released.Task;
            }

            await context.Invoke();
        }
    }
}
