using Microsoft.Extensions.Options;
using OrleansPim.Contracts.Scheduling;
using OrleansPim.Outbound.Notices;
using OrleansPim.Outbound.Scheduling;
using OrleansPim.Silo.Cluster;
using OrleansPim.Silo.Runtime;

namespace OrleansPim.Silo.Subscribers.Scheduling;

/// <summary>Adds invitations and replies to a silo.</summary>
internal static class SchedulingServiceCollectionExtensions
{
    /// <summary>Adds the services and their background tasks.</summary>
    public static void AddScheduling(this IServiceCollection services)
    {
        services.AddSingleton<SchedulingSwitch>();
        services.AddSchedulingOutlet(node => node.GetRequiredService<SchedulingSwitch>().IsEnabled);
        services.AddPeriodicJob<OutboxSweepJob>().AddPeriodicJob<ReplyMailboxJob>();
    }

    /// <summary>Adds the services alone. The container must have the mail sender, the client library and the directory of addresses.</summary>
    public static void AddSchedulingOutlet(this IServiceCollection services, Func<IServiceProvider, bool> isEnabled)
    {
        services.AddSingleton<IMailboxHandler, ForwardedMailHandler>();
        services.AddSingleton<NoticeSender>();
        services.AddOptions<SchedulingOptions>().ValidateOnStart();
        services.AddSingleton<IValidateOptions<SchedulingOptions>, SchedulingOptionsValidator>();
        services.AddSingleton<SiloElection>().AddSingleton<InvitationSender>().AddSingleton<ReplyReader>();
        services.AddSingleton<InvitationTest>().AddSingleton<IMailboxHandler>(node => node.GetRequiredService<InvitationTest>());
        services.AddSingleton<ISchedulingOutlet>(node => ActivatorUtilities.CreateInstance<SchedulingOutlet>(node, () => isEnabled(node)));
    }
}
