using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using OrleansPim.Client;
using OrleansPim.Contracts.Identity;
using OrleansPim.Gateway;
using OrleansPim.Gateway.Requests;
using OrleansPim.Portal.Messages;
using OrleansPim.Tests.Gateway.EndToEnd;

namespace OrleansPim.Tests.Portal;

/// <summary>Goal: a full heap does not end the host through a background service. Method: a dependency that fails to allocate once.</summary>
[Collection(nameof(PortalTests))]
public sealed class FullHeapTests(GatewayHost host)
{
    [Fact]
    public async Task Deletion_messenger_goes_on_after_a_failed_allocation()
    {
        var recent = new RecentDeletions(Options.Create(new GatewayOptions { MassDeletionPause = TimeSpan.Zero }), TimeProvider.System);
        var subscriber = (await host.NewPhoneAsync()).Subscriber;
        var ids = new FailingIds(NoteDeletion);
        using var messenger = ActivatorUtilities.CreateInstance<DeletionMessenger>(host.Services, recent, ids);
        NoteDeletion();

        await messenger.StartAsync(TestContext.Current.CancellationToken);

        Assert.Same(ids.Recovered.Task, await Task.WhenAny(ids.Recovered.Task, messenger.ExecuteTask!));
        await messenger.StopAsync(TestContext.Current.CancellationToken);

        void NoteDeletion() => recent.Note(subscriber, new DeviceId("phone"));
    }

    private sealed class FailingIds(Action beforeFailure) : RequestIdSource
    {
        private bool _hasFailed;

        public TaskCompletionSource Recovered { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public override RequestId Next()
        {
            if (_hasFailed)
            {
                Recovered.TrySetResult();
                return base.Next();
            }

            _hasFailed = true;
            beforeFailure();
            throw new InsufficientMemoryException();
        }
    }
}
