using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Scheduling;
using OrleansPim.Silo.Rollouts.Decisions;
using OrleansPim.Silo.Runtime;

namespace OrleansPim.Tests.Silo.Rollouts;

/// <summary>Changes to the services of a new silo, which stand for the faults of a release.</summary>
internal static class TrialFaults
{
    /// <summary>A guest whose lookup times out in a trial of a silo with a changed outlet.</summary>
    public const string TimingOutGuest = "timeout@elsewhere.example";

    /// <summary>Leaves it to the test when the samples are compared.</summary>
    public static void RemoveJob(IServiceCollection services) =>
        services.Remove(services.Single(one => !one.IsKeyedService && one.ImplementationType == typeof(PeriodicService<DecisionComparison>)));

    public static void ChangeOutlet(IServiceCollection services, string? replyAddress)
    {
        var real = services.Last(one => one.ServiceType == typeof(ISchedulingOutlet));
        services.AddSingleton<ISchedulingOutlet>(node =>
        {
            var outlet = real.ImplementationFactory?.Invoke(node) ?? ActivatorUtilities.CreateInstance(node, real.ImplementationType!);
            return new ChangedOutlet((ISchedulingOutlet)outlet, replyAddress);
        });
    }

    private sealed class ChangedOutlet(ISchedulingOutlet real, string? replyAddress) : ISchedulingOutlet
    {
        public bool IsEnabled => real.IsEnabled;

        public bool IsMailEnabled => real.IsMailEnabled;

        public int DailyMails => real.DailyMails;

        public TimeSpan Wait => real.Wait;

        public long? SubscriberQuota => real.SubscriberQuota;

        public bool SendsNotices => real.SendsNotices;

        public bool HasMailServer => real.HasMailServer;

        public Task<IReadOnlyList<SubscriberId>> FindCandidatesAsync(string address, CancellationToken cancellationToken) =>
            real.FindCandidatesAsync(address, cancellationToken);

        // Only a trial accepts a directory that is hours old. Any other trial would start a round, and delay the real lookups.
        public Task<IReadOnlyList<SubscriberId>> FindCandidatesAsync(string address, TimeSpan age, CancellationToken cancellationToken) =>
            address == TimingOutGuest && age > TimeSpan.FromHours(1)
                ? Task.FromException<IReadOnlyList<SubscriberId>>(new TimeoutException())
                : real.FindCandidatesAsync(address, age, cancellationToken);

        public string? GetReplyAddress(GuestToken token) => replyAddress ?? real.GetReplyAddress(token);

        public string? GetForwardingAddress(ForwardingToken token) => real.GetForwardingAddress(token);

        public Task<MailOutcome> SendAsync(InvitationMail mail, CancellationToken cancellationToken) => real.SendAsync(mail, cancellationToken);

        public Task<MailOutcome> SendNoticesAsync(NoticeMail mail, CancellationToken cancellationToken) => real.SendNoticesAsync(mail, cancellationToken);
    }
}
