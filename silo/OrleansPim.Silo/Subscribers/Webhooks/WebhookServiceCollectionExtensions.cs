using OrleansPim.Grains.Push;
using OrleansPim.Outbound.Webhooks;
using OrleansPim.Replication.Errors;
using OrleansPim.Silo.Runtime;
using OrleansPim.Silo.Settings;
using OrleansPim.Silo.Webhooks;

namespace OrleansPim.Silo.Subscribers.Webhooks;

/// <summary>Adds the change notifications for a backend to a silo.</summary>
internal static class WebhookServiceCollectionExtensions
{
    /// <summary>Adds the services and their background tasks, if a receiver is set. They must start before Orleans, and stop after it.</summary>
    public static void AddWebhooks(this IServiceCollection services, NodeSettings settings)
    {
        if (string.IsNullOrEmpty(settings.Webhook.Url))
            return;
        var place = $"{Environment.MachineName}:{Path.GetFullPath(settings.Node.DataPath)}:{settings.Silo.Port}";
        services.AddSingleton<WebhookSender>().AddSingleton<WebhookQueue>();
        services.AddSingleton<IWebhookOutlet>(node => node.GetRequiredService<WebhookQueue>());
        services.AddSingleton(node => ActivatorUtilities.CreateInstance<WebhookHeartbeat>(node, place));

        // At a stop, the delivery drains the queue before the heartbeat records what is left.
        services.AddHostedService<WebhookStart>().AddPeriodicJob<WebhookHeartbeat>().AddPeriodicJob<WebhookDelivery>();
    }

    /// <summary>Adds the catch-up, which calls grains, and so must start after Orleans.</summary>
    public static void AddWebhookCatchUp(this IServiceCollection services, NodeSettings settings)
    {
        if (!string.IsNullOrEmpty(settings.Webhook.Url))
            services.AddPeriodicJob<WebhookCatchUp>();
    }
}

/// <summary>Checks the receiver's address, and enters the silo in the journal before its first commit.</summary>
internal sealed partial class WebhookStart(WebhookSender sender, WebhookHeartbeat heartbeat, ILogger<WebhookStart> logger) : IHostedService
{
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        // This only warns: the receiver's DNS record can change at any time, which must not keep a silo from starting.
        if (await sender.IsForbiddenAsync(cancellationToken))
            LogForbidden(logger, WebhookOptions.Forbidden);
        try
        {
            await heartbeat.RunAsync(cancellationToken);
        }
        catch (ReplicationException exception)
        {
            // Serving phones matters more than notifying the backend.
            LogNotEntered(logger, exception.Message);
        }
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    [LoggerMessage(9403, LogLevel.Warning, "The webhook journal cannot be written yet. Until it is, a crash of this silo may lose notifications: {Reason}")]
    private static partial void LogNotEntered(ILogger logger, string reason);

    [LoggerMessage(9404, LogLevel.Warning, "The webhook receiver's name resolves to a private address, so its notifications wait. {Rule}")]
    private static partial void LogForbidden(ILogger logger, string rule);
}
